/** Points and boxes. All lengths in the picture are in pixels. */

import { clamp, interpolate } from "../common/numbers.js";

/**
 * @param {Point} centre
 * @param {number} width
 * @param {number} [height]
 * @returns {Box}
 */
export function boxAround({ x, y }, width, height = width) {
  return { left: x - width / 2, top: y - height / 2, right: x + width / 2, bottom: y + height / 2 };
}

/**
 * Return the smallest box that contains all of these.
 * @param {Box[]} boxes
 * @returns {Box}
 */
export function unionOf(boxes) {
  return {
    left: Math.min(...boxes.map(({ left }) => left)),
    top: Math.min(...boxes.map(({ top }) => top)),
    right: Math.max(...boxes.map(({ right }) => right)),
    bottom: Math.max(...boxes.map(({ bottom }) => bottom)),
  };
}

/**
 * Return what two boxes that intersect have in common.
 * @param {Box} a
 * @param {Box} b
 * @returns {Box}
 */
export function overlapOf(a, b) {
  return {
    left: Math.max(a.left, b.left),
    top: Math.max(a.top, b.top),
    right: Math.min(a.right, b.right),
    bottom: Math.min(a.bottom, b.bottom),
  };
}

/**
 * Return a box that is larger on all sides or, with a negative margin, smaller.
 * @param {Box} box
 * @param {number} margin
 * @returns {Box}
 */
export function grown({ left, top, right, bottom }, margin) {
  return { left: left - margin, top: top - margin, right: right + margin, bottom: bottom + margin };
}

/** @param {Box} box */
export function centreOf({ left, top, right, bottom }) {
  return { x: (left + right) / 2, y: (top + bottom) / 2 };
}

/**
 * Return a box by its top left corner and its size.
 * @param {Box} box
 */
export function rectangleOf({ left, top, right, bottom }) {
  return { x: left, y: top, width: right - left, height: bottom - top };
}

/**
 * @param {Box} a
 * @param {Box} b
 */
export function intersect(a, b) {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

/**
 * @param {Box} box
 * @param {Point} point
 */
export function contains({ left, top, right, bottom }, { x, y }) {
  return left <= x && x <= right && top <= y && y <= bottom;
}

/**
 * Return the point of a box that is nearest to another point.
 * @param {Box} box
 * @param {Point} point
 */
export function nearestIn({ left, top, right, bottom }, { x, y }) {
  return { x: clamp(x, left, right), y: clamp(y, top, bottom) };
}

/**
 * @param {Point} a
 * @param {Point} b
 */
export function distance(a, b) {
  return Math.hypot(a.x - b.x, a.y - b.y);
}

/**
 * Return the point at a fraction of the way from one point to another.
 * @param {Point} from
 * @param {Point} to
 * @param {number} fraction
 */
export function between(from, to, fraction) {
  return { x: interpolate(from.x, to.x, fraction), y: interpolate(from.y, to.y, fraction) };
}

/**
 * Return a point on a Bézier curve.
 * @param {Point[]} controlPoints
 * @param {number} t from 0 to 1
 * @returns {Point}
 */
export function onCurve(controlPoints, t) {
  if (controlPoints.length === 1) return controlPoints[0];
  return onCurve(controlPoints.slice(1).map((point, index) => between(controlPoints[index], point, t)), t);
}

/**
 * Return evenly spaced numbers, with both ends.
 * @param {number} first
 * @param {number} last
 * @param {number} count if it is 1, the number is in the middle
 */
export function spread(first, last, count) {
  if (count === 1) return [(first + last) / 2];
  return Array.from({ length: count }, (_, index) => interpolate(first, last, index / (count - 1)));
}

/**
 * Return the direction from one point to another, in degrees.
 * @param {Point} from
 * @param {Point} to
 */
export function headingOf(from, to) {
  return (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI;
}

/**
 * Return the SVG path through some points.
 * @param {Point[]} points
 */
export function pathThrough(points) {
  return `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join("L")}`;
}
