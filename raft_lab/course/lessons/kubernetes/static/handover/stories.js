/** What the two stories say, and where their buttons lead. */

/** @import { Facts, Moment, Place, Run } from "./types.d.ts" */

/** The order in which the durations arrive. */
export const STEPS = { retryPeriod: 1, renewDeadline: 2, leaseDuration: 3 };
/** The buttons choose pauses that leave about this much of the gap, or exceed it by this much. */
const CLEAR_SECONDS = 2;

/**
 * Return how long after pod-a's stop pod-b starts. That is negative if both print.
 * @param {Run} run
 */
export function gapOf({ starts_at, stops_at }) {
  return Number((starts_at - stops_at).toFixed(1));
}

/** The three durations arrive one at a time. */
export class CutOffStory {
  title = "Two pods, two stopwatches";
  stops = [0, ...Object.values(STEPS)];

  /** @param {Facts} facts */
  constructor(facts) {
    this.facts = facts;
  }

  /**
   * @param {Place} place
   * @returns {Moment}
   */
  momentAt({ position, guess }) {
    const { retry_period: retry, renew_deadline: deadline, runs: [run] } = this.facts;
    const { lease, stops_at } = run;
    const next = { position: position + 1 };
    const verdict = guess === stops_at ? "You were right. " : `You guessed ${guess} s, but it is ${stops_at} s. `;
    const moments = [{
      words: "pod-a can still print, but nobody can tell it to stop. *Will it stop before pod-b starts?*",
      headline: "pod-a renews the Lease, and is then cut off from the API server.",
      reason: "Time runs from left to right, and begins at that last renewal.",
      choices: [{ label: "Show RetryPeriod", place: next }],
    }, {
      words: `RenewDeadline is ${deadline} s, and LeaseDuration is ${lease} s. *When does pod-a stop printing?*`,
      headline: `pod-a waits ${retry} s before it tries to renew again.`,
      reason: "It keeps printing, and has not noticed that it is cut off.",
      choices: [deadline, stops_at, lease].map((time) => ({ label: `At ${time} s`, place: { ...next, guess: time } })),
    }, {
      words: `${guess ? verdict : ""}pod-b sees only the Lease. *When may it start?*`,
      headline: `pod-a stops by itself, after ${retry} + ${deadline} = ${stops_at} s.`,
      reason: `RenewDeadline begins with its next attempt, at ${retry} s. No renewal succeeds, so it gives up.`,
      choices: [{ label: "Show LeaseDuration", place: next }],
    }, {
      words: "Each pod times itself from the same renewal, *so they need no message from each other.*",
      headline: `pod-a stops before pod-b starts, because ${retry} + ${deadline} is less than ${lease}.`,
      reason: `The settings give ${lease - stops_at} s of the gap. ` +
        "pod-b reads the Lease only every few seconds, which adds the rest.",
      choices: [],
    }];
    const progress = `step ${position + 1} of ${moments.length}`;
    return { run, durations: position, progress, ...moments[position] };
  }
}

/** A pause beats the usual LeaseDuration, and a longer pause beats a longer one. */
export class PauseStory {
  title = "Make both print";

  /** @param {Facts} facts */
  constructor({ runs }) {
    this.runs = runs;
    this.longLease = runs[runs.length - 1].lease;
    const narrowed = runs.findIndex((run) => gapOf(run) < CLEAR_SECONDS);
    const beaten = runs.findIndex((run) => gapOf(run) < -CLEAR_SECONDS);
    this.stops = [0, narrowed, beaten, this.#withLongLease(runs[beaten]), runs.length - 1];
  }

  /**
   * @param {Place} place
   * @returns {Moment}
   */
  momentAt({ position }) {
    const run = this.runs[position];
    const progress = `round ${run.lease === this.longLease ? 2 : 1} of 2`;
    const told = gapOf(run) < 0 ? this.#tellOverlap(run) : this.#tellGap(run, position);
    return { run, durations: STEPS.leaseDuration, progress, ...told };
  }

  /**
   * Return the position of the run that has the longer LeaseDuration, and at least the same pause.
   * @param {Run} run
   */
  #withLongLease({ pause }) {
    return this.runs.findIndex((run) => run.lease === this.longLease && run.pause >= pause);
  }

  /**
   * @param {Run} run
   * @param {number} position
   */
  #tellGap(run, position) {
    const next = this.stops.find((stop) => stop > position) ?? position;
    const choices = [{ label: `Pause for ${this.runs[next].pause}\u00a0s`, place: { position: next } }];
    const again = run.lease === this.longLease ? " again" : "";
    const words = `*Drag the handle to pause pod-a.* Can you make both pods print${again}?`;
    if (run.lease === this.longLease) {
      const headline = `With the longer LeaseDuration, a gap of ${gapOf(run)} s is left.`;
      const reason = `That has a price: if pod-a crashes, pod-b also waits for at least ${run.lease} s.`;
      return { words, choices, headline, reason };
    }
    if (run.pause === 0) {
      const headline = `Without a pause, pod-a stops ${gapOf(run)} s before pod-b starts.`;
      return { words, choices, headline, reason: "Your pause will begin just before pod-a’s next attempt to renew." };
    }
    const reason = "RenewDeadline begins only when pod-a tries to renew. To pod-b, a paused pod looks like a dead one.";
    return { words, choices, headline: "The pause delays pod-a’s deadline, but not pod-b’s.", reason };
  }

  /** @param {Run} run */
  #tellOverlap(run) {
    const overlap = -gapOf(run);
    const wholeGap = (run.pause - overlap).toFixed(1);
    if (run.lease === this.longLease) {
      return {
        words: `Without a pause, the gap is ${wholeGap} s. This pause is longer, *so both print again.*`,
        headline: "For every LeaseDuration, there is a pause that is too long.",
        reason: "pod-b must stop waiting at some time, because pod-a may be dead. But a pause has no limit.",
        choices: [],
      };
    }
    return {
      words: "Both pods followed their rules. *Would a longer LeaseDuration help?*",
      headline: `The pause is longer than the gap, so both pods print for ${overlap} s.`,
      reason: "RenewDeadline begins only when pod-a wakes up and tries to renew. But pod-b has kept counting.",
      choices: [{ label: `Make it ${this.longLease}\u00a0s`, place: { position: this.#withLongLease(run) } }],
    };
  }
}
