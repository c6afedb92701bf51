/**
 * A tour: the lab says what to do next, marks where to click, and plays what follows.
 *
 * The tour keeps no count of its own. The step on screen says how far the reader is, so Back and the timeline work.
 */

import { emphasised } from "../common/controls.js";
import { fill, make, markup, setData, setVisible } from "../common/dom.js";
import { remember } from "../common/memory.js";
import { unpackSteps } from "../run/saved_tape.js";
import { addPreview, stepsAlong } from "./preview.js";

/**
 * A tour as view/lab/touring.py sends it.
 * @typedef {{label: string, result: string, route: string}} Detour
 * @typedef {{text: string, label: string, at: string, watch: string, end: number, detours?: Detour[]}} Move
 * @typedef {{task: string, moves: Move[], ending: string, route: string, at: number}} Plan
 */

const DETOUR = "This move leads back to the story.";
/** A move's result stays alone on screen for this long, before the next instruction draws the eye away. */
const PAUSE_MS = 700;

export class Tour {
  element = make("section", { class: "rl-tour", "aria-label": "Task", hidden: "" });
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
  #pauseTimer = 0;

  /**
   * @param {Session} session
   * @param {Plan | undefined} plan
   * @param {() => void} onChange is called when the tour may ask for something else
   */
  constructor(session, plan, onChange) {
    this.session = session;
    this.plan = plan;
    this.onChange = onChange;
    this.close = session.listen((news) => this.#onNews(news));
    if (plan) this.#loadPreview(plan);
  }

  /** @param {Plan} plan */
  async #loadPreview(plan) {
    setVisible(this.element, true); // at once, so that the stage does not move later
    for (const detour of plan.moves.flatMap((move) => move.detours ?? [])) {
      this.#detourPreviews.set(detour, await unpackSteps([detour.route]).catch(() => []));
    }
    this.#preview = await unpackSteps([plan.route]).catch(() => []);
    setVisible(this.element, this.#isReady);
    this.update();
    this.onChange();
  }

  get #isReady() {
    return this.#preview.length > 0;
  }

  // Where the reader is

  /** Is a move still to be made, or playing? While the preview loads, that is assumed. */
  get isOpen() {
    return !this.element.hidden && (!this.#isReady || this.#isMoving || this.#nextMove() !== undefined);
  }

  /** Has the reader done something of their own since the latest move? */
  get hasBeenLeft() {
    return this.#isReady && !this.#isMoving && this.#position().isDetour && !this.#detourTaken();
  }

  /** The name of the thing in the picture that the reader should click, or "". */
  get invited() {
    return this.#isMoving ? "" : this.#nextMove()?.at ?? "";
  }

  /** Return the steps of the tour that are on the tape. The first is the one at which it begins. */
  #stepsOnTape() {
    return stepsAlong(this.session.tape, this.plan?.at ?? 0, this.#preview);
  }

  /** Return how many moves lead to the step on screen, and whether the reader has done something else since. */
  #position() {
    const { tape, cursor } = this.session;
    const path = tape.path(cursor);
    const steps = this.#stepsOnTape();
    const reached = steps.findLastIndex((id) => path[tape.depth(id)] === id);
    const done = this.plan?.moves.filter(({ end }) => end <= reached).length ?? 0;
    return { done, isDetour: reached >= 0 && steps[reached] !== cursor };
  }

  /** @returns {Move | undefined} */
  #nextMove() {
    if (!this.#isReady || !this.session.tape.has(this.plan?.at ?? 0)) return undefined;
    return this.plan?.moves[this.#position().done];
  }

  /** Return the step at which the next move begins. */
  #fork() {
    return this.#stepsOnTape()[this.plan?.moves[this.#position().done - 1]?.end ?? 0];
  }

  /**
   * Return the last step of a detour of the next move, if it is on the tape.
   * @param {Detour} detour
   * @returns {number | undefined}
   */
  #endOf(detour) {
    const preview = this.#detourPreviews.get(detour) ?? [];
    return preview.length ? stepsAlong(this.session.tape, this.#fork(), preview)[preview.length] : undefined;
  }

  /** Return the detour of the next move that has led to the step on screen. */
  #detourTaken() {
    return this.#nextMove()?.detours?.find((detour) => this.#endOf(detour) === this.session.cursor);
  }

  // Making a move

  /**
   * Make the next move if the reader has clicked the thing that it is about.
   * @param {Target} target
   * @returns {boolean} whether that was so
   */
  choose(target) {
    const name = target.kind === "server" || target.kind === "client" ? target.id : target.kind;
    if (this.#nextMove()?.at !== name) return false;
    if (!this.#isMoving) this.#move();
    return true;
  }

  /**
   * Make the next move, or skip to the end of the one that plays.
   * @returns {boolean} false if the ending is on screen
   */
  goOn() {
    if (!this.isOpen) return false;
    const hasJustEnded = this.session.cursor === this.#lastStep && !this.session.playing;
    if (this.#isMoving && !hasJustEnded) this.#press();
    else this.#move();
    return true;
  }

  /**
   * Go back to where the latest move began.
   * @returns {boolean} false if no move has begun
   */
  goBack() {
    if (!this.plan || !this.#isReady) return false;
    const { tape, cursor } = this.session;
    const steps = this.#stepsOnTape();
    const stops = [steps[0], ...this.plan.moves.map(({ end }) => steps[end])];
    const earlier = tape.path(cursor).findLast((id) => id !== cursor && stops.includes(id));
    if (earlier === undefined) return false;
    this.#isMoving = false;
    this.session.visit(earlier);
    return true;
  }

  /** Do what the button says. */
  #press() {
    const { session, plan } = this;
    const move = this.#nextMove();
    if (!this.#isMoving) return move ? this.#move() : session.visit(plan?.at ?? 0);
    // The kernel may not have answered yet, or the move may just have ended.
    if (this.#lastStep === undefined || !session.playing) return;
    session.pause();
    session.go(this.#lastStep, { skips: true });
  }

  /** Play the next move. Ask the kernel for its steps, unless they are on the tape. */
  #move() {
    const { session, plan } = this;
    const move = this.#nextMove();
    if (!plan || !move) return;
    this.#watchWords = move.watch;
    const number = plan.moves.indexOf(move);
    const start = plan.moves[number - 1]?.end ?? 0;
    if (session.isReadOnly) addPreview(session.tape, plan.at, this.#preview.slice(0, move.end));
    const steps = this.#stepsOnTape();
    /** @param {number} lastStep */
    const play = (lastStep) => {
      const isOnTheWay = steps.slice(start, move.end).includes(session.cursor);
      this.#play(isOnTheWay ? session.cursor : steps[start], lastStep);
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
    const number = this.#position().done;
    const fork = this.#fork();
    this.#watchWords = move.watch;
    if (session.isReadOnly) addPreview(session.tape, fork, this.#detourPreviews.get(detour) ?? []);
    const end = this.#endOf(detour);
    if (end !== undefined) return this.#play(fork, end);
    this.#request(fork, { number, detour: detourNumber }, (lastStep) => this.#play(fork, lastStep));
  }

  /**
   * Ask the kernel for the steps of a move or a detour.
   * @param {number} fork the step at which they begin
   * @param {{number: number, detour?: number}} choice
   * @param {(lastStep: number) => void} onAnswer
   */
  #request(fork, choice, onAnswer) {
    const { session } = this;
    if (session.cursor !== fork) session.visit(fork);
    this.#lastStep = undefined;
    session.requestRun({ do: "move", ...choice }, onAnswer);
    this.#isMoving = true;
    this.update();
  }

  /**
   * @param {number} firstStep
   * @param {number} lastStep
   */
  #play(firstStep, lastStep) {
    this.#lastStep = lastStep;
    this.session.playBetween(firstStep, lastStep);
    this.#isMoving = true;
    this.update();
  }

  /** @param {News} news */
  #onNews(news) {
    const { session } = this;
    if (news === "glide" || !this.#isMoving) return;
    clearTimeout(this.#pauseTimer);
    if (session.playing) return;
    this.#pauseTimer = setTimeout(() => {
      this.#isMoving = !session.isSettled && !session.isKernelSilent;
      this.update();
    }, PAUSE_MS);
  }

  // Painting

  /** Show the next move. */
  update() {
    const { plan, session } = this;
    if (!plan || !this.#isReady || !session.isReady) return;
    const { done, isDetour } = this.#position();
    const move = this.#nextMove();
    if (done === plan.moves.length) remember(session.link.model, { has_ended_story: true });
    const count = move ? `move ${done + 1} of ${plan.moves.length}` : "the end";
    const taken = this.#detourTaken();
    const words = taken?.result ?? (move ? `${move.text} ${isDetour ? DETOUR : ""}` : plan.ending);
    const hadFocus = this.element.matches(":focus-within");
    setData(this.element, { moving: this.#isMoving, ended: !move });
    fill(this.element)`
      <div>
        <span class="rl-ask-tag">${plan.task}<span hidden=${this.#isMoving}> · ${count}</span></span>
        <p role="status">${emphasised(this.#isMoving ? this.#watchWords : words)}</p>
      </div>
      ${this.#buttons(move, taken)}`;
    if (hadFocus && !this.element.matches(":focus-within")) this.element.querySelector("button")?.focus();
    this.onChange();
  }

  /**
   * Describe the buttons of a move and its detours, in alphabetical order.
   * @param {Move | undefined} move
   * @param {Detour | undefined} taken the detour whose result is on screen
   */
  #buttons(move, taken) {
    const choices = [{ label: this.#isMoving ? "Skip" : move?.label ?? "Start again", press: () => this.#press() }];
    if (move && !this.#isMoving) {
      for (const [number, detour] of (move.detours ?? []).entries()) {
        if (detour !== taken) choices.push({ label: detour.label, press: () => this.#takeDetour(move, number) });
      }
    }
    choices.sort((one, other) => one.label.localeCompare(other.label, "en"));
    return choices.map(({ label, press }) => markup`<button class="rl-tour-button" click=${press}>${label}</button>`);
  }
}
