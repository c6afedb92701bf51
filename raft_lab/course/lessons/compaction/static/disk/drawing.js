/** One moment of a server: its memory above, its disk below, and arrows between them. */

import {
  ACCENT,
  CARD,
  discPart,
  EDGE,
  INK,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
} from "../../../../../view/static/art/pen.js";
import { ARROW_TIP, CROSS_PART } from "../../../../../view/static/art/signs.js";
import { rubberStampPart } from "../../../../../view/static/art/stamp.js";
import { BOLD, linesOf, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { inWords } from "./spoken.js";
import { chipPart, largeSlipPart, seatWithOwnerPart, variablePart } from "../../../../pictures/static/things.js";

/** @import { Moment, Slip, Story } from "./types.d.ts" */

const SNAPSHOT_HEIGHT = 110;
const FOLD = 14;
const LINE_HEIGHT = 18;
const ARROW_WIDTH = 2.4;
/** A smaller part of the disk gets no words. */
const LEAST_ROOM_FOR_WORDS = 44;

export class Drawing {
  /**
   * @param {Story} story
   * @param {Moment} moment
   * @param {import("./layout.js").Layout} layout
   */
  constructor(story, moment, layout) {
    this.story = story;
    this.moment = moment;
    this.layout = layout;
  }

  /** @param {boolean} hasCut whether to draw the cut that the reader can drag */
  part(hasCut) {
    const { story, moment, layout } = this;
    return markup`
      <svg class="rl-art" viewBox="0 0 ${layout.width} ${layout.height}" height=${layout.height} role="img"
        aria-label=${inWords(story, moment)}>
        <g class="pic-memory">${this.#memoryPart()}</g>
        <g>${this.#diskPart()}</g>
        <g class="pic-snapshot">${moment.snapshot.index > 0 && this.#snapshotPart()}</g>
        <g>${moment.slips.map((slip) => this.#entryPart(slip))}</g>
        <g>${moment.memory && [this.#flowPart(), moment.slips.map((slip) => this.#effectPart(slip))]}</g>
        <g class="pic-cut">${hasCut && this.#cutPart()}</g>
      </svg>`;
  }

  #memoryPart() {
    const { story, layout, moment: { memory, stamp } } = this;
    const { x, y, width } = layout.memory;
    const box = [
      shapePart(roundedPath(layout.memory, 14), memory ? CARD : "var(--rl-off)", EDGE, 1.5),
      this.#namePart(y, "memory", "A crash wipes it."),
    ];
    if (!memory) {
      const words = textPart({ x: 0, y: 0 }, "crashed, and empty", {
        size: 24,
        weight: BOLD,
        anchor: "middle",
        colour: SOFT,
      });
      return [box, placedPart({ x: layout.endOf(story.last_index / 2), y: layout.seatY + 6, turn: -3 }, words)];
    }
    const applied = memory.last_applied ? `applied up to entry ${memory.last_applied}` : "nothing applied";
    const chipPlace = layout.isWide ? { x: x + 98, y: y + 96 } : { x: x + width - 92, y: y + 24 };
    const items = Object.entries(story.columns).map(([key, column]) => {
      const place = { x: layout.middleOf(column), y: layout.seatY, scale: layout.seatScale };
      return placedPart(place, this.#itemPart(key, memory.table[key]));
    });
    const stampPlace = { x: layout.endOf(story.last_index - 1), y: layout.seatY };
    const stampStyle = { size: layout.isPhone ? 14 : 24, room: 1.6 * layout.columnWidth };
    return [
      box,
      placedPart(chipPlace, chipPart(applied, 164)),
      items,
      stamp && rubberStampPart(stampPlace, stamp, stampStyle),
    ];
  }

  #diskPart() {
    const { story, layout, moment: { term, voted_for, note } } = this;
    const { x, y, width, height } = layout.disk;
    const chipsPlace = { x: layout.isWide ? x + 16 : x + width - 174, y: y + height - 26 };
    const chips = [
      placedPart({ x: 29, y: 0 }, chipPart(`term ${term}`, 58, term)),
      placedPart({ x: 114, y: 0 }, chipPart(voted_for ? `voted for ${voted_for}` : "no vote", 100)),
    ];
    return [
      shapePart(roundedPath({ ...layout.disk, y: y + 4 }, 14), "var(--rl-lip)", "none"),
      shapePart(roundedPath(layout.disk, 14), "var(--rl-floor)", "none"),
      this.#namePart(layout.isWide ? y : y + height - 50, "disk", "It survives a crash."),
      story.shows_vote && placedPart(chipsPlace, chips),
      this.#notePart(note, layout.endOf(story.last_index - 1), layout.endOf(story.last_index)),
    ];
  }

  /**
   * @param {number} top
   * @param {string} name
   * @param {string} remark
   */
  #namePart(top, name, remark) {
    const { memory, isWide, textSize } = this.layout;
    const x = memory.x + 16;
    const [size, nameY, remarkY] = isWide ? [22, 36, 58] : [17, 24, 41];
    return [
      textPart({ x, y: top + nameY }, `${this.story.server}’s ${name}`, { size, weight: BOLD }),
      textPart({ x, y: top + remarkY }, remark, { size: textSize, colour: SOFT }),
    ];
  }

  /**
   * Describe quiet words on a free part of the disk.
   * @param {string} words
   * @param {number} left
   * @param {number} right
   */
  #notePart(words, left, right) {
    const { logTop, slip, isPhone } = this.layout;
    if (right - left < LEAST_ROOM_FOR_WORDS) return undefined;
    const size = isPhone ? 12 : 16;
    const lines = linesOf(words, right - left - 12, { size });
    const top = logTop + (slip.height - lines.length * LINE_HEIGHT) / 2;
    return lines.map((line, row) => {
      const place = { x: (left + right) / 2, y: top + (row + 1) * LINE_HEIGHT };
      return textPart(place, line, { size, colour: SOFT, anchor: "middle" });
    });
  }

  /**
   * @param {string} key a seat or a variable
   * @param {string} value
   */
  #itemPart(key, value) {
    return this.story.has_seats ? seatWithOwnerPart(key, value) : variablePart(key, value);
  }

  /** Return the snapshot's seats or variables. They take the last columns before the cut. */
  #savedItems() {
    const { story: { columns }, moment: { snapshot } } = this;
    const keys = Object.keys(snapshot.table).sort((one, other) => columns[one] - columns[other]);
    return keys.map((key, position) => ({ key, column: snapshot.index - keys.length + 1 + position }));
  }

  #snapshotPart() {
    const { layout, moment: { snapshot: { index, term, table } } } = this;
    const { logTop: top, textSize, isPhone } = layout;
    const items = this.#savedItems();
    const [scale, wordsWidth, padding] = isPhone ? [0.76, 82, 4] : [1, 116, 12];
    const right = layout.middleOf(index) + layout.slip.width / 2;
    const wordsEnd = index === 1 ? right : layout.middleOf(items[0]?.column ?? index) - 36 * scale;
    const left = Math.max(layout.logLeft, wordsEnd - wordsWidth);
    const x = left + padding;
    const quiet = { size: textSize, colour: SOFT, room: wordsEnd - x - 2 };
    const contents = items.map(({ key, column }) => {
      const place = { x: layout.middleOf(column), y: top + SNAPSHOT_HEIGHT / 2 + 3, scale };
      return placedPart(place, this.#itemPart(key, table[key]));
    });
    return [
      this.#notePart("disk space saved", layout.logLeft, left),
      shapePart(`M${left} ${top}H${right - FOLD}l${FOLD} ${FOLD}V${top + SNAPSHOT_HEIGHT}H${left}z`, CARD, EDGE),
      strokePart(`M${right - FOLD} ${top}v${FOLD}h${FOLD}`, EDGE, 1.4),
      textPart({ x, y: top + 28 }, "snapshot", { size: isPhone ? 13 : 18, weight: BOLD, room: quiet.room }),
      textPart({ x, y: top + 49 }, "replaces", quiet),
      textPart({ x, y: top + 66 }, index === 1 ? "entry 1" : `entries 1–${index}`, quiet),
      placedPart({ x: x + 27, y: top + 88 }, chipPart(`term ${term}`, 54, term)),
      items.length ? contents : this.#notePart("no seats", wordsEnd, right),
    ];
  }

  /** @param {Slip} slip */
  #entryPart(slip) {
    const { layout } = this;
    const { logTop, slip: { width, height }, textSize: size } = layout;
    const x = layout.middleOf(slip.index);
    return [
      textPart({ x, y: logTop + 14 }, `entry ${slip.index}`, { size, colour: SOFT, anchor: "middle", room: width }),
      placedPart({ x, y: logTop + height / 2 + 2 }, largeSlipPart(slip, this.moment.memory, layout)),
    ];
  }

  /** Describe how the seats get into the snapshot, or out of it. */
  #flowPart() {
    const { flow } = this.moment;
    return flow && this.#savedItems().map(({ key, column }) => this.#arrowPart(column, key, flow));
  }

  /**
   * Describe what an entry has done to the memory.
   * @param {Slip} slip
   */
  #effectPart({ index, kind, fills, customer }) {
    const { layout, moment: { memory } } = this;
    if (fills) return this.#arrowPart(index, fills, "apply");
    if (kind !== "command" || index > (memory?.last_applied ?? 0)) return undefined;
    const x = layout.middleOf(index);
    const hasRoomForWords = !layout.isPhone && index < this.story.last_index;
    return [
      strokePart(`M${x} ${layout.logTop}V${layout.gapY}`, INK, ARROW_WIDTH),
      placedPart({ x, y: layout.gapY, scale: 1.15 }, CROSS_PART),
      hasRoomForWords && this.#labelPart(x + 15, customer ? "no change" : "old value"),
    ];
  }

  /**
   * Describe an arrow between a column of the disk and an item in memory, which is above it or further right.
   * @param {number} column
   * @param {string} key
   * @param {"apply" | "copy" | "load"} verb
   */
  #arrowPart(column, key, verb) {
    const { layout } = this;
    const itemColumn = this.story.columns[key];
    const onDisk = { x: layout.middleOf(column), y: layout.logTop - 2, turn: 90 };
    let inMemory = { x: onDisk.x, y: layout.memoryBottom + 3, turn: -90 };
    let route = `V${inMemory.y}`;
    if (itemColumn !== column) {
      inMemory = { x: layout.middleOf(itemColumn) - 42 * layout.seatScale, y: layout.seatY, turn: 0 };
      route = `V${inMemory.y + 14}q0 -14 14 -14H${inMemory.x}`;
    }
    return [
      strokePart(`M${onDisk.x} ${onDisk.y}${route}`, INK, ARROW_WIDTH),
      placedPart(verb === "copy" ? onDisk : inMemory, strokePart(ARROW_TIP, INK, ARROW_WIDTH)),
      this.#labelPart(onDisk.x + (layout.isPhone ? 6 : 11), verb),
    ];
  }

  /**
   * Describe a word between the memory and the disk.
   * @param {number} x
   * @param {string} words
   */
  #labelPart(x, words) {
    return textPart({ x, y: this.layout.gapY + 5 }, words, { size: this.layout.textSize, weight: BOLD });
  }

  #cutPart() {
    const { layout, moment: { snapshot } } = this;
    const x = layout.endOf(snapshot.index);
    const [top, bottom] = [layout.disk.y + 4, layout.logTop + layout.slip.height + 17];
    const knob = { x, y: layout.isWide ? bottom : top }; // between narrow columns, it would cover an entry's name
    const anchor = layout.isWide ? "middle" : "start";
    return [
      strokePart(`M${x} ${top}V${bottom}`, ACCENT, 3),
      discPart(knob, layout.isWide ? 17 : 13, ACCENT, PAPER),
      placedPart(knob, strokePart("M-3.5 -4 -8 0 -3.5 4M3.5 -4 8 0 3.5 4", PAPER)),
      snapshot.index === 0 &&
      textPart({ x, y: layout.gapY + 5 }, "the cut", { size: 15, weight: BOLD, colour: ACCENT, anchor }),
    ];
  }
}
