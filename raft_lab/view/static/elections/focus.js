/** Which parts the picture shows. A lesson can name the few that it needs; "More" then brings back the rest. */

import { markup } from "../common/dom.js";
import { onlyLetsTimePass } from "./question.js";

export class Parts {
  /**
   * @param {Picture} picture
   * @param {{showsMore: boolean, hasQuestion: boolean, isAsking: boolean}} state while a question is open, "Find out"
   *   is the only control
   */
  constructor({ focus, script }, { showsMore, hasQuestion, isAsking }) {
    this.isBrief = focus !== undefined && !showsMore;
    this.controls = isAsking ? [] : focus?.controls ?? [];
    this.measures = focus && onlyLetsTimePass(script) ? focus.measures : [];
    this.showsEtcd = this.shows("Next request");
    /** Does the reader cause the trouble? Then the darkest button leads from one act to the next. */
    this.isHandsOn = this.isBrief && this.shows("Next leader");
    const isStory = this.isHandsOn && !focus?.wanted_workers; // with a challenge, it is a puzzle
    /** A lesson's story or question has only its own tools. */
    this.offersMore = !this.isBrief || !(isStory || hasQuestion);
  }

  /** @param {string} label of a button or a drawer */
  shows(label) {
    return !this.isBrief || this.controls.includes(label);
  }
}

/**
 * Return the button that a hands-on picture asks for, with its pod if it is on a card; or undefined at the end.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {boolean} hasFollowedRequest
 * @returns {{label: string, pod?: string} | undefined}
 */
export function nextButtonAt(history, timeUs, hasFollowedRequest) {
  const { focus, script } = history.picture;
  const [workers, paused] = ["works", "paused"].map((what) => history.podsWith(what, timeUs));
  const wanted = focus?.wanted_workers;
  if (wanted) {
    if (isChallengeMet(history, timeUs)) return undefined;
    if (workers.length >= wanted) return { label: "Run 1 s" };
    if (paused.length && workers.length + paused.length >= wanted) return { label: "Resume", pod: paused[0] };
  }
  if (!workers.length) return { label: "Next leader" };
  if (wanted || onlyLetsTimePass(script)) return { label: wanted ? "Pause" : "Crash", pod: workers[0] };
  return hasFollowedRequest ? undefined : { label: "Next request" };
}

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function isChallengeMet({ overlaps, picture }, timeUs) {
  const wanted = picture.focus?.wanted_workers ?? Infinity;
  return overlaps.some(({ what, lanes, from }) => what === "works" && lanes.length >= wanted && from < timeUs);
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
  const isDone = isChallengeMet(history, timeUs);
  const count = `working: ${workers}${workers >= wanted ? ". Now press Run 1 s." : ""}`;
  return markup`
    <p class="re-challenge" data-done=${isDone}>
      <span class="rl-ask-tag">Your challenge</span> <strong>Make ${wanted} pods work at the same time.</strong>
      <span class="re-progress" role="status">${isDone ? "✓ You did it!" : count}</span>
    </p>`;
}
