/** Customers and their tickets, and the seat that they want. */

import { markup } from "../common/dom.js";
import { ALARM, CARD, PEN, placedPart, SOFT, WHITE } from "./pen.js";
import { personPart, RAISED_HAND } from "./people.js";
import { seatPart, ticketPart } from "./props.js";
import { rubberStampPart } from "./stamp.js";
import { BOLD, textPart } from "./text.js";

/** @typedef {import("./people.js").Mood} Mood */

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
