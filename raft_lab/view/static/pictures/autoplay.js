/** Let a picture go through its steps by itself. */

export class Autoplay {
  #timer = 0;

  /**
   * Take a step now, and more of them at this interval.
   * @param {() => boolean} step returns whether there is another one
   * @param {number} intervalMs
   */
  play(step, intervalMs) {
    this.stop();
    if (step()) this.#timer = setTimeout(() => this.play(step, intervalMs), intervalMs);
  }

  stop() {
    clearTimeout(this.#timer);
  }
}
