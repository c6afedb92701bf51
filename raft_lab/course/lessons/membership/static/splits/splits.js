/** A puzzle: split the servers during a change of members, so that both sides sell. Python has played every split. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { recall } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { rendererOf, WIDE } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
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

/** @extends {StoryPlayer<Choice>} */
class Splits extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {{movable: string[], tour: string[], stages: Stage[]}} data
   * @param {Model} model
   */
  constructor(container, { movable, tour, stages }, model) {
    // In later stages, the remote goes straight to the point.
    const stops = stages.flatMap((_, stage) => {
      return (stage === 0 ? tour : tour.slice(-1)).map((withCleo) => ({ stage, withCleo }));
    });
    super(container, stops, { label: "Servers on the two sides of a partition", model });
    this.movable = movable;
    this.stages = stages;
    const saved = recall(model, "choice");
    if (stages[saved?.stage]?.splits[saved.withCleo]) this.place = saved;
  }

  get #split() {
    return this.stages[this.place.stage].splits[this.place.withCleo];
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    const { stage, withCleo } = this.place;
    const index = this.stops.findIndex((stop) => stop.stage === stage && stop.withCleo === withCleo);
    // From a split of the reader's own, the remote goes to the first stop of its stage.
    return index < 0 ? this.stops.find((stop) => stop.stage === stage) : this.stops[index + direction];
  }

  /** @override */
  memory() {
    return { choice: this.place, is_solved: this.#split.makes_the_point };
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
    this.goTo({ stage: this.place.stage, withCleo: moved.sort().join(" ") });
  }

  #invitation() {
    const servers = new Intl.ListFormat("en-GB", { type: "disjunction" }).format(this.movable);
    return `Click ${servers} to move it.`;
  }

  /** @override */
  paint() {
    const { frame, stages, place: choice, movable } = this;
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
    showWays(frame, { more: [{ label: "Show the answer", press: () => this.#showPoint() }] });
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
      const choose = () => this.goTo({ stage, withCleo: this.place.withCleo });
      return markup`
        <button class="rl-button" aria-pressed="${stage === this.place.stage}" click=${choose}
          aria-label="Phase ${stage + 1}: ${name}. Winner uses: ${winners}">
          <span>${stage + 1}<span class="pic-phase-name">. ${name} </span></span>
          <small>Winner uses: ${winners}</small>
        </button>`;
    });
    return markup`<div class="pic-switch pic-phases" role="group" aria-label="Phases of the change">${buttons}</div>`;
  }

  /** @returns {import("../../../../../view/static/frame/strip.js").Move} */
  #mainMove() {
    const stage = this.place.stage + 1;
    if (stage === this.stages.length) return startAgain(() => this.restart());
    const goOn = () => this.goTo({ stage, withCleo: this.place.withCleo });
    const { button: label, winners } = this.stages[stage];
    // Each phase has a button of its own, so the main one can lead to the split that tells most.
    const { makes_the_point } = this.#split;
    if (winners !== undefined && !makes_the_point) return { label: "Try a hard split", press: () => this.#showPoint() };
    return { label, press: goOn, isOff: !makes_the_point };
  }

  #showPoint() {
    this.goTo(this.stops.findLast(({ stage }) => stage === this.place.stage));
  }
}

export default { initialize, render: rendererOf(Splits) };
