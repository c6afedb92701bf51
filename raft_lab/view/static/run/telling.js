/**
 * Tell a run in key steps. Each press plays to the next one, whose caption stays until the reader presses on.
 *
 * A session tells one run at a time. The reader may also take single steps, which have their own captions. The next
 * press then leads to the key step that follows.
 */

import { NO_STEP } from "./tape.js";

/**
 * @typedef {object} ToldRun
 * @property {"answer" | "other answer" | "move" | "past" | "story" | ""} kind
 * @property {number} from the step at which it begins
 * @property {import("./key_steps.js").Stop[]} stops two of them may share a step
 */

const NO_STOP = -1;

export class Telling {
  /** @type {ToldRun} */
  run = { kind: "", from: NO_STEP, stops: [] };
  /** The position of the key step that is on screen, or to which the run plays. After any other move, it is NO_STOP. */
  position = NO_STOP;
  /**
   * The ids of all steps of the run.
   * @type {Set<number>}
   */
  #steps = new Set();
  /**
   * The tape on which they are. A session can load another one.
   * @type {Tape | undefined}
   */
  #tape;
  /** Are we moving the session's cursor ourselves? */
  #isSteering = false;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
    session.listen((news) => {
      if (news !== "glide" && !this.isFollowed) this.position = NO_STOP;
    });
  }

  /** Is the step on screen part of the run? */
  get isOnScreen() {
    return this.#tape === this.session.tape && this.#steps.has(this.session.cursor);
  }

  /** Is the run playing to a key step? */
  get isMoving() {
    return this.position !== NO_STOP && (this.#isSteering || this.session.player.isBrisk);
  }

  /** The key step on screen, unless the reader came to its step in another way. */
  get stop() {
    const stop = this.run.stops[this.position];
    return stop?.step === this.session.cursor && this.isOnScreen ? stop : undefined;
  }

  /** Does the reader go by key steps, and not by single ones? */
  get isFollowed() {
    return this.isMoving || this.stop !== undefined;
  }

  /** Is a key step still to come? */
  get hasMore() {
    return this.isOnScreen && this.#nextPosition() !== NO_STOP;
  }

  /** Does the reader go by key steps, and has not yet seen the last one? */
  get isUnderWay() {
    return this.isFollowed && this.hasMore;
  }

  /** Is there a key step before the step on screen? */
  get hasEarlierStop() {
    return this.isOnScreen && this.#previousPosition() !== NO_STOP;
  }

  /** Such as "step 2 of 5". It is "" at a single step, and if there is nothing to count. */
  get progress() {
    const count = this.run.stops.length;
    return this.isFollowed && count > 1 ? `step ${this.position + 1} of ${count}` : "";
  }

  /**
   * Choose the run to tell, but stay at the step on screen.
   * @param {ToldRun} run
   */
  load(run) {
    const { tape } = this.session;
    this.run = run;
    this.position = NO_STOP;
    this.#steps = new Set(tape.path(this.#lastStep).slice(tape.depth(run.from)));
    this.#tape = tape;
  }

  /** Tell the run from its beginning. */
  begin() {
    this.#goTo(0, this.run.from);
  }

  /** Stay at the step on screen, and show its caption if it is a key step. */
  resume() {
    this.position = this.run.stops.findIndex(({ step }) => step === this.session.cursor);
    this.session.notify("repaint");
  }

  /** Play to the next key step, or show it at once if the run is playing there. If none follows, begin again. */
  goOn() {
    if (this.isMoving) this.#goTo(this.position);
    else if (this.hasMore) this.#goTo(this.#nextPosition(), this.session.cursor);
    else this.begin();
  }

  /**
   * Show the previous key step, or else the run's beginning.
   * @returns {boolean} false if there is nothing to go back to
   */
  goBack() {
    const { session, run } = this;
    if (this.hasEarlierStop) this.#goTo(this.#previousPosition());
    else if (this.isOnScreen && (this.isMoving || session.cursor !== run.from)) session.visit(run.from);
    else return false;
    return true;
  }

  skipToEnd() {
    this.#goTo(this.run.stops.length - 1);
  }

  get #lastStep() {
    return this.run.stops[this.run.stops.length - 1].step;
  }

  /** Along a run, the ids of the steps only grow. */
  #nextPosition() {
    const { stops } = this.run;
    if (this.isMoving) return this.position;
    if (this.stop) return this.position + 1 < stops.length ? this.position + 1 : NO_STOP;
    return stops.findIndex(({ step }) => step > this.session.cursor);
  }

  #previousPosition() {
    if (this.isFollowed) return this.position > 0 ? this.position - 1 : NO_STOP;
    return this.run.stops.findLastIndex(({ step }) => step < this.session.cursor);
  }

  /**
   * @param {number} position
   * @param {number} [firstStep] where to play from; without it, the key step is shown at once
   */
  #goTo(position, firstStep) {
    const { session } = this;
    const { step } = this.run.stops[position];
    this.position = position;
    this.#isSteering = true;
    session.pause();
    session.tape.chooseBranch(this.#lastStep);
    session.playBetween(firstStep ?? step, step);
    this.#isSteering = false;
    session.notify("repaint");
  }
}
