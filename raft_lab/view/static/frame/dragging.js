/** Follow one finger or the mouse from a press to its release, and tell a drag from a tap. */

import { distance } from "../cluster_picture/geometry.js";

/** A pointer that moves less than this many pixels has tapped. */
const SHORTEST_DRAG = 10;

/**
 * @typedef {object} DragListeners
 * @property {(event: PointerEvent) => Point} pointOf returns where an event is in the picture
 * @property {(path: Point[]) => void} [onMove]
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
    onMove?.(path);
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
