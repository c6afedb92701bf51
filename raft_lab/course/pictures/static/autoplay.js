/** Let a picture go through its steps by itself. Like a lab, it waits while its tab is hidden. */

export class Autoplay {
  #nextPainting = 0;

  /**
   * Take a step now, and more of them after that.
   * @param {() => boolean} step returns whether there is another one
   * @param {() => number} stayMs returns how long the step that was just taken stays
   */
  play(step, stayMs) {
    this.stop();
    if (!step()) return;
    const dueMs = performance.now() + stayMs();
    const wait = () => {
      if (performance.now() >= dueMs) this.play(step, stayMs);
      else this.#nextPainting = requestAnimationFrame(wait);
    };
    this.#nextPainting = requestAnimationFrame(wait);
  }

  stop() {
    cancelAnimationFrame(this.#nextPainting);
  }
}
