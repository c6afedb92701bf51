/** A puzzle: split the servers during a change of members, so that both sides sell. Python has played every split. */

import { ignoreSecondClicks } from "../../../../../view/static/common/clicks.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { rendererOf, WIDE } from "../../../../pictures/static/picture.js";
import { scenePart } from "./split_scene.js";

/**
 * A split is named after the servers on Cleo's side, as in "S2 S3".
 * @typedef {object} Stage
 * @property {string} name
 * @property {string} situation
 * @property {string} button the label of the button that leads here
 * @property {string} [winners] the lists with which a server can win an election, if the stage is a phase to choose
 * @property {Record<string, import("./split_scene.js").Split>} splits
 */
/** @typedef {{stage: number, withCleo: string}} Choice */

const QUESTION = "Can both sides sell seat 14?";

class Splits {
  /**
   * @param {HTMLElement} container
   * @param {{movable: string[], tour: string[], stages: Stage[]}} data
   * @param {Model} model
   */
  constructor(container, { movable, tour, stages }, model) {
    this.movable = movable;
    this.stages = stages;
    this.model = model;
    /** What the remote shows. In later stages, it goes straight to the point. */
    this.stops = stages.flatMap((_, stage) => {
      return (stage === 0 ? tour : tour.slice(-1)).map((withCleo) => ({ stage, withCleo }));
    });
    /** @type {Choice | undefined} */
    const saved = recall(model, "choice");
    /** @type {Choice} */
    this.choice = saved && stages[saved.stage]?.splits[saved.withCleo] ? saved : this.stops[0];
    this.frame = new WidgetFrame(container, {
      label: "Servers on the two sides of a partition",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#goBy(-1), forward: () => this.#goBy(1) },
    });
    ignoreSecondClicks(this.frame.strip);
  }

  get #split() {
    return this.stages[this.choice.stage].splits[this.choice.withCleo];
  }

  /**
   * Go to a neighbouring stop of the remote. From a split of the reader's own, go to the first stop of its stage.
   * @param {number} direction
   * @returns {boolean} false if there is no further stop
   */
  #goBy(direction) {
    const { stage, withCleo } = this.choice;
    const index = this.stops.findIndex((stop) => stop.stage === stage && stop.withCleo === withCleo);
    const next = index < 0 ? this.stops.find((stop) => stop.stage === stage) : this.stops[index + direction];
    if (next) this.#choose(next);
    return next !== undefined;
  }

  /** @param {Choice} choice */
  #choose(choice) {
    this.choice = choice;
    remember(this.model, { choice });
    if (this.#split.makes_the_point) remember(this.model, { is_solved: true });
    this.#paint();
  }

  /** @param {string} server */
  #move(server) {
    const names = this.#split.sides[1].servers.map(({ name }) => name);
    const isWithCleo = names.includes(server);
    if (!this.movable.includes(server)) {
      const headline = `${server} stays on ${isWithCleo ? "Cleo" : "Ben"}’s side.`;
      this.frame.caption.show({
        headline,
        reason: `Only ${new Intl.ListFormat("en-GB").format(this.movable)} can move.`,
      });
      return;
    }
    const moved = isWithCleo ? names.filter((name) => name !== server) : [...names, server];
    this.#choose({ stage: this.choice.stage, withCleo: moved.sort().join(" ") });
  }

  #invitation() {
    const servers = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(this.movable);
    return `Click ${servers} to move it.`;
  }

  #paint() {
    const { frame, stages, choice, movable } = this;
    const split = this.#split;
    const isOpening = choice === this.stops[0];
    const hasStages = stages.length > 1;
    const hasPhases = stages[0].winners !== undefined;
    const move = (/** @type {string} */ server) => this.#move(server);
    const { name, situation } = stages[choice.stage];
    const namesStage = hasStages && !hasPhases && frame.room.width >= WIDE;
    showStrip(frame, {
      tag: namesStage ? `${choice.stage + 1} of ${stages.length}: ${name} · ${situation}` : situation,
      words: `*${QUESTION}* ${this.#invitation()}`,
      main: hasStages && this.#mainMove(),
    });
    fill(frame.head)`${hasPhases && this.#phasesPart()}`;
    fill(frame.picture)`${scenePart({ split, movable, move, marksSharedList: !isOpening }, frame.room.width)}`;
    frame.caption.show({
      headline: isOpening ? "The network has split in two." : split.headline,
      reason: split.reason,
    });
    frame.showDisaster(split.is_sold_twice);
  }

  /** The split stays as it is, so that the reader can compare the phases. */
  #phasesPart() {
    const buttons = this.stages.map(({ name, winners }, stage) => {
      const choose = () => this.#choose({ stage, withCleo: this.choice.withCleo });
      return markup`
        <button class="rl-button" aria-pressed="${stage === this.choice.stage}" click=${choose}
          aria-label="Phase ${stage + 1}: ${name}. Winner uses: ${winners}">
          <span>${stage + 1}<span class="pic-phase-name">. ${name} </span></span>
          <small>Winner uses: ${winners}</small>
        </button>`;
    });
    return markup`<div class="pic-switch pic-phases" role="group" aria-label="Phases of the change">${buttons}</div>`;
  }

  #mainMove() {
    const stage = this.choice.stage + 1;
    if (stage === this.stages.length) return startAgain(() => this.#choose(this.stops[0]));
    const goOn = () => this.#choose({ stage, withCleo: this.choice.withCleo });
    return { label: this.stages[stage].button, press: goOn, isQuiet: !this.#split.makes_the_point };
  }
}

export default { initialize, render: rendererOf(Splits) };
