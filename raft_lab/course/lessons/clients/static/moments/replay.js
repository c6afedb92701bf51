/** The imagined server, which carries out the requests one at a time, and the threads that lead there. */

import { facePart } from "../../../../../view/static/art/people.js";
import { CARD, INK, PEN, placedPart, SOFT } from "../../../../../view/static/art/pen.js";
import { awningPart, seatPart } from "../../../../../view/static/art/props.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { percent, replyPart } from "./bars.js";

/** @typedef {import("./choice.js").Choice} Choice */

const FREE_SEAT = { cloth: CARD, outline: SOFT, ink: INK };
const SOLD_SEAT = { cloth: "#b7c1d0", outline: PEN, ink: PEN };

/**
 * Describe a curve from below each point to its card. The drawing is stretched to the width of the bars.
 * @param {Choice} choice
 */
export function threadsPart(choice) {
  const threads = choice.points.map((from, number) => {
    const { place, fits } = choice.turnOf(number);
    const to = (place + 0.5) / choice.points.length;
    return markup`<path d="M${from} 0C${from} 0.6 ${to} 0.4 ${to} 1" data-fits=${fits} />`;
  });
  return markup`<svg class="pic-threads" viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden="true">${threads}</svg>`;
}

/**
 * Describe the server. Each card stays the same element, so that it can glide to its new place.
 * @param {Choice} choice
 */
export function replayPart(choice) {
  return markup`
    <div class="pic-server" role="group" aria-label="One imagined server">
      <div class="pic-cards">${choice.points.map((_, number) => cardPart(choice, number))}</div>
      <p>
        <svg class="rl-art" viewBox="-58 -24 116 28" data-hue="none" aria-hidden="true">${awningPart(100)}</svg>
        <b>One imagined server</b>
      </p>
    </div>`;
}

/**
 * @param {Choice} choice
 * @param {number} number
 */
function cardPart(choice, number) {
  const { requests } = choice.puzzle;
  const request = requests[number];
  const { place, reply, fits, owner } = choice.turnOf(number);
  const style = `left: ${percent(place / requests.length)}; width: ${percent(1 / requests.length)}`;
  return markup`
    <div class="pic-slot" style=${style}>
      <div class="pic-card" data-fits=${fits} data-customer=${request.customer}>
        <span class="pic-card-name">${place + 1}. ${request.title}</span>
        ${seatWithOwnerPart(request.seat, owner)}
        <span class="pic-says"><span>Server:</span>${replyPart(reply)}</span>
        <span class="pic-fit">${fits ? "✓ fits" : `✗ ${request.customer} got “${request.reply}”`}</span>
      </div>
    </div>`;
}

/**
 * @param {string} seat
 * @param {string} owner the customer who has the seat, or ""
 */
function seatWithOwnerPart(seat, owner) {
  const words = owner ? `Seat ${seat} is ${owner}'s.` : `Seat ${seat} is free.`;
  return markup`
    <svg class="rl-art pic-seat" viewBox="-38 -104 76 106" role="img" aria-label=${words}>
      ${seatPart(seat, owner ? SOLD_SEAT : FREE_SEAT)}
      ${owner && placedPart({ x: 0, y: -82, scale: 0.62 }, facePart(owner, "happy"))}
    </svg>`;
}
