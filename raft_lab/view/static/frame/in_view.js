/**
 * Keep a widget in view after its cell has run, and when it grows under the reader's hands.
 *
 * After Shift+Enter, JupyterLab scrolls to the next cell, and does so again when an output changes its height. We
 * correct that for a moment. Whatever the reader does ends this at once.
 */

import { NOTEBOOK_SCROLLER } from "./room.js";

/**
 * For this many paintings after an output has changed its size, or its cell has ended, the notebook may still scroll by
 * itself. That is about a second, and longer on a busy machine.
 */
const RESTLESS_PAINTINGS = 60;
const MARGIN = 4;
const GESTURES = ["wheel", "touchmove", "pointerdown", "keydown"];
const SCROLLING_KEYS = ["PageUp", "PageDown", "ArrowUp", "ArrowDown"];
const SCROLLING_KEYS_OUTSIDE_WIDGETS = ["Home", "End", " "];

/**
 * Whether the reader has scrolled or typed since they last ran a cell or clicked. The cell may still be running. All kinds
 * of widgets share this, because the script of a new kind has heard nothing yet.
 * @type {{hasMovedOn: boolean}}
 */
const reader = /** @type {any} */ (globalThis).raftLabReader ??= { hasMovedOn: false };
onGesture((event) => {
  const intent = intentOf(event);
  if (intent !== "other") reader.hasMovedOn = intent === "scroll" || intent === "type";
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
 * @param {boolean} [leavesRoom] whether the widget is kept low, so that a code cell below it can be seen, too
 */
export function keepInView(widget, signal, leavesRoom = false) {
  const scroller = widget.closest(NOTEBOOK_SCROLLER);
  const cell = widget.closest(".jp-Cell");
  const outputs = widget.closest(".jp-Cell-outputWrapper");
  if (!scroller || !cell || !outputs) return;

  const isFirstWidget = outputs.querySelector(".raft-lab") === widget;
  let isNew = isFirstWidget && !reader.hasMovedOn && isWatched(cell, scroller);
  let isInUse = false;
  let paintingsLeft = 0;

  /** @param {Element} element */
  const distanceTo = (element) => distanceToShow(element.getBoundingClientRect(), scroller.getBoundingClientRect());
  /** @param {Element} element */
  const fits = (element) => element.clientHeight + 2 * MARGIN <= scroller.clientHeight;
  const show = () => {
    if (document.fullscreenElement || !widget.offsetHeight) return;
    isNew &&= isAtCursor(cell);
    const next = cell.nextElementSibling;
    if (isNew && leavesRoom && next?.matches(".jp-CodeCell")) scroller.scrollTop += Math.trunc(distanceTo(next));
    if (isNew) scroller.scrollTop += Math.trunc(distanceTo(fits(outputs) ? outputs : widget));
    else if (isInUse && fits(widget) && isWatched(cell, scroller)) scroller.scrollTop += Math.trunc(distanceTo(widget));
  };

  const countDown = () => {
    paintingsLeft -= 1;
    if (paintingsLeft > 0) requestAnimationFrame(countDown);
  };
  const onChange = () => {
    show();
    if (!isNew) return;
    if (paintingsLeft === 0) requestAnimationFrame(countDown);
    paintingsLeft = RESTLESS_PAINTINGS;
  };
  onChange();
  followChanges(cell, onChange, signal);
  scroller.addEventListener("scroll", () => {
    isNew &&= paintingsLeft > 0;
    if (isNew) show();
  }, { signal });
  onGesture((event) => {
    isNew = false;
    const staysHere = !["scroll", "run"].includes(intentOf(event));
    isInUse = staysHere && event.composedPath().includes(widget) && Math.abs(distanceTo(widget)) <= MARGIN;
  }, signal);
}

/**
 * Call a function when a cell changes its size, and when its prompt shows that it has ended.
 * @param {Element} cell
 * @param {() => void} onChange
 * @param {AbortSignal} signal
 */
function followChanges(cell, onChange, signal) {
  const sizes = new ResizeObserver(onChange);
  const endings = new MutationObserver(onChange);
  const prompt = cell.querySelector(".jp-InputPrompt");
  sizes.observe(cell);
  if (prompt) endings.observe(prompt, { childList: true });
  signal.addEventListener("abort", () => {
    sizes.disconnect();
    endings.disconnect();
  });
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
