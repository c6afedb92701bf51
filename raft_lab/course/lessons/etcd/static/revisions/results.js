/** The lower half of the picture: what a read finds, and what reaches the watching page. */

import {
  ACCENT,
  CARD,
  centredPath,
  INK,
  PAPER,
  placedPart,
  shapePart,
  SOFT,
  strokePart,
} from "../../../../../view/static/art/pen.js";
import { ARROW_TIP, CROSS_PART } from "../../../../../view/static/art/signs.js";
import { smallServerPart } from "../../../../../view/static/art/small_server.js";
import { BOLD, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { seatWithOwnerPart } from "../../../../pictures/static/things.js";
import { SEAT_PITCH } from "./layout.js";
import { hasCut } from "./moves.js";

/** @import { Lane, Past, Place } from "./types.d.ts" */

const PILL_HEIGHT = 38;
const WIDEST_PILL = 124;
const MOST_LETTERS_ON_A_CARD = 14;

/**
 * Shorten a key to its end, because long keys often begin alike.
 * @param {string} key
 */
function endOf(key) {
  const letters = [...key];
  return letters.length > MOST_LETTERS_ON_A_CARD ? `…${letters.slice(-MOST_LETTERS_ON_A_CARD).join("")}` : key;
}

/**
 * Return what a read at this revision finds.
 * @param {Lane} lane
 * @param {number} revision
 */
function versionAt({ versions }, revision) {
  return versions.find((one) => one.value !== null && one.mod_revision <= revision && revision <= one.last_revision);
}

export class Results {
  /**
   * @param {Past} past
   * @param {Place} place
   * @param {import("./layout.js").Layout} layout
   */
  constructor(past, place, layout) {
    this.past = past;
    this.place = place;
    this.layout = layout;
    this.watchStart = past.watch?.start ?? past.latest;
    this.nowX = layout.cardX(past.latest);
    this.nowLeft = this.nowX - layout.card.width / 2;
    this.pageX = layout.cardX(
      this.watchStart - 1,
      Math.min(layout.startOf(this.watchStart), this.nowLeft - WIDEST_PILL),
    );
    this.pageRight = this.pageX + layout.card.width / 2;
  }

  part() {
    const { past: { latest }, place: { stage, revision }, layout, nowX } = this;
    const now = this.#cardPart("the keys now", latest, nowX, revision === latest && !hasCut(this.place));
    switch (stage) {
      case "now":
        return now;
      case "past":
        if (revision === latest) return now;
        return [
          now,
          this.#cardPart(`at revision ${revision}`, revision, layout.cardX(revision, this.nowLeft - 8), true),
        ];
      case "numbers":
        return this.#linkPart(revision, layout.middleOf(revision), ACCENT);
      case "watch":
        return [this.#pagePart(this.watchStart - 1, this.pageX), this.#eventsPart()];
      case "cancelled":
        return [this.#pagePart(this.watchStart - 1, this.pageX), this.#cancellationPart(), now];
      case "recovered":
        return this.#pagePart(latest, nowX);
    }
  }

  /** Describe each key's three numbers, in HTML. */
  tablePart() {
    const { revision } = this.place;
    const rows = this.past.lanes.map((lane) => {
      const found = versionAt(lane, revision);
      const cells = found
        ? markup`<td>${found.create_revision}</td><td>${found.mod_revision}</td><td>${found.version}</td>`
        : markup`<td colspan="3">does not exist</td>`;
      return markup`<tr><th scope="row">${lane.key}</th>${cells}</tr>`;
    });
    return markup`
      <table style="top: ${this.layout.cardsTop}px">
        <caption>at revision ${revision}</caption>
        <thead><tr><th>key</th><th>create_revision</th><th>mod_revision</th><th>version</th></tr></thead>
        <tbody>${rows}</tbody>
      </table>`;
  }

  /**
   * Describe a line from a revision's column down to the cards.
   * @param {number} revision
   * @param {number} x where it ends
   * @param {string} colour
   */
  #linkPart(revision, x, colour) {
    const { layout } = this;
    const { lanesBottom, cardsTop } = layout;
    const route = `M${layout.middleOf(revision)} ${lanesBottom}v6L${x} ${cardsTop - 6}v6`;
    return strokePart(route, colour);
  }

  /**
   * Describe a card with the keys at a revision.
   * @param {string} name
   * @param {number} revision
   * @param {number} x
   * @param {boolean} [isMarked]
   */
  #cardPart(name, revision, x, isMarked = false) {
    const { past: { lanes }, layout: { card, cardsY, hasSeats, isWide } } = this;
    const scale = Math.min(0.95, (card.width - 10) / (lanes.length * SEAT_PITCH), card.height / 125);
    const items = lanes.map((lane, row) => {
      const value = versionAt(lane, revision)?.value ?? undefined;
      const offset = row - (lanes.length - 1) / 2;
      if (hasSeats) {
        return placedPart({ x: offset * SEAT_PITCH * scale, y: 2, scale }, seatWithOwnerPart(lane.seat, value));
      }
      const y = offset * 18 + 4;
      const style = { size: isWide ? 14 : 12, room: card.width / 2 - 10 };
      return [
        textPart({ x: -4, y }, endOf(lane.key), { ...style, anchor: "end" }),
        textPart({ x: 4, y }, value ?? "(no key)", value ? { ...style, weight: BOLD } : { ...style, colour: SOFT }),
      ];
    });
    return markup`
      <g data-card=${name} data-hue="none">
        ${this.#linkPart(revision, x, isMarked ? ACCENT : SOFT)}
        ${placedPart({ x, y: cardsY }, smallServerPart({ name, ...card, look: isMarked ? "marked" : "plain" }, items))}
      </g>`;
  }

  /**
   * @param {number} seen the last revision that the page knows
   * @param {number} x
   */
  #pagePart(seen, x) {
    const { cardsTop, card, isWide } = this.layout;
    const place = { x, y: cardsTop + card.height + 20 };
    const style = { size: isWide ? 14 : 12, weight: BOLD, room: card.width + 20 };
    return [
      this.#cardPart(isWide ? "the watching page" : "the page", seen, x),
      textPart(place, `has seen revision ${seen}`, { ...style, anchor: "middle" }),
    ];
  }

  /** @param {number} revision */
  #changesAt(revision) {
    const versions = this.past.lanes.flatMap((lane) => lane.versions.map((version) => ({ lane, version })));
    return versions.filter(({ version }) => version.mod_revision === revision);
  }

  /**
   * Return a few words for what a revision has changed.
   * @param {number} revision
   */
  #newsOf(revision) {
    const changes = this.#changesAt(revision);
    if (changes.length !== 1 || !this.layout.hasSeats) return `revision ${revision}`;
    const [{ lane, version: { value } }] = changes;
    const owner = versionAt(lane, revision - 1)?.value;
    if (value === null) return `${owner} left`;
    return value === owner ? `${value} stayed` : `${value} came`;
  }

  /** Describe the changes that are on their way to the page. */
  #eventsPart() {
    const { past, layout, watchStart, pageRight } = this;
    const count = past.latest - watchStart + 1;
    const left = layout.isWide ? Math.max(pageRight, layout.startOf(watchStart)) : pageRight;
    const pitch = (layout.right - left) / count;
    const width = Math.min(WIDEST_PILL, pitch - 16);
    const tipY = layout.cardsY - PILL_HEIGHT / 2 - 3;
    return Array.from({ length: count }, (_, position) => {
      const revision = watchStart + position;
      const x = left + (position + 0.5) * pitch;
      const target = position === 0 ? pageRight : x - pitch + width / 2;
      return [
        this.#stemPart(revision),
        this.#linkPart(revision, x, INK),
        strokePart(`M${x} ${layout.cardsTop}V${tipY}`, INK),
        placedPart({ x, y: tipY, turn: 90 }, strokePart(ARROW_TIP, INK)),
        this.#pillPart(width > 70 ? this.#newsOf(revision) : `${revision}`, { x, width, target }),
      ];
    });
  }

  /**
   * Describe a line from a change's bar to the end of the lanes, unless it would cross another bar.
   * @param {number} revision
   */
  #stemPart(revision) {
    const { past: { lanes }, layout } = this;
    const change = this.#changesAt(revision).at(-1);
    if (!change) return undefined;
    const row = lanes.indexOf(change.lane);
    if (lanes.slice(row + 1).some((lane) => versionAt(lane, revision))) return undefined;
    const top = layout.barY(row) + layout.barHeight / 2;
    return strokePart(`M${layout.middleOf(revision)} ${top}V${layout.lanesBottom}`, INK);
  }

  #cancellationPart() {
    const { layout, watchStart, pageRight, nowLeft } = this;
    const width = Math.min(WIDEST_PILL, nowLeft - pageRight - 18);
    const earliestX = pageRight + 14 + width / 2;
    const x = Math.max(earliestX, Math.min(layout.middleOf(watchStart), nowLeft - 4 - width / 2));
    const y = layout.cardsTop + 10;
    const isGone = this.#changesAt(watchStart).some(({ version }) => version.last_revision < this.place.revision);
    return [
      markup`<g stroke-dasharray="3 5">${this.#linkPart(watchStart, x, INK)}</g>`,
      placedPart({ x, y, scale: 1.3 }, CROSS_PART),
      isGone &&
      textPart({ x: x + 14, y: y + 5 }, "gone", { size: layout.isWide ? 15 : 12, weight: BOLD, room: width / 2 - 10 }),
      this.#pillPart("cancelled", { x, width, target: pageRight }, true),
    ];
  }

  /**
   * Describe a message to the page.
   * @param {string} words
   * @param {{x: number, width: number, target: number}} place its arrow points left, to `target`
   * @param {boolean} [isDark]
   */
  #pillPart(words, { x, width, target }, isDark = false) {
    const { cardsY: y, isWide } = this.layout;
    const outline = centredPath(width, PILL_HEIGHT, Math.min(width, PILL_HEIGHT) / 2);
    const style = { size: isWide ? 15 : 12, weight: BOLD, colour: isDark ? PAPER : INK, room: width - 8 };
    return [
      strokePart(`M${x} ${y}H${target + 3}`, INK),
      placedPart({ x: target + 3, y, turn: 180 }, strokePart(ARROW_TIP, INK)),
      placedPart({ x, y }, shapePart(outline, isDark ? INK : CARD, INK)),
      textPart({ x, y: y + 5 }, words, { ...style, anchor: "middle" }),
    ];
  }
}
