/** One moment of a trick: five logs inside the two majorities, and the people below them. */

import { placedPart } from "../../../../../view/static/art/pen.js";
import { personPart, RAISED_HAND } from "../../../../../view/static/art/people.js";
import { ticketPart } from "../../../../../view/static/art/props.js";
import { CROSS_PART, TICK_PART } from "../../../../../view/static/art/signs.js";
import { entryCellPart } from "../../../../../view/static/art/slips.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { integersBetween } from "../../../../../view/static/common/numbers.js";
import { hueOf } from "../../../../../view/static/common/theme.js";
import { serverCardPart } from "../../../../../view/static/tabs/log_cards.js";

/**
 * @typedef {import("../../../../../view/static/art/people.js").Mood} Mood
 * @typedef {{term: number, customer: string, isCommitted?: boolean}} Slip a no-op has no customer
 * @typedef {{src: string, dst: string, entries: Slip[]}} HeldMessage without entries, it asks for a vote
 * @typedef {{name: string, term: number, role: string, log: Slip[], vote: boolean | null}} Row
 */

/**
 * From `course/lessons/proof/pictures/moments.py`.
 * @typedef {object} Moment
 * @property {Row[]} servers
 * @property {string[]} confirmed who has confirmed Ben's order. These are always the first servers
 * @property {string[]} tickets who has a ticket for seat 14
 * @property {HeldMessage | null} [message] what Noor is about to deliver
 */

/** As in board.css. */
const CARD = { width: 92, height: 42, hasHat: true, ballotWidth: 0 };
const FEWEST_COLUMNS = 4;

/**
 * Describe a moment.
 * @param {Moment} moment
 * @param {string[]} asked the servers whose votes S5 wants. These are always the last servers
 * @param {{words: string, mood: Mood}} noor
 */
export function boardPart(moment, asked, noor) {
  const { servers, confirmed, tickets } = moment;
  const votes = servers.filter(({ vote }) => vote).length;
  const witness = asked.find((name) => confirmed.includes(name));
  const columns = Math.max(FEWEST_COLUMNS, ...servers.map(({ log }) => log.length));
  const isSoldTwice = tickets.length > 1;
  const mood = isSoldTwice ? "shocked" : "happy";
  return markup`
    <div class="proof-board">
      <div class="proof-logs" style="--entries: ${columns}">
        <p class="proof-group proof-confirmed" style="--servers: ${confirmed.length}">
          ${confirmed.length} of 5 confirmed Ben’s order
        </p>
        <p class="proof-group proof-asked" style="--servers: ${asked.length}">
          ${votes ? `${votes} of 5 voted for S5` : "S5 wants these votes"}
        </p>
        ${witness && markup`<p class="proof-group proof-witness"><span class="rl-sr">the witness</span></p>`}
        ${indexesPart(columns)}
        ${servers.map(({ name }, position) => rowPart(moment, position, name === witness ? "witness" : ""))}
        <p class="proof-key">dashed: not committed</p>
      </div>
      <div class="proof-people">
        ${tickets.includes("Ben") ? holderPart("Ben", mood, 1) : bystanderPart("Ben", "waiting", 1)}
        ${tickets.includes("Cleo") && holderPart("Cleo", mood, -1)}
        <div class="proof-noor"><p>“${noor.words}”</p>${bystanderPart("Noor", noor.mood, -1)}</div>
      </div>
    </div>`;
}

/**
 * Describe a tick or a cross among words.
 * @param {boolean} isTick
 */
export function signPart(isTick) {
  return markup`
    <svg class="rl-art proof-sign" viewBox="-8 -8 16 16" aria-hidden="true">${isTick ? TICK_PART : CROSS_PART}</svg>`;
}

/** @param {number} count */
export function indexesPart(count) {
  const indexes = integersBetween(1, count).map((index) => markup`<span>${index}</span>`);
  return markup`<p class="proof-indexes" aria-hidden="true"><span>entry</span>${indexes}</p>`;
}

/**
 * Describe a server with its log.
 * @param {Pick<Moment, "servers" | "message">} moment
 * @param {number} position
 * @param {string} [label] what the argument calls it. The card shows that instead of the role.
 * @param {number[]} [marked] the indexes of the entries to point at
 */
export function rowPart({ servers, message }, position, label = "", marked = []) {
  const { name, term, role, log, vote } = servers[position];
  const isReplaced = servers.some((other) => other.role === "leader" && other.term > term);
  const look = role === "candidate" || (role === "leader" && !isReplaced) ? role : "plain";
  const title = role === "leader" && isReplaced ? "old leader" : role;
  const card = serverCardPart(
    { name, term: `term ${term}`, role: label || title, look, hasAwning: false, vote: "" },
    CARD,
  );
  return markup`
    <div class="proof-row" role="group" aria-label="${name}, ${role} in term ${term}" style="grid-row: ${position + 3}">
      <svg class="rl-art" width=${CARD.width} height=${CARD.height} data-hue=${
    hueOf(term)
  } aria-hidden="true">${card}</svg>
      <ol style="grid-column: span ${log.length || 1}">${
    log.map((entry, at) => entryPart(entry, marked.includes(at + 1)))
  }</ol>
      ${message?.dst === name && messagePart(message)}
      ${vote !== null && markup`<p class="proof-vote">${signPart(vote)}<span>${vote ? "votes" : "refuses"}</span></p>`}
    </div>`;
}

/** @param {HeldMessage} message */
function messagePart({ src, entries }) {
  return markup`
    <div class="proof-message" role="group" aria-label="A message on its way">
      <p>← from ${src}</p>
      ${entries.length ? markup`<ol>${entries.map((entry) => entryPart(entry))}</ol>` : "Vote for me?"}
    </div>`;
}

/**
 * @param {Slip} entry
 * @param {boolean} [isMarked]
 */
function entryPart({ term, customer, isCommitted }, isMarked = false) {
  const words = `${customer || "no-op"}, term ${term}${isCommitted ? ", committed" : ""}`;
  return markup`
    <li class="proof-slip" aria-current=${isMarked}>
      <span class="rl-sr">${words}</span>${entryCellPart({ term, customer }, Boolean(isCommitted))}
    </li>`;
}

/**
 * Describe a customer with a ticket.
 * @param {string} name
 * @param {Mood} mood
 * @param {number} facing
 */
function holderPart(name, mood, facing) {
  const place = { x: facing * (RAISED_HAND.x + 46), y: RAISED_HAND.y - 20, scale: 1.35 };
  const person = personPart(name, mood, facing, placedPart(place, ticketPart("14", -facing)));
  return markup`
    <div class="proof-person" data-facing=${facing} role="img" aria-label="${name} has a ticket for seat 14">
      <svg class="rl-art" viewBox="${facing > 0 ? -55 : -165} -150 220 155" width="154">${person}</svg>
      <b>${name}</b>
    </div>`;
}

/**
 * Describe a person without a ticket.
 * @param {string} name
 * @param {Mood} mood
 * @param {number} facing
 */
function bystanderPart(name, mood, facing) {
  return markup`
    <div class="proof-person" role="img" aria-label=${name}>
      <svg class="rl-art" viewBox="-55 -150 110 155" width="77">${personPart(name, mood, facing)}</svg>
      <b>${name}</b>
    </div>`;
}
