/** A quorum: one socket for each voter, those that count first, and a finishing line that they must reach. */

import { markup } from "../common/dom.js";
import { majorityOf } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { HUE, INK, LINE, ON_HUE, PEN, roundedPath, shapePart, SOFT, strokePart } from "./pen.js";
import { CROSS } from "./signs.js";
import { BOLD, textPart, textWidth } from "./text.js";

/** Sockets that are narrower than this have no room for names. */
const NARROWEST_NAMED = 19;
const OVERHANG = 4;

/**
 * @typedef {object} SocketStyle
 * @property {number} width of the whole row
 * @property {number} height
 * @property {(id: string) => string} [nameOf] returns what to write in a filled socket
 * @property {boolean} [namesLine] whether the finishing line is labelled, which takes 18 more pixels below the row
 * @property {string[]} [refusers] in an election, the voters that have said no
 */

/**
 * Describe a majority, with its top left corner at (0, 0). A quorum of unknown size has no finishing line.
 * @param {Count} count
 * @param {SocketStyle} style
 */
export function socketsPart(count, { width, height, nameOf, namesLine, refusers = [] }) {
  const { members, need = members.length } = count;
  const hasLine = count.need !== undefined;
  const gap = Math.min(4, width / members.length / 5);
  const gapAtLine = hasLine ? Math.min(9, height / 3) : 0;
  const socketWidth = (width - gapAtLine - gap * (members.length - 1)) / members.length;
  const leftOf = (/** @type {number} */ position) => position * (socketWidth + gap) + (position < need ? 0 : gapAtLine);

  const hasRefused = (/** @type {{id: string, counts: boolean}} */ { id, counts }) => !counts && refusers.includes(id);
  const refusersLast = [...members.filter((member) => !hasRefused(member)), ...members.filter(hasRefused)];
  const sockets = refusersLast.map(({ id, counts, term }, position) => {
    const place = { x: leftOf(position), y: 0, width: socketWidth, height };
    const name = socketWidth >= NARROWEST_NAMED ? nameOf?.(id) : undefined;
    const isRefusal = hasRefused({ id, counts });
    const drawing = counts ? filledPart(place, name) : emptyPart(place, hasLine && position < need, isRefusal);
    return markup`
      <g class="rl-socket" data-voter=${id} data-counts="${counts}" data-refused=${isRefusal}
        data-hue=${term ? hueOf(term) : null}>${drawing}</g>`;
  });

  if (!hasLine) {
    const note = namesLine && textPart({ x: 0, y: height + 16 }, "has_quorum decides", { colour: SOFT, room: width });
    return markup`<g class="rl-majority">${sockets}${note}</g>`;
  }
  const lineX = leftOf(need) - (gap + gapAtLine) / 2;
  const lineEnd = namesLine ? height + 17 : height + OVERHANG / 2;
  return markup`
    <g class="rl-majority" data-need=${need}>
      ${sockets}
      <g class="rl-finish">${strokePart(`M${lineX} ${-OVERHANG * height / 26}V${lineEnd}`, INK)}</g>
      ${namesLine && lineNamePart({ x: lineX, y: height + 16 }, need === majorityOf(members) ? "majority" : "quorum")}
    </g>`;
}

/**
 * Describe the name of the finishing line: before it, or behind it if the quorum is too small for the word.
 * @param {Point} place on the line
 * @param {string} name
 */
function lineNamePart({ x, y }, name) {
  const fitsBefore = name === "majority" || textWidth(name) <= x - 6;
  if (fitsBefore) return textPart({ x: x - 6, y }, name, { anchor: "end", colour: SOFT });
  return textPart({ x: x + 6, y }, name, { colour: SOFT });
}

/** @typedef {Point & {width: number, height: number}} Place */

/** @param {Place} place */
function outlineOf(place) {
  return roundedPath(place, Math.min(place.width, place.height) / 3.7);
}

/**
 * @param {Place} place
 * @param {string | undefined} name
 */
function filledPart(place, name) {
  const { x, width, height } = place;
  const baseline = { x: x + width / 2, y: height / 2 + 4.4 };
  return markup`
    ${shapePart(outlineOf(place), HUE, PEN, width < 9 ? 0.8 : 1.5)}
    ${name && textPart(baseline, name, { weight: BOLD, anchor: "middle", colour: ON_HUE, room: width - 4 })}`;
}

/**
 * Describe a socket that is dashed if the majority needs it, and crossed out if its voter has refused.
 * @param {Place} place
 * @param {boolean} isNeeded
 * @param {boolean} isRefusal
 */
function emptyPart(place, isNeeded, isRefusal) {
  const { x, width, height } = place;
  const crossScale = Math.min(1, width / 10);
  const cross = markup`
    <g transform="translate(${x + width / 2} ${height / 2}) scale(${crossScale})">${strokePart(CROSS, INK, 1.6)}</g>`;
  const isDashed = isNeeded && width >= 9;
  return markup`
    <path d=${outlineOf(place)} fill="none" stroke=${isNeeded ? SOFT : LINE} stroke-width=${width < 9 ? 0.8 : 1.5}
      stroke-dasharray=${isDashed && "3 3.5"} />
    ${isRefusal && cross}`;
}
