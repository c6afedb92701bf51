/** Text in drawings. Fonts differ between computers, so each text is measured, and fitted into the room that it has. */

import { markup } from "../common/dom.js";
import { INK, remembered } from "./pen.js";

// The same fonts as in theme.css
const FONT = "Inter, system-ui, sans-serif";
const CODE_FONT = 'ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace';
export const SMALLEST_SIZE = 12;
export const MEDIUM = 500;
export const BOLD = 700;
/** A text that is too wide is condensed down to this fraction. Then it gets smaller, and at last it loses its end. */
export const NARROWEST = 0.8;

/**
 * @typedef {object} TextStyle
 * @property {number} [size]
 * @property {number} [weight]
 * @property {boolean} [isCode]
 * @property {string} [colour]
 * @property {"start" | "middle" | "end"} [anchor]
 * @property {number} [room] the largest width
 * @property {string} [className]
 */

/** Where there is no page to measure on, as in unit tests, a letter counts as this fraction of the font's size. */
const TYPICAL_LETTER_WIDTH = 0.6;

const ruler = globalThis.document?.createElement("canvas").getContext("2d");

const measure = remembered((/** @type {string} */ text, /** @type {string} */ font) => {
  if (!ruler) return undefined;
  ruler.font = font;
  return ruler.measureText(text).width;
});

/**
 * Return how wide a text is drawn.
 * @param {string} text
 * @param {TextStyle} [style]
 */
export function textWidth(text, { size = SMALLEST_SIZE, weight = 400, isCode = false, room = Infinity } = {}) {
  const width = measure(text, `${weight} ${size}px ${isCode ? CODE_FONT : FONT}`);
  return Math.min(room, width ?? text.length * size * TYPICAL_LETTER_WIDTH);
}

/**
 * Return whether a text fits into its room at this size, if necessary condensed.
 * @param {string} text
 * @param {TextStyle} style
 */
export function isWhole(text, { room = Infinity, ...font }) {
  return textWidth(text, font) <= room / NARROWEST;
}

/**
 * Describe one line of text.
 * @param {Point} place of its anchor, on the baseline
 * @param {string} text
 * @param {TextStyle} [style]
 */
export function textPart({ x, y }, text, style = {}) {
  const { weight, isCode, colour = INK, anchor, room = Infinity, className } = style;
  let { size = SMALLEST_SIZE } = style;
  while (size > SMALLEST_SIZE && !isWhole(text, { ...style, size })) size = Math.max(SMALLEST_SIZE, size - 1);
  const font = { size, weight, isCode };
  const shown = shortenedTo(room / NARROWEST, text, font);
  const isCondensed = textWidth(shown, font) > room;
  return markup`
    <text x=${x} y=${y} class=${[className, isCode && "rl-code"]} fill=${colour} font-size=${size} font-weight=${weight}
      text-anchor=${anchor} textLength=${isCondensed && room} lengthAdjust=${isCondensed && "spacingAndGlyphs"}>
      ${shown}
    </text>`;
}

/**
 * Break a text into lines between its words.
 * @param {string} text
 * @param {number} width
 * @param {TextStyle} [style]
 */
export function linesOf(text, width, style = {}) {
  /** @type {string[]} */
  const lines = [];
  for (const word of text.split(" ").filter(Boolean)) {
    const longerLine = `${lines.at(-1)} ${word}`;
    const fitsIntoLastLine = lines.length > 0 && textWidth(longerLine, { ...style, room: Infinity }) <= width;
    if (fitsIntoLastLine) lines[lines.length - 1] = longerLine;
    else lines.push(word);
  }
  return lines;
}

/**
 * Return a text or, if it is too wide, its beginning with "…".
 * @param {number} width
 * @param {string} text
 * @param {TextStyle} font
 */
function shortenedTo(width, text, font) {
  const fullWidth = textWidth(text, font);
  if (fullWidth <= width) return text;
  const letters = [...text];
  let count = Math.ceil(letters.length * width / fullWidth);
  const shortened = () => `${letters.slice(0, count).join("").replace(/[\s…]+$/, "")}…`;
  while (count > 1 && textWidth(shortened(), font) > width) count -= 1;
  return shortened();
}
