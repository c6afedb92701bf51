/** Which parts the picture shows. A lesson can name the few that it needs; "More" then brings back the rest. */

import { markup } from "../common/dom.js";
import { onlyLetsTimePass } from "./question.js";

const FAULTS = ["Crash", "Pause"];

export class Parts {
  /**
   * @param {Picture} picture
   * @param {{showsMore: boolean, isAsking: boolean, workers: string[]}} state while a question is open, "Find out" is the
   *   only control. `workers` are the pods that work now.
   */
  constructor({ focus, script }, { showsMore, isAsking, workers }) {
    this.isBrief = focus !== undefined && !showsMore;
    this.controls = isAsking ? [] : focus?.controls ?? [];
    this.measures = focus && onlyLetsTimePass(script) ? focus.measures : [];
    this.showsEtcd = this.shows("Next request");
    const fault = this.isBrief && workers.length === 1 && FAULTS.find((label) => this.shows(label));
    /** While one pod works in peace, waiting shows nothing. So the darkest button is the one that stops this pod. */
    this.suggested = fault ? { pod: workers[0], label: fault } : undefined;
  }

  /** @param {string} label of a button or a drawer */
  shows(label) {
    return !this.isBrief || this.controls.includes(label);
  }
}

/**
 * Describe the reader's challenge, if there is one, and how close it is.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function challengePart(history, timeUs) {
  const wanted = history.picture.focus?.wanted_workers;
  if (!wanted) return null;
  const workers = history.podsWith("works", timeUs).length;
  const isDone = history.overlaps.some(({ what, lanes, from }) =>
    what === "works" && lanes.length >= wanted && from < timeUs
  );
  const count = `${workers} of ${wanted}${workers >= wanted ? ". Now press Run 1 s." : ""}`;
  return markup`
    <p class="re-challenge" data-done=${isDone}>
      <span class="rl-ask-tag">Your challenge</span> <strong>Make ${wanted} pods work at the same time.</strong>
      <span class="re-progress" role="status">${isDone ? "✓ You did it!" : count}</span>
    </p>`;
}
