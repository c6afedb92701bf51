/**
 * The one rule for scrolling in a notebook that has a widget of ours. It is the same for labs, charts, tables and text.
 *
 * When a cell has run, its output ends at the lower edge of the screen. So the output is whole, what leads to it is above
 * it, and the text that follows, which may have the answer, is out of sight. If the cursor stays in the cell, or a lab grows
 * under the reader's hands, the notebook moves only as far as it must. Scrolling or typing ends all this at once.
 */

import { NOTEBOOK_SCROLLER } from "./room.js";

/**
 * JupyterLab scrolls to the next cell by itself, and again whenever an output changes. We correct that for this many
 * paintings after a change, which is about a second. Later scrolling must be the reader's, as with a screen reader.
 */
const RESTLESS_PAINTINGS = 60;
const MARGIN = 4;
const GESTURES = ["wheel", "touchmove", "pointerdown", "keydown"];
const SCROLLING_KEYS = ["PageUp", "PageDown", "ArrowUp", "ArrowDown"];
const OUTPUTS = ".jp-Cell-outputArea > .jp-OutputArea-child";
const PRINTED = ':scope > .jp-RenderedText[data-mime-type^="application/vnd.jupyter."]';
/** A cell that runs because its still picture was clicked. It keeps the cursor, but is treated as after Shift+Enter. */
const WAKING = "[data-raft-lab-waking]";
const MODIFIERS = ["Shift", "Control", "Meta", "Alt"];

/**
 * Apply the rule to the notebook around a widget, from now on. Outside a notebook, nothing happens.
 * @param {HTMLElement} widget it must be on the page
 */
export function keepOutputsInView(widget) {
  /** @type {HTMLElement | null} */
  const scroller = widget.closest(NOTEBOOK_SCROLLER);
  if (!scroller || scroller.dataset.raftLabFollows) return; // each kind of widget has its own copy of this script
  scroller.dataset.raftLabFollows = "true";

  let following = new AbortController();
  const closing = new AbortController();
  // Until now, we have not heard what the reader did. If they are still at the first widget, they have just run its cell.
  // But in a reopened lesson, that widget may be a saved one. There, our extension marks the cell that they have run.
  const firstCell = scroller.querySelector("[data-raft-lab-ran-last]") ?? widget.closest(".jp-Cell");
  const isTyping = document.activeElement?.closest(".cm-editor") && !firstCell?.contains(document.activeElement);
  if (firstCell && !isTyping && isWatched(firstCell, scroller)) {
    follow(firstCell, scroller, { hasRun: true }, following.signal);
  }

  /** @param {Event} event */
  const onGesture = (event) => {
    if (!scroller.isConnected) return closing.abort();
    const intent = intentOf(event);
    if (intent === "nothing") return;
    following.abort();
    following = new AbortController();
    const target = /** @type {Partial<Element>} */ (event.target); // the document is no element
    const isInUse = intent === "press" && Boolean(target.closest?.(".jp-Cell-outputWrapper"));
    const cell = isInUse ? target.closest?.(".jp-Cell") : scroller.querySelector(".jp-Cell.jp-mod-active");
    if (intent !== "leave" && cell && scroller.contains(cell)) follow(cell, scroller, { isInUse }, following.signal);
  };
  for (const type of GESTURES) {
    addEventListener(type, onGesture, { capture: true, passive: true, signal: closing.signal });
  }
}

/**
 * Keep a cell's output in view as soon as the cell runs. A press may have been one on the toolbar's button for that.
 * @param {Element} cell
 * @param {Element} scroller
 * @param {{hasRun?: boolean, isInUse?: boolean}} state `isInUse` says that the reader has pressed something in the output
 * @param {AbortSignal} signal ends this
 */
function follow(cell, scroller, { hasRun = false, isInUse = false }, signal) {
  const staysWhole = isInUse && Math.abs(distancesOf(cell, scroller).toShow) <= MARGIN;
  let paintingsLeft = 0;
  let wasWoken = cell.matches(WAKING);

  const show = () => {
    wasWoken ||= cell.matches(WAKING);
    if (document.fullscreenElement || !isAtCursor(cell)) return;
    const { toShow, toAlign, fits } = distancesOf(cell, scroller);
    if (hasRun) {
      scroller.scrollTop += Math.trunc(
        cell.matches(".jp-mod-active") && !wasWoken ? toShow : toAlign,
      );
    } else if (staysWhole && fits) scroller.scrollTop += Math.trunc(toShow);
  };
  const countDown = () => {
    paintingsLeft -= 1;
    if (paintingsLeft > 0) requestAnimationFrame(countDown);
  };
  const onChange = () => {
    show();
    if (paintingsLeft === 0) requestAnimationFrame(countDown);
    paintingsLeft = RESTLESS_PAINTINGS;
  };

  const sizes = new ResizeObserver(onChange);
  const runs = new MutationObserver(() => {
    hasRun = true;
    onChange();
  });
  const prompt = cell.querySelector(".jp-InputPrompt");
  sizes.observe(cell);
  if (prompt) runs.observe(prompt, { childList: true });
  scroller.addEventListener("scroll", () => hasRun && paintingsLeft > 0 && show(), { signal });
  signal.addEventListener("abort", () => {
    sizes.disconnect();
    runs.disconnect();
  });
}

/**
 * Return how far to scroll down so that a cell's output ends at the lower edge, and how far so that it is just in view.
 * Upwards is negative. If the output is too high for that, the top of its main part stays in view. That is its first
 * verdict or lab, or else its last part. But of printed text or a traceback, the end matters most.
 * @param {Element} cell
 * @param {Element} scroller
 */
function distancesOf(cell, scroller) {
  const parts = [...cell.querySelectorAll(OUTPUTS)].filter((part) => part.clientHeight);
  if (!parts.length) return { toAlign: 0, toShow: 0, fits: true };
  const lastPart = parts[parts.length - 1];
  const mainPart = parts.find((part) => part.querySelector(".raft-verdict, .raft-lab")) ?? lastPart;
  const [view, first, main, last] = [scroller, parts[0], mainPart, lastPart].map((one) => one.getBoundingClientRect());
  const fits = last.bottom - first.top <= view.height;
  const topOfMain = mainPart.querySelector(PRINTED) ? Infinity : main.top;
  const toTop = (fits ? first.top : topOfMain) - view.top;
  const toBottom = last.bottom + MARGIN - view.bottom;
  return { toAlign: Math.min(toTop, toBottom), toShow: Math.min(toTop, Math.max(0, toBottom)), fits };
}

/**
 * Is the notebook's cursor where running a cell leaves it: at that cell, or at the next one?
 * @param {Element} cell
 */
export function isAtCursor(cell) {
  return [cell, cell.nextElementSibling].some((one) => one?.matches(".jp-mod-active"));
}

/**
 * Is the reader still at a cell that they have run?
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
 * Return what the reader wants with a gesture. Scrolling and typing both leave the output.
 * @param {Event} event
 * @returns {"run" | "press" | "leave" | "nothing"}
 */
export function intentOf(event) {
  const target = /** @type {Partial<Element>} */ (event.target);
  const isOnBarOrCode = target.matches?.(NOTEBOOK_SCROLLER) || target.closest?.(".cm-editor");
  if (event.type !== "keydown") return event.type === "pointerdown" && !isOnBarOrCode ? "press" : "leave";

  const { key, shiftKey, ctrlKey, metaKey, altKey } = /** @type {KeyboardEvent} */ (event);
  const isSaving = key === "s" && (ctrlKey || metaKey);
  if (MODIFIERS.includes(key) || isSaving) return "nothing";
  if (key === "Enter" && (shiftKey || ctrlKey || metaKey || altKey)) return "run";
  const isPressing = target.closest?.(".raft-lab") ? !SCROLLING_KEYS.includes(key) : key === "Enter";
  return isPressing && !target.closest?.(".cm-editor") ? "press" : "leave";
}
