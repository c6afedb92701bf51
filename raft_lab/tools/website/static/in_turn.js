/** Draw a lesson's pictures in the order in which the reader needs them. */

/** A picture that is more than this many screens away may wait. */
const FAR_SCREENS = 1.5;
/** For so long after the start, it does. The reader may be about to click, and Python then needs the processor. */
const AT_FIRST_MS = 2000;
const LOOK_AGAIN_MS = 100;

/**
 * Open cells one after the other, those nearest to the reader first. Then set `data-drawn` on the root element.
 * @param {Iterable<{element: HTMLElement, open: () => Promise<unknown>}>} cells
 * @param {import("./python.js").Python} [python]
 */
export async function openInTurn(cells, python) {
  const waiting = new Set(cells);
  /** @type {number | undefined} */
  let firstOpenedMs;
  while (waiting.size > 0) {
    const [nearest] = [...waiting].sort((one, other) => screensTo(one.element) - screensTo(other.element));
    const isBadTime = firstOpenedMs !== undefined &&
      (python?.isBusy || performance.now() - firstOpenedMs < AT_FIRST_MS);
    if (isBadTime && screensTo(nearest.element) > FAR_SCREENS) {
      await pause(LOOK_AGAIN_MS);
      continue;
    }
    waiting.delete(nearest);
    await nearest.open().catch(reportError); // the other cells must still open
    firstOpenedMs ??= performance.now();
    await pause(0); // lets the browser paint
  }
  document.documentElement.dataset.drawn = "";
}

/** @param {HTMLElement} element */
function screensTo(element) {
  return Math.abs(element.getBoundingClientRect().top) / innerHeight;
}

/** @param {number} timeMs */
function pause(timeMs) {
  return new Promise((resolve) => setTimeout(resolve, timeMs));
}
