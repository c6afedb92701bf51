/** What a run means for the customers. It is always in the same place. */

import { CARD, EDGE, INK, placedPart, shapePart } from "../../art/pen.js";
import { facePart, personPart } from "../../art/people.js";
import { ticketPart } from "../../art/props.js";
import { rubberStampPart } from "../../art/stamp.js";
import { BOLD, textPart, textWidth } from "../../art/text.js";
import { markup } from "../../common/dom.js";
import { ALARM_INK, boxPart, numberedTicketPart, STAMP_COLOURS } from "./shapes.js";

/** @import { Ending } from "./types.d.ts" */

const CUSTOMER_WIDTH = 82;
const NAME_STYLE = { size: 15, weight: BOLD, anchor: /** @type {const} */ ("middle") };

/**
 * @param {Ending} ending
 * @param {import("./layout.js").Layout} layout
 */
export function endingPart({ tone, stamp, people, result }, { ending: box, isNarrow }) {
  const crowd = people.length * CUSTOMER_WIDTH;
  const room = box.right - box.left - (isNarrow ? crowd : 0);
  const x = box.left + room / 2;
  const stampY = box.top + (isNarrow && result ? 26 : 42);
  const resultStyle = { ...NAME_STYLE, size: 24, colour: tone === "harm" ? ALARM_INK : INK, room: room - 16 };
  const customers = people.map((person, index) => {
    const left = (isNarrow ? box.right - crowd - 4 : x - crowd / 2) + index * CUSTOMER_WIDTH;
    const drawing = isNarrow ? portraitPart(person) : customerPart(person, index ? -1 : 1);
    return placedPart({ x: left + CUSTOMER_WIDTH / 2, y: box.bottom }, drawing);
  });
  return markup`
    <g class="pic-ending">
      ${boxPart(box, "var(--pic-ground)")}
      ${rubberStampPart({ x, y: stampY }, stamp, { size: 19, room: room - 38, colours: STAMP_COLOURS[tone] })}
      ${result && textPart({ x, y: stampY + (isNarrow ? 46 : 84) }, result, resultStyle)}
      <g>${customers}</g>
    </g>`;
}

/**
 * @param {Ending["people"][number]} person
 * @param {number} facing
 */
function customerPart({ name, mood, seat, says }, facing) {
  return markup`
    ${placedPart({ x: 0, y: -34, scale: 0.84 }, personPart(name, mood, facing))}
    ${textPart({ x: 0, y: -11 }, name, NAME_STYLE)}
    ${seat && placedPart({ x: 0, y: -194, scale: 0.9, turn: -4 * facing }, ticketPart(seat))}
    ${says && placedPart({ x: 0, y: -194 }, bubblePart(says))}`;
}

/** @param {Ending["people"][number]} person */
function portraitPart({ name, mood, seat, says }) {
  return markup`
    ${placedPart({ x: 0, y: -24, scale: 0.56 }, facePart(name, mood))}
    ${seat && placedPart({ x: 0, y: -66 }, numberedTicketPart(seat))}
    ${says && placedPart({ x: 0, y: -68 }, bubblePart(says))}`;
}

/** @param {string} words */
function bubblePart(words) {
  const style = { ...NAME_STYLE, size: 14, room: CUSTOMER_WIDTH - 10 };
  const half = textWidth(words, style) / 2 + 5;
  const outline = `M${-half} -13H${half}V13H6L0 21 -5 13H${-half}z`;
  return markup`${shapePart(outline, CARD, EDGE)}${textPart({ x: 0, y: 5 }, words, style)}`;
}
