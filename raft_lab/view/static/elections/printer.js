/** The resource as a ticket printer, with the customer who has the latest ticket, or the two who have the same one. */

import { placedPart } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { ticketPart } from "../art/props.js";
import { BOLD, textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { hallSeatPart, soldTwicePart } from "../art/hall.js";
import { podHue } from "./hues.js";

/** @typedef {import("../art/people.js").Mood} Mood */

const TICKETS_SHOWN = 3;
/** The distance of each customer from the seat, in pixels. */
const CUSTOMER_X = 80;

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function printerPart(history, timeUs) {
  const writes = history.writesUpTo(timeUs);
  const items = writes.slice(-TICKETS_SHOWN).map((write) => ticketItem(write, history));
  const [doubleSale] = history.doubleSales(timeUs);
  const latest = writes.findLast(({ what }) => what === "accepted");
  return markup`
    <div class="re-shop">
      <section class="re-resource" data-at="resource" aria-label="The printer">
        <strong>printer</strong>
        <ol>${items.length ? items : markup`<li>no tickets yet</li>`}</ol>
      </section>
      ${seatPicture((doubleSale ?? latest)?.ticket)}
    </div>`;
}

/**
 * @param {Mark} write
 * @param {ElectionHistory} history
 */
function ticketItem({ pod, what, text, ticket }, history) {
  const outcome = what === "accepted" ? ticket?.customer : "✕ refused";
  return markup`
    <li title=${text} data-what=${what} data-twice=${Boolean(ticket?.owner)}>
      <span class="re-writer" data-hue=${podHue(pod, history)}>${pod}</span>
      <span>seat ${ticket?.seat}</span>
      <b>${outcome}${ticket?.owner && ", too"}</b>
    </li>`;
}

/** @param {PrintedTicket | undefined} ticket */
function seatPicture(ticket) {
  if (!ticket) return markup`<svg class="rl-art" width="246" height="138" aria-hidden="true" />`;
  const { owner, customer } = ticket;
  const seat = String(ticket.seat);
  const isSoldTwice = owner !== "";
  const mood = isSoldTwice ? "shocked" : "happy";
  const label = isSoldTwice ? `${owner} and ${customer} both have seat ${seat}.` : `${customer} has seat ${seat}.`;
  return markup`
    <svg class="rl-art" width="246" height="138" viewBox="-123 -138 246 138" role="img" aria-label=${label}>
      ${placedPart({ x: 0, y: -16 }, hallSeatPart(seat, isSoldTwice))}
      ${holderPart(owner || customer, mood, 1, seat)}
      <g>${isSoldTwice && holderPart(customer, mood, -1, seat)}</g>
      <g>${isSoldTwice && placedPart({ x: 0, y: -122, scale: 0.8 }, soldTwicePart())}</g>
    </svg>`;
}

/**
 * Describe a customer's face above a ticket.
 * @param {string} name
 * @param {Mood} mood
 * @param {number} facing -1 for the left, and 1 for the right
 * @param {string} seat
 */
function holderPart(name, mood, facing, seat) {
  const x = -facing * CUSTOMER_X;
  return markup`
    ${placedPart({ x, y: -81, scale: 0.72 }, facePart(name, mood, facing))}
    ${placedPart({ x, y: -39, turn: -4 * facing }, ticketPart(seat, -facing))}
    ${textPart({ x, y: -1 }, name, { size: 13, weight: BOLD, anchor: "middle" })}`;
}
