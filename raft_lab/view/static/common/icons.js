/** Icons of 16 x 16 pixels in the colour of the surrounding text. */

import { markup } from "./dom.js";

/**
 * The SVG path of each icon.
 * @type {Record<string, string>}
 */
const ICON_STROKES = {
  start: "M4 3v10M13 3.5 6.5 8l6.5 4.5z",
  forward: "M5.5 3.5l6 4.5-6 4.5z",
  end: "M12 3v10M3 3.5 9.5 8 3 12.5z",
  drop: "M4 4l8 8M12 4l-8 8",
  duplicate: "M3 3h7v7H3zM6 12.8h7V6",
  hold: "M5.5 4v8M10.5 4v8",
  release: "M5 3.5 12 8l-7 4.5z",
  more: "M5 6l3 3 3-3",
  clock: "M8 2a6 6 0 1 0 0 12 6 6 0 1 0 0 -12zM8 4.8V8l2.4 1.6",
  tree: "M2.5 8h4M6.5 8c2 0 1.5-4.5 4-4.5H13.5M6.5 8c2 0 1.5 4.5 4 4.5H13.5",
  copy: "M3 3h7v7H3zM6 12.8h7V6",
  enlarge: "M2 6V2h4M10 2h4v4M14 10v4h-4M6 14H2v-4",
  shrink: "M6 2v4H2M14 6h-4V2M10 14v-4h4M2 10h4v4",
  left: "M9.5 4 5.5 8l4 4",
  right: "M6.5 4l4 4-4 4",
};

const FILLED_ICONS = new Set(["start", "forward", "end", "release"]);

/**
 * Each icon is described only once, so that `fill` sees at once that it has not changed.
 * @type {Record<string, Content[]>}
 */
const describedIcons = {};

/**
 * Describe an icon for `fill`.
 * @param {string} name
 */
export function iconPart(name) {
  const className = FILLED_ICONS.has(name) ? "rl-icon rl-icon-filled" : "rl-icon";
  describedIcons[name] ??= markup`
    <svg viewBox="0 0 16 16" class=${className} aria-hidden="true"><path d=${ICON_STROKES[name]} /></svg>`;
  return describedIcons[name];
}
