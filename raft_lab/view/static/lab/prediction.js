/** Show the lab's question on the question card, and take clicks on servers and log entries as answers. */

import { setData, setVisible } from "../common/dom.js";
import { withoutPython } from "../common/notices.js";
import { buttonPart } from "../frame/buttons.js";
import { QuestionCard } from "../frame/question.js";
import { NO_STEP } from "../run/tape.js";
import { cellAround } from "../tabs/log_cells.js";
import { guessAt } from "./guess.js";
import { entryKey } from "./outcomes.js";

/** @typedef {import("./guess.js").Guess} Guess */

const NOTES = {
  elsewhere: "The run has changed, so the answer may no longer hold. “Find out” goes back to the question.",
  otherRun: "“Find out” goes back to the question. Your own run stays as a branch.",
  notGuessed: "You have not guessed. To try it, go back to the question.",
  notShown: withoutPython("The run that shows this was not recorded. To watch it, run this cell."),
  notDecided: withoutPython("The recorded steps do not decide this. To find out, run this cell."),
  several: "Choose all that apply, here or in the logs.",
};

export class Prediction {
  /** @type {Guess | undefined} */
  #guess;
  /** @type {QuestionCard} */
  #card = new QuestionCard({
    onChoose: (key) => {
      this.#guess?.choose(key);
      this.update();
    },
    onSubmit: () => this.tellOn() || this.session.guide.action?.run(),
    onRun: (key) => this.#guess?.showRunOf(key),
  });
  element = this.#card.element;

  /**
   * @param {Session} session
   * @param {() => boolean} tellOn goes to the next key step; returns false if no run is being told
   */
  constructor(session, tellOn) {
    this.tellOn = tellOn;
    this.session = session;
    this.element.classList.add("rl-prediction");
    setVisible(this.element, false);
  }

  /**
   * Show the notebook's question, in place of any earlier one.
   * @param {import("./guess.js").LabQuestion | undefined} question
   * @param {Model} model
   */
  ask(question, model) {
    this.#guess = guessAt(this.session, question, model);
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

  get isAsked() {
    return this.#guess?.isAsked ?? false;
  }

  /** The question, or "" if none is asked. */
  get text() {
    return this.#guess?.isAsked ? this.#guess.question.text : "";
  }

  /**
   * For a presenter's remote, begin to tell the run that answers the question.
   * @returns {boolean} false if the answer is on screen
   */
  goOn() {
    const { session } = this;
    const guess = this.#guess;
    if (!guess || guess.lacksSteps) return false;
    const { result } = guess;
    if (!result) {
      guess.isShownToRoom = true;
      if (!session.link.isWaiting) session.guide.action?.run();
      return true;
    }
    // The guess is marked, but the lecturer may have gone back to show the run again.
    const { tape, cursor } = session;
    if (!tape.has(result.step) || tape.path(cursor).includes(result.step)) return false;
    guess.tellAnswer(result.step);
    return true;
  }

  /**
   * For a presenter's remote, go back to the question.
   * @returns {boolean} false if it is on screen
   */
  goBack() {
    const { session } = this;
    const askedAt = this.#guess?.question.at ?? session.cursor;
    if (session.cursor <= askedAt && !session.playing) return false;
    session.visit(askedAt);
    return true;
  }

  update() {
    const guess = this.#guess;
    setVisible(this.element, this.isAsked);
    if (!guess?.isAsked) return;
    const { question, keys } = guess;
    const hasLookedAhead = guess.result !== undefined && !guess.hasGuessed;
    setData(this.element, { kind: question.kind, "finding-out": guess.isFindingOut });
    this.#card.show({
      text: question.text,
      choices: this.#choicesOf(guess),
      keys,
      mark: markOf(guess),
      isLocked: !guess.canChange,
      allowsSeveral: question.kind === "overwritten",
      hints: question.kind === "answers" ? question.answers.filter(({ is_hint }) => is_hint) : [],
      note: noteOn(guess),
      footer: hasLookedAhead && this.#backButton(guess),
    });
  }

  /**
   * Return the answers. Without a kernel, they offer only the runs that are on the tape.
   * @param {Guess} guess
   */
  #choicesOf(guess) {
    if (!this.session.isReadOnly) return guess.choices;
    return guess.choices.map((choice) => ({ ...choice, runs: choice.runs && guess.canReplay(choice.key) }));
  }

  /** @param {Guess} guess */
  #backButton({ question }) {
    return buttonPart("Back to the question", () => {
      this.session.visit(question.at);
      this.#card.focus();
    });
  }
}

/**
 * @param {Guess} guess
 * @returns {import("../frame/question_state.js").Mark | undefined}
 */
function markOf({ result, isRight, isExample }) {
  return result && { ...result, isRight, wasShown: result.step !== NO_STEP && !isExample };
}

/**
 * Return what the reader needs to know to go on, or "".
 * @param {Guess} guess
 */
function noteOn(guess) {
  const { question, result, hasGuessed } = guess;
  if (result && !hasGuessed) return document.fullscreenElement ? "" : NOTES.notGuessed; // a room guesses aloud
  if (result) return guess.hasRun && result.step === NO_STEP ? NOTES.notShown : "";
  if (guess.lacksSteps) return NOTES.notDecided;
  if (hasGuessed && guess.position === "elsewhere") return guess.isExample ? NOTES.otherRun : NOTES.elsewhere;
  return question.kind === "overwritten" ? NOTES.several : "";
}
