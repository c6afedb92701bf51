/** The signs on the game's buttons, each about 20 pixels high, in the colour of the surrounding text. */

import { markup } from "../common/dom.js";

/** @type {Record<string, string>} */
const STROKES = {
  timer: "M0 -5.5a7 7 0 1 0 0 14a7 7 0 1 0 0 -14zM-2.5 -9h5M0 -9v3M0 1.5l3 -3",
  tear: "M-3 -8 -6 -3 -1 1 -5 8H-10V-8zM3 -8 0 -3 5 1 1 8H10V-8z",
  join: "M-10 0h7M-6 -4l4 4 -4 4M10 0H3M6 -4 2 0l4 4",
  cut: "M-2.5 3 5.5 -9M2.5 3 -5.5 -9M-5 2.5a3 3 0 1 0 0 6a3 3 0 1 0 0 -6zM5 2.5a3 3 0 1 0 0 6a3 3 0 1 0 0 -6z",
  restart: "M0 -9v8M-4.5 -5.5a7.5 7.5 0 1 0 9 0",
  dismiss: "M1 -8H-8V8H1M-2 0H9M5 -4l4 4 -4 4",
  "move house": "M-9 0 0 -8 9 0M-6 -2V8H6V-2M-2 8V3h4v5",
  late: "M-9 -6H9V7H-9zM-9 -6 0 2 9 -6",
  map: "M-8 -8h6v6h-6zM2 -8h6v6H2zM-8 2h6v6h-6zM2 2h6v6H2z",
};

/** @param {string} name */
export function signPart(name) {
  return markup`<svg class="rl-game-sign" viewBox="-11 -11 22 22" aria-hidden="true"><path d=${STROKES[name]} /></svg>`;
}
