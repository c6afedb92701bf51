/** Raft on one card. A rule is a question until the reader has found it. */

import { placedPart } from "../../../view/static/art/pen.js";
import { facePart } from "../../../view/static/art/people.js";
import { ticketPart } from "../../../view/static/art/props.js";
import { create, fill, markup } from "../../../view/static/common/dom.js";
import { initialize } from "../../../view/static/common/saved_widget.js";
import { buttonPart } from "../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../view/static/frame/frame.js";
import { showStrip } from "../../../view/static/frame/strip.js";
import { rendererOf, WIDE } from "../../pictures/static/picture.js";
import { printAlone } from "./printing.js";
import { isKept, tilesPart } from "./tiles.js";

/** @typedef {import("./tiles.js").CardView} CardView */
/** @typedef {import("./tiles.js").Tile} Tile */

const TITLE = "Raft on one card";
const CONCLUSION = "Together, they keep Ben’s ticket valid.";

class RuleCard {
  #showsAll = false;
  /** @type {Tile | undefined} */
  #chosen;

  /**
   * @param {HTMLElement} container
   * @param {import("./tiles.js").CardData} card
   */
  constructor(container, card) {
    this.card = card;
    this.found = card.rules.filter((rule) => rule.isFound);
    this.frame = new WidgetFrame(container, { label: TITLE, onRoom: () => this.#paint() });
    this.frame.band.prepend(benWithTicket());
  }

  /** @returns {CardView} */
  #view() {
    const stated = this.#showsAll ? this.card.rules : this.found;
    return {
      card: this.card,
      stated: new Set(stated.map((rule) => rule.number)),
      // On a narrow screen, the caption is too far below to be seen.
      isInFull: (tile) => tile === this.#chosen && this.frame.room.width < WIDE,
      chosen: this.#chosen,
      choose: (tile) => this.#choose(tile),
    };
  }

  #paint() {
    const { frame, found, card } = this;
    const view = this.#view();
    const showAll = markup`
      <button class="rl-button" aria-pressed="${this.#showsAll}" click=${() =>
      this.#toggleAll()}>Show all rules</button>`;
    showStrip(frame, {
      tag: TITLE,
      words: `You have found ${found.length} of ${card.rules.length} rules. *Choose one to read more.*`,
      controls: markup`${found.length < card.rules.length && showAll}${buttonPart("Print", () => this.#print())}`,
    });
    fill(frame.picture)`${tilesPart(view)}`;
    frame.caption.show(captionOf(view));
  }

  /** @param {Tile} tile */
  #choose(tile) {
    this.#chosen = tile === this.#chosen ? undefined : tile;
    this.#paint();
  }

  #toggleAll() {
    this.#showsAll = !this.#showsAll;
    this.#paint();
  }

  /** Nobody can choose a tile on paper, so all tiles get their exact words. */
  #print() {
    const { card, stated } = this.#view();
    const sheet = create`
      <div class="raft-lab card-printed">
        <div class="card-head">
          <b>${TITLE}</b>
          <p class="card-soft">After Ongaro and Ousterhout, “In Search of an Understandable Consensus Algorithm”</p>
        </div>
        ${tilesPart({ card, stated, isInFull: () => true })}
        <div class="card-foot">${benWithTicket()}<p><b>${CONCLUSION}</b> ${card.consistency}<br />${card.progress}</p></div>
      </div>`;
    printAlone(sheet, TITLE);
  }
}

/** @param {CardView} view */
function captionOf(view) {
  const { card, chosen, stated } = view;
  if (!chosen) return { headline: CONCLUSION, reason: `${card.consistency} ${card.progress}` };
  if ("rules" in chosen) {
    const why = isKept(chosen, view) ? `Why? ${chosen.why}` : "You have not yet found all the rules that it rests on.";
    return { headline: `${chosen.name} (${chosen.section})`, reason: `${chosen.exact} ${why}` };
  }
  if (stated.has(chosen.number)) {
    return { headline: `Rule ${chosen.number}: ${chosen.name} (${chosen.section})`, reason: chosen.exact };
  }
  return {
    headline: `Rule ${chosen.number}: ${chosen.question}`,
    reason: `You earn this rule with the task “${chosen.task}” in lesson ${chosen.lesson}.`,
  };
}

/** @returns {SVGElement} */
function benWithTicket() {
  return create`
    <svg class="rl-art card-ben" width="152" height="56" aria-hidden="true">
      ${placedPart({ x: 22, y: 30, scale: 0.62 }, facePart("Ben", "happy"))}
      ${placedPart({ x: 95, y: 28, scale: 0.93, turn: -6 }, ticketPart("14"))}
    </svg>`;
}

export default { initialize, render: rendererOf(RuleCard) };
