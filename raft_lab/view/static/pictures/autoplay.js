/** Let a picture go through its steps by itself. Like a lab, it waits while its tab is hidden. */

export class Autoplay {
  #nextPainting = 0;

  /**
   * Take a step now, and more of them at this interval.
   * @param {() => boolean} step returns whether there is another one
   * @param {number} intervalMs
   */
  play(step, intervalMs) {
    this.stop();
    const dueMs = performance.now() + intervalMs;
    const wait = () => {
      if (performance.now() >= dueMs) this.play(step, intervalMs);
      else this.#nextPainting = requestAnimationFrame(wait);
    };
    if (step()) this.#nextPainting = requestAnimationFrame(wait);
  }

  stop() {
    cancelAnimationFrame(this.#nextPainting);
  }
}
