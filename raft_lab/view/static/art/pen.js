/**
 * What all drawings are made of: colours, strokes and groups. A function whose name ends in `Part` describes a drawing
 * for `fill`, inside an SVG with the class "rl-art". Lengths are in pixels. A drawing that has `HUE` or `TINT` takes
 * them from the nearest element with `data-hue`.
 */

import { markup } from "../common/dom.js";

export const INK = "var(--rl-ink)";
export const SOFT = "var(--rl-soft)";
export const LINE = "var(--rl-line)";
export const PAPER = "var(--rl-paper)";
export const CARD = "var(--rl-card)";
export const EDGE = "var(--rl-edge)";
export const PEN = "var(--rl-pen)";
export const SHADE = "var(--rl-shade)";
export const WIRE = "var(--rl-wire)";
export const ACCENT = "var(--rl-accent)";
export const ALARM = "var(--rl-alarm)";
export const HUE = "var(--rl-hue)";
export const ON_HUE = "var(--rl-on-hue)";
export const TINT = "var(--rl-tint)";
export const WHITE = "#fff";
export const OUTLINE_WIDTH = 1.8;

/** A remembered function forgets everything when it has this many results. */
const MAX_CACHED_RESULTS = 500;

/**
 * Describe a line.
 * @param {string} path
 * @param {string} colour
 * @param {number} [width]
 */
export function strokePart(path, colour, width = 2) {
  return markup`<path d=${path} fill="none" stroke=${colour} stroke-width=${width} />`;
}

/**
 * Describe a filled shape with an outline.
 * @param {string} path
 * @param {string} colour
 * @param {string} [outline]
 * @param {number} [outlineWidth]
 */
export function shapePart(path, colour, outline = PEN, outlineWidth = OUTLINE_WIDTH) {
  return markup`<path d=${path} fill=${colour} stroke=${outline} stroke-width=${outlineWidth} />`;
}

/**
 * Describe a disc.
 * @param {Point} centre
 * @param {number} radius
 * @param {string} colour
 * @param {string} [outline]
 */
export function discPart({ x, y }, radius, colour, outline = "none") {
  return markup`<circle cx=${x} cy=${y} r=${radius} fill=${colour} stroke=${outline} stroke-width=${OUTLINE_WIDTH} />`;
}

/**
 * Return the path of a rectangle with round corners.
 * @param {Point & {width: number, height: number}} rectangle by its top left corner
 * @param {number} radius
 */
export function roundedPath({ x, y, width, height }, radius) {
  const across = width - 2 * radius;
  const down = height - 2 * radius;
  /** @type {(dx: number, dy: number) => string} */
  const corner = (dx, dy) => `a${radius} ${radius} 0 0 1 ${dx * radius} ${dy * radius}`;
  const topAndRight = `h${across}${corner(1, 1)}v${down}${corner(-1, 1)}`;
  const bottomAndLeft = `h${-across}${corner(-1, -1)}v${-down}${corner(1, -1)}`;
  return `M${x + radius} ${y}${topAndRight}${bottomAndLeft}z`;
}

/**
 * Return the path of a rectangle with round corners around (0, 0).
 * @param {number} width
 * @param {number} height
 * @param {number} radius
 */
export function centredPath(width, height, radius) {
  return roundedPath({ x: -width / 2, y: -height / 2, width, height }, radius);
}

/**
 * Move a drawing, and perhaps scale it and turn it by some degrees.
 * @param {Point & {scale?: number, turn?: number}} place
 * @param {Value} drawing
 */
export function placedPart({ x, y, scale = 1, turn = 0 }, drawing) {
  let transform = `translate(${x.toFixed(1)} ${y.toFixed(1)})`;
  if (turn) transform += ` rotate(${turn.toFixed(1)})`;
  if (scale !== 1) transform += ` scale(${scale})`;
  return markup`<g transform=${transform}>${drawing}</g>`;
}

/**
 * Return a function that gives the very same result for equal arguments, which must be plain data. `fill` then sees at
 * once that a drawing has not changed.
 * @template {(...args: any[]) => any} Describe
 * @param {Describe} describe
 * @returns {Describe}
 */
export function remembered(describe) {
  const results = new Map();
  /** @param {any[]} args */
  const lookUp = (...args) => {
    const key = JSON.stringify(args);
    if (!results.has(key)) {
      if (results.size >= MAX_CACHED_RESULTS) results.clear();
      results.set(key, describe(...args));
    }
    return results.get(key);
  };
  return /** @type {Describe} */ (lookUp);
}
