/**
 * A tour: the lab says what to do next, marks where to click, and plays what follows.
 *
 * The tour keeps no count of its own. The step on screen says how far the reader is, so Back and the timeline work.
 * Each of its texts belongs to certain steps of the story, and is shown only there. Anywhere else, the tour says only
 * what the kernel has found to be true of that step.
 */

import { setData } from "../common/dom.js";
import { remember } from "../common/memory.js";
import { readingMs } from "../common/reading.js";
import { startAgain } from "../frame/strip.js";
import { stopsBetween } from "../run/key_steps.js";
import { unpackSteps } from "../run/saved_tape.js";
import { addPreview, stepsAlong } from "./preview.js";

/**
 * A tour as view/lab/touring.py sends it.
 * @typedef {{label: string, result: string, route: string, key_steps?: KeyStep[]}} Detour
 * @typedef {{text: string, label: string, at: string, watch: string, end: number, detours?: Detour[],
 *   key_steps?: KeyStep[]}} Move
 * @typedef {{task: string, moves: Move[], ending: string, route: string, at: number}} Plan
 */
/**
 * Where the step on screen is: where a move begins or the story ends, within a move, within or at the end of one of its
 * detours, or in a run of the reader's own.
 * @typedef {"stop" | "in move" | "in detour" | "after detour" | "own way"} Place
 */
/** @typedef {{progress: string, words: string, moves: import("../frame/strip.js").Move[]}} Instruction */

const ON_YOUR_OWN = "You are on your own now. *Click a server to act,* and press Play to let time pass.";
const NO_KERNEL = "This run is not part of the story.";
const BEFORE_THE_STORY = "This is what happened before the story begins.";
const BACK = "Back to the story";
/** A move's result stays alone on screen for this long, before the next instruction draws the eye away. */
const PAUSE_MS = 700;

export class Tour {
  /**
   * What the tour asks for now. A lab without a tour, or with a damaged one, has nothing here.
   * @type {import("../frame/strip.js").Strip | undefined}
   */
  strip;
  /** @type {Step[]} */
  #preview = [];
  /** @type {Map<Detour, Step[]>} */
  #detourPreviews = new Map();
  /**
   * The step at which the move that is playing ends.
   * @type {number | undefined}
   */
  #lastStep;
  /** Has the reader just made a move that is still playing? */
  #isMoving = false;
  /** What the reader should look at during that move. */
  #watchWords = "";
  /** When the reader will have read those words. */
  #watchReadAtMs = 0;
  #pauseTimer = 0;

  /**
   * @param {Session} session
   * @param {Plan | undefined} plan
   * @param {HTMLElement} element the frame's strip
   * @param {() => void} onChange is called when the tour may ask for something else
   * @param {() => unknown} finishAnimation shows the rest of a step at once
   */
  constructor(session, plan, element, onChange, finishAnimation) {
    this.element = element;
    this.finishAnimation = finishAnimation;
    this.session = session;
    this.plan = plan;
    this.onChange = onChange;
    this.close = session.listen((news) => this.#onNews(news));
    if (plan) this.#loadPreview(plan);
  }

  /** @param {Plan} plan */
  async #loadPreview(plan) {
    this.element.classList.add("rl-tour"); // at once, so that the picture does not move later
    Object.assign(this.element, { role: "region", ariaLabel: "Task" });
    this.strip = { tag: plan.task, words: "" };
    for (const detour of plan.moves.flatMap((move) => move.detours ?? [])) {
      this.#detourPreviews.set(detour, await unpackSteps([detour.route]).catch(() => []));
    }
    this.#preview = await unpackSteps([plan.route]).catch(() => []);
    if (!this.#isReady) this.strip = undefined;
    this.update();
    this.onChange();
  }

  get #isReady() {
    return this.#preview.length > 0;
  }

  // Where the reader is

  /** Is the task still to be done, or a move playing? While the preview loads, that is assumed. */
  get isOpen() {
    if (!this.strip) return false;
    return !this.#isReady || this.#isMoving || !this.#isDone;
  }

  /** Is the reader in a run of their own? */
  get hasBeenLeft() {
    return this.#isReady && this.#position().place === "own way";
  }

  /** The name of the thing in the picture that the reader should click, or "". */
  get invited() {
    const isAsking = this.#isReady && !this.#isMoving && this.#position().place === "stop";
    return isAsking ? this.#nextMove()?.at ?? "" : "";
  }

  /** Has the reader come to the story's end, or done its task in their own way? */
  get #isDone() {
    return this.hasBeenLeft ? Boolean(this.session.step.outcome) : this.#nextMove() === undefined;
  }

  /** Is the reader within a move or a detour that has further key steps? */
  get #hasMoreKeySteps() {
    const { telling, cursor } = this.session;
    return telling.run.kind === "move" && telling.hasMore && cursor !== telling.run.from;
  }

  /** Return the steps of the tour that are on the tape. The first is the one at which it begins. */
  #stepsOnTape() {
    return stepsAlong(this.session.tape, this.plan?.at ?? 0, this.#preview);
  }

  /**
   * Return how many moves lead to the step on screen, the step at which the next one begins, and where the reader is.
   * @returns {{done: number, fork: number, place: Place, detour?: Detour}}
   */
  #position() {
    const { tape, cursor } = this.session;
    const moves = this.plan?.moves ?? [];
    const path = tape.path(cursor);
    const steps = this.#stepsOnTape();
    const reached = steps.findLastIndex((id) => path[tape.depth(id)] === id);
    const done = moves.filter(({ end }) => end <= reached).length;
    const fork = steps[moves[done - 1]?.end ?? 0];
    if (cursor === fork) return { done, fork, place: "stop" };
    const detours = moves[done]?.detours ?? [];
    const taken = detours.find((detour) => this.#endOf(detour, fork) === cursor);
    if (taken) return { done, fork, place: "after detour", detour: taken };
    if (steps.includes(cursor)) return { done, fork, place: "in move" };
    const begun = detours.find((detour) => this.#stepsOf(detour, fork).includes(cursor));
    return { done, fork, place: begun ? "in detour" : "own way", detour: begun };
  }

  /** @returns {Move | undefined} */
  #nextMove() {
    if (!this.#isReady || !this.session.tape.has(this.plan?.at ?? 0)) return undefined;
    return this.plan?.moves[this.#position().done];
  }

  /**
   * Return the steps of a detour that are on the tape. The first is the fork.
   * @param {Detour} detour
   * @param {number} fork the step at which it begins
   */
  #stepsOf(detour, fork) {
    return stepsAlong(this.session.tape, fork, this.#detourPreviews.get(detour) ?? []);
  }

  /**
   * Return the last step of a detour, if it is on the tape.
   * @param {Detour} detour
   * @param {number} fork the step at which it begins
   * @returns {number | undefined}
   */
  #endOf(detour, fork) {
    const length = this.#detourPreviews.get(detour)?.length;
    return length ? this.#stepsOf(detour, fork)[length] : undefined;
  }

  // Making a move

  /**
   * Make the next move if the reader has clicked the thing that the tour has marked. That never goes back in the run.
   * @param {Target} target
   * @returns {boolean} whether the tour has taken the click
   */
  choose(target) {
    const name = target.kind === "server" || target.kind === "client" ? target.id : target.kind;
    const isAboutMove = this.#nextMove()?.at === name;
    if (this.#isMoving) return isAboutMove; // such as the second click of a double click
    if (this.invited !== name) return false;
    this.#move();
    return true;
  }

  /**
   * Do the one next thing: end the motion, play to the next key step, go back to the story, or make the next move.
   * @returns {boolean} false if the ending is on screen
   */
  goOn() {
    if (!this.isOpen) return false;
    if (this.#isMoving) this.#skip();
    else if (this.#hasMoreKeySteps) this.#playOn();
    else if (this.hasBeenLeft) this.#returnToStory();
    else this.#move();
    return true;
  }

  /**
   * Go back to the previous key step, or to where the latest move began.
   * @returns {boolean} false if no move has begun
   */
  goBack() {
    if (!this.plan || !this.#isReady) return false;
    const { tape, cursor, telling } = this.session;
    const awaitsKernel = this.#isMoving && this.#lastStep === undefined;
    if (telling.run.kind === "move" && telling.hasEarlierStop && !awaitsKernel) {
      this.#isMoving = false;
      return telling.goBack();
    }
    const steps = this.#stepsOnTape();
    const stops = [steps[0], ...this.plan.moves.map(({ end }) => steps[end])];
    const hasMoveOnlyBegun = this.#isMoving && cursor !== this.#lastStep; // it may not have left its first step yet
    const earlier = tape.path(cursor).findLast((id) => (id !== cursor || hasMoveOnlyBegun) && stops.includes(id));
    if (earlier === undefined) return false;
    this.#stopAt(earlier);
    return true;
  }

  /** Show the key step to which the move is playing, and what follows it, at once. */
  #skip() {
    const hasKernelAnswered = this.#lastStep !== undefined;
    if (!hasKernelAnswered) return;
    this.#isMoving = false;
    if (this.session.telling.isMoving) this.session.telling.goOn();
    this.finishAnimation();
    this.update();
  }

  #returnToStory() {
    this.#stopAt(this.#position().fork);
  }

  /**
   * Show a step without any animation, together with the tour's words for it.
   * @param {number} stepId
   */
  #stopAt(stepId) {
    this.#isMoving = false;
    const steps = this.#stepsOnTape();
    const moves = this.plan?.moves ?? [];
    const number = moves.findIndex(({ end }) => steps[end] === stepId);
    if (number >= 0) {
      this.#load(moves[number], steps[moves[number - 1]?.end ?? 0], stepId);
      this.session.telling.skipToEnd();
    } else {
      this.session.visit(stepId);
    }
    this.finishAnimation();
    this.update();
  }

  /** Play the next move. Ask the kernel for its steps, unless they are on the tape. */
  #move() {
    const { session, plan } = this;
    const move = this.#nextMove();
    if (!plan || !move) return;
    this.#askToWatch(move);
    const number = plan.moves.indexOf(move);
    const start = plan.moves[number - 1]?.end ?? 0;
    if (session.isReadOnly) addPreview(session.tape, plan.at, this.#preview.slice(0, move.end));
    const steps = this.#stepsOnTape();
    /** @param {number} lastStep */
    const play = (lastStep) => {
      this.#load(move, steps[start], lastStep);
      this.#playOn();
    };
    if (move.end < steps.length) return play(steps[move.end]);
    this.#request(steps[start], { number }, play);
  }

  /**
   * Play a detour in place of a move.
   * @param {Move} move
   * @param {number} detourNumber
   */
  #takeDetour(move, detourNumber) {
    const { session } = this;
    const detour = move.detours?.[detourNumber];
    if (!detour || this.#isMoving) return;
    const { done: number, fork } = this.#position();
    this.#askToWatch(move);
    if (session.isReadOnly) addPreview(session.tape, fork, this.#detourPreviews.get(detour) ?? []);
    const end = this.#endOf(detour, fork);
    /** @param {number} lastStep */
    const play = (lastStep) => {
      this.#load(detour, fork, lastStep);
      this.#playOn();
    };
    if (end !== undefined) return play(end);
    this.#request(fork, { number, detour: detourNumber }, play);
  }

  /** @param {Move} move */
  #askToWatch({ watch }) {
    this.#watchWords = watch;
    this.#watchReadAtMs = performance.now() + readingMs(watch);
  }

  /**
   * Ask the kernel for the steps of a move or a detour.
   * @param {number} fork the step at which they begin
   * @param {{number: number, detour?: number}} choice
   * @param {(lastStep: number) => void} onAnswer
   */
  #request(fork, choice, onAnswer) {
    const { session } = this;
    this.#lastStep = undefined;
    session.requestRun({ do: "move", at: fork, ...choice }, onAnswer); // even if earlier requests lead elsewhere
    this.#isMoving = true;
    this.update();
  }

  /**
   * Make a move or a detour the run that the session tells.
   * @param {Move | Detour} choice
   * @param {number} from
   * @param {number} lastStep
   */
  #load({ key_steps = [] }, from, lastStep) {
    const { tape, telling } = this.session;
    this.#lastStep = lastStep;
    telling.load({ kind: "move", from, stops: stopsBetween(tape, from, lastStep, key_steps) });
  }

  /** Play to the next key step. */
  #playOn() {
    if (this.#hasMoreKeySteps) this.#watchWords = this.#nextMove()?.watch ?? "";
    this.session.telling.goOn();
    this.#isMoving = true;
    this.update();
  }

  /** @param {News} news */
  #onNews(news) {
    const { session } = this;
    if (news === "glide" || !this.#isMoving) return;
    clearTimeout(this.#pauseTimer);
    const { tape, cursor } = session;
    const isPastMove = this.#lastStep !== undefined && tape.depth(cursor) > tape.depth(this.#lastStep);
    if (this.hasBeenLeft || isPastMove) this.#isMoving = false; // the reader has stepped in
    if (!session.playing) this.#pauseTimer = setTimeout(() => this.#endMotion(), PAUSE_MS);
  }

  /** Show what comes next, as soon as the reader has had time for the words that this replaces. */
  #endMotion() {
    const { session } = this;
    const unreadMs = this.#hasMoreKeySteps ? 0 : this.#watchReadAtMs - performance.now();
    if (unreadMs > 0) {
      this.#pauseTimer = setTimeout(() => this.#endMotion(), Math.min(unreadMs, PAUSE_MS));
      return;
    }
    this.#isMoving &&= session.telling.isMoving || (!session.kernel.isSettled && !session.isKernelSilent);
    this.update();
  }

  // Painting

  /** Show where the reader is, and what they can do next. */
  update() {
    const { plan, session } = this;
    if (!plan || !this.#isReady || !session.isReady) return;
    if (this.#isDone) remember(session.link.model, { has_ended_story: true });
    setData(this.element, { moving: this.#isMoving, ended: this.#isDone, left: this.hasBeenLeft });
    setData(this.element, { "has-key-steps": this.#hasMoreKeySteps && session.telling.progress !== "" });
    const { progress, words, moves } = this.#instruction(plan);
    const isPassing = session.playing && !session.player.isBrisk && words !== session.step.outcome;
    const isUnreadable = isPassing && words !== this.strip?.words; // Play leaves no time to read them
    const tag = this.#isMoving ? plan.task : `${plan.task} · ${progress}`;
    this.strip = {
      tag,
      words: isUnreadable ? "" : words,
      ...moves.length > 1 ? { choices: moves } : { main: moves[0] },
    };
    this.onChange();
  }

  /**
   * @param {Plan} plan
   * @returns {Instruction}
   */
  #instruction(plan) {
    const { done, place, detour } = this.#position();
    const move = this.#nextMove();
    const progress = move ? `move ${done + 1} of ${plan.moves.length}` : "the end";
    /** @type {(words: string, label: string, press: () => void) => Instruction} */
    const withOneButton = (words, label, press) => ({
      progress,
      words,
      moves: [{ label, press, isQuiet: this.#isMoving }],
    });

    const { run, hasMore } = this.session.telling;
    if (run.kind === "past" && hasMore) return { progress: "earlier", words: BEFORE_THE_STORY, moves: [] };
    if (this.#isMoving) return withOneButton(this.#watchWords, "Skip", () => this.#skip());
    if (place === "own way") return this.#instructionOnOwnWay(!move);
    if (!move) return { progress, words: plan.ending, moves: [startAgain(() => this.#stopAt(plan.at))] };
    if (this.#hasMoreKeySteps) return withOneButton(move.watch, "Next", () => this.#playOn());
    if (place === "in move") return withOneButton(move.watch, "Next", () => this.#move());
    if (place === "in detour") return withOneButton(move.watch, BACK, () => this.#returnToStory());
    return { progress, words: detour?.result ?? move.text, moves: this.#choicesAt(move, detour) };
  }

  /**
   * @param {boolean} hasStoryEnded whether the reader made all moves first
   * @returns {Instruction}
   */
  #instructionOnOwnWay(hasStoryEnded) {
    const { step: { outcome }, isReadOnly } = this.session;
    const words = outcome || (isReadOnly ? NO_KERNEL : ON_YOUR_OWN);
    const ownProgress = outcome ? "done, in your own way" : "your own way";
    const moves = [{ label: BACK, press: () => this.#returnToStory(), isQuiet: this.#isDone }];
    return { progress: hasStoryEnded ? "after the end" : ownProgress, words, moves };
  }

  /**
   * Return a move and its detours, in alphabetical order.
   * @param {Move} move
   * @param {Detour | undefined} taken the detour whose result is on screen
   */
  #choicesAt(move, taken) {
    const choices = [{ label: move.label, press: () => this.#move() }];
    for (const [number, detour] of (move.detours ?? []).entries()) {
      if (detour !== taken) choices.push({ label: detour.label, press: () => this.#takeDetour(move, number) });
    }
    return choices.sort((one, other) => one.label.localeCompare(other.label, "en"));
  }
}
