/**
 * The place on a lesson's page where the reader was before a reload, or before following a link.
 *
 * A browser remembers a distance from the top. That is of no use here, because the pictures above are drawn later, and
 * may have another height than before. So the page's entry in the history names the part at the top of the window.
 */

const PARTS = ".prose, .cell, .my-work, .essay-end";
/** Safari limits how often a page may write to the history. */
const SAVE_AFTER_MS = 150;

/** Keep the history up to date while the reader scrolls. */
export function rememberPlace() {
  let timer = 0;
  addEventListener("scroll", () => {
    clearTimeout(timer);
    timer = setTimeout(savePlace, SAVE_AFTER_MS);
  }, { passive: true });
  addEventListener("click", savePlace, { capture: true }); // a link may leave the page before the timer runs out
}

/** @param {Event} [click] */
function savePlace(click) {
  if (click?.target instanceof Element && !click.target.closest("a")) return;
  const boxes = [...document.querySelectorAll(PARTS)].map((part) => part.getBoundingClientRect());
  const part = boxes.findIndex(({ bottom }) => bottom > 0);
  history.replaceState(part < 0 || scrollY === 0 ? null : { part, top: boxes[part].top }, "");
}

/**
 * Return a function that scrolls to the remembered place, if there is one.
 * @returns {(() => void) | undefined}
 */
export function wayToLastPlace() {
  const place = history.state;
  const part = place && document.querySelectorAll(PARTS)[place.part];
  if (!part) return undefined;
  return () => {
    const { top, height } = part.getBoundingClientRect();
    const wantedTop = Math.max(place.top, -height); // the part may not be drawn yet
    scrollBy({ top: top - wantedTop, behavior: "instant" });
  };
}
