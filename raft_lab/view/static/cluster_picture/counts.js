/** The count "2 of 5", in a bubble: what is counted, one socket for each voter, and why a majority is not enough. */

import {
  ACCENT,
  CARD,
  INK,
  LINE,
  PAPER,
  placedPart,
  remembered,
  roundedPath,
  SHADE,
  shapePart,
  SOFT,
  strokePart,
} from "../art/pen.js";
import { HOURGLASS_PART, TICK_PART } from "../art/signs.js";
import { socketsPart } from "../art/sockets.js";
import { BOLD, linesOf, MEDIUM, SMALLEST_SIZE, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { isQuorum } from "../run/tallies.js";

const PADDING = 13;
const LINE_HEIGHT = 16;
/** The measures of one count. `baseline` and `socketsTop` are measured from the top of its row. */
const ROWS = {
  large: { height: 94, numberSize: 27, baseline: 26, socketsTop: 39, socketsHeight: 26, namesLine: true },
  small: { height: 62, numberSize: 23, baseline: 21, socketsTop: 29, socketsHeight: 22, namesLine: false },
  double: { height: 48, numberSize: 16, baseline: 16, socketsTop: 22, socketsHeight: 19, namesLine: false },
};
const TAIL = markup`${shapePart("M-1.5 -9 11 0 -1.5 9", CARD, "none")}${strokePart("M0 -8 11 0 0 8", LINE, 1.5)}`;

/**
 * @typedef {object} Bubble
 * @property {Copies} copies
 * @property {number} term that gives it its colour
 * @property {number} width
 * @property {boolean} isLarge
 * @property {Point & {turn: number}} [tail] where it points to its client, relative to its top left corner
 * @property {"old" | "new"} [border] if it has the outline of a group
 */

/**
 * @param {Copies} copies
 * @param {number} width
 * @param {boolean} isLarge
 */
export function bubbleHeight(copies, width, isLarge) {
  const whyLines = whyLinesOf(copies, width).length;
  const whyHeight = whyLines ? whyLines * LINE_HEIGHT + 9 : 0;
  return headHeightOf(isLarge) + copies.counts.length * rowOf(copies, isLarge).height + whyHeight;
}

/**
 * Describe a bubble with its top left corner at (0, 0).
 * @param {Bubble} bubble
 * @param {Frame} frame
 */
export function bubblePart(bubble, { servers }) {
  const voters = bubble.copies.counts.flatMap(({ members }) => members.map(({ id }) => id));
  return namedBubblePart(bubble, Object.fromEntries(voters.map((id) => [id, shortName(servers, id)])));
}

/**
 * Describe counts for a screen reader: "Ben’s order is on 2 of 5, needs 3: S1, S2".
 * @param {Copies} copies
 */
export function spokenCounts({ about, counts, why }) {
  const phrases = counts.map(({ name, members, have, need, plan = need }) => {
    const supporters = members.filter((member) => member.counts).map(({ id }) => id).join(", ");
    const number = `${have} of ${members.length}${name && ` in the ${name} list`}`;
    const goal = plan === undefined ? "" : `, ${plan} needed`;
    return `${number}${goal}${supporters && `; so far ${supporters}`}`;
  });
  return `${about} ${phrases.join("; ")}. ${why}`.trim();
}

/**
 * Describe the outline of the old group, which is single, or that of the new one, which is double.
 * @param {string} path
 * @param {"old" | "new"} group
 */
export function groupBorderPart(path, group) {
  return group === "old" ? strokePart(path, INK, 2.5) : [strokePart(path, ACCENT, 6.5), strokePart(path, PAPER, 2.2)];
}

/** @type {(bubble: Bubble, names: Record<string, string>) => Content[]} */
const namedBubblePart = remembered((bubble, names) => {
  const { copies, term, width, isLarge, tail, border } = /** @type {Bubble} */ (bubble);
  const height = bubbleHeight(copies, width, isLarge);
  const outline = roundedPath({ x: 0, y: 0, width, height }, 13);
  const room = width - 2 * PADDING;
  const row = rowOf(copies, isLarge);
  const headHeight = headHeightOf(isLarge);
  const rows = copies.counts.map((count, index) => {
    const isInVain = copies.why !== "" && !copies.is_committed;
    return placedPart({ x: PADDING, y: headHeight + index * row.height }, countPart(count, row, room, names, isInVain));
  });
  const aboutStyle = { size: 13, weight: MEDIUM, colour: SOFT, room };
  return markup`
    <g class="rl-bubble" data-hue=${hueOf(term)}>
      <path d=${outline} fill=${SHADE} opacity="0.5" transform="translate(0 3)" />
      ${shapePart(outline, CARD, LINE, 1.5)}
      <g>${border && groupBorderPart(outline, border)}${tail && placedPart(tail, TAIL)}</g>
      ${textPart({ x: PADDING, y: headHeight - 5 }, copies.about, aboutStyle)}
      <g>${rows}</g>
      ${placedPart({ x: PADDING, y: headHeight + rows.length * row.height }, whyPart(copies, width))}
    </g>`;
});

/** @param {boolean} isLarge */
function headHeightOf(isLarge) {
  return isLarge ? 28 : 25;
}

/**
 * @param {Copies} copies
 * @param {boolean} isLarge
 */
function rowOf({ counts }, isLarge) {
  if (counts.length > 1) return ROWS.double;
  return isLarge ? ROWS.large : ROWS.small;
}

/**
 * @param {Count} count
 * @param {typeof ROWS.large} row
 * @param {number} width
 * @param {Record<string, string>} names
 * @param {boolean} isInVain whether the client waits although there is a majority
 */
function countPart(count, row, width, names, isInVain) {
  const { name, members, have, need, plan = need } = count;
  const { numberSize, baseline, socketsTop, socketsHeight, namesLine } = row;
  const isAsPlanned = plan === undefined ? isQuorum(count) : have >= plan;
  const isEnough = isAsPlanned && isQuorum(count) && !isInVain;
  const isDoubtful = isAsPlanned && !isQuorum(count);
  const lack = plan === undefined ? "not yet" : `needs ${plan}`;
  const doubt = isDoubtful ? "enough?" : "but…";
  const verdict = !isAsPlanned ? lack : isEnough ? "enough" : doubt;
  const verdictStyle = { size: 13, weight: isEnough ? BOLD : MEDIUM, room: 58, className: "rl-count-verdict" };
  const number = `${row === ROWS.double ? `${name}: ` : ""}${have} of ${members.length}`;
  const numberRoom = width - textWidth(verdict, verdictStyle) - 30;
  const fullWidth = textWidth(number, { size: numberSize, weight: BOLD });
  const size = Math.min(numberSize, Math.max(SMALLEST_SIZE, Math.floor(numberSize * numberRoom / fullWidth)));
  const signY = baseline - numberSize / 3;
  const sign = placedPart({ x: width - 9, y: signY, scale: 1.15 }, isEnough ? TICK_PART : HOURGLASS_PART);
  const sockets = socketsPart(count, { width, height: socketsHeight, nameOf: (id) => names[id], namesLine });
  return markup`
    <g class="rl-count" data-group=${name || null}>
      ${textPart({ x: 0, y: baseline }, number, { size, weight: BOLD, room: numberRoom })}
      ${textPart({ x: isDoubtful ? width : width - 24, y: signY + 4.5 }, verdict, { ...verdictStyle, anchor: "end" })}
      <g>${!isDoubtful && sign}</g>
      ${placedPart({ x: 0, y: socketsTop }, sockets)}
    </g>`;
}

/**
 * @param {Copies} copies
 * @param {number} width of the bubble
 */
function whyLinesOf({ why }, width) {
  return linesOf(why, width - 2 * PADDING, { size: 12.5, weight: MEDIUM });
}

/**
 * @param {Copies} copies
 * @param {number} width of the bubble
 */
function whyPart(copies, width) {
  const room = width - 2 * PADDING;
  const lines = whyLinesOf(copies, width).map((line, index) => {
    return textPart({ x: 0, y: 15 + index * LINE_HEIGHT }, line, { size: 12.5, weight: MEDIUM, room });
  });
  return lines.length > 0 && markup`<g class="rl-why">${strokePart(`M0 -2H${room}`, LINE, 1.2)}${lines}</g>`;
}
