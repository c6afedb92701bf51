/** Two recorded runs side by side. One pair of buttons takes both from one key moment to the next. */

import { make, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { prefersReducedMotion } from "../../../../../view/static/common/theme.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { Side } from "./side.js";

/** @extends {StoryPlayer<number>} */
class Pair extends StoryPlayer {
  /** @type {Side[]} */
  sides = [];

  /**
   * @param {HTMLElement} container
   * @param {PairPicture} picture
   */
  constructor(container, { title, sides, moments, show, entry }) {
    const label = "Two runs side by side";
    super(container, [...moments.keys()], { label, kind: "rl-pair", hasArrowKeys: true, countsDoubleClicks: true });
    this.title = title;
    this.moments = moments;
    const options = { show, entry: entry ?? undefined };
    this.sides = sides.map((side) => new Side(this.frame, side, options, () => this.paint()));
    this.frame.picture.append(make("div", { class: "rl-pair-sides" }, ...this.sides.map((side) => side.element)));
    this.paint();
  }

  close() {
    for (const { lab } of this.sides) lab.close();
    this.frame.close();
  }

  get #isPlaying() {
    return this.sides.some(({ session }) => session.playing);
  }

  /** Return the first moment that a run has not reached yet, or -1. The reader may have taken single steps. */
  get #nextMoment() {
    const isAhead = (/** @type {number[]} */ steps) =>
      this.sides.some(({ session }, side) => session.cursor < steps[side]);
    return this.moments.findIndex(({ steps }, number) => number > this.place || isAhead(steps));
  }

  /** @override */
  get isAtEnd() {
    return this.#nextMoment < 0 && !this.#isPlaying;
  }

  /** Play on to the next moment. If the runs are still on their way, skip the rest of it. @override */
  forward() {
    if (this.#isPlaying) return this.goTo(this.place);
    return this.goTo(this.stops[this.#nextMoment], !prefersReducedMotion());
  }

  /** @override @param {number | undefined} number of the moment that the runs should show, or play on to */
  goTo(number, plays = false) {
    if (number === undefined) return false;
    this.place = number; // each side paints while it moves
    this.sides.forEach((side, position) => side.goTo(this.moments[number].steps[position], plays));
    return super.goTo(number);
  }

  /** @override */
  paint() {
    const { moments, sides } = this;
    const last = moments[moments.length - 1];
    sides.forEach((side, position) => side.update(moments[0].steps[position], last.steps[position]));
    // The words of later moments could give their outcome away, so their buttons have only numbers.
    const stops = moments.map((_, number) =>
      markup`
        <button class="rl-pair-stop" aria-label="Moment ${number + 1}" aria-current=${number === this.place && "step"}
          click=${() => this.goTo(number)}>${number + 1}</button>`
    );
    this.frame.caption.show({ headline: this.#momentWords() });
    const main = this.mainButton(this.#isPlaying ? "Skip" : "Next");
    showStrip(this.frame, { tag: this.title || "Side by side", words: "*Compare the two runs.*", main });
    const controls = markup`<div class="rl-pair-stops" role="group" aria-label="Key moments">${stops}</div>`;
    this.showBack({ controls });
  }

  /** Return the words of the moment only while both runs show it. */
  #momentWords() {
    const { words, steps } = this.moments[this.place];
    if (this.#isPlaying) return "";
    const isShown = this.sides.every(({ session }, side) => !session.isReady || session.cursor === steps[side]);
    return isShown ? words : "You are taking single steps.";
  }
}

/**
 * Show the two runs.
 * @param {{model: {get(name: "data"): PairPicture}, el: HTMLElement}} context
 */
function render({ model, el }) {
  const pair = new Pair(el, model.get("data"));
  return () => pair.close();
}

export default { initialize, render };
