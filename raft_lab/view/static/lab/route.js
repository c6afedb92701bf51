/**
 * The route of a question: the steps from the question to the step that decides it. The kernel has tried them in
 * advance. They are not on the tape until they happen, and only then do they get their ids.
 */

import { NO_STEP } from "../run/tape.js";

/**
 * Return the steps of the tape that follow the route, as far as they exist. The first one is `start`.
 * @param {Tape} tape
 * @param {number} start the step of the question
 * @param {Step[]} route
 * @returns {number[]}
 */
export function stepsAlong(tape, start, route) {
  const ids = [start];
  for (const wanted of route) {
    const next = tape.children(ids[ids.length - 1]).find((id) => isSameEvent(tape.step(id), wanted));
    if (next === undefined) break;
    ids.push(next);
  }
  return ids;
}

/**
 * Put the steps of the route that are missing on the tape. Only a lab without a kernel may do this.
 * @param {Tape} tape
 * @param {number} start
 * @param {Step[]} route
 */
export function addRoute(tape, start, route) {
  const known = stepsAlong(tape, start, route);
  let parent = known.at(-1) ?? NO_STEP;
  for (const step of route.slice(known.length - 1)) {
    const id = tape.size;
    tape.add([{ ...step, id, parent }]);
    parent = id;
  }
}

/**
 * Do two steps do the same, if they begin in the same state?
 * @param {Step} step
 * @param {Step} other
 */
function isSameEvent(step, other) {
  const fields = /** @type {const} */ (["verb", "actor", "message", "timed", "chosen", "sentence"]);
  return fields.every((field) => step[field] === other[field]);
}
