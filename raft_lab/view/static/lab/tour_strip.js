/** The strip above the picture of a story: what to do next, and the button that does it. */

import { emphasised } from "../common/controls.js";
import { fill, markup } from "../common/dom.js";

/** @typedef {{progress: string, words: string, choices: {label: string, press: () => void}[]}} Strip */

/**
 * @param {HTMLElement} element with the class "rl-tour", and with `data-moving` while a move plays
 * @param {string} task
 * @param {Strip} strip
 */
export function showStrip(element, task, { progress, words, choices }) {
  const hadFocus = element.matches(":focus-within");
  fill(element)`
    <div>
      <span class="rl-ask-tag">${task}<span hidden=${"moving" in element.dataset}> · ${progress}</span></span>
      <p role="status">${emphasised(words)}</p>
    </div>
    ${choices.map(({ label, press }) => markup`<button class="rl-tour-button" click=${press}>${label}</button>`)}`;
  if (hadFocus && !element.matches(":focus-within")) element.querySelector("button")?.focus();
}
