/** Convex hulls: the shape of a rubber band that is stretched around some points. */

/**
 * Return the corners of the smallest convex polygon around some points, clockwise, by Andrew's monotone chain.
 * @param {Point[]} points
 */
export function convexHull(points) {
  const sorted = points.toSorted((a, b) => a.x - b.x || a.y - b.y);
  return [...halfOfHull(sorted), ...halfOfHull(sorted.toReversed())];
}

/** @param {Point[]} sorted */
function halfOfHull(sorted) {
  /** @type {Point[]} */
  const chain = [];
  for (const point of sorted) {
    while (chain.length > 1 && turn(chain[chain.length - 2], chain[chain.length - 1], point) <= 0) chain.pop();
    chain.push(point);
  }
  return chain.slice(0, -1); // the other half begins with the last point
}

/**
 * Are two convex polygons apart? Then one of them has an edge with all corners of the other on its outer side.
 * @param {Point[]} first
 * @param {Point[]} second
 */
export function areApart(first, second) {
  return [[first, second], [second, first]].some(([hull, other]) =>
    hull.some((corner, index) => other.every((point) => turn(corner, hull[(index + 1) % hull.length], point) < 0))
  );
}

/**
 * Return a number whose sign says to which side the way from a over b to c turns. It is 0 if the way is straight.
 * @param {Point} a
 * @param {Point} b
 * @param {Point} c
 */
function turn(a, b, c) {
  return (b.x - a.x) * (c.y - a.y) - (b.y - a.y) * (c.x - a.x);
}
