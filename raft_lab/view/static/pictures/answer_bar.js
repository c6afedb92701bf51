/** The band's buttons while a picture tells an answer in key steps. They are the same as in a lab (`narrator.js`). */

import { isSecondClick } from "../common/clicks.js";
import { fill, markup, setData } from "../common/dom.js";
import { buttonPart } from "../frame/buttons.js";

/**
 * The key step that is on screen or about to be, counted from 1, and the number of all.
 * @typedef {{step: number, steps: number}} AnswerProgress
 */

export class AnswerBar {
  #isTelling = false;
  /** Has the latest click put other buttons under the pointer? Then a double click must not press one of them. */
  #hasNewButtons = false;

  /**
   * @param {import("../frame/frame.js").WidgetFrame} frame
   * @param {{next: () => unknown, back: () => unknown, skipToEnd: () => unknown}} actions
   */
  constructor(frame, actions) {
    this.frame = frame;
    this.actions = actions;
    frame.buttons.addEventListener("click", (event) => {
      if (this.#hasNewButtons && isSecondClick(event)) event.stopPropagation();
      else this.#hasNewButtons = false;
    }, true);
  }

  /**
   * @param {AnswerProgress | undefined} progress undefined unless an answer is being told
   * @param {Value} ownButtons what the band has at other times
   */
  show(progress, ownButtons) {
    const { root, buttons } = this.frame;
    const changes = this.#isTelling !== Boolean(progress);
    const movesFocus = changes && root.matches(":focus-within");
    this.#isTelling = Boolean(progress);
    this.#hasNewButtons ||= changes;
    setData(root, { answering: this.#isTelling });
    fill(buttons)`${progress ? this.#buttonsPart(progress) : ownButtons}`;
    if (movesFocus) this.#focusMainButton();
  }

  /** @param {AnswerProgress} progress */
  #buttonsPart({ step, steps }) {
    const { next, back, skipToEnd } = this.actions;
    return markup`
      <div class="rl-answer-bar" role="group" aria-label="Key steps">
        <div class="rl-telling">
          <span class="rl-ask-tag">step ${step} of ${steps}</span>
          <button click=${back}>Previous</button>
          <button click=${skipToEnd}>Skip to the end</button>
        </div>
        ${buttonPart("Next", next, { isPrimary: true })}
      </div>`;
  }

  #focusMainButton() {
    const { root } = this.frame;
    /** @type {HTMLElement | null} */
    const button = root.querySelector(this.#isTelling ? ".rl-answer-bar .rl-primary" : ".rl-question-action button");
    (button ?? root).focus({ preventScroll: true });
  }
}
