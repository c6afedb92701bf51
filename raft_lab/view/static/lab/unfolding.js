/** Show a step in order: the message arrives, the server changes, the explanation appears, and the replies leave. */

import { prefersReducedMotion } from "../common/theme.js";
import { NO_STEP } from "../run/tape.js";

// When each phase begins after the click, if there is enough time
const CHANGE_AT_MS = 330;
const EXPLAIN_AT_MS = 440;
const REPLIES_AT_MS = 560;
export const FULL_UNFOLDING_MS = 800;
/** A step that has less time than this is shown at once. */
const SHORTEST_UNFOLDING_MS = 240;

/**
 * The functions that paint the phases of a step.
 * @typedef {object} Phases
 * @property {(durationMs: number) => void} arrive lets the message arrive, while the picture still shows the step
 *   before
 * @property {(replyDelayMs: number) => void} change shows the new state, and lets the replies leave after a delay
 * @property {() => void} explain shows the explanation
 * @property {() => void} end is called when the step is complete
 */

export class Unfolding {
  /** The step that is unfolding, or NO_STEP. */
  stepId = NO_STEP;
  /**
   * The phases that are still to come, in order.
   * @type {{name: string, paint: () => void, timer: number}[]}
   */
  #pending = [];

  /** Is the message still moving, while the picture shows the step before? */
  get isMessageArriving() {
    return this.#pending[0]?.name === "change"; // the message moves until the server changes
  }

  /** Is the explanation of the step on screen? After it, only the replies still move. */
  get isExplained() {
    return !this.#pending.some(({ name }) => name === "explain");
  }

  /**
   * Begin to show a step. With less than the full time, all phases are shortened alike.
   * @param {number} stepId
   * @param {number} availableMs
   * @param {Phases} phases
   */
  begin(stepId, availableMs, { arrive, change, explain, end }) {
    if (availableMs < SHORTEST_UNFOLDING_MS || prefersReducedMotion() || document.hidden) {
      change(0);
      explain();
      return;
    }
    const scale = Math.min(1, availableMs / FULL_UNFOLDING_MS);
    this.stepId = stepId;
    arrive(CHANGE_AT_MS * scale);
    this.#schedule("change", CHANGE_AT_MS * scale, () => change((REPLIES_AT_MS - CHANGE_AT_MS) * scale));
    this.#schedule("explain", EXPLAIN_AT_MS * scale, explain);
    this.#schedule("end", FULL_UNFOLDING_MS * scale, () => {
      this.stepId = NO_STEP;
      end();
    });
  }

  /**
   * Show the rest of the step at once.
   * @returns {boolean} whether there was anything left
   */
  finish() {
    const remaining = this.#pending;
    this.cancel();
    for (const { paint } of remaining) paint();
    return remaining.length > 0;
  }

  /**
   * Forget the rest of the step, because another one is shown now.
   * @returns {boolean} whether there was anything left
   */
  cancel() {
    const remaining = this.#pending;
    for (const { timer } of remaining) clearTimeout(timer);
    this.#pending = [];
    this.stepId = NO_STEP;
    return remaining.length > 0;
  }

  /**
   * @param {string} name
   * @param {number} delayMs
   * @param {() => void} paint
   */
  #schedule(name, delayMs, paint) {
    const timer = setTimeout(() => {
      this.#pending.shift();
      paint();
    }, delayMs);
    this.#pending.push({ name, paint, timer });
  }
}
