/** Follow one finger or the mouse from a press to its release, and tell a drag from a tap. */

import { between, distance } from "../stage/geometry.js";

/** A pointer that moves less than this many pixels has tapped. */
const SHORTEST_DRAG = 10;
/** The last pixels of a path give its final direction. There must be enough to even out an unsteady hand. */
const LENGTH_OF_END = 70;
const FAR = 5000;

/**
 * @typedef {object} DragListeners
 * @property {(event: PointerEvent) => Point} pointOf returns where an event is in the picture
 * @property {(path: Point[]) => void} onMove
 * @property {(path: Point[] | null) => void} onEnd the path is null if the browser has taken over, to scroll the page
 */

/**
 * Follow a pointer that has just been pressed. If it only taps, no listener is called, and the usual click follows.
 * @param {PointerEvent} press
 * @param {DragListeners} listeners
 */
export function followDrag(press, { pointOf, onMove, onEnd }) {
  if (!press.isPrimary || press.button !== 0) return;
  const path = [pointOf(press)];
  const following = new AbortController();
  /** @type {(name: "pointermove" | "pointerup" | "pointercancel", listener: (event: PointerEvent) => void) => void} */
  const on = (name, listener) => {
    const ifOurs = (/** @type {PointerEvent} */ event) => event.pointerId === press.pointerId && listener(event);
    addEventListener(name, ifOurs, { signal: following.signal, capture: true });
  };
  on("pointermove", (event) => {
    const point = pointOf(event);
    if (path.length === 1 && distance(path[0], point) < SHORTEST_DRAG) return;
    path.push(point);
    onMove(path);
  });
  on("pointerup", () => {
    following.abort();
    if (path.length === 1) return;
    ignoreNextClick();
    onEnd(path);
  });
  on("pointercancel", () => {
    following.abort();
    if (path.length > 1) onEnd(null);
  });
}

/** Ignore the click that a mouse sends at the end of a drag. It comes at once, or not at all. */
function ignoreNextClick() {
  const ignore = (/** @type {Event} */ event) => event.stopPropagation();
  addEventListener("click", ignore, { capture: true, once: true });
  setTimeout(() => removeEventListener("click", ignore, { capture: true }));
}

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
