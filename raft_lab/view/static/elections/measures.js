/** Labelled arrows above the rows of the timeline, which say how long something took. */

import { markup } from "../common/dom.js";
import { US_PER_SECOND } from "../common/numbers.js";
import { BAR_LETTER_WIDTH, textThatFits } from "./layout.js";

// Lengths in pixels
const ARROW_ABOVE_ROW = 7;
const TEXT_ABOVE_ARROW = 6;

/**
 * @param {Measure} measure
 * @param {Measure[]} measures all that are shown
 * @param {import("./layout.js").Scale} scale
 */
export function measurePart({ pod, from_us, to_us, text }, measures, scale) {
  const { left, right } = scale.extent(from_us, to_us);
  const { y } = scale.row(pod);
  const arrowY = y - ARROW_ABOVE_ROW;
  const length = `${Math.round((to_us - from_us) / US_PER_SECOND)} s`;
  const words = `${text} ${length}`;
  // The label of a row's first arrow may also use the room to its left.
  const isFirst = !measures.some((other) => other.pod === pod && other.from_us < from_us);
  const label = textThatFits(words, isFirst ? 0 : left, right) || length;
  const labelX = Math.min((left + right) / 2, right - (label.length * BAR_LETTER_WIDTH) / 2);
  return markup`
    <g class="re-measure">
      <title>${words}</title>
      <path d="M${left} ${arrowY - 3}V${y}M${left} ${arrowY}H${right - 2}m-6 -4 6 4 -6 4" />
      <text x=${labelX} y=${arrowY - TEXT_ABOVE_ARROW}>${label}</text>
    </g>`;
}
