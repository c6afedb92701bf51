/**
 * A film shows a stretch of time, with one request in slow motion: a request takes only milliseconds, too few to be
 * seen.
 *
 * It has three parts: the time before the request is sent, the slow motion, and the time after it. Times in
 * microseconds are the cluster's, and those in milliseconds are the viewer's.
 */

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
   * @param {number} legMs how long each leg of it takes
   */
  constructor(fromUs, toUs, lengthMs, route, legMs) {
    this.fromUs = fromUs;
    this.toUs = toUs;
    this.route = route;
    this.legMs = legMs;
    /** When the slow motion begins. */
    this.sentUs = route ? Math.max(fromUs, route.atUs - REQUEST_US) : toUs;
    this.beforeMs = toUs > fromUs ? (lengthMs * (this.sentUs - fromUs)) / (toUs - fromUs) : 0;
    this.slowMotionMs = route ? route.legs.length * legMs : 0;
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
    const { fromUs, toUs, sentUs, route } = this;
    if (elapsedMs < this.beforeMs) {
      return { timeUs: fromUs + ((sentUs - fromUs) * elapsedMs) / this.beforeMs, isOver: false };
    }
    const sinceSentMs = elapsedMs - this.beforeMs;
    if (route && sinceSentMs < this.slowMotionMs) return this.#slowMotionMoment(route, sinceSentMs / this.legMs);

    const sinceAnswerMs = sinceSentMs - this.slowMotionMs;
    if (sinceAnswerMs >= this.afterMs) return { timeUs: toUs, isOver: true };
    const answeredUs = route ? route.atUs : sentUs;
    return { timeUs: answeredUs + ((toUs - answeredUs) * sinceAnswerMs) / this.afterMs, isOver: false };
  }

  /**
   * Keep the time just before the request's effect, until the request has come far enough to have that effect.
   * @param {Route} route
   * @param {number} legsDone such as 1.5 in the middle of the second leg
   * @returns {Moment}
   */
  #slowMotionMoment({ atUs, legs, legsUntilEffect }, legsDone) {
    const travel = { leg: legs[Math.floor(legsDone)], fraction: legsDone % 1 };
    if (legsDone >= legsUntilEffect) return { timeUs: atUs, travel, isOver: false };
    const untilJustBeforeUs = Math.max(0, atUs - 1 - this.sentUs);
    return { timeUs: this.sentUs + (untilJustBeforeUs * legsDone) / legsUntilEffect, travel, isOver: false };
  }
}
