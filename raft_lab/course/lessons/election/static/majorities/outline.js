/** The outline of a group of cards: the shape of a rubber band that is stretched around them. */

import { convexHull } from "../../../../../view/static/art/hull.js";

/**
 * Return the path around some cards.
 * @param {Point[]} centres
 * @param {{width: number, height: number}} card
 * @param {number} gap between the cards and the outline
 */
export function outlineAround(centres, { width, height }, gap) {
  const corners = centres.flatMap(({ x, y }) => [
    { x: x - width / 2, y: y - height / 2 },
    { x: x + width / 2, y: y - height / 2 },
    { x: x + width / 2, y: y + height / 2 },
    { x: x - width / 2, y: y + height / 2 },
  ]);
  const hull = convexHull(corners);
  const edges = hull.map((from, index) => shiftedOutwards(from, hull[(index + 1) % hull.length], gap));
  const pieces = edges.map(([, end], index) => {
    const [nextStart] = edges[(index + 1) % edges.length];
    return `L${end.x} ${end.y}A${gap} ${gap} 0 0 1 ${nextStart.x} ${nextStart.y}`;
  });
  return `M${edges[0][0].x} ${edges[0][0].y}${pieces.join("")}z`;
}

/**
 * Return the ends of an edge of a clockwise shape, moved away from the shape.
 * @param {Point} from
 * @param {Point} to
 * @param {number} distance
 */
function shiftedOutwards(from, to, distance) {
  const scale = distance / Math.hypot(to.x - from.x, to.y - from.y);
  return [from, to].map(({ x, y }) => ({ x: x + (to.y - from.y) * scale, y: y - (to.x - from.x) * scale }));
}
