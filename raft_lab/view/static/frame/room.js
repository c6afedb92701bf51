/** How much of a widget a reader can see at once. */

/** The element of JupyterLab and Notebook that scrolls the cells. */
export const NOTEBOOK_SCROLLER = ".jp-WindowedPanel-outer";
/** What JupyterLab leaves a widget on a laptop of 1366 x 768 pixels, beside its file browser. Every lesson fits this. */
export const LAPTOP = { width: 998, height: 521 };
/** From this width on, all widgets have their parts side by side. It includes their borders. */
const SIDE_BY_SIDE = 964;
/** The free space above and below a widget, together. */
const MARGINS = 8;
/** A widget makes room for what its cell has printed, up to about three lines. */
const SHORT_OUTPUTS = 64;
/** What a browser and a notebook take of a screen's height, about. */
const BARS_HEIGHT = 250;

/**
 * Return how high a widget can be, and still be seen whole.
 * @param {HTMLElement} container
 */
export function visibleHeight(container) {
  const scroller = container.closest(NOTEBOOK_SCROLLER);
  if (scroller) return scroller.clientHeight - MARGINS - heightOfShortOutputsAbove(container);
  // Colab and VS Code show outputs in an iframe that grows with them, so its height says nothing.
  if (globalThis.top !== globalThis.self) return Math.max(LAPTOP.height, screen.height - BARS_HEIGHT);
  const page = document.documentElement;
  const belowHeader = parseFloat(getComputedStyle(page).scrollPaddingTop) || 0;
  return page.clientHeight - belowHeader - MARGINS;
}

/** @param {HTMLElement} container in a notebook's output */
function heightOfShortOutputsAbove(container) {
  const output = container.closest(".jp-OutputArea-child");
  if (!output?.parentElement) return 0;
  const height = Math.round(output.getBoundingClientRect().top - output.parentElement.getBoundingClientRect().top);
  return height <= SHORT_OUTPUTS ? height : 0;
}

/**
 * Return how many times a widget is enlarged to fill a screen. It keeps at least the room that it has on a laptop. On a
 * screen that is wide and too low for that, it shrinks until it has a laptop's height, and its parts are side by side.
 * @param {Room} screen
 * @param {number} [least] how far it may shrink
 */
export function lectureZoom({ width, height }, least = 1) {
  const enlarged = Math.min(width / LAPTOP.width, height / LAPTOP.height);
  if (enlarged >= 1 || width < height) return Math.max(1, enlarged);
  return Math.max(least, Math.min(1, width / SIDE_BY_SIDE, height / LAPTOP.height));
}

/**
 * Give a widget the column in which JupyterLab repeats the number of its cell.
 * @param {HTMLElement} container
 */
export function takeRoomOfPrompt(container) {
  const prompt = container.closest(".jp-OutputArea-child")?.querySelector(":scope > .jp-OutputPrompt");
  if (!(prompt instanceof HTMLElement)) return;
  prompt.style.display = "none";
  // That column also has an invisible button, which folds the output. The widget must lie above it.
  Object.assign(container.style, { position: "relative", zIndex: "1" });
}
