/** The shapes of the wires between two stations. */

import { clamp } from "../common/numbers.js";

/** @typedef {{left: number, right: number, top: number, bottom: number}} Edges */

/** A wire ends at least this many pixels from the corners of a station. */
const CORNER_DISTANCE = 18;
/** An arrow stops this many pixels before its station. */
const ARROW_GAP = 5;
/** An arrow passes this many pixels above a station, which clears its hat. */
const HAT_CLEARANCE = 27;

/**
 * Return the ends of a wire between two stations. It runs downwards or to the right.
 * @param {Edges} first
 * @param {Edges} second
 */
function endsBetween(first, second) {
  const isDownward = second.left < first.right;
  if (isDownward) {
    const [startX, endX] = facingPlaces([first.left, first.right], [second.left, second.right]);
    return { start: { x: startX, y: first.bottom }, end: { x: endX, y: second.top }, isDownward };
  }
  const [startY, endY] = facingPlaces([first.top, first.bottom], [second.top, second.bottom]);
  return { start: { x: first.right, y: startY }, end: { x: second.left, y: endY }, isDownward };
}

/**
 * Return the SVG path of a curve between two stations.
 * @param {Edges} first
 * @param {Edges} second
 */
export function curveBetween(first, second) {
  const { start, end, isDownward } = endsBetween(first, second);
  const middle = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 };
  const bends = isDownward
    ? `${start.x} ${middle.y} ${end.x} ${middle.y}`
    : `${middle.x} ${start.y} ${middle.x} ${end.y}`;
  return `M${start.x} ${start.y}C${bends} ${end.x} ${end.y}`;
}

/**
 * Return the SVG path of a line between two stations, with room for an arrow's tip at the first.
 * @param {Edges} first
 * @param {Edges} second
 * @param {Edges[]} [others] the line is straight, unless one of these stations is in its way
 */
export function arrowBetween(first, second, others = []) {
  if (others.some(({ left, right }) => first.right < left && right < second.left)) return detourBetween(first, second);
  const { start, end, isDownward } = endsBetween(first, second);
  const tip = isDownward ? `${start.x} ${start.y + ARROW_GAP}` : `${start.x + ARROW_GAP} ${start.y}`;
  return `M${tip}L${end.x} ${end.y}`;
}

/**
 * Return the SVG path of a line that passes above a row of stations, and comes down on the second one.
 * @param {Edges} first
 * @param {Edges} second
 */
function detourBetween(first, second) {
  const y = second.top - HAT_CLEARANCE;
  const tipY = Math.max(y, first.top + CORNER_DISTANCE);
  const rise = y - tipY;
  return `M${first.right + ARROW_GAP} ${tipY}c20 0 10 ${rise} 30 ${rise}H${second.left}q12 0 12 12V${second.top}`;
}

/**
 * Return where a wire meets two edges that face each other: the middle of the shorter one, and the nearest place on
 * the other.
 * @param {[start: number, end: number]} first
 * @param {[start: number, end: number]} second
 */
function facingPlaces([firstStart, firstEnd], [secondStart, secondEnd]) {
  const firstMiddle = (firstStart + firstEnd) / 2;
  const secondMiddle = (secondStart + secondEnd) / 2;
  const isFirstLonger = firstEnd - firstStart > secondEnd - secondStart;
  if (isFirstLonger) return [nearestOnEdge(secondMiddle, firstStart, firstEnd), secondMiddle];
  return [firstMiddle, nearestOnEdge(firstMiddle, secondStart, secondEnd)];
}

/**
 * Return the place on an edge that is nearest to a wanted one, but not too close to the corners.
 * @param {number} wanted
 * @param {number} start
 * @param {number} end
 */
function nearestOnEdge(wanted, start, end) {
  const isTooShort = end - start < 2 * CORNER_DISTANCE;
  return isTooShort ? (start + end) / 2 : clamp(wanted, start + CORNER_DISTANCE, end - CORNER_DISTANCE);
}
