/**
 * Play a run: messages move and timers run down between steps. Playing a recorded part stops at its end. Playing from
 * the end lets the cluster run on, as if the user clicked Step again and again. It hurries through quiet time, and
 * waits for the reader before the next piece of news.
 */

import { clamp, interpolate, US_PER_MS } from "../common/numbers.js";
import { readingMs } from "../common/reading.js";
import { dueEvents } from "./cluster.js";
import { isNews, wordsOf } from "./key_steps.js";
import { hurriedMs, isQuiet } from "./quiet_time.js";
import { NO_STEP } from "./tape.js";

/** How many times as slowly as in the cluster time passes on screen. */
const SLOW_MOTION = 50;
const MIN_STAY_MS = 320;
const MAX_STAY_MS = 1000;
/** Messages often arrive one right after the other. Unless they bring news, each gets only this long. */
const MIN_PLAIN_STAY_MS = 160;
/** If the browser shows a step late, the next one comes earlier, but by no more than this. */
const MAX_CATCH_UP_MS = 50;
/** The marks of the steps at which an introduction stops. It plays on when an election only starts. */
const INTRODUCTION_STOPS = ["leader", "commit", "crash", "violation"];
/** The way to a key step takes at most this long. A short one leaves time to follow each message. */
const MAX_BRISK_MS = 2400;
const BRISK_STAY_MS = 600;
/** The key step itself unfolds at the usual speed. */
const LAST_STAY_MS = 1000;
/** If steps would stay on screen for less time than this, some of them are skipped. */
const MIN_BRISK_STAY_MS = 80;

export class Player {
  /** @type {PlayMode} */
  #mode = "normal";
  /** For brisk playing, its last step, when that is due, and how long the step on screen stays. */
  #brisk = { lastStep: NO_STEP, dueMs: 0, stayMs: 0 };
  #animationFrame = 0;
  #shownStep = NO_STEP;
  #firstStep = NO_STEP;
  #shownSinceMs = 0;
  /** Did playing begin before the end of the recorded run? If so, it stops at that end. */
  #isReplay = false;
  /** When the reader is ready for more news. */
  #readyAtMs = 0;
  /** Whether the step on screen is quiet, which every animation frame asks. */
  #pace = { step: /** @type {Step | undefined} */ (undefined), isQuiet: false };

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /**
   * @param {PlayMode} mode
   * @param {number} lastStep for brisk playing, the step at which to stop, which is on the branch on screen
   */
  start(mode, lastStep) {
    cancelAnimationFrame(this.#animationFrame);
    this.#mode = mode;
    this.#brisk = { lastStep, dueMs: performance.now() + MAX_BRISK_MS, stayMs: MIN_STAY_MS };
    this.#firstStep = this.#shownStep = this.session.cursor;
    this.#shownSinceMs = performance.now();
    this.#isReplay = !this.session.atTip;
    this.#readyAtMs = 0;
    this.#requestTick();
  }

  /** Has the user pressed Play, with no step to stop at? */
  get runsFreely() {
    return this.#mode === "normal";
  }

  /** Is the run hurrying to a given step? */
  get isBrisk() {
    return this.session.playing && this.#mode === "brisk";
  }

  /**
   * Bring no more news until the reader has had time for the last. A higher speed shortens only the time in between.
   * @param {number} unreadMs
   */
  awaitReader(unreadMs) {
    this.#readyAtMs = performance.now() + unreadMs;
  }

  /** Return how long the current step stays on screen. */
  stayMs() {
    if (this.#mode === "brisk") return this.#brisk.stayMs;
    const { frame, step, speed, tape } = this.session;
    const clusterUs = this.#nextStepTimeUs() - frame.time_us;
    if (this.#pace.step !== step) this.#pace = { step, isQuiet: isQuiet(tape, step.id) };
    if (this.#pace.isQuiet && this.runsFreely) return hurriedMs(frame, clusterUs) / speed;
    const leastMs = isNews(step) ? MIN_STAY_MS : MIN_PLAIN_STAY_MS;
    const motionMs = clamp(clusterUs / US_PER_MS * SLOW_MOTION, leastMs, MAX_STAY_MS) / speed;
    if (this.#mode !== "introduction") return motionMs;
    const { headline, reason } = wordsOf(step);
    const caption = step.id === this.#firstStep ? `${headline} ${reason}` : headline;
    return Math.max(readingMs(caption) / Math.max(1, speed), motionMs);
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
    if (overdueMs >= 0 && this.#shownStep === session.cursor) {
      session.notify("due"); // this can bring a headline, for which the reader needs time
      if (!this.#waitsForReader(nowMs)) this.#advance();
    }
    // The cursor has moved either just now, or since the last tick because the kernel has answered.
    if (this.#shownStep !== session.cursor) {
      this.#shownStep = session.cursor;
      this.#shownSinceMs = nowMs - clamp(overdueMs, 0, MAX_CATCH_UP_MS);
      if (this.#shouldStop()) return session.pause();
    }
    session.notify("glide");
    this.#requestTick();
  }

  /** @param {number} nowMs */
  #waitsForReader(nowMs) {
    if (!this.runsFreely || nowMs >= this.#readyAtMs) return false;
    const { tape, cursor, atTip, kernel } = this.session;
    const next = atTip ? kernel.likelyNextStep() : tape.step(tape.after(cursor));
    return !next || isNews(next);
  }

  /** Go to the next recorded step or, at the end of the run, ask the kernel for one. */
  #advance() {
    const { session } = this;
    if (this.#mode === "brisk") this.#advanceBriskly();
    else if (!session.atTip) session.go(session.tape.after(session.cursor));
    else if (session.kernel.isCurrent) session.kernel.runNextEvent();
  }

  /** Share the time that is left among the steps that are left, and skip steps if there are too many. */
  #advanceBriskly() {
    const { session } = this;
    const { tape, cursor, speed } = session;
    const { lastStep, dueMs } = this.#brisk;
    const stepsLeft = tape.depth(lastStep) - tape.depth(cursor);
    if (stepsLeft <= 0 || !tape.isOnBranch(lastStep)) return session.pause();
    const msPerStep = Math.max(1, dueMs - performance.now()) / stepsLeft;
    const stride = Math.min(stepsLeft, Math.ceil(MIN_BRISK_STAY_MS / msPerStep));
    const isLast = stride === stepsLeft;
    this.#brisk.stayMs = isLast ? LAST_STAY_MS : Math.min(BRISK_STAY_MS / speed, msPerStep * stride);
    session.go(tape.branch[tape.depth(cursor) + stride], { skips: isLast && stride > 1 });
    if (isLast) session.pause();
  }

  /** Is the step on screen the last one to play? */
  #shouldStop() {
    const { step, atTip } = this.session;
    if (this.#isReplay && atTip) return true;
    if (this.#mode === "brisk") return false;
    if (this.#breaksPromise()) return true;
    return this.#mode === "introduction" && step.marks.some((mark) => INTRODUCTION_STOPS.includes(mark));
  }

  /** Does the step on screen bring a new disaster, or break an invariant while all of them held before it? */
  #breaksPromise() {
    const { tape, step, frame, cursor } = this.session;
    const before = tape.frameBefore(cursor);
    if (frame.disaster && frame.disaster !== before?.disaster) return true;
    const wasAnyBroken = Object.values(before?.invariants ?? {}).some(Boolean);
    return step.marks.includes("violation") && !wasAnyBroken;
  }
}
