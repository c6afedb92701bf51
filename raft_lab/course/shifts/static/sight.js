/** What the reader sees during a shift: their own card and log, and what has arrived. See `course/shifts/sight.py`. */

import { entryCellPart } from "../../../view/static/art/slips.js";
import { withTermChips } from "../../../view/static/common/controls.js";
import { markup } from "../../../view/static/common/dom.js";
import { integersBetween } from "../../../view/static/common/numbers.js";
import { hueOf } from "../../../view/static/common/theme.js";
import { signPart } from "../../../view/static/frame/question.js";

/**
 * @typedef {{index: number, term: number, customer: string, words: string, is_pending: boolean, places: number}} Slip
 * @typedef {{title: string, term: number | null, words: string, after: Slip | null, slips: Slip[],
 *   fields: string[][]}} Letter
 * @typedef {{name: string, servers: string[], have: string[]}} Group
 * @typedef {{when: string, what: string}} Note
 * @typedef {{server: string, index: number, is_new: boolean}} Confirmation
 * @typedef {{you: string, term: number | null, facts: string[], log: Slip[], letter: Letter | null,
 *   confirmations: Confirmation[], unseen: string[], groups: Group[], heading: string, notes: Note[]}} Sight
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
  const { letter, log, confirmations, unseen, groups, heading } = sight;
  const hasPending = log.some((slip) => slip.is_pending);
  return markup`
    <div class="shift-floor" style="--shift-columns: ${COLUMNS}">
      <p class="rl-sr" role="status">${description}</p>
      ${unseen.length > 0 && unseenPart(unseen)}
      ${letter && letterPart(letter)}
      ${cardPart(sight)}
      ${sight.term === null ? notesPart(sight) : logPart(sight, tool)}
      ${groups.length > 0 && markup`<p class="shift-heading" aria-hidden="true">${heading}</p>`}
      ${groups.map(groupPart)}
      ${confirmations.map(confirmationPart)}
      <p class="shift-key" aria-hidden="true">${hasPending && "Your dashed entries are pending."}</p>
    </div>`;
}

/**
 * @param {Sight} sight
 * @param {Tool} tool
 */
function logPart({ log, letter }, tool) {
  const last = Math.max(0, ...[...log, ...letter?.slips ?? []].map(({ index }) => index));
  const indexes = integersBetween(1, last).map((index) => markup`<span>${index}</span>`);
  const slips = log.map((slip) => slipPart(slip, fateOf(slip, tool)));
  return markup`
    <div class="shift-log">
      <div class="shift-row shift-indexes" aria-hidden="true">${indexes}</div>
      <div class="shift-row" aria-hidden="true">${log.length ? slips : markup`<p>Your log is empty.</p>`}</div>
      ${tool.kind === "scissors" && scissorsPart(tool)}
      ${tool.kind === "handle" && handlePart(tool)}
    </div>`;
}

/**
 * Describe the reader's past along a line. What differs from the note before is bold.
 * @param {Sight} sight
 */
function notesPart({ heading, notes }) {
  const items = notes.map(({ when, what }, position) =>
    markup`<li data-new=${what !== notes[position - 1]?.what}><span>${when}</span><span>${what}</span></li>`
  );
  return markup`
    <div class="shift-log" aria-hidden="true">
      <p class="shift-heading">${heading}</p>
      <ol class="shift-row shift-notes">${items}</ol>
    </div>`;
}

/** @param {Group} group */
function groupPart({ name, servers, have }) {
  const members = servers.map((server) =>
    markup`<b>${signPart(have.includes(server) ? "right" : "open")}${server}</b>`
  );
  return markup`<div class="shift-confirmation" aria-hidden="true"><p>${name}</p><div class="shift-group">${members}</div></div>`;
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
      <div class="shift-card" data-hue=${term === null ? "none" : hueOf(term)}>
        <p class="shift-card-head"><b>${you}</b>${term !== null && markup`<b>term ${term}</b>`}</p>
        ${facts.map((fact) => markup`<p>${fact}</p>`)}
      </div>
    </div>`;
}

/** @param {Letter} letter */
function letterPart({ title, term, words, after, slips, fields }) {
  const entries = [after && slipPart(after, "before"), slips.map((slip) => slipPart(slip))];
  const compared = after ?? slips.at(0); // the arrow points at the place that the reader must look at
  const rows = fields.map(([name, value]) => markup`<span>${name}</span><b>${value}</b>`);
  return markup`
    <div class="shift-letter" aria-hidden="true">
      <div class="shift-paper">
        <p class="shift-title">${withTermChips(term === null ? title : `term ${term} ${title}`)}</p>
        ${words && markup`<p class="shift-words">${withTermChips(words)}</p>`}
        ${slips.length > 0 && markup`<div class="shift-row">${entries}</div>`}
        ${fields.length > 0 && markup`<p class="shift-fields">${rows}</p>`}
      </div>
      <div class="shift-row">${compared && markup`<span style="grid-column: ${compared.index}">${ARROW}</span>`}</div>
    </div>`;
}

/** @param {string[]} servers */
function unseenPart(servers) {
  return markup`
    <div class="shift-unseen" aria-hidden="true">
      ${servers.map((name) => markup`<b>${name}<br />?</b>`)}
      <p>You cannot see ${servers.length > 1 ? "them" : "it"}.</p>
    </div>`;
}

/**
 * @param {Slip} slip
 * @param {"deleted" | "committed" | "before" | ""} [fate]
 */
function slipPart({ index, term, customer, words, is_pending, places }, fate = "") {
  const isEntry = fate !== "before" && places === 1;
  const entry = isEntry
    ? entryCellPart({ term, customer, words }, !is_pending || fate === "committed")
    : markup`<p data-hue=${hueOf(term)}>${words}<span class="rl-term">term ${term}</span></p>`;
  return markup`
    <div class="shift-slip" style="grid-column: span ${places} / ${index + 1}" data-fate=${
    fate || false
  }>${entry}</div>`;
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
