/** The model of a widget that is part of another widget, and only plays a recording. */

/**
 * Return a model that never changes, and has no kernel.
 * @param {Record<string, unknown>} state
 * @returns {Model}
 */
export function recordedModel(state) {
  const ignore = () => {};
  return { get: (name) => state[name], set: ignore, send: ignore, on: ignore, off: ignore, comm_live: false };
}

/**
 * Return the model of a lab that plays a recorded run. Two such labs move independently, even with the same tape.
 * @param {TapeState} tape
 * @param {Record<string, unknown>} [options] how the lab opens, such as `{show: ["logs"]}`
 * @returns {Model}
 */
export function recordedLabModel(tape, options = {}) {
  // A session belongs to the object that has its tape, so each lab needs a copy.
  return recordedModel({ tape: { ...tape }, options: { ...options, recording: true } });
}
