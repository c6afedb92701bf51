/**
 * Play a run: messages move and timers run down between steps. Playing a recorded part stops at its end. Playing from
 * the end lets the cluster run on, as if the user clicked Step again and again.
 */

import { clamp, interpolate, US_PER_MS } from "../common/numbers.js";
import { dueEvents } from "./cluster.js";
import { NO_STEP } from "./tape.js";

/** How many times as slowly as in the cluster time passes on screen. */
const SLOW_MOTION = 50;
const SHORTEST_STAY_MS = 320;
const LONGEST_STAY_MS = 1400;
/** The time to read a sentence: a fixed part, and a part for each letter. */
const READING_MS = { sentence: 800, letter: 20 };
/** If the browser shows a step late, the next one comes earlier, but by no more than this. */
const MOST_CATCH_UP_MS = 50;
/** The marks of the steps at which an introduction stops. It plays on when an election only starts. */
const INTRODUCTION_STOPS = ["leader", "commit", "crash", "violation"];

export class Player {
  /** @type {PlayMode} */
  #mode = "normal";
  #pace = 1;
  #animationFrame = 0;
  #shownStep = NO_STEP;
  #shownSinceMs = 0;
  /** Did playing begin before the end of the recorded run? If so, it stops at that end. */
  #isReplay = false;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /**
   * @param {PlayMode} mode
   * @param {number} pace how many times as fast as usual; values below 1 count as 1
   */
  start(mode, pace) {
    cancelAnimationFrame(this.#animationFrame);
    this.#mode = mode;
    this.#pace = Math.max(1, pace);
    this.#shownStep = this.session.cursor;
    this.#shownSinceMs = performance.now();
    this.#isReplay = !this.session.atTip;
    this.#requestTick();
  }

  /** Return how long the current step stays on screen. */
  stayMs() {
    const { frame, step, speed } = this.session;
    const clusterMs = (this.#nextStepTimeUs() - frame.time_us) / US_PER_MS;
    const motionMs = clamp(clusterMs * SLOW_MOTION, SHORTEST_STAY_MS, LONGEST_STAY_MS) / (speed * this.#pace);
    if (this.#mode !== "introduction") return motionMs;
    const readingMs = (READING_MS.sentence + READING_MS.letter * step.sentence.length) / Math.max(1, speed);
    return Math.max(readingMs, motionMs);
  }

  /** Return the cluster's time on screen: that of the step or, while playing, a time between this step and the next. */
  timeUs() {
    const { frame, playing, cursor } = this.session;
    if (!playing || this.#shownStep !== cursor) return frame.time_us;
    const progress = clamp((performance.now() - this.#shownSinceMs) / this.stayMs(), 0, 1);
    return interpolate(frame.time_us, this.#nextStepTimeUs(), progress);
  }

  /** Return the time of the next step: as recorded, or as the frame predicts it. */
  #nextStepTimeUs() {
    const { tape, cursor, frame } = this.session;
    const next = tape.after(cursor);
    const dueUs = next === NO_STEP ? dueEvents(frame)[0]?.dueUs : tape.frame(next).time_us;
    const isAnythingDue = Number.isFinite(dueUs); // false without events, or if only held messages are left
    return isAnythingDue ? Math.max(dueUs, frame.time_us) : frame.time_us;
  }

  #requestTick() {
    this.#animationFrame = requestAnimationFrame((nowMs) => this.#tick(nowMs));
  }

  /**
   * Move the picture on by one animation frame, and go to the next step when it is due.
   * @param {number} nowMs
   */
  #tick(nowMs) {
    const { session } = this;
    if (!session.playing) return;
    if (session.atTip && session.isKernelSilent) return session.pause();

    const overdueMs = nowMs - this.#shownSinceMs - this.stayMs();
    if (overdueMs >= 0) this.#advance();
    // The cursor has moved either just now, or since the last tick because the kernel has answered.
    if (this.#shownStep !== session.cursor) {
      this.#shownStep = session.cursor;
      this.#shownSinceMs = nowMs - clamp(overdueMs, 0, MOST_CATCH_UP_MS);
      if (this.#shouldStop()) return session.pause();
    }
    session.notify("glide");
    this.#requestTick();
  }

  /** Go to the next recorded step or, at the end of the run, ask the kernel for one. */
  #advance() {
    const { session } = this;
    if (!session.atTip) session.go(session.tape.after(session.cursor));
    else if (session.isCurrent) session.runNextEvent();
  }

  /** Is the step on screen the last one to play? */
  #shouldStop() {
    const { step, atTip } = this.session;
    if (this.#isReplay && atTip) return true;
    if (this.#mode === "answer") return false;
    if (this.#mode === "introduction") return step.marks.some((mark) => INTRODUCTION_STOPS.includes(mark));
    return this.#breaksFirstInvariant();
  }

  /** Does the step on screen break an invariant, while all of them held before it? */
  #breaksFirstInvariant() {
    const { tape, step, cursor } = this.session;
    if (!step.marks.includes("violation")) return false;
    const reasonsBefore = Object.values(tape.frameBefore(cursor)?.invariants ?? {});
    return !reasonsBefore.some(Boolean);
  }
}
