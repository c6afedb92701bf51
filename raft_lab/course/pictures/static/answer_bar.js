/** The strip, Back and More of a picture that tells an answer in key steps. */

import { isSecondClick } from "../../../view/static/common/clicks.js";
import { setData } from "../../../view/static/common/dom.js";
import { showStrip, startAgain } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";

/**
 * The key step that is on screen or about to be, counted from 1, and the number of all.
 * @typedef {{step: number, steps: number}} AnswerProgress
 */

export class AnswerBar {
  #isTelling = false;
  /** Has the latest click put another button under the pointer? Then a double click must not press it. */
  #hasNewButton = false;

  /**
   * @param {import("../../../view/static/frame/frame.js").WidgetFrame} frame
   * @param {{next: () => unknown, back: () => unknown, skipToEnd: () => unknown, restart: () => unknown}} actions
   */
  constructor(frame, actions) {
    this.frame = frame;
    this.actions = actions;
    frame.strip.addEventListener("click", (event) => {
      if (this.#hasNewButton && isSecondClick(event)) event.stopPropagation();
      else this.#hasNewButton = false;
    }, true);
  }

  /**
   * @param {import("../../../view/static/frame/strip.js").Strip} strip its main button gives way to "Next" while an answer is being told
   * @param {AnswerProgress | undefined} progress undefined unless an answer is being told
   * @param {boolean} canGoBack
   * @param {import("../../../view/static/frame/strip.js").Move[]} [more] the picture's own moves under "More"
   */
  show(strip, progress, canGoBack, more = []) {
    const { frame, actions: { next, back, skipToEnd } } = this;
    const changes = this.#isTelling !== Boolean(progress);
    const movesFocus = changes && frame.root.matches(":focus-within");
    this.#isTelling = Boolean(progress);
    this.#hasNewButton ||= changes;
    setData(frame.root, { answering: this.#isTelling });
    const tag = progress ? `${strip.tag} · step ${progress.step} of ${progress.steps}` : strip.tag;
    showStrip(frame, { ...strip, tag, main: progress ? { label: "Next", press: next } : strip.main });
    const skip = { label: "Skip to the end", press: skipToEnd };
    showWays(frame, { back: canGoBack && back, more: [...more, this.#isTelling && skip] });
    if (!movesFocus) return;
    /** @type {HTMLElement} */ (frame.strip.querySelector(".rl-main") ?? frame.root).focus({ preventScroll: true });
  }

  /**
   * Show a question, whose answer takes the steps from 1 to `steps`.
   * @param {import("../../../view/static/frame/simple_question.js").SimpleQuestion} question
   * @param {AnswerProgress} progress
   */
  showQuestion({ strip, isMarked }, { step, steps }) {
    const findOut = isMarked ? { label: "Find out", press: this.actions.next } : strip.main;
    const main = step === steps ? startAgain(this.actions.restart) : findOut;
    this.show({ ...strip, main }, step > 0 && step < steps ? { step, steps } : undefined, step > 0);
  }
}
