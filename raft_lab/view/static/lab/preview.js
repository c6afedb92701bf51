/**
 * The preview of a question: the steps from the question to the step that decides it. The kernel has tried them in
 * advance. They are not on the tape until they happen, and only then do they get their ids.
 */

import { NO_STEP } from "../run/tape.js";

/**
 * Return the steps of the tape that follow the preview, as far as they exist. The first one is `start`.
 * @param {Tape} tape
 * @param {number} start the step of the question
 * @param {Step[]} preview
 * @returns {number[]}
 */
export function stepsAlong(tape, start, preview) {
  const ids = [start];
  for (const wanted of preview) {
    const next = tape.children(ids[ids.length - 1]).find((id) => isSameEvent(tape.step(id), wanted));
    if (next === undefined) break;
    ids.push(next);
  }
  return ids;
}

/**
 * Put the steps of the preview that are missing on the tape. Only a lab without a kernel may do this.
 * @param {Tape} tape
 * @param {number} start
 * @param {Step[]} preview
 */
export function addPreview(tape, start, preview) {
  const known = stepsAlong(tape, start, preview);
  let parent = known.at(-1) ?? NO_STEP;
  for (const step of preview.slice(known.length - 1)) {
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
