/**
 * Keeps the reader's place on screen while the pictures above it are drawn: at first the heading that the address
 * names, and later the text that the reader has scrolled to. Most browsers do that, but Safari does not.
 */

import { rememberPlace, wayToLastPlace } from "./last_place.js";

const READER_TAKES_OVER = ["wheel", "touchstart", "pointerdown", "keydown", "hashchange"];

const takenOver = new Promise((resolve) => {
  for (const event of READER_TAKES_OVER) addEventListener(event, resolve, { once: true, passive: true });
});

/** @returns {Element | null} */
function namedElement() {
  try {
    return document.getElementById(decodeURIComponent(location.hash.slice(1)));
  } catch {
    return null; // the address has a stray %
  }
}

/** Return a function that scrolls to where the page should open. A reader who returns gets the place where they were. */
function wayToFirstPlace() {
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  if (navigation?.type !== "navigate") return wayToLastPlace();
  const target = namedElement();
  return target && (() => target.scrollIntoView());
}

/** Stay at the first place until all pictures are drawn, or the reader takes over. */
async function holdAnchor() {
  const scrollToPlace = wayToFirstPlace();
  if (!scrollToPlace) {
    await takenOver; // until then, the browser may still be restoring the reader's place
    return;
  }
  await new Promise((resolve) => {
    const observer = new ResizeObserver(() => {
      scrollToPlace();
      if ("drawn" in document.documentElement.dataset) release();
    });
    const release = () => {
      observer.disconnect();
      resolve(undefined);
    };
    observer.observe(document.body);
    takenOver.then(release);
  });
}

/** When a cell above the window grows or shrinks, scroll by as much. */
function holdPlace() {
  if (getComputedStyle(document.documentElement).overflowAnchor === "auto") return; // the browser does that
  const cells = [...document.querySelectorAll(".cell")];
  const heights = new Map(cells.map((cell) => [cell, cell.getBoundingClientRect().height]));
  const observer = new ResizeObserver(() => {
    let shift = 0;
    for (const [cell, heightBefore] of heights) {
      const { top, height } = cell.getBoundingClientRect();
      const bottomBefore = top - shift + heightBefore;
      if (bottomBefore <= 0) shift += height - heightBefore;
      heights.set(cell, height);
    }
    if (shift !== 0) scrollBy({ top: shift, behavior: "instant" });
  });
  for (const cell of cells) observer.observe(cell);
}

holdAnchor().then(holdPlace); // a picture can still change its height after it has been drawn
rememberPlace();
