/** The blue strip at the top of every widget: what to do, and the one main button. */

import { emphasised } from "../common/controls.js";
import { fill, markup } from "../common/dom.js";

/**
 * A button of the strip, or one under "More".
 * @typedef {object} Move
 * @property {Value} label
 * @property {(event: MouseEvent) => unknown} press
 * @property {boolean} [isOff] it keeps its place and the focus, but does nothing
 * @property {boolean} [isQuiet] in the strip, it is white instead of blue
 * @property {string} [hint] a tooltip
 */

/**
 * @typedef {object} Strip
 * @property {Value} tag the small words above the instruction, such as "Try it"
 * @property {Value} words the instruction. In a text, *asterisks* make the action or the question bold.
 * @property {Move | false | null} [main] what comes next
 * @property {Move[]} [choices] several ways to go on, of which none is the main one
 * @property {Value} [controls] the scene's own switch or score, before the buttons
 */

/**
 * Return the main button of a widget that has come to its end.
 * @param {() => unknown} press
 * @returns {Move}
 */
export function startAgain(press) {
  return { label: "Start again", press, isQuiet: true };
}

/**
 * @param {import("./frame.js").WidgetFrame} frame
 * @param {Strip} strip
 */
export function showStrip({ strip, root }, { tag, words, main, choices = [], controls }) {
  const hadFocus = strip.matches(":focus-within");
  fill(strip)`
    <div class="rl-instruction">
      <span class="rl-ask-tag">${tag}</span>
      <p role="status">${typeof words === "string" ? emphasised(words) : words}</p>
    </div>
    <div class="rl-strip-controls">${controls}</div>
    ${choices.map((choice) => movePart(choice, "rl-strip-choice"))}
    ${main && movePart(main, "rl-main")}`;
  if (!hadFocus || strip.matches(":focus-within")) return;
  /** @type {HTMLElement} */ (strip.querySelector(".rl-strip-button") ?? root).focus({ preventScroll: true });
}

/**
 * @param {Move} move
 * @param {string} kind
 */
function movePart({ label, press, isOff, isQuiet, hint }, kind) {
  const classes = ["rl-strip-button", kind];
  return markup`
    <button class=${classes} title=${hint} data-quiet=${isQuiet} aria-disabled=${isOff} click=${press}>${label}</button>`;
}
