/**
 * What a widget says when Python does not answer.
 *
 * In a notebook, the remedy is to run a cell. A page without Jupyter has no cells, so it words these notices itself,
 * with `data-waiting` and `data-no-python` on its <body>.
 */

/** Return whether the reader can add a cell and run it. */
export function hasCells() {
  return globalThis.document?.body.dataset.noPython === undefined;
}

/**
 * Return the notice that an answer is overdue.
 * @param {string} inNotebook
 */
export function whileWaiting(inNotebook) {
  return globalThis.document?.body.dataset.waiting ?? inNotebook;
}

/**
 * Return the notice that no answer will come.
 * @param {string} inNotebook
 */
export function withoutPython(inNotebook) {
  return globalThis.document?.body.dataset.noPython ?? inNotebook;
}
