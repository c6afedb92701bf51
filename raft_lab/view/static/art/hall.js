/** Customers and their tickets, and the seat that they want. */

import { markup } from "../common/dom.js";
import { ALARM, CARD, PEN, placedPart, SOFT, WHITE } from "./pen.js";
import { PERSON_HEIGHT, personPart, RAISED_HAND } from "./people.js";
import { seatPart, TICKET_SIZE, ticketPart } from "./props.js";
import { rubberStampPart } from "./stamp.js";
import { BOLD, textPart } from "./text.js";

/** @typedef {import("./people.js").Mood} Mood */

/** On a smaller ticket, the letters would be under 12 pixels. */
const SMALLEST_TICKET_SCALE = 0.93;

/**
 * Describe a person who stands on (0, 0), and perhaps holds up a ticket.
 * @param {string} name
 * @param {Mood} mood
 * @param {number} facing -1 for the left, and 1 for the right
 * @param {string} seat the seat on the ticket, or "" for no ticket
 */
export function customerPart(name, mood, facing, seat) {
  const place = { x: facing * (RAISED_HAND.x + 32), y: RAISED_HAND.y - 16, turn: -6 * facing };
  const ticket = seat ? placedPart(place, ticketPart(seat, -facing)) : undefined;
  return markup`
    ${personPart(name, mood, facing, ticket)}
    ${textPart({ x: 0, y: 18 }, name, { size: 13, weight: BOLD, anchor: "middle" })}`;
}

/**
 * Describe a small person as an SVG of its own. It has room for a ticket, which stays large enough to read.
 * @param {string} name
 * @param {Mood} mood
 * @param {string} seat the seat on the ticket, or "" for no ticket
 * @param {number} scale of the person
 */
export function customerPicture(name, mood, seat, scale) {
  const ticketScale = SMALLEST_TICKET_SCALE / scale;
  const place = { x: RAISED_HAND.x + 30 * ticketScale, y: RAISED_HAND.y - 14, scale: ticketScale, turn: -6 };
  const ticket = seat ? placedPart(place, ticketPart(seat)) : undefined;
  const feet = { x: 44 * scale, y: (PERSON_HEIGHT + 8) * scale };
  const width = feet.x + place.x * scale + TICKET_SIZE.width / 2;
  return markup`
    <svg class="rl-art" width=${Math.round(width)} height=${Math.round(feet.y + 3)} aria-hidden="true">
      ${placedPart({ ...feet, scale }, personPart(name, mood, 1, ticket))}
    </svg>`;
}

/**
 * Describe a seat that stands on (0, 0).
 * @param {string} seat
 * @param {boolean} isSoldTwice
 */
export function hallSeatPart(seat, isSoldTwice) {
  if (isSoldTwice) return seatPart(seat, { cloth: ALARM, outline: PEN, ink: WHITE });
  return seatPart(seat, { cloth: CARD, outline: SOFT, ink: SOFT });
}

/** The stamp of a double sale, around (0, 0). It is at most 170 pixels wide. */
export function soldTwicePart() {
  return rubberStampPart({ x: 0, y: 0 }, "SOLD TWICE", { size: 21, room: 144 });
}
