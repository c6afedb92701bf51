/**
 * Keep a widget in view after its cell has run, and when it grows under the reader's hands.
 *
 * After Shift+Enter, JupyterLab scrolls to the next cell, and does so again when an output changes its height. We
 * correct that for a moment. Whatever the reader does ends this at once.
 */

import { NOTEBOOK_SCROLLER } from "./room.js";

/** For this long after a new widget has changed its size, the notebook may still scroll by itself. */
const RESTLESS_MS = 1000;
const MARGIN = 4;
const GESTURES = ["wheel", "touchmove", "pointerdown", "keydown"];
const SCROLLING_KEYS = ["PageUp", "PageDown", "ArrowUp", "ArrowDown"];
const SCROLLING_KEYS_OUTSIDE_WIDGETS = ["Home", "End", " "];

/** Whether the reader has scrolled or typed since they last ran a cell or clicked. The cell may still be running. */
let hasReaderMovedOn = false;
onGesture((event) => {
  const intent = intentOf(event);
  if (intent !== "other") hasReaderMovedOn = intent === "scroll" || intent === "type";
});

/**
 * Return the shortest way to scroll down that shows a box, or at least its top. Upwards is negative.
 * @param {{top: number, bottom: number}} box
 * @param {{top: number, bottom: number}} view
 */
export function distanceToShow(box, view) {
  const toShowBottom = Math.max(0, box.bottom + MARGIN - view.bottom);
  return Math.min(box.top - MARGIN - view.top, toShowBottom);
}

/**
 * @param {HTMLElement} widget it must be on the page. Outside a notebook, nothing happens.
 * @param {AbortSignal} signal ends this
 */
export function keepInView(widget, signal) {
  const scroller = widget.closest(NOTEBOOK_SCROLLER);
  const cell = widget.closest(".jp-Cell");
  const outputs = widget.closest(".jp-Cell-outputWrapper");
  if (!scroller || !cell || !outputs) return;

  const isFirstWidget = outputs.querySelector(".raft-lab") === widget;
  let isNew = isFirstWidget && !hasReaderMovedOn && isWatched(cell, scroller);
  let isInUse = false;
  let restlessUntilMs = 0;

  /** @param {Element} element */
  const distanceTo = (element) => distanceToShow(element.getBoundingClientRect(), scroller.getBoundingClientRect());
  /** @param {Element} element */
  const fits = (element) => element.clientHeight + 2 * MARGIN <= scroller.clientHeight;
  const show = () => {
    if (document.fullscreenElement || !widget.offsetHeight) return;
    isNew &&= isAtCursor(cell);
    if (isNew) scroller.scrollTop += Math.trunc(distanceTo(fits(outputs) ? outputs : widget));
    else if (isInUse && fits(widget) && isWatched(cell, scroller)) scroller.scrollTop += Math.trunc(distanceTo(widget));
  };

  const sizes = new ResizeObserver(() => {
    restlessUntilMs = Date.now() + RESTLESS_MS;
    show();
  });
  sizes.observe(outputs);
  signal.addEventListener("abort", () => sizes.disconnect());
  scroller.addEventListener("scroll", () => {
    isNew &&= Date.now() < restlessUntilMs || !restlessUntilMs;
    if (isNew) show();
  }, { signal });
  onGesture((event) => {
    isNew = false;
    const staysHere = !["scroll", "run"].includes(intentOf(event));
    isInUse = staysHere && event.composedPath().includes(widget) && Math.abs(distanceTo(widget)) <= MARGIN;
  }, signal);
}

/**
 * Is the notebook's cursor where running a cell leaves it: at that cell, or at the next one?
 * @param {Element} cell
 */
function isAtCursor(cell) {
  return [cell, cell.nextElementSibling].some((one) => one?.matches(".jp-mod-active"));
}

/**
 * Is the reader still at a cell that they have run? Before the first widget is loaded, we cannot hear them scroll away.
 * @param {Element} cell
 * @param {Element} scroller
 */
function isWatched(cell, scroller) {
  const view = scroller.getBoundingClientRect();
  const { top } = cell.getBoundingClientRect();
  const { bottom } = (cell.nextElementSibling ?? cell).getBoundingClientRect();
  return isAtCursor(cell) && top < view.bottom && bottom > view.top;
}

/**
 * @param {(event: Event) => void} listener
 * @param {AbortSignal} [signal]
 */
function onGesture(listener, signal) {
  for (const type of GESTURES) addEventListener(type, listener, { capture: true, passive: true, signal });
}

/**
 * Return what the reader wants with a gesture. A press on the scroller itself is one on its bar.
 * @param {Event} event
 * @returns {"scroll" | "type" | "run" | "press" | "other"}
 */
export function intentOf(event) {
  const target = /** @type {Partial<Element>} */ (event.target); // the document is no element
  if (event.type === "pointerdown") return target.matches?.(NOTEBOOK_SCROLLER) ? "scroll" : "press";
  if (event.type !== "keydown") return "scroll";

  const { key, shiftKey, ctrlKey, metaKey, altKey } = /** @type {KeyboardEvent} */ (event);
  const isShortcut = ctrlKey || metaKey || altKey;
  if (key === "Enter" && (shiftKey || isShortcut)) return "run";
  if (SCROLLING_KEYS.includes(key)) return "scroll";
  if (target.closest?.(".cm-editor")) return isShortcut || key === "Shift" ? "other" : "type";
  if (SCROLLING_KEYS_OUTSIDE_WIDGETS.includes(key) && !target.closest?.(".raft-lab")) return "scroll";
  return key === "Enter" ? "press" : "other";
}
