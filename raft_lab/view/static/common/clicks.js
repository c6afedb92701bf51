/** Tell one click from two. */

/**
 * Is this the second half of a double click? Two quick taps of a finger are meant as two.
 * @param {MouseEvent} click
 */
export function isSecondClick(click) {
  const isByFinger = click instanceof PointerEvent && click.pointerType === "touch";
  return click.detail > 1 && !isByFinger;
}

/**
 * Let a double click count once, in an element whose buttons change with each press. It would do two different things.
 * @param {HTMLElement} element
 */
export function ignoreSecondClicks(element) {
  element.addEventListener("click", (event) => {
    if (isSecondClick(event)) event.stopPropagation();
  }, true);
}
