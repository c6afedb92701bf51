/** The lab's question with its answers, the reader's guess and, once the run has decided it, the mark. */

import { emphasised } from "../common/controls.js";
import { fill, make, markup, setData, setVisible, uniqueId } from "../common/dom.js";
import { withoutPython } from "../common/notices.js";
import { hueOf } from "../common/theme.js";
import { choicePart } from "../quiz/choices.js";
import { NO_STEP } from "../run/tape.js";
import { cellAround } from "../tabs/log_cells.js";
import { guessAt } from "./guess.js";
import { entryKey } from "./outcomes.js";

/** @typedef {import("./guess.js").Guess} Guess */
/** @typedef {import("./outcomes.js").Choice} Choice */

const TERM = /\b(term \d+)\b/;
/** A question with more letters or more answers than this gets smaller type. */
const LONG_QUESTION = 70;
const MANY_CHOICES = 4;
/** The pixels that stay visible below the answer, so that the hint to scroll does not cover it. */
const ANSWER_MARGIN = 32;
const NOTES = {
  elsewhere: "The run has changed, so the answer may no longer hold. “Find out” goes back to the question.",
  otherRun: "“Find out” goes back to the question. Your own run stays as a branch.",
  notGuessed: "You have not guessed. To try it, go back to the question.",
  notShown: withoutPython("The run that shows this was not recorded. To watch it, run this cell."),
  notDecided: withoutPython("The recorded steps do not decide this. To find out, run this cell."),
  several: "Choose all that apply, here or in the logs.",
};

export class Prediction {
  element = make("section", { class: "rl-ask rl-prediction", "aria-label": "Prediction", hidden: "" });
  /** @type {Guess | undefined} */
  #guess;
  #groupName = uniqueId("guess");
  /**
   * The keys of the other answers whose explanations the reader has opened after the mark.
   * @type {Set<string>}
   */
  #explained = new Set();

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
    this.element.addEventListener("change", (event) => this.#onInputChanged(event.target));
    this.element.addEventListener("keydown", (event) => this.#onKeyDown(event));
  }

  /**
   * Show the notebook's question, in place of any earlier one.
   * @param {import("./guess.js").LabQuestion | undefined} question
   */
  ask(question) {
    this.#guess = guessAt(this.session, question);
    this.#explained.clear();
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
   * Answer with a click on a server or a log entry. A second click on the chosen server is left to its menu.
   * @param {string} key
   * @returns {boolean} whether the click was an answer
   */
  choose(key) {
    const guess = this.#guess;
    if (!guess?.isAsked || !guess.canChange || this.session.cursor !== guess.question.at) return false;
    if (guess.question.kind === "answers" || !guess.choices.some((choice) => choice.key === key)) return false;
    if (guess.question.kind === "winner" && guess.keys.includes(key)) return false;
    guess.choose(key);
    return true;
  }

  update() {
    const guess = this.#guess;
    setVisible(this.element, guess?.isAsked ?? false);
    if (!guess?.isAsked) return;
    const { question, choices, keys } = guess;
    const titleId = `${this.#groupName}-title`;
    const role = question.kind === "overwritten" ? "group" : "radiogroup";
    const isSeenInCards = question.kind === "answers";
    const long = question.text.length > LONG_QUESTION || choices.length > MANY_CHOICES;
    const marked = guess.result !== undefined;
    const verdict = emphasised(verdictOn(guess));
    const isMarkNew = marked && !this.element.hasAttribute("data-marked");
    setData(this.element, { kind: question.kind, playing: guess.isFindingOut, long: long && isSeenInCards, marked });
    fill(this.element)`
      <span class="rl-ask-tag">Your prediction</span>
      <p class="rl-ask-text" id=${titleId}>${emphasised(question.text)}</p>
      <div class="rq-choices" role=${role} aria-labelledby=${titleId}>
        ${choices.map((choice) => this.#choicePart(guess, choice))}
      </div>
      ${this.#goOnButton(guess)}
      <output class=${["rl-ask-verdict", isSeenInCards && "rq-unseen"]} aria-live="polite">${verdict}</output>
      <p class="rl-ask-note" role="status">${noteOn(guess)}</p>
      ${this.#hasLookedAhead(guess) && this.#backButton(guess)}
      ${hintsPart(guess)}`;
    for (const [position, input] of this.#inputs().entries()) input.checked = keys.includes(choices[position].key);
    if (isMarkNew) requestAnimationFrame(() => this.#revealAnswer());
  }

  /** If the aside has to scroll, scroll it to the answer. The page itself stays where it is. */
  #revealAnswer() {
    const aside = this.element.parentElement;
    const answer = this.element.querySelector(".rl-ask-verdict:not(.rq-unseen), .rq-choice[data-look=right]");
    if (!aside || !answer) return;
    const hidden = answer.getBoundingClientRect().bottom + ANSWER_MARGIN - aside.getBoundingClientRect().bottom;
    aside.scrollTop += Math.max(0, hidden);
  }

  /**
   * @param {Guess} guess
   * @param {Choice} choice
   */
  #choicePart(guess, choice) {
    const { key, words, because } = choice;
    const look = lookOf(guess, key);
    const isMarked = guess.result !== undefined;
    const isExplained = isMarked && (look !== "open" || this.#explained.has(key));
    const canExplain = isMarked && look === "open" && Boolean(because);
    return choicePart({
      group: this.#groupName,
      type: guess.question.kind === "overwritten" ? "checkbox" : "radio",
      words,
      look,
      isLocked: !guess.canChange,
      tag: tagOf(guess, key),
      button: canExplain && markup`
        <button class="rq-why" aria-expanded="${isExplained}" click=${() => this.#toggleExplanation(key)}>
          Why not?
        </button>`,
      details: isExplained && because && markup`<p>${withTermChips(because)}</p>${this.#runButton(guess, choice)}`,
    });
  }

  /**
   * @param {Guess} guess
   * @param {Choice} choice
   */
  #runButton(guess, { key, runs }) {
    const canShow = runs && (guess.canReplay(key) || !this.session.isReadOnly);
    return canShow && markup`<button class="rq-run" click=${() => guess.showRunOf(key)}>See it happen</button>`;
  }

  /**
   * Repeat the main button below the answers, because the band may be outside the window. This copy is for the
   * pointer: on the keyboard, Enter does the same, and a screen reader finds the button in the band.
   * @param {Guess} guess
   */
  #goOnButton({ hasGuessed, result, isFindingOut, question }) {
    const { action } = this.session.guide;
    const isWaiting = hasGuessed && !result && !isFindingOut && this.session.cursor === question.at;
    return isWaiting && action && markup`
      <button class="rl-ask-go" tabindex="-1" aria-hidden="true" mousedown=${keepFocus} click=${() => action.run()}>
        ${action.label}
      </button>`;
  }

  /** @param {Guess} guess */
  #hasLookedAhead(guess) {
    return guess.result !== undefined && !guess.hasGuessed;
  }

  /** @param {Guess} guess */
  #backButton({ question }) {
    const goBack = () => {
      this.session.visit(question.at);
      this.#inputs()[0]?.focus();
    };
    return markup`<button class="rq-run" click=${goBack}>Back to the question</button>`;
  }

  /** @param {string} key */
  #toggleExplanation(key) {
    if (!this.#explained.delete(key)) this.#explained.add(key);
    this.update();
  }

  #inputs() {
    return [...this.element.querySelectorAll("input")];
  }

  /** @param {EventTarget | null} target */
  #onInputChanged(target) {
    const choice = this.#guess?.choices[this.#inputs().findIndex((input) => input === target)];
    if (choice) this.#guess?.choose(choice.key);
    this.update(); // if the guess is locked, this undoes the click
  }

  /**
   * Keep the keys of the answers from the lab's shortcuts. As in a form, Enter presses the main button.
   * @param {KeyboardEvent} event
   */
  #onKeyDown(event) {
    const { key, target } = event;
    if (!(target instanceof HTMLInputElement) || event.ctrlKey || event.metaKey || event.altKey) return;
    const isChoosing = this.#guess?.canChange && key.startsWith("Arrow");
    if (isChoosing || key === " " || key === "Enter") event.stopPropagation();
    if (key !== "Enter") return;
    if (this.#guess?.hasGuessed) this.session.guide.action?.run();
    else target.click();
  }
}

/** @param {Event} event */
function keepFocus(event) {
  event.preventDefault();
}

/**
 * @param {Guess} guess
 * @param {string} key
 * @returns {import("../quiz/choices.js").ChoiceLook}
 */
function lookOf({ keys, result }, key) {
  if (result?.rightKeys.includes(key)) return "right";
  if (!keys.includes(key)) return "open";
  return !result || result.unknownKeys?.includes(key) ? "guess" : "wrong";
}

/**
 * @param {Guess} guess
 * @param {string} key
 */
function tagOf({ isExample, keys, result }, key) {
  const isGuessed = keys.includes(key);
  if (!result?.rightKeys.includes(key)) return isGuessed ? "Your guess" : "";
  if (isGuessed) return "You guessed it";
  return result.step === NO_STEP || isExample ? "The answer" : "What happened";
}

/**
 * Return the mark in words. For a notebook's own question, the cards show the same, and only screen readers get this.
 * @param {Guess} guess
 */
function verdictOn(guess) {
  const { result, choices, keys } = guess;
  if (!result) return "";
  const sentences = [];
  if (guess.hasGuessed) sentences.push(guess.isRight ? "✓ Right." : "✗ Not quite.");
  if (result.words) return [...sentences, result.words].join(" ");
  const wrong = choices.filter(({ key }) => keys.includes(key) && !result.rightKeys.includes(key));
  const right = choices.filter(({ key }) => result.rightKeys.includes(key));
  sentences.push(...wrong.map(({ because }) => because));
  sentences.push(...right.map(({ words, because }) => `The answer is “${words}”. ${because}`));
  return sentences.join(" ");
}

/**
 * Return what the reader needs to know to go on, or "".
 * @param {Guess} guess
 */
function noteOn(guess) {
  const { question, result, hasGuessed } = guess;
  if (result && !hasGuessed) return NOTES.notGuessed;
  if (result) return guess.hasRun && result.step === NO_STEP ? NOTES.notShown : "";
  if (guess.lacksSteps) return NOTES.notDecided;
  if (hasGuessed && guess.position === "elsewhere") return guess.isExample ? NOTES.otherRun : NOTES.elsewhere;
  return question.kind === "overwritten" ? NOTES.several : "";
}

/**
 * Describe the answers that only ask for help. They open at once, and are no guess.
 * @param {Guess} guess
 */
function hintsPart({ question, result }) {
  if (question.kind !== "answers" || result) return [];
  return question.answers.filter(({ is_hint }) => is_hint).map(({ text, because }) =>
    markup`<details class="rl-ask-hint"><summary>${text}</summary><p>${emphasised(because)}</p></details>`
  );
}

/**
 * Describe an explanation in which each term has its colour.
 * @param {string} text
 */
function withTermChips(text) {
  return emphasised(text).map((part) => typeof part === "string" ? part.split(TERM).map(termChipOrText) : part);
}

/** @param {string} words */
function termChipOrText(words) {
  if (!TERM.test(words)) return words;
  const term = Number(words.replace("term ", ""));
  return markup`<span class="rl-term" data-hue=${hueOf(term)}>${words}</span>`;
}
