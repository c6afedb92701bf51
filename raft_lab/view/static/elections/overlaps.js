/**
 * The times at which several pods believe that they lead, or even work: a frame in the timeline, and a flag above it.
 * Only working at once breaks a promise, so only that is vermilion.
 */

import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { secondsText } from "../common/words.js";
import { BAR_LETTER_WIDTH, centredBaseline, ROW_GAP, textThatFits } from "./layout.js";
import { overlapWords } from "./status.js";

// Lengths in pixels
const FLAG = { y: 17, height: 18, padding: 12 };
const GAP_BETWEEN_FLAGS = 4;

/**
 * A flag with its place.
 * @typedef {{text: string, left: number, width: number}} Flag
 */

/**
 * Describe a frame around an overlap, from the first of its rows to the last.
 * @param {Overlap} overlap
 * @param {Scale} scale
 */
export function overlapFrame({ lanes, what, from, to }, scale) {
  const rows = lanes.map((lane) => scale.row(lane));
  const top = Math.min(...rows.map(({ y }) => y));
  const bottom = Math.max(...rows.map(({ y, height }) => y + height)) - ROW_GAP;
  const { left, right } = scale.extent(from, to);
  const edges = [left, right].map((x) => markup`<line x1=${x} x2=${x} y1=${FLAG.y + FLAG.height} y2=${bottom} />`);
  return markup`
    <g class="re-overlap" data-what=${what}>
      <rect x=${left} width=${Math.max(2, right - left)} y=${top} height=${bottom - top} />${edges}
    </g>`;
}

/**
 * Describe the vermilion bars that cover the pods' own bars while several of them work.
 * @param {Overlap} overlap
 * @param {Scale} scale
 * @param {ElectionHistory} history
 */
export function overlapBars({ lanes, what, from, to }, scale, history) {
  return lanes.map((lane) => {
    const bar = scale.bar({ lane, what, from, to });
    const text = history.span(lane, what, from)?.text ?? "";
    const visibleLeft = Math.max(0, bar.left);
    return markup`
      <g class="re-hot" data-what=${what}>
        <rect rx="4" x=${bar.left} y=${bar.y} width=${bar.width} height=${bar.height} />
        <text x=${visibleLeft + 5} y=${centredBaseline(bar)}>${textThatFits(text, visibleLeft, bar.right)}</text>
      </g>`;
  });
}

/**
 * Describe a flag for each overlap for which there is room.
 * @param {Overlap[]} overlaps the most important ones first
 * @param {Scale} scale
 */
export function overlapFlags(overlaps, scale) {
  /** @type {Flag[]} */
  const placed = [];
  const parts = [];
  for (const overlap of overlaps) {
    const flag = placeFlag(overlap, placed, scale);
    if (!flag) continue;
    placed.push(flag);
    parts.push(flagPart(overlap, flag));
  }
  return parts;
}

/**
 * Find room for the flag of an overlap. If its whole text fits nowhere, try a shorter one.
 * @param {Overlap} overlap
 * @param {Flag[]} placed
 * @param {Scale} scale
 * @returns {Flag | undefined}
 */
function placeFlag({ lanes, what, from, to }, placed, scale) {
  const shortText = what === "works" ? `${lanes.length} pods work` : `${lanes.length} pods believe`;
  const wholeText = `${shortText} for ${secondsText(to - from)}`;
  const middle = (Math.max(0, scale.x(from)) + scale.x(to)) / 2;
  return flagNear(middle, wholeText, placed, scale) ?? flagNear(middle, shortText, placed, scale);
}

/**
 * Return a flag that is centred on an x, or else is to the left of a flag that is in the way.
 * @param {number} x
 * @param {string} text
 * @param {Flag[]} placed
 * @param {Scale} scale
 * @returns {Flag | undefined} undefined if none of these places is free
 */
function flagNear(x, text, placed, scale) {
  const width = text.length * BAR_LETTER_WIDTH + FLAG.padding;
  const inTheWay = placed.filter((other) => other.left + other.width > x);
  const leftEdges = [x - width / 2, ...inTheWay.map((other) => other.left - GAP_BETWEEN_FLAGS - width)];
  const candidates = leftEdges.map((left) => ({ text, width, left: clamp(left, 0, scale.width - width) }));
  return candidates.find((flag) => placed.every((other) => areApart(flag, other)));
}

/**
 * @param {Flag} flag
 * @param {Flag} other
 */
function areApart(flag, other) {
  const smallestGap = GAP_BETWEEN_FLAGS - 1; // a little less, because of rounding
  return flag.left > other.left + other.width + smallestGap || flag.left + flag.width < other.left - smallestGap;
}

/**
 * @param {Overlap} overlap
 * @param {Flag} flag
 */
function flagPart(overlap, { text, left, width }) {
  return markup`
    <g class="re-clash" data-what=${overlap.what}>
      <title>${overlapWords(overlap)}</title>
      <rect rx="6" x=${left} y=${FLAG.y} width=${width} height=${FLAG.height} />
      <text x=${left + width / 2} y=${FLAG.y + 13.2} text-anchor="middle">${text}</text>
    </g>`;
}
