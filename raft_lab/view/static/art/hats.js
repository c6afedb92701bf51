/**
 * A server's hat shows its role: a draining stopwatch for a follower, a pointed sign for a candidate, and a crown for a
 * leader. Each hat sits on a card whose top edge is at y = 0.
 */

import { markup } from "../common/dom.js";
import {
  CARD,
  centredPath,
  EDGE,
  INK,
  PAPER,
  PEN,
  placedPart,
  remembered,
  shapePart,
  SOFT,
  strokePart,
} from "./pen.js";
import { awningPart } from "./props.js";
import { CROWN, PAUSE } from "./signs.js";
import { BOLD, MEDIUM, textPart, textWidth } from "./text.js";

/** How far hats reach above their cards. */
export const HAT_HEIGHT = 22;
export const AWNING_HAT_HEIGHT = 43;

/**
 * Describe the sign of a leader or a primary, on an awning in the shop.
 * @type {(words: string, cardWidth: number, hasAwning: boolean) => Content[]}
 */
export const leaderHatPart = remembered((words, cardWidth, hasAwning) => {
  const style = { weight: BOLD, colour: PAPER, className: "rl-role", room: cardWidth - 30 };
  const width = textWidth(words, style) + 38;
  const sign = markup`
    ${shapePart(centredPath(width, 22, 7), INK, PEN, 1.2)}
    ${placedPart({ x: 15 - width / 2, y: 0.5, scale: 0.68 }, shapePart(CROWN, PAPER, "none"))}
    ${textPart({ x: 28 - width / 2, y: 4.2 }, words, style)}`;
  return markup`
    ${hasAwning && awningPart(cardWidth)}
    <g class="rl-crown">${placedPart({ x: 0, y: hasAwning ? -32 : -10 }, sign)}</g>`;
});

/**
 * Describe the sign of a candidate. That of a pre-candidate is dashed.
 * @type {(words: string, cardWidth: number, isDashed: boolean) => Content[]}
 */
export const candidateHatPart = remembered((words, cardWidth, isDashed) => {
  const style = { weight: BOLD, className: "rl-role", room: cardWidth - 22 };
  const tip = textWidth(words, style) / 2 + 11;
  const outline = `M${-tip} -11 ${9 - tip} -22H${tip - 9}L${tip} -11 ${tip - 9} 0H${9 - tip}z`;
  return markup`
    <path d=${outline} fill=${CARD} stroke=${EDGE} stroke-width="1.8" stroke-dasharray=${isDashed && "4 3.5"} />
    ${textPart({ x: 0, y: -6.8 }, words, { ...style, anchor: "middle" })}`;
});

/**
 * Describe a quiet role, such as "follower", with a stopwatch, with the sign of a pause, or alone.
 * @type {(words: string, cardWidth: number, sign: "stopwatch" | "pause" | "") => Content[]}
 */
export const plainHatPart = remembered((words, cardWidth, sign) => {
  const { signWidth, style, width } = plainHatSize(words, cardWidth, sign);
  const left = -width / 2;
  const drawing = sign === "pause" ? strokePart(PAUSE, INK, 3) : STOPWATCH_PART;
  return markup`
    ${sign && placedPart({ x: left + 7.5, y: -11 }, drawing)}
    ${textPart({ x: left + signWidth, y: -6.6 }, words, style)}`;
});

/**
 * Measure the hat of `plainHatPart`.
 * @param {string} words
 * @param {number} cardWidth
 * @param {"stopwatch" | "pause" | ""} sign
 */
export function plainHatSize(words, cardWidth, sign) {
  const signWidth = sign ? 21 : 0;
  const style = { weight: MEDIUM, colour: SOFT, className: "rl-role", room: cardWidth + 6 - signWidth };
  return { signWidth, style, width: textWidth(words, style) + signWidth };
}

/** A stopwatch around (0, 0). `setTimeLeft` fills it. */
export const STOPWATCH_PART = markup`
  ${strokePart("M-2.5 -10.3h5M0 -10v2", SOFT, 1.6)}
  <circle r="7.5" fill=${CARD} stroke=${SOFT} stroke-width="1.4" />
  <circle class="rl-timer" r="2.8" fill="none" stroke=${SOFT} stroke-width="5.6" stroke-linecap="butt" pathLength="100"
    stroke-dasharray="100 100" stroke-dashoffset="30" transform="rotate(-90)" />`;

/**
 * Show how much time a stopwatch has left.
 * @param {Element} timer its element with the class "rl-timer"
 * @param {number} fraction from 0 to 1
 */
export function setTimeLeft(timer, fraction) {
  const offset = (100 - 100 * fraction).toFixed(1);
  if (timer.getAttribute("stroke-dashoffset") !== offset) timer.setAttribute("stroke-dashoffset", offset);
}
