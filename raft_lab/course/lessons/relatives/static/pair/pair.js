/** Two recorded runs side by side. One pair of buttons takes both from one key moment to the next. */

import { make, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { prefersReducedMotion } from "../../../../../view/static/common/theme.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { Side } from "./side.js";

class Pair {
  /** The number of the moment that the runs show, or are on their way to. */
  #moment = 0;
  /** @type {Side[]} */
  sides = [];

  /**
   * @param {HTMLElement} container
   * @param {PairPicture} picture
   */
  constructor(container, { title, sides, moments, show, entry }) {
    this.title = title;
    this.moments = moments;
    this.frame = new WidgetFrame(container, {
      label: "Two runs side by side",
      kind: "rl-pair",
      onKey: (event) => this.#runShortcut(event),
      remote: { back: () => this.#back(), forward: () => this.#next() },
    });
    const options = { show, entry: entry ?? undefined };
    this.sides = sides.map((side) => new Side(this.frame, side, options, () => this.#update()));
    this.frame.picture.append(make("div", { class: "rl-pair-sides" }, ...this.sides.map((side) => side.element)));
    this.#update();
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
    return this.moments.findIndex(({ steps }, number) => number > this.#moment || isAhead(steps));
  }

  /** Play on to the next moment. If the runs are still on their way, skip the rest of it. */
  #next() {
    if (this.#isPlaying) return this.#goTo(this.#moment);
    return this.#goTo(this.#nextMoment, !prefersReducedMotion());
  }

  #back() {
    return this.#goTo(this.#moment - 1);
  }

  /**
   * @param {number} number of a moment
   * @param {boolean} [plays]
   * @returns {boolean} whether there is such a moment
   */
  #goTo(number, plays = false) {
    if (!this.moments[number]) return false;
    this.#moment = number;
    this.sides.forEach((side, position) => side.goTo(this.moments[number].steps[position], plays));
    this.#update();
    return true;
  }

  /** @param {KeyboardEvent} event */
  #runShortcut({ key }) {
    if (key === "ArrowRight") this.#next();
    else if (key === "ArrowLeft") this.#back();
    else return false;
    return true;
  }

  #update() {
    const { moments, sides } = this;
    const last = moments[moments.length - 1];
    sides.forEach((side, position) => side.update(moments[0].steps[position], last.steps[position]));
    const isAtEnd = this.#nextMoment < 0 && !this.#isPlaying;
    // The words of later moments could give their outcome away, so their buttons have only numbers.
    const stops = moments.map((_, number) =>
      markup`
        <button class="rl-pair-stop" aria-label="Moment ${number + 1}" aria-current=${number === this.#moment && "step"}
          click=${() => this.#goTo(number)}>${number + 1}</button>`
    );
    this.frame.caption.show({ headline: this.#momentWords() });
    const next = { label: this.#isPlaying ? "Skip" : "Next", press: () => this.#next() };
    const main = isAtEnd ? startAgain(() => this.#goTo(0)) : next;
    showStrip(this.frame, { tag: this.title || "Side by side", words: "*Compare the two runs.*", main });
    const controls = markup`<div class="rl-pair-stops" role="group" aria-label="Key moments">${stops}</div>`;
    showWays(this.frame, { back: this.#moment > 0 && (() => this.#back()), controls });
  }

  /** Return the words of the moment only while both runs show it. */
  #momentWords() {
    const { words, steps } = this.moments[this.#moment];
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
