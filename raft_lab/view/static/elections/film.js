/**
 * A film shows a stretch of time, with one request in slow motion: a request takes only milliseconds, too few to be
 * seen.
 *
 * It has three parts: the time before the request is sent, the slow motion, and the time after it. Times in
 * microseconds are the cluster's, and those in milliseconds are the viewer's.
 */

import { interpolate } from "../common/numbers.js";
import { REQUEST_US } from "./history.js";

/**
 * What a film shows at one moment.
 * @typedef {{timeUs: number, travel?: Travel, isOver: boolean}} Moment
 */

export class Film {
  /**
   * @param {number} fromUs
   * @param {number} toUs
   * @param {number} lengthMs without the slow motion
   * @param {Route | undefined} route the request to show, if there is one
   * @param {(leg: Leg) => number} legMs returns how long a leg of it takes
   */
  constructor(fromUs, toUs, lengthMs, route, legMs) {
    this.fromUs = fromUs;
    this.toUs = toUs;
    this.route = route;
    this.legsMs = route?.legs.map(legMs) ?? [];
    /** When the slow motion begins. Without a request, the whole film is the part before it. */
    this.sentUs = route ? Math.max(fromUs, route.atUs - REQUEST_US) : toUs;
    /** When the slow motion ends. */
    this.answeredUs = route ? route.atUs : toUs;
    const fractionBefore = toUs > fromUs ? (this.sentUs - fromUs) / (toUs - fromUs) : 0;
    this.beforeMs = lengthMs * fractionBefore;
    this.slowMotionMs = this.legsMs.reduce((sum, ms) => sum + ms, 0);
    this.afterMs = lengthMs - this.beforeMs;
  }

  /**
   * Extend the film to a later time.
   * @param {number} toUs
   * @param {number} extraMs
   */
  extend(toUs, extraMs) {
    this.toUs = toUs;
    this.afterMs += extraMs;
  }

  /**
   * @param {number} elapsedMs since the film began
   * @returns {Moment}
   */
  momentAt(elapsedMs) {
    const { fromUs, toUs, sentUs, answeredUs, route } = this;
    if (elapsedMs < this.beforeMs) {
      return { timeUs: interpolate(fromUs, sentUs, elapsedMs / this.beforeMs), isOver: false };
    }
    const sinceSentMs = elapsedMs - this.beforeMs;
    if (route && sinceSentMs < this.slowMotionMs) return this.#slowMotionMoment(route, this.#legsDone(sinceSentMs));

    const sinceAnswerMs = sinceSentMs - this.slowMotionMs;
    if (sinceAnswerMs >= this.afterMs) return { timeUs: toUs, isOver: true };
    return { timeUs: interpolate(answeredUs, toUs, sinceAnswerMs / this.afterMs), isOver: false };
  }

  /** @param {number} sinceSentMs less than the slow motion lasts */
  #legsDone(sinceSentMs) {
    let leg = 0;
    let restMs = sinceSentMs;
    while (restMs >= this.legsMs[leg]) {
      restMs -= this.legsMs[leg];
      leg += 1;
    }
    return leg + restMs / this.legsMs[leg];
  }

  /**
   * Return a moment of the slow motion. The picture shows a request's effect from `atUs` on, so the time stays below
   * that until the request has come far enough.
   * @param {Route} route
   * @param {number} legsDone such as 1.5 in the middle of the second leg
   * @returns {Moment}
   */
  #slowMotionMoment({ atUs, legs, legsUntilEffect }, legsDone) {
    const travel = { leg: legs[Math.floor(legsDone)], fraction: legsDone % 1 };
    if (legsDone >= legsUntilEffect) return { timeUs: atUs, travel, isOver: false };
    const justBeforeEffectUs = Math.max(this.sentUs, atUs - 1);
    return { timeUs: interpolate(this.sentUs, justBeforeEffectUs, legsDone / legsUntilEffect), travel, isOver: false };
  }
}
