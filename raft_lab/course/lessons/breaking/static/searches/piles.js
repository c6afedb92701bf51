/** A search as piles of dots: one pile for each step from the start, with the states that it first reached there. */

import { markup } from "../../../../../view/static/common/dom.js";

/**
 * @typedef {object} Scale
 * @property {number} unit how many states a dot stands for
 * @property {number} pitch the distance between two dots
 * @property {number} across how many dots lie side by side
 */

/** The distances between dots, in the order in which we try them. */
const PITCHES = [16, 12, 8, 6, 5];
const UNITS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 10_000, 100_000, 1_000_000];
const DOT_TO_PITCH = 0.78;

/**
 * Return the largest dots, for the fewest states each, with which the highest pile fits.
 * @param {number[]} levels how many states each pile has
 * @param {Room} room for one pile
 * @returns {Scale}
 */
export function scaleFor(levels, { width, height }) {
  const most = Math.max(...levels);
  const scales = UNITS.flatMap((unit) => PITCHES.map((pitch) => ({ unit, pitch, across: Math.floor(width / pitch) })));
  return scales.find((scale) => pileHeight(most, scale) <= height) ?? scales[scales.length - 1];
}

/**
 * @param {number} count
 * @param {Scale} scale
 */
export function pileHeight(count, { unit, pitch, across }) {
  return Math.ceil(count / unit / across) * pitch;
}

/**
 * Say how to read the piles.
 * @param {Scale} scale
 * @param {string} noun what the lesson calls the things that a search counts
 */
export function keyOf({ unit }, noun) {
  const dot = unit === 1 ? `one ${noun}` : `up to ${unit.toLocaleString("en")} ${noun}s`;
  return `Each dot stands for ${dot}. The number below a pile says how many steps it takes to get there.`;
}

/**
 * Describe the piles of a search. If it has stopped early, its last pile would be too low, so words take its place.
 * @param {number[]} levels
 * @param {Scale} scale
 * @param {"found" | "gave up" | "finished"} ending
 */
export function pileParts(levels, scale, ending) {
  const piles = levels.map((count) => pilePart(count, scale));
  if (ending === "finished") return piles;
  const lastPile = markup`
    <div class="rf-pile" data-ending=${ending}>
      <b>${ending === "found" ? "✗ found" : "gave up"}</b>
      <span>after ${levels[levels.length - 1].toLocaleString("en")} more</span>
    </div>`;
  return [...piles.slice(0, -1), lastPile];
}

/**
 * Describe piles above the numbers of their steps.
 * @param {Value[]} piles
 */
export function chartPart(piles) {
  const columns = piles.map((pile, step) =>
    markup`<div class="rf-column">${pile}<b class="rf-depth">${step}</b></div>`
  );
  return markup`<div class="rf-chart">${columns}</div>`;
}

/**
 * @param {number} count
 * @param {Scale} scale
 */
function pilePart(count, scale) {
  const { unit, pitch, across } = scale;
  const dots = Math.ceil(count / unit);
  const height = pileHeight(count, scale);
  const places = Array.from({ length: dots }, (_, dot) => {
    const x = (dot % across + 0.5) * pitch;
    const y = height - (Math.floor(dot / across) + 0.5) * pitch;
    return `M${x} ${y}h0`;
  });
  return markup`
    <div class="rf-pile">
      <span>${count.toLocaleString("en")}</span>
      <svg class="rl-art" width=${Math.min(dots, across) * pitch} height=${height} aria-hidden="true">
        <path d=${places.join("")} stroke-width=${pitch * DOT_TO_PITCH} />
      </svg>
    </div>`;
}
