/** Colours and motion: the light or dark theme, the colours of terms, and whether the user wants animations. */

import { followWidth, setAttribute } from "./dom.js";

const HUE_COUNT = 8; // see theme.css
const DARK_BELOW_LIGHTNESS = 0.5;

/**
 * Return the hue of a term, as the style sheet names it. Hues repeat, so always show the term's number beside it.
 * @param {number} term
 */
export function hueOf(term) {
  return term > 0 ? String((term - 1) % HUE_COUNT) : "none";
}

export function prefersReducedMotion() {
  return matchMedia("(prefers-reduced-motion: reduce)").matches;
}

/**
 * Set `data-theme` of an element to "light" or "dark", now and whenever the theme changes.
 *
 * Notebooks reveal their theme only through their colours, so we read the element's background. The style sheet makes
 * every change of that colour a transition, which gives us an event. A cell that is out of view gets no transition, so
 * we also look when the element comes into view, and when JupyterLab notes a new theme in the page's body.
 * @param {HTMLElement} element
 * @returns {() => void} a function that stops this
 */
export function followTheme(element) {
  const update = () => {
    const isDark = lightness(getComputedStyle(element).backgroundColor) < DARK_BELOW_LIGHTNESS;
    setAttribute(element, "data-theme", isDark ? "dark" : "light");
  };
  element.addEventListener("transitionend", update);
  element.addEventListener("transitioncancel", update);
  update();
  const arrivals = new IntersectionObserver(update);
  arrivals.observe(element);
  const switches = new MutationObserver(update);
  switches.observe(document.body, { attributeFilter: ["data-jp-theme-name"] });
  const stopFollowingWidth = followWidth(element, update); // the element may not be on the page yet
  return () => {
    arrivals.disconnect();
    switches.disconnect();
    stopFollowingWidth();
  };
}

/**
 * Return how light a colour looks, from 0 to 1. An empty text, as for an element outside the page, counts as white.
 * @param {string} colour "rgb(…)" with channels up to 255, or "color(srgb …)" with channels up to 1
 */
function lightness(colour) {
  const channels = colour.match(/[\d.]+/g)?.map(Number) ?? [];
  const maximum = colour.startsWith("color(") ? 1 : 255;
  const [red = 1, green = 1, blue = 1] = channels.map((channel) => channel / maximum);
  return 0.21 * red + 0.72 * green + 0.07 * blue;
}
