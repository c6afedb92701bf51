/**
 * The revisions of the reader's store. The reader drags a read into the past, and then a compaction past a watch.
 * Both only show what would happen: the store gets no request.
 */

import { ignoreSecondClicks } from "../../../../../view/static/common/clicks.js";
import { fill } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { listenTo } from "../../../../../view/static/common/model.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { showMove } from "../../../../pictures/static/picture.js";
import { handlePart, lanesPart } from "./lanes.js";
import { Layout } from "./layout.js";
import { hasCut, INSTRUCTIONS, movesOf, settled } from "./moves.js";
import { Results } from "./results.js";

/** @import { Past, Place } from "./types.d.ts" */

const ABOUT_THE_NUMBERS = {
  headline: "Revisions count the store’s changes. Versions count one key’s puts.",
  reason: "create_revision says when the key was created, and mod_revision when it was last written.",
};

class RevisionsPicture {
  /** @type {Place} */
  #chosenPlace;

  /**
   * @param {HTMLElement} container
   * @param {Model} model
   */
  constructor(container, model) {
    this.model = model;
    this.#chosenPlace = recall(model, "place") ?? { stage: "now", revision: 0 };
    this.frame = new WidgetFrame(container, {
      label: "The revisions of your store",
      onRoom: () => this.paint(),
      remote: { back: () => this.#goTo(this.#position - 1), forward: () => this.#goTo(this.#position + 1) },
    });
    ignoreSecondClicks(this.frame.strip);
  }

  /** @returns {Past} */
  get #past() {
    return this.model.get("data");
  }

  get #place() {
    return settled(this.#past, this.#chosenPlace);
  }

  get #position() {
    return movesOf(this.#past).findIndex(({ stage }) => stage === this.#place.stage);
  }

  /**
   * @param {number} position
   * @returns {boolean} whether there is such a move
   */
  #goTo(position) {
    const move = movesOf(this.#past)[position];
    if (!move) return false;
    const { stage, revision } = move;
    const isSolved = stage === "recovered";
    const keepsHandle = isSolved || (stage === "numbers" && !hasCut(this.#place));
    this.#choose({ stage, revision: keepsHandle ? this.#place.revision : revision });
    if (isSolved) remember(this.model, { is_solved: true });
    return true;
  }

  /** @param {number} revision */
  #dragTo(revision) {
    const { stage } = this.#place;
    this.#choose({ stage: stage === "now" ? "past" : stage, revision });
  }

  /** @param {Place} place */
  #choose(place) {
    this.#chosenPlace = settled(this.#past, place);
    remember(this.model, { place: this.#chosenPlace });
    this.paint();
  }

  paint() {
    const [past, place] = [this.#past, this.#place];
    const layout = new Layout(this.frame.room.width, past);
    const results = new Results(past, place, layout);
    fill(this.frame.picture)`
      <div class="pic-revisions pic-dragged">
        <svg class="rl-art" viewBox="0 0 ${layout.width} ${layout.height}" height=${layout.height} role="img"
          aria-label=${inWords(past)}>
          <g>${lanesPart(past, place, layout)}</g>
          <g>${results.part()}</g>
          <g class="pic-cut">${handlePart(past, place, layout)}</g>
        </svg>
        ${past.first < past.latest && this.#sliderPart(layout)}
        ${place.stage === "numbers" && results.tablePart()}
      </div>`;
    this.frame.caption.show({ ...this.#caption(), note: past.omissions.join(" ") });
    this.#paintStrip();
  }

  #caption() {
    const { first, reads, watch } = this.#past;
    const { stage, revision } = this.#place;
    if (stage === "numbers") return ABOUT_THE_NUMBERS;
    if (!watch || !hasCut(this.#place)) return reads[revision - first];
    return stage === "recovered" ? watch.recovery : watch.cuts[revision - first];
  }

  #paintStrip() {
    const { first, latest, watch } = this.#past;
    const moves = movesOf(this.#past);
    const next = (this.#position + 1) % moves.length;
    const isAtEnd = next === 0;
    let words = INSTRUCTIONS[this.#place.stage];
    if (first === latest) words = "There is no earlier revision to look at. *Put a key in your code, to make one.*";
    else if (isAtEnd && !watch) words = "To try a watch here, you need one more revision. *Put a key in your code.*";
    const press = () => this.#goTo(next);
    showMove(this.frame, {
      tag: `Look into the past · ${isAtEnd ? "the end" : `move ${next} of ${moves.length - 1}`}`,
      words,
      main: moves.length > 1 && { label: moves[next].label, press, isQuiet: isAtEnd },
    });
    showWays(this.frame, { back: this.#position > 0 && (() => this.#goTo(this.#position - 1)) });
  }

  /**
   * Describe an invisible slider that lies on the lanes, with its handle on the frame or around the cut.
   * @param {Layout} layout
   */
  #sliderPart({ left, columnWidth, cardsTop, card }) {
    const { first, latest } = this.#past;
    const { stage, revision } = this.#place;
    const isCut = hasCut(this.#place);
    const x = isCut ? left : left + columnWidth / 2;
    const carriesCard = stage === "now" || stage === "past";
    return drawnSliderPart({
      label: isCut ? "The cut" : "The frame",
      track: { x, y: 0, width: (latest - first) * columnWidth, height: cardsTop + (carriesCard ? card.height : 0) },
      handleWidth: columnWidth,
      min: first,
      max: latest,
      value: revision,
      valueText: `at revision ${revision}`,
      onDrag: (chosen) => this.#dragTo(chosen),
    });
  }
}

/**
 * Describe the lanes for screen readers.
 * @param {Past} past
 */
function inWords({ lanes }) {
  const sentences = lanes.map(({ key, versions }) => {
    const changes = versions.map(({ value, version, mod_revision }) =>
      `${value === null ? "deleted" : `${value} (version ${version})`} at revision ${mod_revision}`
    );
    return `${key}: ${changes.join(", ")}.`;
  });
  return sentences.join(" ") || "The store has no keys.";
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const picture = new RevisionsPicture(el, model);
  picture.frame.measure();
  const stopListening = listenTo(model, { "change:data": () => picture.paint() });
  return () => {
    stopListening();
    picture.frame.close();
  };
}

export default { initialize, render };
