/** One run on the lanes. All shapes are drawn first, so that the words can then avoid them. */

import { ACCENT, ALARM, CARD, discPart, EDGE, HUE, INK, ON_HUE, PAPER, PEN } from "../../../../view/static/art/pen.js";
import { placedPart, shapePart, SOFT, strokePart, WHITE } from "../../../../view/static/art/pen.js";
import { facePart } from "../../../../view/static/art/people.js";
import { CROWN } from "../../../../view/static/art/signs.js";
import { entrySlipPart } from "../../../../view/static/art/slips.js";
import { smallServerPart } from "../../../../view/static/art/small_server.js";
import { BOLD, MEDIUM, textPart } from "../../../../view/static/art/text.js";
import { boxAround } from "../../../../view/static/cluster_picture/geometry.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { KNOB_RADIUS } from "../handle.js";
import { blockPart, blocksOf, Labels, pointsBetween } from "./labels.js";
import { Arrow, STOPS } from "./messages.js";
import { ALARM_INK, boxPart, numberedTicketPart, TICKET_WIDTH } from "./shapes.js";

/** @import { Bar, Lane, Mark, Parts, Run, Timer } from "./types.d.ts" */

const BAR_LOOKS = {
  solid: { body: HUE, outline: "none", ink: ON_HUE },
  outline: { body: CARD, outline: EDGE, ink: INK },
  dark: { body: INK, outline: "none", ink: PAPER },
  harmful: { body: ALARM, outline: "none", ink: WHITE },
  saving: { body: ACCENT, outline: "none", ink: PAPER },
  off: { body: "var(--rl-off)", outline: "none", ink: SOFT },
};
const FACE_WIDTH = 32;
const TOOTH_WIDTH = 14;
const PICKET_WIDTH = 15;

export class Drawing {
  labels = new Labels();
  /** What is still to be written, when all shapes are known. @type {(() => unknown)[]} */
  #writing = [];

  /**
   * @param {Pick<Run, "at" | "handle" | "parts">} run
   * @param {import("./layout.js").Layout} layout
   */
  constructor(run, layout) {
    this.run = run;
    this.layout = layout;
    this.size = layout.isNarrow ? 13 : 16;
    this.bounds = { left: 4, right: layout.right + 2, top: layout.rail.y + KNOB_RADIUS, bottom: layout.bottom };
  }

  /** @param {string} guideTo the lane at which the handle's line ends */
  part(guideTo) {
    const { layout, labels } = this;
    const arrows = this.#all("Message").map((message) => new Arrow(message, layout, labels));
    const shown = arrows.filter(({ isInView }) => isInView);
    const layers = [
      Object.values(layout.lanes).map((lane) => this.#lanePart(lane)),
      this.#all("Band").map((band) => this.#bandPart(band)),
      this.#guidePart(guideTo),
      this.#all("Bar").map((bar) => this.#barPart(bar)),
      this.#all("Timer").map((timer) => this.#timerPart(timer)),
      this.#all("Timer").map((timer) => this.#duePart(timer)),
      this.#all("Fence").map((fence) => this.#fencePart(fence)),
      shown.map((arrow) => arrow.draw()),
      shown.map((arrow) => arrow.drawLoad()),
      this.#all("Mark").map((mark) => mark.look === "dot" ? this.#dotPart(mark) : this.#slipPart(mark)),
    ];
    if (this.run.handle) this.#writeHandle();
    const tears = this.#all("Tear").map((tear) => this.#tearPart(tear));
    for (const arrow of shown) arrow.writeVerdict();
    for (const arrow of shown) arrow.writeWords(shown.some((other) => arrow.follows(other)));
    for (const write of this.#writing) write();
    this.#writeAxis();
    return [...layers, tears, labels.parts].map((layer) => markup`<g>${layer}</g>`);
  }

  /**
   * @template {keyof Parts} Kind
   * @param {Kind} kind
   * @returns {Parts[Kind][]}
   */
  #all(kind) {
    return /** @type {any[]} */ (this.run.parts.filter((part) => part.kind === kind));
  }

  /** @param {Lane & Box} lane */
  #lanePart(lane) {
    const { name, note, hue, is_person, left, top, bottom } = lane;
    const { labels, layout } = this;
    const y = (top + bottom) / 2;
    labels.painted.push(lane);
    let who;
    if (layout.isNarrow) {
      const [block] = blocksOf({ words: name }, { size: 13, room: 42 }, [42]);
      who = blockPart(block, { left: left + 2, top: y - block.height / 2 });
    } else if (is_person) {
      const [block] = blocksOf({ words: name, note }, { size: 16, room: 52 }, [Infinity]);
      const face = placedPart({ x: left + 22, y: y + 3, scale: 0.5 }, facePart(name, "calm"));
      who = [face, blockPart(block, { left: left + 44, top: y - block.height / 2 })];
    } else {
      const words = textPart({ x: 0, y: 4 }, note, { size: 14, anchor: "middle", room: 80 });
      who = placedPart({ x: left + 45, y: y - 1 }, smallServerPart({ name, width: 88, height: 46 }, words));
    }
    return markup`<g data-hue=${hue}>${boxPart(lane, "var(--rl-floor)")}${who}</g>`;
  }

  /** @param {string} lane */
  #guidePart(lane) {
    const { layout } = this;
    const from = { x: layout.x(this.run.at), y: layout.rail.y };
    const to = { x: from.x, y: lane ? layout.box({ lane }).bottom - 2 : layout.bottom };
    const isBetweenLanes = (/** @type {Point} */ { y }) => {
      return Object.values(layout.lanes).every(({ top, bottom }) => y < top || bottom < y);
    };
    this.labels.pointsOfLines.push(...pointsBetween(from, to).filter(isBetweenLanes));
    return strokePart(`M${from.x} ${from.y}V${to.y}`, ACCENT, 2.5);
  }

  /** @param {Parts["Band"]} band */
  #bandPart({ begin, end }) {
    const { layout } = this;
    const [left, right] = [Math.max(layout.left, layout.x(begin)), Math.min(layout.right, layout.x(end))];
    const [top, bottom] = [layout.top - 4, layout.bottom + 4];
    return markup`
      <path d="M${left} ${top}H${right}V${bottom}H${left}z" fill="var(--pic-band)" opacity="0.14" />
      ${strokePart(`M${left} ${bottom - 3}v3H${right}v-3`, "var(--pic-band)")}`;
  }

  /** @param {Bar} bar */
  #barPart(bar) {
    const { labels, size } = this;
    const { body, outline, ink } = BAR_LOOKS[bar.look];
    const box = this.layout.box(bar);
    if (box.right <= box.left) return undefined;
    const margin = this.layout.isNarrow ? 3 : 7;
    const inside = { left: box.left + margin, top: box.top + 1, right: box.right - 3, bottom: box.bottom - 1 };
    this.#writing.push(() => {
      const blocks = blocksOf(bar, { size: bar.is_large ? size * 1.25 : size, colour: ink }, this.#widthsIn(inside));
      const crownWidth = bar.has_crown ? 29 : 0;
      const crowned = [...blocks, ...bar.words ? [] : [{ lines: [], width: -4, height: 16 }]];
      const place = labels.takeInside(inside, crowned.map((block) => ({ ...block, width: block.width + crownWidth })));
      if (place) {
        const { left, top, bottom } = place.box;
        const crown = bar.has_crown &&
          placedPart({ x: left + 12, y: (top + bottom) / 2 }, shapePart(CROWN, ink, "none"));
        const words = blockPart(place.shape, { left: left + crownWidth, top });
        labels.parts.push(markup`<g data-hue=${bar.hue}>${crown}${words}</g>`);
        return;
      }
      const small = blocksOf(bar, { size: Math.max(12, size - 2), colour: ink }, this.#widthsIn(inside));
      const tight = labels.takeInside({ ...inside, left: box.left + 3, right: box.right }, small);
      if (!labels.write(tight, bar.hue)) this.#writeOutside(box, { words: bar.words });
    });
    const shape = boxPart({ ...box, left: box.left + 0.5, right: box.right - 0.5 }, body, outline);
    return markup`<g class="pic-bar" data-hue=${bar.hue}>${shape}${this.#entriesPart(bar, inside)}</g>`;
  }

  /**
   * Describe the entries at the beginning of a bar.
   * @param {Bar} bar
   * @param {Box} inside
   */
  #entriesPart({ entries = [], is_committed }, { left, top, bottom }) {
    const width = this.layout.isNarrow ? 38 : 70;
    const state = { isCommitted: Boolean(is_committed), isOnDisk: true };
    return entries.map((entry, place) => {
      const centre = { x: left + width / 2 + place * (width + 3), y: (top + bottom) / 2 };
      this.labels.taken.push(boxAround(centre, width, bottom - top));
      const slip = entrySlipPart(entry, state, {
        width,
        isLarge: false,
        form: this.layout.isNarrow ? "slim" : "small",
      });
      return markup`<g data-hue=${hueOf(entry.term)}>${placedPart(centre, slip)}</g>`;
    });
  }

  /** @param {Box} box */
  #widthsIn({ left, right }) {
    return [Infinity, ...[1, 0.75, 0.5, 0.3].map((share) => share * (right - left))];
  }

  /**
   * Write above or below a box what does not fit into it.
   * @param {Box} box
   * @param {{words?: string, note?: string}} texts
   */
  #writeOutside({ left, top, right, bottom }, texts) {
    const points = [0.5, 0.25, 0.75].flatMap((share) =>
      [top, bottom].map((y) => ({ x: left + share * (right - left), y }))
    );
    const blocks = blocksOf(texts, { size: Math.min(14, this.size) });
    this.labels.write(this.labels.takeBeside(points, blocks, this.bounds, [[0, -1], [0, 1]]));
  }

  /**
   * Return the height of a timer's slope at a place.
   * @param {Timer} timer
   * @param {number} x
   */
  #levelOf(timer, x) {
    const { top, bottom } = this.layout.box(timer);
    const [full, empty] = [this.layout.x(timer.begin), this.layout.x(timer.due)];
    return top + (bottom - top) * (x - full) / (empty - full);
  }

  /** @param {Timer} timer */
  #timerPart(timer) {
    const { labels, layout } = this;
    const box = layout.box(timer);
    const { left, right, bottom } = box;
    if (right <= left) return undefined;
    const [from, to] = [left, right].map((x) => ({ x, y: this.#levelOf(timer, x) }));
    labels.avoid(from, to);
    const blocks = blocksOf(timer, { size: layout.isNarrow ? 12 : 14, colour: ON_HUE });
    const fitting = blocks.filter(({ width, height }) => this.#levelOf(timer, left + width) < bottom - height);
    const inside = { ...box, left: left + 3, bottom: bottom - 3 };
    this.#writing.push(() => {
      const isWritten = labels.write(labels.takeInside(inside, fitting, 1), timer.hue);
      const isFirst = this.#all("Timer").find(({ words }) => words === timer.words) === timer;
      if (!isWritten && isFirst && layout.isNarrow) this.#writeOutside(box, { words: timer.words });
    });
    return markup`
      <g data-hue=${timer.hue}>
        ${shapePart(`M${left} ${from.y}L${right} ${to.y}V${bottom}H${left}z`, HUE, PEN, 1.2)}
        ${Math.abs(right - layout.x(timer.due)) < 1 && discPart(to, 4, INK)}
      </g>`;
  }

  /**
   * Describe where a timer would have ended, if nothing had restarted it.
   * @param {Timer} timer
   */
  #duePart(timer) {
    if (!timer.shows_due || timer.end >= timer.due) return undefined;
    const [from, to] = [timer.end, timer.due].map((time) => this.layout.x(time));
    const { bottom } = this.layout.box(timer);
    return markup`
      <path d="M${from} ${this.#levelOf(timer, from)}L${to} ${bottom}" stroke=${PEN} stroke-dasharray="3 4" />
      ${discPart({ x: to, y: bottom }, 4.5, CARD, INK)}`;
  }

  /**
   * Describe a tear, which its words interrupt. It lies next to the far lane, so that a slow message can already be past it.
   * @param {Parts["Tear"]} tear
   */
  #tearPart(tear) {
    const { layout, labels } = this;
    const { left, right } = layout.box(tear);
    const [near, far] = [layout.edge(tear.lane, tear.towards), layout.edge(tear.towards, tear.lane)];
    const y = far + Math.sign(near - far) * STOPS.lost;
    const blocks = blocksOf(tear, { size: layout.isNarrow ? 12 : 14, colour: SOFT }, [Infinity]);
    const words = labels.write(labels.takeInside({ left, right, top: y - 9, bottom: y + 9 }, blocks))?.box;
    labels.painted.push({ left, right, top: y - 4, bottom: y + 4 });
    const teeth = Array.from(
      { length: Math.floor((right - left) / TOOTH_WIDTH) },
      (_, index) => left + index * TOOTH_WIDTH,
    );
    const free = teeth.filter((x) => !words || x + TOOTH_WIDTH < words.left || words.right < x);
    return strokePart(free.map((x) => `M${x} ${y + 3}l7 -6l7 6`).join(""), SOFT);
  }

  /** @param {Parts["Fence"]} fence */
  #fencePart(fence) {
    const { layout, labels } = this;
    const { left, right, top, bottom } = layout.box(fence);
    labels.painted.push({ left, right, top: top - STOPS.bounced, bottom: top });
    const blocks = blocksOf(fence, { size: this.size, colour: ACCENT }, [Infinity, 260, 160, 110]);
    const before = ({ width } = blocks[0]) => ({ left: left - width - 16, right: left, top, bottom });
    this.#writing.push(() => blocks.some((block) => labels.write(labels.takeInside(before(block), [block]))));
    const pickets = Array.from({ length: Math.floor((right - left + 4) / PICKET_WIDTH) }, (_, index) => {
      return `M${left + index * PICKET_WIDTH} ${top}v-18l5 -7l5 7v18z`;
    });
    return markup`
      ${strokePart(`M${left + 2} ${top - 6}H${right - 4}M${left + 2} ${top - 14}H${right - 4}`, ACCENT, 3)}
      ${shapePart(pickets.join(""), ACCENT, PAPER, 1)}`;
  }

  /** @param {Mark} mark */
  #dotPart(mark) {
    const { labels, layout } = this;
    const { left: x, top, bottom } = layout.box(mark);
    const blocks = blocksOf(mark, { size: Math.min(14, this.size) });
    /** @param {{width: number}} block */
    const below = ({ width }) => ({
      left: Math.max(layout.left, x - width / 2),
      right: x + width,
      top: top + 6,
      bottom,
    });
    this.#writing.unshift(() => blocks.some((block) => labels.write(labels.takeInside(below(block), [block]))));
    return discPart({ x, y: top }, 5.5, INK);
  }

  /**
   * Describe a slip with a face, a ticket and words. A phone has room for a face above the ticket, or for words.
   * @param {Mark} mark
   */
  #slipPart(mark) {
    const { layout, labels } = this;
    const { words, seat, look, anchor } = mark;
    const face = layout.isNarrow && words ? undefined : mark.face;
    const { top, bottom } = layout.box(mark);
    const isStacked = layout.isNarrow && Boolean(face && seat);
    const [block] = blocksOf(layout.isNarrow ? { words } : mark, { size: this.size - 1 });
    const seatLeft = isStacked ? 0 : 4 + (face ? FACE_WIDTH : 0);
    const wordsLeft = seatLeft + (seat ? TICKET_WIDTH : 0) + (isStacked ? 0 : 4);
    const width = wordsLeft + (block ? block.width + 6 : 0);
    const wanted = layout.x(mark.begin) - width * { start: 0, middle: 0.5, end: 1 }[anchor];
    const left = Math.max(layout.left, Math.min(wanted, layout.right - width));
    const y = (top + bottom) / 2;
    const box = boxAround({ x: left + width / 2, y }, width, Math.min(isStacked ? 56 : 44, bottom - top));
    labels.taken.push(box);
    const facePlace = isStacked
      ? { x: left + width / 2, y: box.top + 14, scale: 0.3 }
      : { x: left + 19, y: y + 2, scale: 0.4 };
    const ticketPlace = {
      x: left + seatLeft + TICKET_WIDTH / 2,
      ...isStacked ? { y: box.bottom - 12, scale: 0.85 } : { y },
    };
    return markup`
      <g class="pic-slip">
        ${look === "harmful" ? boxPart(box, CARD, ALARM_INK, 3.5) : boxPart(box, CARD, EDGE)}
        ${face && placedPart(facePlace, facePart(face, "calm"))}
        ${seat && placedPart(ticketPlace, numberedTicketPart(seat))}
        ${block && blockPart(block, { left: left + wordsLeft, top: y - block.height / 2 })}
      </g>`;
  }

  /** Write below the lanes. The words of bands come first, and ticks that are in their way are left out. */
  #writeAxis() {
    const { layout, labels } = this;
    const size = layout.isNarrow ? 13 : 14;
    /** @type {(x: number, words: string | undefined, style: {colour: string, weight: number}) => void} */
    const write = (x, words, style) => {
      for (const block of blocksOf({ words }, { size, ...style }, [Infinity])) {
        const left = Math.max(4, Math.min(x - block.width / 2, layout.right - block.width));
        const box = { left, right: left + block.width + 1, top: layout.bottom + 5, bottom: layout.bottom + 23 };
        labels.write(labels.takeInside(box, [block]));
      }
    };
    for (const { begin, end, words } of this.#all("Band")) {
      write(layout.x((begin + Math.min(end, layout.axis.end)) / 2), words, { colour: "var(--pic-band)", weight: BOLD });
    }
    write(36, "time →", { colour: SOFT, weight: MEDIUM });
    for (const [time, words] of layout.axis.ticks) write(layout.x(time), words, { colour: SOFT, weight: MEDIUM });
  }

  /** Write what the handle does: beside the rail, or else beside its line. */
  #writeHandle() {
    const { layout, labels, run } = this;
    const { left, right, y } = layout.rail;
    const blocks = blocksOf({ words: run.handle }, { size: this.size, colour: ACCENT }, [Infinity]);
    const bounds = { ...this.bounds, top: 0 };
    labels.taken.push({ left: left - KNOB_RADIUS, right: right + KNOB_RADIUS, top: y - 12, bottom: y + KNOB_RADIUS });
    const ends = [{ x: left - KNOB_RADIUS, y }, { x: right + KNOB_RADIUS, y }];
    const line = { x: layout.x(run.at), y: (y + KNOB_RADIUS + layout.top) / 2 + 1 };
    labels.write(labels.takeBeside([...ends, line], blocks, bounds, [[-1, 0], [1, 0]]));
  }
}
