/** The question of a picture or a quiz: a card, together with the reader's guess. */

import { recall, remember } from "../common/memory.js";
import { QuestionCard, questionStrip } from "./question.js";
import { markInWords, SimpleGuess } from "./question_state.js";
import { startAgain } from "./strip.js";

/**
 * @typedef {object} SimpleQuestionOptions
 * @property {import("../common/memory.js").Rememberer} [model] remembers the guess, and whether it is marked
 * @property {() => void} [onFindOut] plays what shows the answer; call `mark` at its end. Without this and
 *   `whileKept`, a guess is marked at once.
 * @property {string} [whileKept] what to say about a guess that waits for `mark`, if no button leads there
 * @property {(number: number) => void} [onChoose] is told the position of the answer that the reader has chosen
 * @property {() => void} [onChange] is called when `strip` may have changed
 * @property {(number: number) => void} [onRun] handles "See it happen"
 */

const GUESS_FIRST = "Your prediction · guess first";

export class SimpleQuestion {
  #text;
  #options;
  #guess;
  #card;

  /**
   * @param {{text: string, answers: QuizAnswer[]}} question
   * @param {SimpleQuestionOptions} [options]
   */
  constructor({ text, answers }, options = {}) {
    const { onFindOut, onChoose, onRun } = options;
    this.#text = text;
    this.#options = options;
    this.#guess = new SimpleGuess(answers);
    Object.assign(this.#guess, recall(options.model, "guess"));
    this.#card = new QuestionCard({
      onChoose: (key) => {
        this.choose(Number(key));
        onChoose?.(Number(key));
      },
      onSubmit: onFindOut && (() => this.#findOut()),
      onRun: onRun && ((key) => onRun(Number(key))),
    });
    this.element = this.#card.element;
    this.#paintCard();
  }

  /**
   * The question and its main button, for `showStrip`. A picture that tells the answer replaces the button with "Next".
   * @returns {import("./strip.js").Strip}
   */
  get strip() {
    const press = () => this.#findOut();
    const isOff = !this.#guess.keys.length && !this.#guess.isLocked;
    const main = this.isMarked ? startAgain(press) : { label: "Find out", press, isOff };
    const { onFindOut } = this.#options;
    const tag = onFindOut && isOff && !this.isMarked ? GUESS_FIRST : undefined;
    return { ...questionStrip(this.#text, tag), main: onFindOut && main };
  }

  get isMarked() {
    return this.#guess.mark !== undefined;
  }

  /** The reader's guess with its mark and its explanation, in words. It is "" until there is a marked guess. */
  get verdict() {
    const { choices, keys, mark } = this.#guess;
    const chosen = choices.find(({ key }) => keys.includes(key));
    return chosen && mark ? `You guessed “${chosen.words}”. ${markInWords(this.#guess)} ${chosen.because}` : "";
  }

  /**
   * Choose an answer, unless the guess is locked or there is no such answer.
   * @param {number} number its position, counted from 0
   */
  choose(number) {
    this.#guess.choose(String(number));
    const { onFindOut, whileKept } = this.#options;
    if (this.#guess.keys.length && !onFindOut && !whileKept) this.#guess.decide({ wasShown: false });
    this.#paint();
  }

  /** Make the guess final, because the picture begins to show the answer. A reader without one can still guess. */
  lock() {
    if (this.#guess.isLocked || !this.#guess.keys.length) return;
    this.#guess.commit();
    this.#paint();
  }

  /** Lock the guess, and let the widget show the answer. */
  #findOut() {
    this.#guess.commit();
    this.#paint();
    this.#options.onFindOut?.();
  }

  /** Show which answer is right, now that the reader has seen it. */
  mark() {
    if (this.isMarked) return;
    this.#guess.decide({ wasShown: true });
    this.#paint();
  }

  #paint() {
    this.#paintCard();
    this.#options.onChange?.();
  }

  #paintCard() {
    const { answers, choices, keys, mark, isLocked } = this.#guess;
    if (keys.length) remember(this.#options.model, { guess: { keys, isLocked, ...mark && { mark } } });
    const hints = answers.filter(({ is_hint }) => is_hint);
    const note = keys.length && !mark ? this.#options.whileKept : undefined;
    this.#card.show({ text: this.#text, choices, keys, mark, isLocked, hints, note });
  }
}
