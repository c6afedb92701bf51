/** Fit the contents of the frame's aside into a height. */

import { zoomOf } from "./room.js";

/** The aside gets these attributes one after the other. For each, the style sheets of its contents save more room. */
const DENSITIES = ["data-compact", "data-tight", "data-tightest"];

/**
 * Give the aside the most generous look that fits. If none does, it grows.
 * @param {HTMLElement} aside
 * @param {number} height
 */
export function fitAside(aside, height) {
  for (const density of DENSITIES) aside.removeAttribute(density);
  for (const density of DENSITIES) {
    if (neededHeight(aside) <= height) return;
    aside.setAttribute(density, "");
  }
}

/**
 * Return the height of the contents, with the padding. The aside itself is stretched to the picture's height.
 * @param {HTMLElement} aside
 */
function neededHeight(aside) {
  const shown = [...aside.children].filter((child) => child.getClientRects().length);
  if (!shown.length) return 0;
  const bottom = Math.max(...shown.map((child) => child.getBoundingClientRect().bottom));
  const height = (bottom - aside.getBoundingClientRect().top) / zoomOf(aside);
  return Math.round(height + parseFloat(getComputedStyle(aside).paddingBottom));
}
