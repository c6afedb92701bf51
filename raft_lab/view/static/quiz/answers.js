/** A question with answers to choose from. Each answer has an explanation, and perhaps a run that shows it. */

import { emphasised } from "../common/controls.js";
import { fill, make, markup, uniqueId } from "../common/dom.js";
import { keepFromNotebook, leaveWithShiftEnter } from "../common/keyboard.js";
import { choicePart } from "./choices.js";

/** The number of the chosen answer while none is chosen. Answers are counted from 0. */
export const NO_ANSWER = -1;

export class MultipleChoice {
  element = make("fieldset", { class: "raft-quiz" });
  #groupName = uniqueId("quiz");
  /** Arrow keys check a radio button, but users press them only to read the answers. Space or Enter chooses one. */
  #isArrowKeyDown = false;

  /**
   * @param {string} question
   * @param {QuizAnswer[]} answers
   * @param {{onChoose: (number: number) => void, onRun: () => void}} handlers for choosing an answer, and for "See it
   *   happen"
   */
  constructor(question, answers, { onChoose, onRun }) {
    this.question = question;
    this.answers = answers;
    this.onChoose = onChoose;
    this.onRun = onRun;
    this.element.addEventListener("change", (event) => {
      if (!this.#isArrowKeyDown) onChoose(this.#numberOf(event.target));
    });
    this.element.addEventListener("keydown", (event) => this.#onKeyDown(event));
    this.element.addEventListener("keyup", () => {
      this.#isArrowKeyDown = false;
    });
    leaveWithShiftEnter(this.element);
  }

  /**
   * Show which answer is chosen, and explain it.
   * @param {number} chosen its number, or NO_ANSWER
   * @param {string} [status] a text to show below the explanation
   */
  update(chosen, status = "") {
    const answer = this.answers[chosen];
    const options = this.answers.map((option, number) => this.#optionPart(option, number === chosen, status));
    fill(this.element)`
      <legend><span class="rq-tag">Your prediction</span><span>${emphasised(this.question)}</span></legend>
      <div class="rq-choices">${options}</div>
      <output class="rq-unseen" aria-live="polite">${answer && feedbackOn(answer)}</output>`;
    for (const [number, input] of this.#inputs().entries()) input.checked = number === chosen;
  }

  /**
   * @param {QuizAnswer} answer
   * @param {boolean} isChosen
   * @param {string} status
   */
  #optionPart(answer, isChosen, status) {
    const choice = { group: this.#groupName, words: answer.text };
    if (!isChosen) return choicePart({ ...choice, look: "open" });
    const details = markup`
      <p>${emphasised(feedbackOn(answer))}</p>
      <button class="rq-run" hidden=${!answer.runs} click=${() => this.onRun()}>See it happen</button>
      <span class="rq-said" role="status">${status}</span>`;
    if (answer.is_hint) return choicePart({ ...choice, look: "guess", details });
    return choicePart({ ...choice, look: answer.right ? "right" : "wrong", details });
  }

  #inputs() {
    return [...this.element.querySelectorAll("input")];
  }

  /**
   * Return the number of the answer whose radio button this is, or NO_ANSWER.
   * @param {EventTarget | null} target
   */
  #numberOf(target) {
    return this.#inputs().findIndex((input) => input === target);
  }

  /** @param {KeyboardEvent} event */
  #onKeyDown(event) {
    this.#isArrowKeyDown = event.key.startsWith("Arrow");
    const number = this.#numberOf(event.target);
    const isPress = event.key === " " || event.key === "Enter";
    if (isPress && number !== NO_ANSWER) this.onChoose(number);
    keepFromNotebook(event);
  }
}

/** @param {QuizAnswer} answer */
function feedbackOn({ right, because, is_hint }) {
  if (is_hint) return because;
  return right ? `Right. ${because}` : `Not quite. ${because}`;
}
