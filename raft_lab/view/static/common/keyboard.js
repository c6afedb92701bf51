/** Share the keyboard between a widget and the notebook around it, which has a shortcut on almost every key. */

/**
 * Keep an event from the browser and the notebook, because it was handled here.
 * @param {Event} event
 */
export function consume(event) {
  event.preventDefault();
  event.stopPropagation();
}

/**
 * Return -1 for the left arrow key, 1 for the right one, and 0 for any other key.
 * @param {KeyboardEvent} event
 */
export function horizontalDirection({ key }) {
  if (key === "ArrowLeft") return -1;
  return key === "ArrowRight" ? 1 : 0;
}

/**
 * Return -1 for the up arrow key, 1 for the down one, and 0 for any other key.
 * @param {KeyboardEvent} event
 */
export function verticalDirection({ key }) {
  if (key === "ArrowUp") return -1;
  return key === "ArrowDown" ? 1 : 0;
}

/**
 * Handle keys while the focus is in a widget. Its fields and buttons keep their own keys, and the notebook gets the
 * keys that the widget does not use.
 * @param {HTMLElement} root
 * @param {(event: KeyboardEvent) => boolean} runShortcut handles a key, and returns whether the widget uses it
 */
export function handleShortcuts(root, runShortcut) {
  leaveWithShiftEnter(root);
  root.addEventListener("keydown", (event) => {
    const target = /** @type {HTMLElement} */ (event.target);
    const isTyping = target.matches("input[type=text], input[type=number]");
    if (isTyping) return keepFromNotebook(event);
    if (event.defaultPrevented) return; // another listener has handled it
    if (event.ctrlKey || event.metaKey || event.altKey) return; // these belong to the notebook or the browser
    if (operatesControl(event.key, target)) return event.stopPropagation();
    if (runShortcut(event)) consume(event);
  });
}

/**
 * Does the browser use this key to operate the control that has the focus?
 * @param {string} key
 * @param {HTMLElement} control
 */
function operatesControl(key, control) {
  const isPress = key === " " || key === "Enter";
  if (control.matches("select")) return isPress || key.startsWith("Arrow");
  return isPress && control.matches("button, summary");
}

/**
 * Keep a key from the notebook's shortcuts. Tab and Escape pass, so that users can leave the widget. So does the
 * shortcut that saves the notebook.
 * @param {KeyboardEvent} event
 */
export function keepFromNotebook(event) {
  const saves = (event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "s";
  if (event.key !== "Tab" && event.key !== "Escape" && !saves) event.stopPropagation();
}

/**
 * Let Shift+Enter move the focus from a widget to the next cell, where the same keys run cells again.
 * @param {HTMLElement} root
 */
export function leaveWithShiftEnter(root) {
  root.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !event.shiftKey) return;
    const nextCell = root.closest(".jp-Cell")?.nextElementSibling;
    if (!(nextCell instanceof HTMLElement)) return;
    consume(event);
    nextCell.focus();
  }, { capture: true });
}

/**
 * Let Escape move the focus from a widget to its cell, or to the page. If the widget uses the key to close something,
 * such as a menu, the next press leaves. In full screen, the key belongs to the browser.
 * @param {HTMLElement} root its other listeners must have been added
 */
export function leaveWithEscape(root) {
  root.addEventListener("keydown", (event) => {
    if (event.key !== "Escape" || event.defaultPrevented || document.fullscreenElement) return;
    const cell = root.closest(".jp-Cell");
    if (cell instanceof HTMLElement) cell.focus({ preventScroll: true });
    else if (event.target instanceof HTMLElement || event.target instanceof SVGElement) event.target.blur();
  });
}

/**
 * Let a click on a cell's prompt move the focus from a widget to that cell, so that the notebook gets the keys again.
 * JupyterLab leaves the focus where it is, if that is anywhere in the cell.
 * @param {HTMLElement} root
 * @param {AbortSignal} signal ends this
 */
export function leaveWithPrompt(root, signal) {
  addEventListener("mousedown", ({ target }) => {
    const cell = target instanceof Element && target.closest(".jp-InputPrompt")?.closest(".jp-Cell");
    const isLeaving = cell instanceof HTMLElement && cell.contains(root) && root.contains(document.activeElement);
    if (isLeaving) cell.focus({ preventScroll: true });
  }, { capture: true, signal });
}

/**
 * Let the key that a button shows press that button, wherever the focus is in the notebook, unless the reader is typing.
 * Shift+Enter leaves the focus on the next cell, which the notebook would change with that key.
 * @param {HTMLElement} root a button in it names its key in `aria-keyshortcuts`
 * @param {AbortSignal} signal ends this
 */
export function claimShownKeys(root, signal) {
  addEventListener("keydown", (event) => {
    const { target } = event;
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (!(target instanceof Element) || !target.closest(".jp-Notebook") || root.contains(target)) return;
    if (target.closest("input, textarea, select, [contenteditable]")) return;
    const button = root.querySelector(`[aria-keyshortcuts="${CSS.escape(event.key)}"]`);
    if (!(button instanceof HTMLElement) || !isInSight(button)) return;
    consume(event);
    root.focus({ preventScroll: true });
    button.click();
  }, { capture: true, signal });
}

/** @param {Element} element */
function isInSight(element) {
  const { x, y, width, height } = element.getBoundingClientRect();
  return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}
