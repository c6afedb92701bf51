/** The small card of a server, for pictures that show neither its term nor its log. */

import { markup } from "../common/dom.js";
import { ACCENT, CARD, centredPath, EDGE, HUE, ON_HUE, OUTLINE_WIDTH, PAPER, SHADE, shapePart } from "./pen.js";
import { BOLD, textPart } from "./text.js";

const HEAD_HEIGHT = 23;
const RADIUS = 11;
const PLAIN = { head: HUE, ink: ON_HUE, body: CARD, outline: EDGE, outlineWidth: OUTLINE_WIDTH };
const LOOKS = {
  plain: PLAIN,
  marked: { ...PLAIN, head: ACCENT, ink: PAPER, outline: ACCENT, outlineWidth: 3.5 },
  crashed: { ...PLAIN, body: "var(--rl-off)" },
};

/**
 * @typedef {object} SmallServer
 * @property {string} name the words in its head
 * @property {number} width
 * @property {number} height
 * @property {keyof typeof LOOKS} [look]
 */

/**
 * Describe a card around (0, 0).
 * @param {SmallServer} server
 * @param {Value} content a drawing around (0, 0), which goes below the head
 */
export function smallServerPart({ name, width, height, look = "plain" }, content) {
  const { head, ink, body, outline, outlineWidth } = LOOKS[look];
  const card = centredPath(width, height, RADIUS);
  const namePlace = { x: 0, y: 17 - height / 2 };
  return markup`
    <path d=${card} fill=${SHADE} transform="translate(0 4)" />
    ${shapePart(card, body, "none")}
    ${shapePart(headPath(width, height), head, "none")}
    ${shapePart(card, "none", outline, outlineWidth)}
    ${textPart(namePlace, name, { size: 14, weight: BOLD, anchor: "middle", colour: ink, room: width - 10 })}
    <g transform="translate(0 ${HEAD_HEIGHT / 2})">${content}</g>`;
}

/**
 * Describe a card with a few words as an SVG of its own, to be placed among HTML.
 * @param {SmallServer} server
 * @param {string} words
 */
export function smallServerPicture(server, words) {
  const { width, height } = server;
  const content = textPart({ x: 0, y: 4 }, words, { size: 14, weight: BOLD, anchor: "middle", room: width - 8 });
  return markup`
    <svg class="rl-art" width=${width} height=${height} viewBox="${-width / 2} ${-height / 2} ${width} ${height}"
      aria-hidden="true">${smallServerPart(server, content)}</svg>`;
}

/**
 * @param {number} width of the card
 * @param {number} height
 */
function headPath(width, height) {
  const side = HEAD_HEIGHT - RADIUS;
  const corner = `a${RADIUS} ${RADIUS} 0 0 1 ${RADIUS}`;
  const top = `${corner} ${-RADIUS}h${width - 2 * RADIUS}${corner} ${RADIUS}`;
  return `M${-width / 2} ${HEAD_HEIGHT - height / 2}v${-side}${top}v${side}z`;
}
