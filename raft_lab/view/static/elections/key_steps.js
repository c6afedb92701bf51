/** The key steps in which an election answers its question. */

import { describeStatus } from "./status.js";

/** @typedef {{at_us: number, headline: string, reason: string}} KeyMoment */

/**
 * Return those that the scene names, or else the turning points at which the headline changes, and the end.
 * @param {ElectionHistory} history
 * @param {number} fromUs
 * @param {number} toUs
 * @returns {KeyMoment[]}
 */
export function keyStepsBetween(history, fromUs, toUs) {
  const named = history.picture.focus?.key_steps;
  if (named?.length) return named;
  const between = history.turningPoints().filter((timeUs) => fromUs < timeUs && timeUs < toUs);
  const moments = [fromUs, ...between, toUs].map((at_us) => ({ at_us, ...describeStatus(history, at_us) }));
  return moments.slice(1).filter(({ at_us, headline }, before) => {
    return at_us === toUs || headline !== moments[before].headline;
  });
}
