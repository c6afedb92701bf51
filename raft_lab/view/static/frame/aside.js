/** Fit the contents of the frame's aside into a height. */

import { zoomOf } from "./zoom.js";

/** The aside gets these attributes one after the other. For each, the style sheets of its contents save more room. */
const DENSITIES = ["data-compact", "data-tight", "data-tightest"];
/** Beside a lower picture, the aside grows rather than squeeze its words. */
const LOWEST_PICTURE = 360;
/** What the aside leaves to a picture below it, if it can, and what it leaves even if its words must get small. */
const PICTURE_BELOW = { wished: 340, least: 270 };

/**
 * Give the aside the most generous look that fits. If none does, it grows.
 * @param {HTMLElement} aside
 * @param {number} height how high it may be
 * @param {HTMLElement} [picture] an aside that outgrows this moves the buttons. Only the tightest look is worse.
 */
export function fitAside(aside, height, picture) {
  for (const density of DENSITIES) aside.removeAttribute(density);
  const { wished, most } = picture ? heightsFor(aside, height, picture) : { wished: height, most: height };
  for (const density of DENSITIES) {
    const limit = density === "data-tightest" ? most : wished;
    if (neededHeight(aside) <= limit) return;
    aside.setAttribute(density, "");
  }
}

/**
 * Is one part of the frame above another, as on a phone?
 * @param {HTMLElement} part
 * @param {HTMLElement} other
 */
export function isAbove(part, other) {
  return part.offsetHeight > 0 && other.offsetHeight > 0 && part.offsetTop < other.offsetTop;
}

/**
 * Return how high the aside should be, and how high it may be before its words get smallest.
 * @param {HTMLElement} aside
 * @param {number} height for the aside and the picture
 * @param {HTMLElement} picture
 */
function heightsFor(aside, height, picture) {
  if (isAbove(aside, picture)) return { wished: height - PICTURE_BELOW.wished, most: height - PICTURE_BELOW.least };
  const roomBelow = height - picture.offsetHeight;
  if (isAbove(picture, aside)) return { wished: roomBelow, most: roomBelow };
  const pictureHeight = heightBeside(picture, aside);
  return { wished: pictureHeight >= LOWEST_PICTURE ? Math.min(pictureHeight, height) : height, most: height };
}

/**
 * Return how high the picture would be if the aside did not stretch it, or 0 if they are not side by side.
 * @param {HTMLElement} picture
 * @param {HTMLElement} aside
 */
function heightBeside(picture, aside) {
  if (!aside.offsetHeight || aside.offsetTop !== picture.offsetTop) return 0;
  if (neededHeight(aside) < picture.offsetHeight - 1) return picture.offsetHeight; // heights are rounded
  picture.style.alignSelf = "start";
  const height = picture.offsetHeight;
  picture.style.alignSelf = "";
  return height;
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
