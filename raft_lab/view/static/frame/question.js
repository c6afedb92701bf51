/**
 * The answers to a widget's question. The question itself is in the frame's strip; see `questionStrip`.
 *
 * It only shows a state. `simple_question.js` keeps that state for pictures and quizzes, and `lab/guess.js` for labs.
 */

import { CROSS, TICK } from "../art/signs.js";
import { emphasised, withTermChips } from "../common/controls.js";
import { fill, make, markup, setData, uniqueId } from "../common/dom.js";
import { buttonPart } from "./buttons.js";
import { lookOf, markInWords, reasonsInWords, tagOf, whenExplained } from "./question_state.js";

/** @typedef {import("./question_state.js").Choice} Choice */
/** @typedef {import("./question_state.js").ChoiceLook} ChoiceLook */
/**
 * @typedef {object} QuestionParts
 * @property {string} text what screen readers call the answers
 * @property {boolean} [isLocked] whether the guess is final although it has no mark yet
 * @property {boolean} [allowsSeveral] whether a guess can consist of several answers
 * @property {QuizAnswer[]} [hints] they open at once, and are no guess
 * @property {string} [note] what the reader needs to know to go on
 * @property {Value} [footer]
 */
/** @typedef {import("./question_state.js").GuessState & QuestionParts} QuestionState */
/**
 * @typedef {object} QuestionHandlers
 * @property {(key: string) => void} onChoose is never called once the guess is locked or marked
 * @property {() => void} [onSubmit] handles Enter after a guess. Without it, choosing is final, so arrow keys only move
 *   the focus.
 * @property {(key: string) => void} [onRun] handles "See it happen"
 */

/** @type {Record<ChoiceLook | "half", string>} */
const SIGNS = { open: "", half: "", guess: "M0 0h0", wrong: CROSS, right: TICK };
/** The last sentence that ends in a question mark, with what comes before and after it. */
const QUESTION = /^(.*[.!?]["”]?\s+)?(.*[?])(.*)$/s;

/**
 * Return what the strip says while a question is asked. The question is bold, and the situation before it is not.
 * @param {string} text
 */
export function questionStrip(text, tag = "Your prediction") {
  const [, situation = "", question = text, rest = ""] = text.match(QUESTION) ?? [];
  return { tag, words: markup`${emphasised(situation)}<b>${emphasised(question)}</b>${emphasised(rest)}` };
}

export class QuestionCard {
  element = make("section", { class: "rl-question", "aria-label": "Prediction" });
  /** @type {QuestionState} */
  #state = { text: "", choices: [], keys: [] };
  /**
   * The answer whose explanation the reader has asked for.
   * @type {string | undefined}
   */
  #askedKey;
  #id = uniqueId("question");

  /** @param {QuestionHandlers} handlers */
  constructor(handlers) {
    this.handlers = handlers;
  }

  /** @param {QuestionState} state */
  show(state) {
    this.#state = state;
    if (!state.mark) this.#askedKey = undefined;
    this.#paint();
  }

  focus() {
    this.#inputs()[0]?.focus();
  }

  get #isLocked() {
    return Boolean(this.#state.mark || this.#state.isLocked);
  }

  #inputs() {
    return [...this.element.querySelectorAll("input")];
  }

  #paint() {
    const { text, choices, keys, mark, allowsSeveral, hints = [], note, footer } = this.#state;
    setData(this.element, { marked: Boolean(mark) });
    fill(this.element)`
      <div class="rl-choices" role=${allowsSeveral ? "group" : "radiogroup"} aria-label=${text}>
        ${choices.map((choice) => this.#choicePart(choice))}
      </div>
      <output class="rl-ask-verdict" data-repeats=${!mark?.words} aria-live="polite">${this.#verdictPart()}</output>
      <p class="rl-ask-note" role="status">${note}</p>
      ${!mark && hints.map(hintPart)}
      ${footer}`;
    // The attribute `checked` stops working after a click.
    for (const [position, input] of this.#inputs().entries()) input.checked = keys.includes(choices[position].key);
  }

  #verdictPart() {
    const mark = markInWords(this.#state);
    const reasons = emphasised(reasonsInWords(this.#state, this.#askedKey));
    return mark ? markup`<b>${mark}</b> ${reasons}` : reasons;
  }

  /** @param {Choice} choice */
  #choicePart(choice) {
    const { key, words } = choice;
    const look = lookOf(this.#state, key);
    const tag = tagOf(this.#state, key);
    const explained = whenExplained(this.#state, choice, this.#askedKey);
    return markup`
      <div class="rl-choice" data-look=${look} data-explained=${explained}>
        <label>
          <input type=${this.#state.allowsSeveral ? "checkbox" : "radio"} name=${this.#id}
            aria-disabled=${this.#isLocked} change=${() => this.#choose(key)}
            keydown=${(/** @type {KeyboardEvent} */ event) => this.#onKeyDown(event, choice)} />
          ${signPart(look)}
          <span>${choice.picture ?? emphasised(words)}</span>
          ${tag && markup`<span class="rl-choice-tag">${tag}</span>`}
        </label>
        ${explained !== "never" && [this.#whyButton(key, look), this.#explanationPart(choice)]}
      </div>`;
  }

  /**
   * @param {string} key
   * @param {ChoiceLook} look
   */
  #whyButton(key, look) {
    const isAsked = key === this.#askedKey;
    const toggle = () => {
      this.#askedKey = isAsked ? undefined : key;
      this.#paint();
    };
    const label = look === "right" ? "Why?" : "Why not?";
    return markup`<button class="rl-choice-why" aria-expanded="${isAsked}" click=${toggle}>${label}</button>`;
  }

  /** @param {Choice} choice */
  #explanationPart({ key, because = "", runs }) {
    const { onRun } = this.handlers;
    const words = emphasised(because).map((part) => typeof part === "string" ? withTermChips(part) : part);
    const button = runs && onRun && buttonPart("See it happen", () => onRun(key));
    return markup`<div class="rl-choice-reason"><p>${words}</p> ${button}</div>`;
  }

  /** @param {string} key */
  #choose(key) {
    if (!this.#isLocked) this.handlers.onChoose(key);
    this.#paint(); // if the guess is locked, this undoes the click
  }

  /**
   * Keep the keys of the answers from the widget's shortcuts. As in a form, Enter presses the main button.
   * @param {KeyboardEvent} event
   * @param {Choice} choice the answer that has the focus
   */
  #onKeyDown(event, choice) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const { key } = event;
    const { onSubmit } = this.handlers;
    const isMoving = key.startsWith("Arrow") && !this.#isLocked;
    if (isMoving || key === " " || key === "Enter") event.stopPropagation();
    if (isMoving && !onSubmit) {
      event.preventDefault();
      this.#focusNeighbor(choice, key === "ArrowUp" || key === "ArrowLeft" ? -1 : 1);
    } else if (key === "Enter") {
      if (this.#state.keys.length) onSubmit?.();
      else this.#choose(choice.key);
    }
  }

  /**
   * @param {Choice} choice
   * @param {-1 | 1} direction
   */
  #focusNeighbor(choice, direction) {
    const { choices } = this.#state;
    const position = (choices.indexOf(choice) + direction) % choices.length;
    this.#inputs().at(position)?.focus();
  }
}

/**
 * Describe the round sign of an answer or of an item in a checklist.
 * @param {ChoiceLook | "half"} look
 * @param {string} [label] what screen readers say; without it, they skip the sign
 */
export function signPart(look, label) {
  return markup`
    <svg class="rl-sign" data-look=${look} viewBox="-8 -8 16 16" role=${label && "img"} aria-label=${label}
      aria-hidden=${!label}><path d=${SIGNS[look]} /></svg>`;
}

/** @param {QuizAnswer} hint */
function hintPart({ text, because }) {
  return markup`<details class="rl-ask-hint"><summary>${text}</summary><p>${emphasised(because)}</p></details>`;
}
