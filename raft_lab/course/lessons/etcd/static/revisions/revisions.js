/**
 * The revisions of the reader's store. The reader drags a read into the past, and then a compaction past a watch.
 * Both only show what would happen: the store gets no request.
 */

import { fill } from "../../../../../view/static/common/dom.js";
import { recall } from "../../../../../view/static/common/memory.js";
import { listenTo } from "../../../../../view/static/common/model.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { handlePart, lanesPart } from "./lanes.js";
import { Layout } from "./layout.js";
import { hasCut, INSTRUCTIONS, movesOf, settled } from "./moves.js";
import { Results } from "./results.js";

/** @import { Past, Place } from "./types.d.ts" */

const ABOUT_THE_NUMBERS = {
  headline: "Revisions count the store’s changes. Versions count one key’s puts.",
  reason: "create_revision says when the key was created, and mod_revision when it was last written.",
};

/** @extends {StoryPlayer<Place>} */
class RevisionsPicture extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {Model} model
   */
  constructor(container, model) {
    super(container, movesOf(model.get("data")), { label: "The revisions of your store", model });
    this.model = model;
    this.place = recall(model, "place") ?? this.place;
  }

  /** @returns {Past} */
  get #past() {
    return this.model.get("data");
  }

  /** The store may have changed since the reader chose the place. */
  get #place() {
    return settled(this.#past, this.place);
  }

  /** @override */
  get position() {
    return this.stops.findIndex(({ stage }) => stage === this.#place.stage);
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    const move = super.neighbour(direction);
    if (!move) return undefined;
    const keepsHandle = move.stage === "recovered" || (move.stage === "numbers" && !hasCut(this.#place));
    return settled(this.#past, keepsHandle ? { ...move, revision: this.#place.revision } : move);
  }

  /** @override */
  memory() {
    return { place: this.#place, is_solved: this.#place.stage === "recovered" };
  }

  /** @param {number} revision */
  #dragTo(revision) {
    const { stage } = this.#place;
    this.goTo(settled(this.#past, { stage: stage === "now" ? "past" : stage, revision }));
  }

  /** @override */
  paint() {
    const [past, place] = [this.#past, this.#place];
    this.stops = movesOf(past); // a store that has grown offers more moves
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
    let words = INSTRUCTIONS[this.#place.stage];
    if (first === latest) words = "There is no earlier revision to look at. *Put a key in your code, to make one.*";
    else if (this.isAtEnd && !watch) {
      words = "To try a watch here, you need one more revision. *Put a key in your code.*";
    }
    const main = this.stops.length > 1 && this.mainButton(movesOf(this.#past)[this.position + 1]?.label);
    this.showMove({ tag: `Look into the past · ${this.progress}`, words, main });
    this.showBack();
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
