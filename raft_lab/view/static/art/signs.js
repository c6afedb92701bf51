/** Small signs, each drawn around (0, 0) and about 16 pixels high. */

import { markup } from "../common/dom.js";
import { discPart, INK, PAPER, shapePart, SOFT, strokePart } from "./pen.js";

export const ORIGIN = { x: 0, y: 0 };

export const CROWN = "M-10 6 -11.5 -5 -5.5 -0.5 0 -7.5 5.5 -0.5 11.5 -5 10 6z";
export const TICK = "M-3.6 .3 -1 3 3.8 -2.8";
export const CROSS = "M-3.2 -3.2 3.2 3.2M3.2 -3.2 -3.2 3.2";
export const PAUSE = "M-2.5 -4V4M2.5 -4V4";
/** The sign of a partition. */
export const ZIGZAG = "M2.5 -6 -2.5 -1 2.5 1 -2.5 6";
/** The tip of an arrow that points to the right. */
export const ARROW_TIP = "M-7 -5 0 0 -7 5";
/** A stack of discs. */
export const DISK = "M-5 -3.5a5 2.2 0 1 0 10 0a5 2.2 0 1 0 -10 0v7a5 2.2 0 0 0 10 0v-7M-5 0a5 2.2 0 0 0 10 0";

/** "Committed", or "enough". */
export const TICK_PART = markup`${discPart(ORIGIN, 8, INK)}${strokePart(TICK, PAPER)}`;

/** "Refused", or "wrong". */
export const CROSS_PART = markup`${discPart(ORIGIN, 8, INK)}${strokePart(CROSS, PAPER)}`;

/** "Not yet". */
export const HOURGLASS_PART = markup`
  ${strokePart("M-5 -7h10M-5 7h10M-4 -7c0 6 8 8 8 14M4 -7c0 6 -8 8 -8 14", SOFT, 1.5)}
  ${shapePart("M-3 7 0 3 3 7z", SOFT, "none")}`;
