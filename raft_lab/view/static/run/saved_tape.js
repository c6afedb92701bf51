/**
 * The copy of the tape in the notebook file. It is compressed into an attribute of the model, without a message to the
 * kernel.
 */

import { packChunk, unpackChunk } from "../common/chunks.js";

const SAVE_AFTER_MS = 1000;
const STEPS_PER_CHUNK = 256; // these are compressed together

/**
 * The session of each saved tape. anywidget gives every view its own model, but they share this value.
 * @type {WeakMap<TapeState, Session>}
 */
export const sessionsByState = new WeakMap();

export class SavedTape {
  /**
   * The state that we saved last.
   * @type {TapeState | undefined}
   */
  latest;
  /**
   * In a workbench, returns the code of the steps as one chunk.
   * @type {(() => Promise<string>) | undefined}
   */
  packCode;
  /**
   * The compressed chunks whose steps are all confirmed, by their first steps. Such a chunk can change only by growing.
   * @type {WeakMap<Step, {chunk: string, length: number}>}
   */
  #confirmedChunks = new WeakMap();
  /** Compression takes time, so each save waits for the one before it. */
  #lastSave = Promise.resolve();
  /** Runs while there are unsaved changes, and is 0 otherwise. */
  #timer = 0;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /** Save after a short delay, together with everything that happens until then. */
  saveSoon() {
    if (!this.#timer) this.#timer = setTimeout(() => this.saveNow(), SAVE_AFTER_MS);
  }

  /** Save if there is anything new. */
  saveNow() {
    if (!this.#timer) return;
    clearTimeout(this.#timer);
    this.#timer = 0;
    const { model, isRecording } = this.session.link;
    if (!model || isRecording) return;
    // After a failure, the earlier copy stays in the notebook, and the next change tries again.
    this.#lastSave = this.#lastSave
      .then(() => this.#saveTo(model))
      .catch((error) => console.warn("The lab could not save its run in the notebook.", error));
  }

  /** @param {Model} model */
  async #saveTo(model) {
    const { tape, cursor, title, names, confirmedSize, totalAtOpening } = this.session;
    const chunks = [];
    for (let start = tape.first; start < tape.size; start += STEPS_PER_CHUNK) {
      const steps = tape.steps.slice(start, start + STEPS_PER_CHUNK);
      const earlier = this.#confirmedChunks.get(steps[0]);
      const chunk = earlier?.length === steps.length ? earlier.chunk : await packChunk(steps);
      if (start + steps.length <= confirmedSize) this.#confirmedChunks.set(steps[0], { chunk, length: steps.length });
      chunks.push(chunk);
    }
    const code = await this.packCode?.();
    const wasReplacedMeanwhile = tape !== this.session.tape;
    if (wasReplacedMeanwhile) return;
    this.latest = { packed: chunks, cursor, title, names, ...code && { code } };
    if (totalAtOpening > confirmedSize) this.latest.total = totalAtOpening;
    sessionsByState.set(this.latest, this.session);
    model.set("tape", this.latest);
  }
}

/**
 * Return the steps of a saved tape.
 * @param {string[]} chunks
 * @returns {Promise<Step[]>}
 */
export async function unpackSteps(chunks) {
  const stepsByChunk = await Promise.all(chunks.map(unpackChunk));
  return stepsByChunk.flat();
}
