/** What the reader sees during a shift: their own card and log, and what has arrived. See `course/shifts/sight.py`. */

import { facePart } from "../../art/people.js";
import { withTermChips } from "../../common/controls.js";
import { markup } from "../../common/dom.js";
import { integersBetween } from "../../common/numbers.js";
import { hueOf } from "../../common/theme.js";

/**
 * @typedef {{index: number, term: number, customer: string, words: string, is_pending: boolean}} Slip
 * @typedef {{title: string, term: number, words: string, after: Slip | null, slips: Slip[]}} Letter
 * @typedef {{server: string, index: number, is_new: boolean}} Confirmation
 * @typedef {{you: string, term: number, facts: string[], log: Slip[], letter: Letter | null,
 *   confirmations: Confirmation[], unseen: string[]}} Sight
 */
/**
 * @typedef {object} Tool
 * @property {"scissors" | "handle" | ""} kind
 * @property {number[]} places where it can be, as the number of entries to its left
 * @property {number} place
 * @property {((place: number) => void) | null} onMove null once the decision is made
 */

const COLUMNS = 5;
const ARROW = markup`<svg class="rl-art" viewBox="-8 0 16 26"><path d="M0 0v24m-6 -7l6 7 6 -7" /></svg>`;
const SCISSORS = markup`
  <svg class="rl-art" viewBox="-10 -10 20 20" aria-hidden="true">
    <path d="M-3.5 3 4.5 -8M3.5 3 -4.5 -8" /><circle cx="-4.5" cy="5.3" r="2.4" /><circle cx="4.5" cy="5.3" r="2.4" />
  </svg>`;

/**
 * Describe the picture. Screen readers get its `description`, and the tool.
 * @param {Sight} sight
 * @param {string} description
 * @param {Tool} tool
 */
export function sightPart(sight, description, tool) {
  const { letter, log, confirmations, unseen } = sight;
  const indexes = integersBetween(1, Math.max(log.length, letter?.slips.at(-1)?.index ?? 0));
  const hasPending = log.some((slip) => slip.is_pending);
  return markup`
    <div class="shift-floor" style="--shift-columns: ${COLUMNS}">
      <p class="rl-sr" role="status">${description}</p>
      ${unseen.length > 0 && unseenPart(unseen)}
      ${letter && letterPart(letter)}
      ${cardPart(sight)}
      <div class="shift-log">
        <div class="shift-row shift-indexes" aria-hidden="true">${indexes.map((at) => markup`<span>${at}</span>`)}</div>
        <div class="shift-row" aria-hidden="true">
          ${log.length ? log.map((slip) => slipPart(slip, fateOf(slip, tool))) : markup`<p>Your log is empty.</p>`}
        </div>
        ${tool.kind === "scissors" && scissorsPart(tool)}
        ${tool.kind === "handle" && handlePart(tool)}
      </div>
      ${confirmations.map(confirmationPart)}
      <p class="shift-key" aria-hidden="true">${hasPending && "Your dashed entries are pending."}</p>
    </div>`;
}

/**
 * @param {Slip} slip
 * @param {Tool} tool
 */
function fateOf({ index, is_pending }, { kind, place }) {
  if (kind === "scissors" && index > place) return "deleted";
  return kind === "handle" && is_pending && index <= place ? "committed" : "";
}

/** @param {Sight} sight */
function cardPart({ you, term, facts }) {
  return markup`
    <div class="shift-you" aria-hidden="true">
      <span class="shift-pill">you</span>
      <div class="shift-card" data-hue=${hueOf(term)}>
        <p class="shift-card-head"><b>${you}</b><b>term ${term}</b></p>
        ${facts.map((fact) => markup`<p>${fact}</p>`)}
      </div>
    </div>`;
}

/** @param {Letter} letter */
function letterPart({ title, term, words, after, slips }) {
  const entries = markup`<div class="shift-row">${after && slipPart(after, "before")}${
    slips.map((one) => slipPart(one))
  }</div>`;
  return markup`
    <div class="shift-letter" aria-hidden="true">
      <div class="shift-paper">
        <p class="shift-title">${withTermChips(`term ${term} ${title}`)}</p>
        ${words ? markup`<p class="shift-words">${withTermChips(words)}</p>` : entries}
      </div>
      ${ARROW}
    </div>`;
}

/** @param {string[]} servers */
function unseenPart(servers) {
  return markup`
    <div class="shift-unseen" aria-hidden="true">
      ${servers.map((name) => markup`<b>${name}<br />?</b>`)}
      <p>You cannot see them.</p>
    </div>`;
}

/**
 * @param {Slip} slip
 * @param {"deleted" | "committed" | "before" | ""} [fate]
 */
function slipPart({ index, term, customer, words, is_pending }, fate = "") {
  const face = customer && markup`<svg class="rl-art" viewBox="-40 -44 80 80">${facePart(customer)}</svg>`;
  return markup`
    <div class="shift-slip" style="grid-column: ${index}" data-hue=${hueOf(term)} data-pending=${is_pending}
      data-fate=${fate || false}>
      <p>${face}${customer ? markup`<b>${customer}</b>` : markup`<span>${words}</span>`}</p>
      ${withTermChips(`term ${term}`)}
    </div>`;
}

/** @param {Tool} tool */
function scissorsPart({ places, place, onMove }) {
  const uncut = Math.max(...places);
  const buttons = integersBetween(0, uncut - 1).map((kept) =>
    markup`
      <button class="shift-scissors" style="grid-column: ${kept + 1}" aria-label="Cut before entry ${kept + 1}"
        aria-pressed="${kept === place}" aria-disabled=${!onMove}
        click=${() => onMove?.(kept === place ? uncut : kept)}>${SCISSORS}</button>`
  );
  return markup`<div class="shift-row shift-tool">${buttons}</div>`;
}

/** @param {Tool} tool */
function handlePart({ places, place, onMove }) {
  const [min, max] = [Math.min(...places), Math.max(...places)];
  /** @param {Event} event */
  const drag = ({ target }) => onMove?.(/** @type {HTMLInputElement} */ (target).valueAsNumber);
  const valueText = place === min ? "nothing new" : `up to entry ${place}`;
  return markup`
    <div class="shift-row shift-tool" style="--shift-place: ${place}">
      <input type="range" style="grid-column: ${min + 1} / ${max + 1}" min=${min} max=${max} value=${place}
        aria-label="How far to commit" aria-valuetext=${valueText} disabled=${!onMove} input=${drag} />
      <span class="shift-handle" aria-hidden="true" data-side=${place > COLUMNS / 2 ? "left" : "right"}>
        ‹ ›${onMove && markup`<b>Drag to commit</b>`}
      </span>
    </div>`;
}

/** @param {Confirmation} confirmation */
function confirmationPart({ server, index, is_new }) {
  const words = ["nothing", "entry 1"][index] ?? `up to entry ${index}`;
  return markup`
    <div class="shift-confirmation" aria-hidden="true" data-new=${is_new}>
      <p>${server} ${is_new ? "now confirms" : "has confirmed"}</p>
      <div class="shift-row"><span style="grid-column: 1 / ${index + 1}" data-is-bar=${index > 0}>${words}</span></div>
    </div>`;
}
