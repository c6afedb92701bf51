/**
 * Let Tab lead to a widget's main control. Shift+Enter leaves the focus on the next cell, so that it can run cell after
 * cell. From there, Tab would lead away from the widget that has just appeared. After a guess, it would lead away
 * from "Find out".
 */

import { consume } from "../common/keyboard.js";
import { isAtCursor } from "./in_view.js";

const CONTROL = ":is(button, input, select, textarea, summary, a[href], [tabindex]):not(.rl-full-screen)";
/** The first of these that a widget has is its main control. */
const MAIN_CONTROLS = [
  ".rl-question:not([data-marked]) .rl-choice input",
  ".rl-strip-button:not([data-quiet])",
  ".rl-primary",
  `.rl-picture ${CONTROL}`,
  CONTROL,
  ".rl-full-screen",
];
const SWITCHED_OFF = ':disabled, [aria-disabled="true"], [tabindex="-1"]';
/** In a low window, `low_window.js` puts the button for full screen here. */
const ON_TOP = ":scope > .rl-sheet > .rl-full-screen";
/** The answer from which Tab leaves the choices after a guess. Every checkbox is a stop, but only one radio button. */
const END_OF_GUESS =
  ".rl-question:not([data-marked]) :is([type=radio]:checked, .rl-choices:has(:checked) > :last-child [type=checkbox])";
const FIND_OUT = ".rl-main";

/**
 * Send Tab to a widget's main control when its cell has just run, and when it has just filled the screen. In a low window,
 * Tab stops at the button for full screen first. After a guess, Tab leads to "Find out" once.
 * @param {HTMLElement} root it must be on the page
 * @param {AbortSignal} signal ends this
 */
export function leadTabTo(root, signal) {
  const cell = root.closest(".jp-Cell");
  // The lead ends with the first move of the focus. Otherwise, Tab could never get past the widget.
  let hasJustRun = cell !== null && isAtCursor(cell) && !root.contains(document.activeElement);
  let isOnTheWay = false;
  let hasJustGuessed = false;
  root.addEventListener("change", () => hasJustGuessed = true);

  /** @param {EventTarget | null} target */
  const isCursor = (target) => target === cell || target === cell?.nextElementSibling;

  /**
   * Return where Tab leads from the element that has the focus, or nothing if the browser decides.
   * @param {EventTarget | null} target
   */
  const stopAfter = (target) => {
    if (isOnTheWay || (target === root && root.dataset.fullScreen)) return mainControlOf(root);
    if (hasJustGuessed && target === root.querySelector(END_OF_GUESS)) return firstUsable(root, FIND_OUT);
    if (!hasJustRun || !isCursor(target) || cell?.querySelector(".raft-lab") !== root) return undefined;
    return firstUsable(root, ON_TOP) ?? mainControlOf(root);
  };

  addEventListener("keydown", (event) => {
    if (event.key !== "Tab" || event.shiftKey || event.ctrlKey || event.metaKey || event.altKey) return;
    const stop = stopAfter(event.target);
    if (!stop || stop === event.target) return;
    consume(event);
    stop.focus();
    hasJustGuessed = false;
    isOnTheWay = stop === root.querySelector(ON_TOP);
  }, { capture: true, signal });

  addEventListener("focusin", ({ target }) => {
    hasJustRun &&= isCursor(target);
    isOnTheWay = false;
  }, { capture: true, signal });
}

/**
 * Return the control that a reader needs first, if the widget has any.
 * @param {HTMLElement} root
 */
function mainControlOf(root) {
  return MAIN_CONTROLS.map((selector) => firstUsable(root, selector)).find(Boolean);
}

/**
 * @param {HTMLElement} root
 * @param {string} selector
 */
function firstUsable(root, selector) {
  const controls = /** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll(selector));
  return [...controls].find((control) => isShown(control) && !control.matches(SWITCHED_OFF));
}

/** @param {Element} element */
function isShown(element) {
  return element.getClientRects().length > 0 && getComputedStyle(element).visibility === "visible";
}
