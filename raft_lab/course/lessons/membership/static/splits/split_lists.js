/** A list of voters across the tear, and how many of them each side reaches. */

import {
  ACCENT,
  CARD,
  centredPath,
  EDGE,
  HUE,
  INK,
  LINE,
  ON_HUE,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  TINT,
} from "../../../../../view/static/art/pen.js";
import { CROSS_PART, TICK_PART } from "../../../../../view/static/art/signs.js";
import { BOLD, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";

/** @typedef {import("./split_layout.js").SplitLayout} SplitLayout */
/** @typedef {import("./split_scene.js").Side} Side */
/**
 * @typedef {object} VoterList
 * @property {string} name
 * @property {string[]} voters
 * @property {number} majority
 * @property {({reached: number, is_enough: boolean} | null)[]} counts for each side, or null if it does not use the list
 */

/** The sign of x on each side. */
export const DIRECTIONS = [-1, 1];

/**
 * Describe a list around y = 0.
 * @param {VoterList} list
 * @param {Side[]} sides
 * @param {SplitLayout} layout
 */
export function listPart(list, sides, layout) {
  const { xOf, column, tearX, gap, rowHeight, isRoomy, countX, count } = layout;
  const xs = list.voters.map((name) => xOf[name]);
  const left = Math.min(...xs) - column / 2;
  const right = Math.max(Math.max(...xs) + column / 2, isRoomy ? tearX + gap / 2 + 4 : -Infinity);
  const outline = roundedPath({ x: left, y: -rowHeight / 2, width: right - left, height: rowHeight }, rowHeight / 2);
  const halves = sides.map(({ customer, servers }, side) => {
    const isAsked = list.counts[side] !== null;
    const x = DIRECTIONS[side] * countX;
    const voters = servers.filter(({ name }) => list.voters.includes(name));
    return markup`
      <g data-hue=${side}>
        ${isAsked && isRoomy && strokePart(`M${x} 0H${[left, right][side]}`, EDGE, 3)}
        ${placedPart({ x, y: count.drop }, countPart(list, side, customer, layout))}
        ${voters.map(({ name }) => placedPart({ x: xOf[name], y: 0 }, voterPart(name, isAsked, layout)))}
      </g>`;
  });
  return markup`
    <g class="pic-list" role="img" aria-label=${spoken(list, sides)}>
      ${shapePart(outline, CARD, EDGE)}
      ${namePart(list.name, layout)}
      ${halves}
    </g>`;
}

/**
 * @param {string} name
 * @param {SplitLayout} layout
 */
function namePart(name, { isRoomy, isCramped, tearX, count }) {
  const style = { size: isCramped ? 13 : 17, weight: BOLD, anchor: /** @type {const} */ ("middle"), room: 74 };
  if (!isCramped) return textPart(isRoomy ? { x: tearX, y: 6 } : { x: 0, y: count.drop + 5 }, name, style);
  return name.split(" ").map((word, line) => textPart({ x: 0, y: count.drop - 3 + 15 * line }, `${word} `, style));
}

/**
 * Describe the frame around a list that both sides need.
 * @param {SplitLayout} layout
 */
export function sharedMarkPart({ countX, count, rowHeight, isRoomy }) {
  const padding = isRoomy ? 8 : 5;
  const x = -(countX + count.width / 2 + padding);
  const y = -(isRoomy ? count.height : rowHeight) / 2 - padding;
  const height = count.drop + count.height / 2 + padding - y;
  return markup`<g class="pic-shared">${strokePart(roundedPath({ x, y, width: -2 * x, height }, 16), ACCENT, 3)}</g>`;
}

/**
 * @param {string} name
 * @param {boolean} isAsked
 * @param {SplitLayout} layout
 */
function voterPart(name, isAsked, { column, rowHeight }) {
  const height = rowHeight * 0.64;
  const pill = centredPath(column * 0.7, height, height / 2);
  const style = isAsked ? { weight: BOLD, colour: ON_HUE } : { colour: SOFT };
  return markup`
    ${isAsked ? shapePart(pill, HUE, EDGE) : shapePart(pill, CARD, LINE)}
    ${textPart({ x: 0, y: 5 }, name, { ...style, size: 15, anchor: "middle" })}`;
}

/**
 * @param {VoterList} list
 * @param {number} side
 * @param {string} customer
 * @param {SplitLayout} layout
 */
function countPart(
  { name, voters, majority, counts },
  side,
  customer,
  { count: { width, height }, isRoomy, isCramped },
) {
  const count = counts[side];
  const small = { size: isRoomy ? 14 : 12, colour: SOFT };
  const notAsked = isCramped ? "not asked" : `${name} not asked`;
  if (!count) return textPart({ x: 0, y: 5 }, notAsked, { ...small, anchor: "middle", room: width });
  const x = 11 - width / 2;
  const large = { size: isRoomy ? 23 : 17, weight: BOLD };
  const sign = isCramped
    ? { x: width / 2 - 14, y: 8, scale: 0.85 }
    : { x: width / 2 - height * 0.42, y: 0, scale: height / 35 };
  const room = width - (isCramped ? 16 : 48);
  return markup`
    ${shapePart(centredPath(width, height, 10), count.is_enough ? TINT : CARD, EDGE)}
    ${textPart({ x, y: -0.14 * height }, `${customer} needs ${majority}`, { ...small, colour: INK, room })}
    ${textPart({ x, y: 0.32 * height }, `${count.reached} of ${voters.length}`, large)}
    ${placedPart(sign, count.is_enough ? TICK_PART : CROSS_PART)}`;
}

/**
 * @param {VoterList} list
 * @param {Side[]} sides
 */
function spoken({ name, voters, majority, counts }, sides) {
  const results = counts.map((count, side) => {
    const result = count ? `needs ${majority}, and has ${count.reached}` : "does not ask it";
    return `${sides[side].customer}’s side ${result}.`;
  });
  return `${name}: ${voters.join(", ")}. ${results.join(" ")}`;
}
