/**
 * The reader's guess at a lab's question, from the click to the mark. All views of a session share it.
 *
 * A guess is marked only after the run on screen has reached the step that decides the question. A notebook's own
 * question is about one particular run, its preview. A built-in prediction is judged on whatever run follows.
 */

import { recall, remember } from "../common/memory.js";
import { prefersReducedMotion } from "../common/theme.js";
import { choicesAmong, rightKeysAmong } from "../frame/question_state.js";
import { stopsBetween, withConclusion } from "../run/key_steps.js";
import { unpackSteps } from "../run/saved_tape.js";
import { NO_STEP } from "../run/tape.js";
import { choicesOf, NO_ENTRY, outcomeOf } from "./outcomes.js";
import { addPreview, stepsAlong } from "./preview.js";

/** @typedef {import("./outcomes.js").Choice} Choice */
/**
 * How a question turned out, and at which step. That is NO_STEP if no run has shown it.
 * @typedef {import("./outcomes.js").Verdict & {step: number}} Result
 */
/**
 * A notebook's own question. It has a `decision` if a run shows its answer.
 * @typedef {object} OwnQuestion
 * @property {"answers"} kind
 * @property {number} at
 * @property {string} text
 * @property {QuizAnswer[]} answers
 * @property {{server?: string, index?: number, headline?: string, remark?: string, is_example?: boolean}} [decision]
 */
/**
 * A question as view/lab/ask.py sends it. We add `guess` and `result`.
 * @typedef {(PredictionQuestion | OwnQuestion) &
 *   {route?: string, key_steps?: KeyStep[], guess?: string[], result?: Result}} LabQuestion
 */
/**
 * Where the step on screen is: at the question or before it, on the way to the decisive step, at that step or after it,
 * or in a run that the question is not about.
 * @typedef {"before" | "on the way" | "decided" | "elsewhere"} Position
 */

/** The mark follows the blue frame by this time. The frame itself appears when the step's message has arrived. */
const MARK_AFTER_MS = 600;
const ARRIVAL_MS = 330;

/** @type {WeakMap<Session, Guess>} */
const guesses = new WeakMap();

/**
 * Return the guess at a session's question. A new question ends the one before it.
 * @param {Session} session
 * @param {LabQuestion | undefined} question
 * @param {Model} [model] it may remember an earlier guess
 */
export function guessAt(session, question, model) {
  const earlier = guesses.get(session);
  if (earlier?.question === question) return earlier;
  earlier?.close();
  guesses.delete(session);
  if (!question) return undefined;
  const remembered = recall(model, "question");
  if (remembered?.text === question.text && remembered.at === question.at) Object.assign(question, remembered);
  guesses.set(session, new Guess(session, question));
  return guesses.get(session);
}

export class Guess {
  /** @type {Position} */
  position = "before";
  /** Did "Find out" need steps that were not recorded, in a lab without a kernel? */
  lacksSteps = false;
  /** Has a lecturer asked for the answer with a remote? A room guesses aloud, and the lab does not hear that. */
  isShownToRoom = false;
  /** @type {Step[]} */
  #preview = [];
  /**
   * The decisive step as the kernel has reported it. It is needed if the preview was not known in advance.
   * @type {number | undefined}
   */
  #reportedStep;
  /** @type {KeyStep[] | undefined} */
  #reportedKeySteps;
  /**
   * How the question turns out on the tape, even if the reader has not seen that step yet.
   * @type {Result | undefined}
   */
  #upcoming;
  #markTimer = 0;
  /** The guide that we gave to the session last, as JSON. */
  #shownGuide = "";

  /**
   * @param {Session} session
   * @param {LabQuestion} question
   */
  constructor(session, question) {
    this.session = session;
    this.question = question;
    this.stopListening = session.listen((news) => {
      if (news === "cursor" || news === "steps" || news === "play" || news === "repaint") this.#update();
    });
    this.previewLoaded = this.#loadPreview();
    session.guide = { isOpen: !question.result, flags: [] };
  }

  close() {
    this.stopListening();
    clearTimeout(this.#markTimer);
    this.session.guide = { isOpen: false, flags: [] };
  }

  // What the view reads

  /** Is the step of the question on the tape? */
  get isAsked() {
    return this.session.tape.has(this.question.at);
  }

  /** Is "Find out" on its way to the last key step? */
  get isFindingOut() {
    const { telling } = this.session;
    return !this.question.result && telling.run.kind === "answer" && telling.isUnderWay;
  }

  /** @returns {Choice[]} */
  get choices() {
    const { question } = this;
    if (question.kind !== "answers") return choicesOf(question, this.session.tape.frame(question.at));
    return choicesAmong(question.answers);
  }

  /** The keys of the chosen answers. */
  get keys() {
    return this.question.guess ?? [];
  }

  get hasGuessed() {
    return this.keys.length > 0;
  }

  /** Is there a run that shows the answer? */
  get hasRun() {
    return this.question.kind !== "answers" || this.question.decision !== undefined;
  }

  /** Does that run only illustrate the answer? Then readers who have seen it can still be asked. */
  get isExample() {
    return this.question.kind === "answers" && Boolean(this.question.decision?.is_example);
  }

  /** The result to show. A reader who has not guessed sees it only from the decisive step on, and can still go back. */
  get result() {
    const runTellsAnswer = !this.isExample || this.isShownToRoom;
    const hasLookedAhead = !this.hasGuessed && runTellsAnswer && this.position === "decided";
    return this.question.result ?? (hasLookedAhead ? this.#upcoming : undefined);
  }

  get isRight() {
    const { rightKeys = [], unknownKeys = [] } = this.result ?? {};
    if (this.question.kind === "answers") return rightKeys.includes(this.keys[0]);
    const judged = this.keys.filter((key) => !unknownKeys.includes(key));
    const keys = judged.length ? judged : [NO_ENTRY];
    return keys.length === rightKeys.length && keys.every((key) => rightKeys.includes(key));
  }

  /** A guess cannot be changed while the run is on its way to the answer, or once it has been there. */
  get canChange() {
    if (this.result || this.isFindingOut || this.#markTimer) return false;
    return !this.hasGuessed || this.position === "before" || this.position === "elsewhere";
  }

  // What the reader does

  /**
   * Pin an answer. If several can be right, add it to the guess or take it out.
   * @param {string} key
   */
  choose(key) {
    if (!this.canChange) return;
    const allowsSeveral = this.question.kind === "overwritten" && key !== NO_ENTRY;
    const others = allowsSeveral ? this.keys.filter((other) => other !== key && other !== NO_ENTRY) : [];
    const takesBack = this.question.kind === "overwritten" && this.keys.includes(key);
    this.question.guess = takesBack ? others : [...others, key];
    this.#update();
  }

  /** Begin to tell the run that decides the question. */
  async findOut() {
    await this.previewLoaded;
    const { session, question } = this;
    if (!this.#upcoming && session.isReadOnly) this.#useRecordedPreview();
    if (this.#upcoming) return this.tellAnswer(this.#upcoming.step);
    if (session.isReadOnly) return this.#doWithoutRun();

    const isBuiltIn = question.kind !== "answers";
    if (isBuiltIn && !this.#leadsTo(question.at, session.cursor)) session.visit(question.at);
    session.requestRun({ do: "run", until: "decided", guess: this.keys }, (lastStep, keySteps) => {
      this.#reportedStep = lastStep;
      this.#reportedKeySteps = keySteps;
      session.tape.chooseBranch(lastStep);
      this.#update();
      this.tellAnswer(this.#upcoming?.step ?? lastStep);
    });
  }

  /**
   * After the mark, play what an answer leads to.
   * @param {string} key
   */
  showRunOf(key) {
    const { session, question } = this;
    if (this.canReplay(key) && this.result) return this.tellAnswer(this.result.step);
    session.requestRun({ do: "answer", number: Number(key) }, (lastStep, keySteps) => {
      const from = session.tape.lastCommonStep(question.at, lastStep);
      const stops = stopsBetween(session.tape, from, lastStep, from === question.at ? keySteps : undefined);
      session.telling.load({ kind: "other answer", from, stops });
      session.telling.begin();
    });
  }

  /**
   * Tell the run to the decisive step: from the step on screen if that is on the way, and otherwise from the question.
   * @param {number} lastStep
   */
  tellAnswer(lastStep) {
    this.#loadAnswer(lastStep);
    this.session.telling.goOn();
  }

  /** @param {number} lastStep */
  #loadAnswer(lastStep) {
    const { question, session: { tape, telling } } = this;
    const from = tape.lastCommonStep(question.at, lastStep);
    const stops = stopsBetween(tape, from, lastStep, from === question.at ? this.#keyStepsTo(lastStep) : undefined);
    const endsInDisaster = tape.frame(lastStep).disaster && !tape.frameBefore(lastStep)?.disaster;
    const decision = question.kind === "answers" && !endsInDisaster ? question.decision : undefined;
    const conclusion = { headline: decision?.headline ?? "", reason: decision?.remark ?? "" };
    telling.load({ kind: "answer", from, stops: withConclusion(stops, conclusion) });
  }

  /** If a reader comes back to a lab in the middle of its answer, go on where they were. */
  async #resumeAnswer() {
    const { session, question } = this;
    await session.loaded;
    const { tape, cursor, telling } = session;
    const lastStep = (question.result ?? this.#upcoming)?.step ?? NO_STEP;
    if (telling.run.kind || !this.hasGuessed || !tape.has(lastStep)) return;
    const isMidway = question.at < cursor && cursor < lastStep && this.#leadsTo(cursor, lastStep);
    if (!isMidway) return;
    this.#loadAnswer(lastStep);
    telling.resume();
  }

  /**
   * Is the run that shows this answer on the tape?
   * @param {string} key
   */
  canReplay(key) {
    const { result } = this;
    return result !== undefined && result.rightKeys.includes(key) && this.session.tape.has(result.step);
  }

  // Following the run

  async #loadPreview() {
    const preview = this.question.route;
    this.#preview = await unpackSteps(preview ? [preview] : []).catch(() => []); // if it is damaged, we do without it
    if (guesses.get(this.session) !== this) return;
    this.#update();
    this.#resumeAnswer();
  }

  #useRecordedPreview() {
    const { session, question } = this;
    if (!this.#preview.length) return;
    addPreview(session.tape, question.at, this.#preview);
    session.tape.chooseBranch(stepsAlong(session.tape, question.at, this.#preview).at(-1) ?? question.at);
    if (!session.tape.isOnBranch(session.cursor)) session.visit(question.at);
    session.notify("steps");
  }

  /** The answer to a notebook's own question is known without its run. That to a built-in prediction is not. */
  #doWithoutRun() {
    const { question } = this;
    this.lacksSteps = true;
    if (question.kind === "answers") question.result = this.#resultOfOwn(question, NO_STEP);
    this.#update();
  }

  /**
   * Return the key steps that the kernel has chosen for the run to a step, if it has seen that run.
   * @param {number} lastStep
   */
  #keyStepsTo(lastStep) {
    const { question, session: { tape } } = this;
    if (stepsAlong(tape, question.at, this.#preview).includes(lastStep)) return question.key_steps;
    const reported = this.#reportedStep ?? NO_STEP;
    return tape.has(reported) && this.#leadsTo(lastStep, reported) ? this.#reportedKeySteps : undefined;
  }

  /**
   * Is the first step the second one, or an earlier step of its run?
   * @param {number} earlier
   * @param {number} later
   */
  #leadsTo(earlier, later) {
    const { tape } = this.session;
    return tape.path(later)[tape.depth(earlier)] === earlier;
  }

  /** Find out where the run is, mark the guess if it is decided, and tell the other parts of the lab. */
  #update() {
    const { session, question } = this;
    if (this.isAsked && !question.result) {
      this.#upcoming = this.#findResult();
      this.position = this.#findPosition();
      this.#markOnceDecided();
    }
    this.#remember();
    const guide = this.isAsked ? this.#guide() : { isOpen: false, flags: [] };
    const asText = JSON.stringify([guide, this.keys, this.position, this.isFindingOut, this.lacksSteps]);
    if (asText === this.#shownGuide) return;
    this.#shownGuide = asText;
    session.guide = guide;
    session.notify("repaint");
  }

  #remember() {
    const { text, at, guess, result } = this.question;
    if (!guess) return;
    const question = { text, at, guess, ...result && { result } };
    remember(this.session.link.model, { question, has_guessed_right: Boolean(result) && this.isRight });
  }

  /** @returns {Result | undefined} */
  #findResult() {
    const { question, session: { tape } } = this;
    if (question.kind !== "answers") return outcomeOf(question, tape, tape.tip);
    const steps = stepsAlong(tape, question.at, this.#preview);
    const isComplete = this.#preview.length > 0 && steps.length > this.#preview.length;
    const step = isComplete ? steps.at(-1) : this.#reportedStep;
    return step !== undefined && tape.has(step) ? this.#resultOfOwn(question, step) : undefined;
  }

  /**
   * @param {OwnQuestion} question
   * @param {number} step
   * @returns {Result}
   */
  #resultOfOwn({ answers, decision = {} }, step) {
    const rightKeys = rightKeysAmong(answers);
    if (step === NO_STEP) return { step, rightKeys, words: "", focus: {} };
    const server = decision.server || this.session.tape.step(step).actor;
    return { step, rightKeys, words: "", focus: { server: server || undefined, index: decision.index || undefined } };
  }

  /** @returns {Position} */
  #findPosition() {
    const { question, session: { tape, cursor } } = this;
    if (this.isFindingOut) return "on the way";
    const decisiveStep = this.#upcoming?.step;
    if (decisiveStep !== undefined && this.#leadsTo(decisiveStep, cursor)) return "decided";
    if (!this.hasRun || this.#leadsTo(cursor, question.at)) return "before";
    if (decisiveStep !== undefined && this.#leadsTo(cursor, decisiveStep)) return "on the way";
    const isOnPreview = question.kind === "answers"
      ? stepsAlong(tape, question.at, this.#preview).includes(cursor)
      : this.#leadsTo(question.at, cursor);
    return isOnPreview ? "on the way" : "elsewhere";
  }

  /** Stop at the decisive step, and leave time to look at it before the mark appears. */
  #markOnceDecided() {
    const result = this.#upcoming;
    if (this.position !== "decided" || !this.hasGuessed || this.#markTimer) return;
    const delayMs = prefersReducedMotion() ? MARK_AFTER_MS : ARRIVAL_MS + MARK_AFTER_MS;
    this.#markTimer = setTimeout(() => this.#mark(result), delayMs);
    this.session.pause();
  }

  /** @param {Result | undefined} result */
  #mark(result) {
    this.question.result = result;
    this.#update();
  }

  // The guide

  /** @returns {Guide} */
  #guide() {
    const { question, result, session: { tape } } = this;
    const decided = result ?? this.#upcoming;
    const isDecidedOnTape = decided !== undefined && tape.has(decided.step);
    const flags = [];
    if (this.hasGuessed && this.hasRun) flags.push({ step: question.at, words: "you guessed", isDecisive: false });
    if (result && isDecidedOnTape) flags.push({ step: result.step, words: "decided", isDecisive: true });
    const focus = isDecidedOnTape ? { ...decided.focus, step: decided.step } : undefined;
    const isLeading = this.session.cursor === question.at || this.session.telling.isFollowed;
    return { isOpen: !result, isLeading, flags, focus, action: this.#action(), remark: this.#remark() };
  }

  /** @returns {Guide["action"]} */
  #action() {
    const { question } = this;
    if (this.result) return undefined;
    const isReady = this.hasGuessed;
    if (question.kind === "answers" && !this.hasRun) {
      return { label: "Check", isReady, run: () => this.#mark(this.#resultOfOwn(question, NO_STEP)) };
    }
    const isAboutToMark = this.#markTimer !== 0;
    return { label: isAboutToMark ? "Wait…" : "Find out", isReady, run: () => isAboutToMark || this.findOut() };
  }

  /** @returns {Guide["remark"]} */
  #remark() {
    const { question } = this;
    const result = this.#markTimer && !this.result ? this.#upcoming : this.result; // the mark must not change the caption
    // The step's own reason could give the answer away.
    if (!result) return { step: question.at, words: "" };
    if (question.kind !== "answers" || !question.decision || result.step === NO_STEP) return undefined;
    const { headline, remark } = question.decision;
    return { step: result.step, headline, words: remark || undefined };
  }
}
