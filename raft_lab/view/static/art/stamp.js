/** The stamp that says how a story has ended, such as "SOLD TWICE". */

import { markup } from "../common/dom.js";
import { ALARM, centredPath, PEN, placedPart, shapePart, WHITE } from "./pen.js";
import { textPart, textWidth } from "./text.js";

const TURN = -3;
const WEIGHT = 850;
const ALARMING = { plate: ALARM, outline: PEN, ink: WHITE };

/**
 * @typedef {object} StampStyle
 * @property {number} size of the letters
 * @property {number} [room] how wide the words may be
 * @property {{plate: string, outline: string, ink: string}} [colours] by default, those of a disaster
 */

/**
 * Return how large a stamp is, before it is turned.
 * @param {string} words
 * @param {StampStyle} style
 */
export function stampSize(words, { size, room }) {
  return { width: textWidth(words, { size, room, weight: WEIGHT }) + size * 1.2, height: size * 1.58 };
}

/**
 * Describe a stamp.
 * @param {Point} centre
 * @param {string} words
 * @param {StampStyle} style
 */
export function rubberStampPart({ x, y }, words, { size, room, colours = ALARMING }) {
  const { width, height } = stampSize(words, { size, room });
  const drawing = markup`
    <g class="rl-stamp">
      ${shapePart(centredPath(width, height, 9), colours.plate, colours.outline, 2.4)}
      ${
    textPart({ x: 0, y: size * 0.36 }, words, { size, room, weight: WEIGHT, colour: colours.ink, anchor: "middle" })
  }
    </g>`;
  return placedPart({ x, y, turn: TURN }, drawing);
}
