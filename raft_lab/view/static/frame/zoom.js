/** Convert positions on the screen to a widget's own pixels, which have another size in full screen. */

/**
 * Return how many pixels of the screen one of an element's own pixels takes. The page may add a zoom to ours.
 * @param {Element} element
 */
export function zoomOf(element) {
  const ours = Number(getComputedStyle(element).getPropertyValue("--rl-zoom")) || 1;
  return ours * (element.currentCSSZoom ?? 1);
}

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
 * Return how far a pointer is from an element's upper left corner. No other code reads a pointer's position.
 * @param {Element} element
 * @param {{clientX: number, clientY: number}} event
 * @param {number} [ownWidth] the element's width in the unit of the result, if that is not its own pixel
 */
export function pointerIn(element, { clientX, clientY }, ownWidth) {
  const { left, top, width } = element.getBoundingClientRect();
  const unit = ownWidth === undefined ? zoomOf(element) : width / ownWidth;
  return { x: (clientX - left) / unit, y: (clientY - top) / unit };
}
