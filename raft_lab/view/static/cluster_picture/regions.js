/** If servers run in different regions, each region is an island on the floor. The cards' notes name the regions. */

import { areApart, convexHull } from "../art/hull.js";
import { PAPER, WIRE } from "../art/pen.js";
import { markup } from "../common/dom.js";
import { pathThrough } from "./geometry.js";
import { footprintOf } from "./seating.js";

const CORNER_RADIUS = 22;
/** An awning may stick out of its island by this much, so that neighbouring islands stay apart. */
const AWNING_OVERHANG = 14;
const SHORE_WIDTH = 1.5;
const TINTS = ["#56b4e9", "#009e73", "#cc79a7"];

/**
 * Describe the islands. There are none if two of them would overlap, as when a partition has mixed the regions.
 * @param {Frame} frame
 * @param {Layout} layout
 */
export function regionsPart({ servers }, { seats, card }) {
  /** @type {Map<string, Point[]>} */
  const corners = new Map();
  for (const [id, seat] of seats) {
    const { region } = servers[id];
    if (region) corners.set(region, [...(corners.get(region) ?? []), ...cornersOf(footprintOf(seat, card))]);
  }
  const islands = [...corners].sort(([a], [b]) => a.localeCompare(b)).map(([, points]) => convexHull(points));
  const overlap = islands.some((island, number) => islands.slice(number + 1).some((other) => !areApart(island, other)));
  if (islands.length < 2 || overlap) return null;
  return islands.map((island, number) => {
    const path = `${pathThrough(island)}z`;
    const colour = `color-mix(in srgb, ${TINTS[number % TINTS.length]} 13%, ${PAPER})`;
    return markup`
      <g class="rl-region" stroke-linejoin="round">
        <path d=${path} fill="none" stroke=${WIRE} stroke-width=${2 * (CORNER_RADIUS + SHORE_WIDTH)} />
        <path d=${path} fill=${colour} stroke=${colour} stroke-width=${2 * CORNER_RADIUS} />
      </g>`;
  });
}

/**
 * Return the points around which a round pen draws the box.
 * @param {Box} box
 */
function cornersOf({ left, top, right, bottom }) {
  const xs = [left + CORNER_RADIUS, right - CORNER_RADIUS];
  const ys = [top + CORNER_RADIUS + AWNING_OVERHANG, bottom - CORNER_RADIUS];
  return xs.flatMap((x) => ys.map((y) => ({ x, y })));
}
