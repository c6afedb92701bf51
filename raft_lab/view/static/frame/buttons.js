/** The buttons of all widgets. */

import { markup } from "../common/dom.js";

/**
 * Describe a button. If it is off, it keeps the focus, so that users of the keyboard do not lose their place.
 * @param {Value} label
 * @param {(event: MouseEvent) => unknown} onClick
 * @param {{isOff?: boolean, hint?: string, spokenName?: string}} [look] the hint is a tooltip, and screen readers say
 *   the spoken name instead of the label
 */
export function buttonPart(label, onClick, { isOff = false, hint, spokenName } = {}) {
  return markup`
    <button class="rl-button" title=${hint} aria-label=${spokenName} aria-disabled=${isOff} click=${onClick}>
      ${label}
    </button>`;
}

/**
 * Return a listener that lets Space and Enter press a drawn button.
 * @param {() => void} press
 */
export function pressedByKey(press) {
  return (/** @type {KeyboardEvent} */ event) => {
    if (event.key !== " " && event.key !== "Enter") return;
    event.preventDefault();
    press();
  };
}

/**
 * Ask our extension of JupyterLab to run the cell that shows a widget.
 * @param {HTMLElement} root
 */
export function runCellOf(root) {
  root.dispatchEvent(new Event("raft-lab-run", { bubbles: true }));
}
