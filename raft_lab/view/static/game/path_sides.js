/** Find out how a drawn path divides the servers. */

import { between, distance } from "../cluster_picture/geometry.js";

/** The last pixels of a path give its final direction. There must be enough to even out an unsteady hand. */
const LENGTH_OF_END = 70;
const FAR = 5000;

/**
 * Return the servers that a path leaves on the side of the first one. The path goes on straight at both of its ends.
 * @param {Point[]} path
 * @param {Map<string, Point>} seats
 */
export function sideOfFirstServer(path, seats) {
  const line = [beyondEnd(path.toReversed()), ...path, beyondEnd(path)];
  const [first] = seats.values();
  const isOnSameSide = (/** @type {Point} */ seat) => {
    const crossings = line.slice(1).filter((end, index) => cross([line[index], end], [first, seat]));
    return crossings.length % 2 === 0;
  };
  return [...seats].filter(([, seat]) => isOnSameSide(seat)).map(([id]) => id);
}

/**
 * Return a point far outside the picture, in the direction in which a path ends.
 * @param {Point[]} path
 */
function beyondEnd(path) {
  const end = path[path.length - 1];
  const earlier = path.findLast((point) => distance(point, end) > LENGTH_OF_END) ?? path[0];
  return between(earlier, end, FAR / Math.max(1, distance(earlier, end)));
}

/**
 * Do two straight lines cross?
 * @param {Point[]} one its two ends
 * @param {Point[]} other
 */
function cross(one, other) {
  /** @type {(line: Point[], point: Point) => boolean} */
  const isLeftOf = ([from, to], { x, y }) => (to.x - from.x) * (y - from.y) < (to.y - from.y) * (x - from.x);
  return isLeftOf(one, other[0]) !== isLeftOf(one, other[1]) && isLeftOf(other, one[0]) !== isLeftOf(other, one[1]);
}
