/** Positions in a widget's own pixels, which are larger than the screen's in full screen. */

import { zoomOf } from "./room.js";

/**
 * Return what `getBoundingClientRect` would return without the zoom.
 * @param {Element | Range} thing
 * @param {Element} [zoomed] for a range, an element around it
 */
export function unzoomedBoxOf(thing, zoomed = /** @type {Element} */ (thing)) {
  const { x, y, width, height } = thing.getBoundingClientRect();
  const zoom = zoomOf(zoomed);
  return new DOMRect(x / zoom, y / zoom, width / zoom, height / zoom);
}

/**
 * Return how far the pointer is from an element's left edge.
 * @param {Element} element
 * @param {{clientX: number}} event
 */
export function pointerXIn(element, { clientX }) {
  return (clientX - element.getBoundingClientRect().left) / zoomOf(element);
}
