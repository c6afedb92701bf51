/** What a run means for the customers. It is always in the same place. */

import { CARD, EDGE, INK, placedPart, shapePart } from "../../../../view/static/art/pen.js";
import { facePart, personPart } from "../../../../view/static/art/people.js";
import { ticketPart } from "../../../../view/static/art/props.js";
import { rubberStampPart } from "../../../../view/static/art/stamp.js";
import { BOLD, textPart, textWidth } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { ALARM_INK, boxPart, numberedTicketPart, STAMP_COLOURS } from "./shapes.js";

/** @import { Ending } from "./types.d.ts" */

const CUSTOMER_WIDTH = 84;
const NAME_STYLE = { size: 15, weight: BOLD, anchor: /** @type {const} */ ("middle") };

/**
 * @param {Ending} ending
 * @param {import("./layout.js").Layout} layout
 */
export function endingPart({ tone, stamp, people, result }, { ending: box, isNarrow }) {
  const crowd = people.length * CUSTOMER_WIDTH;
  const room = box.right - box.left - (isNarrow ? crowd : 0);
  const x = box.left + room / 2;
  const stampY = box.top + (isNarrow ? (result ? 17 : 28) : 42);
  const resultStyle = {
    ...NAME_STYLE,
    size: isNarrow ? 16 : 24,
    colour: tone === "harm" ? ALARM_INK : INK,
    room: room - 16,
  };
  const customers = people.map((person, index) => {
    const left = (isNarrow ? box.right - crowd - 8 : x - crowd / 2) + index * CUSTOMER_WIDTH;
    const bubble = person.says && bubblePart(person.says, people.length > 1 ? CUSTOMER_WIDTH - 10 : 94);
    const drawing = isNarrow ? portraitPart(person, bubble) : customerPart(person, bubble, index ? -1 : 1);
    return placedPart({ x: left + CUSTOMER_WIDTH / 2, y: box.bottom }, drawing);
  });
  return markup`
    <g class="pic-ending">
      ${boxPart(box, "var(--pic-ground)")}
      ${
    rubberStampPart({ x, y: stampY }, stamp, {
      size: isNarrow ? 15 : 19,
      room: room - 38,
      colours: STAMP_COLOURS[tone],
    })
  }
      ${result && textPart({ x, y: stampY + (isNarrow ? 33 : 84) }, result, resultStyle)}
      <g>${customers}</g>
    </g>`;
}

/**
 * @param {Ending["people"][number]} person
 * @param {Value} bubble
 * @param {number} facing
 */
function customerPart({ name, mood, seat }, bubble, facing) {
  return markup`
    ${placedPart({ x: 3 * facing, y: -34, scale: 0.82 }, personPart(name, mood, facing))}
    ${textPart({ x: 0, y: -11 }, name, NAME_STYLE)}
    ${seat && placedPart({ x: 0, y: -194, scale: 0.94, turn: -4 * facing }, ticketPart(seat))}
    ${bubble && placedPart({ x: 0, y: -194 }, bubble)}`;
}

/**
 * @param {Ending["people"][number]} person
 * @param {Value} bubble
 */
function portraitPart({ name, mood, seat }, bubble) {
  return markup`
    ${placedPart(bubble ? { x: 0, y: -14, scale: 0.38 } : { x: -19, y: -26, scale: 0.5 }, facePart(name, mood))}
    ${seat && placedPart({ x: 20, y: -26 }, numberedTicketPart(seat))}
    ${bubble && placedPart({ x: 0, y: -44 }, bubble)}`;
}

/**
 * @param {string} words
 * @param {number} room
 */
function bubblePart(words, room) {
  const style = { ...NAME_STYLE, size: 14, room };
  const half = textWidth(words, style) / 2 + 5;
  const outline = `M${-half} -13H${half}V13H6L0 21 -5 13H${-half}z`;
  return markup`${shapePart(outline, CARD, EDGE)}${textPart({ x: 0, y: 5 }, words, style)}`;
}
