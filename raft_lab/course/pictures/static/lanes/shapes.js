/** Small shapes that several parts of the picture use. */

import { ACCENT, ALARM, CARD, INK, PAPER, PEN, shapePart, SOFT, WHITE } from "../../../../view/static/art/pen.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";

export const ALARM_INK = "var(--rl-alarm-ink)";
export const TICKET_WIDTH = 34;
export const STAMP_COLOURS = {
  harm: { plate: ALARM, outline: PEN, ink: WHITE },
  saved: { plate: ACCENT, outline: PEN, ink: PAPER },
  stuck: { plate: INK, outline: PEN, ink: PAPER },
  calm: { plate: CARD, outline: SOFT, ink: INK },
};

/**
 * @param {Box} box
 * @param {string} body
 * @param {string} [outline]
 * @param {number} [outlineWidth]
 */
export function boxPart({ left, top, right, bottom }, body, outline = "none", outlineWidth = 1.6) {
  return markup`
    <rect x=${left} y=${top} width=${Math.max(0, right - left)} height=${bottom - top} rx="7" fill=${body}
      stroke=${outline} stroke-width=${outlineWidth} />`;
}

/**
 * Describe a small ticket around (0, 0).
 * @param {string} seat
 */
export function numberedTicketPart(seat) {
  return markup`
    ${shapePart("M-17 -12H17V-3a3 3 0 0 0 0 6V12H-17V3a3 3 0 0 0 0 -6z", "var(--rl-ticket)", PEN, 1.4)}
    ${textPart({ x: 0, y: 5.5 }, seat, { size: 16, weight: BOLD, colour: PEN, anchor: "middle" })}`;
}
