/**
 * While an election plays, its time waits until the headline has been read. We cannot leave out a short-lived headline
 * in advance, because the kernel has not run that far yet. And one that stayed after its time would be false.
 */

import { readingMs } from "../common/reading.js";

export class HeadlinePace {
  #headline = "";
  #readAtMs = 0;

  /**
   * Return whether the picture may move to a time with this headline. If so, it counts as shown.
   * @param {string} headline
   */
  admits(headline) {
    if (headline === this.#headline) return true;
    if (performance.now() < this.#readAtMs) return false;
    this.#headline = headline;
    this.#readAtMs = performance.now() + readingMs(headline);
    return true;
  }

  /** Stop waiting, because the reader has pressed a button. */
  dismiss() {
    this.#headline = "";
    this.#readAtMs = 0;
  }
}
