/** The arrows between the lanes, with their words and their fates. */

import { ACCENT, INK, placedPart, SOFT, strokePart } from "../../../../view/static/art/pen.js";
import { CROSS_PART, TICK_PART } from "../../../../view/static/art/signs.js";
import { chipPart, chipWidth } from "../../../../view/static/art/slips.js";
import { rubberStampPart, stampSize } from "../../../../view/static/art/stamp.js";
import { BOLD, MEDIUM, NARROWEST, textWidth } from "../../../../view/static/art/text.js";
import { boxAround } from "../../../../view/static/cluster_picture/geometry.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { blockPart, blocksOf, LEFT_FIRST, pointsBetween, RIGHT_FIRST } from "./labels.js";
import { ALARM_INK, numberedTicketPart, STAMP_COLOURS } from "./shapes.js";

/** @import { Labels } from "./labels.js" */

const LOOKS = {
  faint: { colour: SOFT, width: 1.3, ink: SOFT, weight: MEDIUM },
  plain: { colour: INK, width: 2, ink: INK, weight: MEDIUM },
  dragged: { colour: ACCENT, width: 2.5, ink: ACCENT, weight: BOLD },
  bold: { colour: INK, width: 3.2, ink: INK, weight: BOLD },
  harmful: { colour: ALARM_INK, width: 4, ink: ALARM_INK, weight: BOLD },
};
/** How far before its lane a message stops at a tear, or at a fence. */
export const STOPS = { lost: 13, bounced: 26 };
const SIGN_WIDTH = 21;
const LOAD_HEIGHT = 19;

export class Arrow {
  /**
   * @param {import("./types.d.ts").Message} message
   * @param {import("./layout.js").Layout} layout
   * @param {Labels} labels
   */
  constructor(message, layout, labels) {
    const { sender, receiver, begin, end, fate } = message;
    this.message = message;
    this.layout = layout;
    this.labels = labels;
    const start = { x: layout.x(begin), y: layout.edge(sender, receiver) };
    const [dx, dy] = [layout.x(end) - start.x, layout.edge(receiver, sender) - start.y];
    const whole = 1 - (fate === "lost" || fate === "bounced" ? STOPS[fate] : 0) / Math.abs(dy);
    const first = Math.max(0, (layout.left - start.x) / dx || 0);
    const last = Math.min(whole, (layout.right - start.x) / dx || 0);
    this.from = { x: start.x + first * dx, y: start.y + first * dy };
    this.to = { x: start.x + last * dx, y: start.y + last * dy };
    this.turn = Math.atan2(dy, dx) * 180 / Math.PI;
    this.isInView = first < last;
    this.isWhole = last === whole;
    /** The space between the two lanes. */
    this.bounds = {
      left: 4,
      right: layout.right + 2,
      top: Math.min(start.y, start.y + dy),
      bottom: Math.max(start.y, start.y + dy),
    };
  }

  /** Describe the line and its end. */
  draw() {
    const { from, to, message, labels, layout } = this;
    const { colour, width } = LOOKS[message.look];
    labels.avoid(from, to);
    let end = placedPart({ ...to, turn: this.turn }, strokePart("M-8 -5 0 0 -8 5", colour, width));
    if (message.fate === "lost") end = placedPart(to, strokePart("M-6 -6 6 6M6 -6 -6 6", colour, 3));
    if (message.fate === "bounced") {
      const ticket = { x: Math.min(to.x + 46, layout.right - 22), y: to.y - 26 };
      labels.taken.push(boxAround(ticket, 44, 36));
      end = markup`
        ${strokePart(`M${to.x} ${to.y}Q${to.x + 6} ${ticket.y + 4} ${ticket.x - 16} ${ticket.y}`, colour, width)}
        ${placedPart({ ...ticket, turn: 18, scale: 1.15 }, numberedTicketPart(message.seat ?? ""))}`;
    }
    if (this.isWhole) labels.taken.push(boxAround({ x: to.x, y: to.y - 4 * Math.sign(this.turn) }, 14, 10));
    return markup`
      <g>
        <line class="pic-arrow" x1=${from.x} y1=${from.y} x2=${to.x} y2=${to.y} stroke=${colour} stroke-width=${width} />
        ${this.isWhole && end}
      </g>`;
  }

  /** Describe the entries that ride on the arrow. Other arrows pass behind them. */
  drawLoad() {
    const { from, to, labels, message: { entries = [] } } = this;
    return entries.map(({ customer, term }, place) => {
      const words = customer ?? "no-op";
      const width = chipWidth(words);
      const [x, y] = [(from.x + to.x) / 2, (from.y + to.y) / 2 + LOAD_HEIGHT * (place - (entries.length - 1) / 2)];
      labels.taken.push(boxAround({ x, y }, width, LOAD_HEIGHT));
      const chip = chipPart({ x: x - width / 2, y }, words, width + 2, { width, isLarge: true });
      return markup`<g class="pic-load" data-hue=${hueOf(term)}>${chip}</g>`;
    });
  }

  /** @param {Arrow} other */
  follows({ message }) {
    return message.receiver === this.message.sender && message.end === this.message.begin;
  }

  /**
   * Write what the message says. The best place is halfway across the first gap that it crosses.
   * @param {boolean} isReply then the words go to the right, away from the request
   */
  writeWords(isReply) {
    const { from, to, message, labels, layout } = this;
    if (!message.words) return;
    const { ink, weight } = LOOKS[message.look];
    const style = { size: layout.isNarrow ? 12 : 15, weight, colour: ink };
    const edges = Object.values(layout.lanes).flatMap(({ top, bottom }) => [top, bottom]);
    const ahead = edges.filter((y) => Math.abs(y - from.y) > 8 && (y - from.y) * (to.y - y) > 0);
    const far = (to.y > from.y ? ahead[0] : ahead.at(-1)) ?? to.y;
    const best = (from.y + far) / 2;
    const points = pointsBetween(from, to).sort((a, b) => Math.abs(a.y - best) - Math.abs(b.y - best));
    /** @param {import("./labels.js").Block[]} blocks */
    const take = (blocks) => labels.takeBeside(points, blocks, this.bounds, isReply ? RIGHT_FIRST : LEFT_FIRST);
    const longestWord = Math.max(...message.words.split(" ").map((word) => textWidth(word, style)));
    const room = Math.max(4.1 * style.size, Math.ceil(NARROWEST * longestWord)); // at worst, the words are condensed
    const brief = layout.isNarrow ? blocksOf({ words: message.brief }, style) : []; // it stays close to its arrow
    const condensed = blocksOf(message, { ...style, room }, [room]);
    labels.write(take([...blocksOf(message, style), ...brief]) ?? take(condensed));
  }

  /** Write what the receiver makes of the message, beside its tip. */
  writeVerdict() {
    const { from, to, labels, layout, bounds } = this;
    const { fate, verdict = "" } = this.message;
    if (!fate || !this.isWhole) return;
    const nearTip = pointsBetween(to, from).slice(0, fate === "bounced" ? 9 : 16);
    if (fate === "bounced") {
      const style = {
        size: layout.isNarrow ? 12 : 20,
        room: (layout.right - layout.left) * 0.47,
        colours: STAMP_COLOURS.saved,
      };
      const { width, height } = stampSize(verdict, style);
      const place = labels.takeBeside(nearTip.toReversed(), [{ width: width + 8, height: height + 10 }], bounds);
      const centre = place && { x: place.box.left + width / 2, y: place.box.top + height / 2 + 5 };
      labels.parts.push(centre && rubberStampPart(centre, verdict, style));
    } else if (fate === "refused" || fate === "accepted") {
      const blocks = blocksOf({ words: verdict }, { size: layout.isNarrow ? 13 : 16 });
      const shapes = (verdict ? blocks : [{ lines: [], width: 0, height: 18 }]).map((block) => ({
        ...block,
        width: block.width + SIGN_WIDTH,
      }));
      const place = labels.takeBeside(nearTip, shapes, bounds, [...RIGHT_FIRST, [-1, 2], [-1, -2]]);
      if (!place) return;
      const { left, top, bottom } = place.box;
      labels.parts.push(markup`
        ${placedPart({ x: left + 8, y: (top + bottom) / 2 }, fate === "refused" ? CROSS_PART : TICK_PART)}
        ${blockPart(place.shape, { left: left + SIGN_WIDTH, top })}`);
    }
  }
}
