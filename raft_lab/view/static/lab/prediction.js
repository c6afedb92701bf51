/**
 * A question about what will happen next, answered by a click on the picture or a button. The steps that follow show
 * whether the answer was right. Recorded steps need no kernel for this, and answers are not stored.
 */

import { fill, make, markup, setAttribute, setVisible } from "../common/dom.js";
import { cellAround } from "../tabs/log_cells.js";
import { choicesOf, entryKey, isPrediction, outcomeOf } from "./outcomes.js";

export class Prediction {
  element = make("section", { class: "rl-ask", "aria-label": "Prediction", hidden: "" });
  /** @type {PredictionQuestion | undefined} */
  #question;
  /**
   * The keys of the answers that the user chose.
   * @type {Set<string>}
   */
  #chosen = new Set();
  #isSubmitted = false;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /**
   * Start over with a question from the notebook. Questions that are not predictions are ignored.
   * @param {{kind: string} | undefined} question
   */
  ask(question) {
    this.#question = isPrediction(question) ? question : undefined;
    this.#chosen.clear();
    this.#isSubmitted = false;
    this.update();
  }

  /**
   * Take a click as an answer if it is on a log entry.
   * @param {Element} target
   */
  chooseEntryAt(target) {
    const cell = cellAround(target);
    if (cell) this.choose(entryKey(cell.server, cell.index));
  }

  /**
   * Answer with a button, a server or a log entry.
   * @param {string} key
   * @returns {boolean} whether this is a possible answer now
   */
  choose(key) {
    const question = this.#question;
    if (!question || !this.#acceptsAnswers) return false;
    if (!choicesOf(question, this.session.frame).some((choice) => choice.key === key)) return false;
    if (this.#chosen.has(key)) this.#chosen.delete(key);
    else this.#chosen.add(key);
    if (!allowsSeveralAnswers(question)) this.#isSubmitted = true;
    this.update();
    return true;
  }

  update() {
    const question = this.#question;
    const { tape, cursor, isReady } = this.session;
    const isVisible = question !== undefined && isReady && tape.has(question.at);
    setVisible(this.element, isVisible);
    setAttribute(this.element, "data-open", isVisible && this.#acceptsAnswers ? question.kind : null);
    if (!isVisible) return;

    const outcome = outcomeOf(question, tape, cursor);
    const buttons = choicesOf(question, tape.frame(question.at)).map(({ key, words }) =>
      markup`
        <button class="rl-button" aria-pressed="${this.#chosen.has(key)}" aria-disabled=${!this.#acceptsAnswers}
          data-right=${outcome?.rightKeys.includes(key)} click=${() => this.choose(key)}>${words}</button>`
    );
    const needsSubmitting = this.#acceptsAnswers && allowsSeveralAnswers(question);
    const verdict = this.#verdict(outcome);
    fill(this.element)`
      <span class="rl-ask-tag">Predict</span>
      <span class="rl-ask-text">${question.text}</span>
      <div class="rl-ask-choices" role="group">${buttons}</div>
      <button class="rl-button rl-primary" hidden=${!needsSubmitting} click=${() => this.#submit()}>Submit</button>
      <output class="rl-ask-verdict" aria-live="polite" data-right=${verdict.right}>${verdict.words}</output>`;
  }

  /** Users can answer only once, and only at the step of the question. */
  get #acceptsAnswers() {
    return !this.#isSubmitted && this.session.cursor === this.#question?.at;
  }

  #submit() {
    this.#isSubmitted = true;
    this.update();
  }

  /**
   * Return what to say below the question and, once that is known, whether the answer was right.
   * @param {Outcome | undefined} outcome
   * @returns {{words: string, right?: "true" | "false"}}
   */
  #verdict(outcome) {
    if (!this.#isSubmitted) {
      if (outcome) return { words: `${outcome.words} To predict it, go back to the question.` };
      if (this.#acceptsAnswers) return { words: "" };
      return { words: "To answer, go back to the step at which the question was asked." };
    }
    if (!outcome) return { words: "Now let the cluster run to find out." };
    const { rightKeys, words } = outcome;
    const isRight = rightKeys.length === this.#chosen.size && rightKeys.every((key) => this.#chosen.has(key));
    if (isRight) return { words: `✓ Right. ${words}`, right: "true" };
    return { words: `✗ Not quite. ${words}`, right: "false" };
  }
}

/** @param {PredictionQuestion} question */
function allowsSeveralAnswers(question) {
  return question.kind === "overwritten";
}
