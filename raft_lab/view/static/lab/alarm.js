/** Decide when the lab turns vermilion: a moment after the step that breaks a promise, and from then on. */

import { prefersReducedMotion } from "../common/theme.js";
import { NO_STEP } from "../run/tape.js";

/** How long the picture stands still before the disaster is announced. */
const STILLNESS_MS = 500;

/** @typedef {Pick<Disaster, "headline" | "reason">} Words */

export class Alarm {
  /**
   * The disaster of the step on screen, even if we still wait to show it.
   * @type {Words | undefined}
   */
  #disaster;
  #stepId = NO_STEP;
  /** The step at which the lab came upon the disaster. After a jump, it is not the step that caused it. */
  #firstSeenAt = NO_STEP;
  #beginsHere = false;
  /** Runs during the stillness, and is 0 otherwise. */
  #timer = 0;

  /** @param {() => void} onRaised is called when the stillness is over */
  constructor(onRaised) {
    this.onRaised = onRaised;
  }

  /** The disaster to show, if any. */
  get disaster() {
    return this.#timer ? undefined : this.#disaster;
  }

  /** Is a disaster about to be announced? Any other caption would be gone before it is read. */
  get isImminent() {
    return this.#timer !== 0;
  }

  /** Does the band announce the disaster? At later steps it only recalls it, and explains those steps. */
  get isAnnouncing() {
    return this.disaster !== undefined && (this.#beginsHere || this.#stepId === this.#firstSeenAt);
  }

  /**
   * Take note of the step on screen.
   * @param {Tape} tape
   * @param {number} stepId
   * @param {boolean} isAnimated
   * @param {boolean} [isQuiet] whether this step's disaster is not to be announced
   */
  update(tape, stepId, isAnimated, isQuiet = false) {
    const disaster = isQuiet ? undefined : disasterOf(tape.frame(stepId));
    const isNew = disaster !== undefined && this.#disaster === undefined;
    if (stepId !== this.#stepId || !disaster) this.cancel();
    this.#disaster = disaster;
    this.#stepId = stepId;
    this.#beginsHere = disaster?.headline !== disasterOf(tape.frameBefore(stepId))?.headline;
    if (!isNew) return;
    this.#firstSeenAt = stepId;
    if (isAnimated && !prefersReducedMotion()) this.#timer = setTimeout(() => this.finish(), STILLNESS_MS);
  }

  /**
   * End the stillness, and show the disaster.
   * @returns {boolean} whether we were still waiting
   */
  finish() {
    if (!this.#timer) return false;
    this.cancel();
    this.onRaised();
    return true;
  }

  cancel() {
    clearTimeout(this.#timer);
    this.#timer = 0;
  }
}

/**
 * Return the words for a frame's broken promise. Older tapes have only their invariants.
 * @param {Frame | undefined} frame
 * @returns {Words | undefined}
 */
function disasterOf(frame) {
  if (frame?.disaster) return frame.disaster;
  const broken = Object.entries(frame?.invariants ?? {}).find(([, reason]) => reason);
  if (!broken) return undefined;
  const [invariant, reason] = broken;
  return { headline: `A promise is broken: ${invariant}.`, reason };
}
