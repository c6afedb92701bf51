/** Logs as rows of terms, as in the paper's figures. They need not come from a run, so they can be impossible. */

import { CROSS_PART, CROWN, TICK_PART } from "../../../view/static/art/signs.js";
import { withTermChips } from "../../../view/static/common/controls.js";
import { markup } from "../../../view/static/common/dom.js";
import { integersBetween } from "../../../view/static/common/numbers.js";
import { hueOf } from "../../../view/static/common/theme.js";

/**
 * @typedef {object} Row
 * @property {string} name
 * @property {number[]} log
 * @property {boolean} leads
 * @property {boolean} is_down
 * @property {string} note
 * @property {string} detail
 * @property {"yes" | "no" | ""} sign
 * @property {number[]} marked
 * @property {number[]} torn
 * @property {number} commit_index
 * @property {number} match_index
 */
/** @typedef {{term: number, prev_log_index: number, prev_log_term: number, entries: number[]}} Request */
/**
 * @typedef {{rows: Row[], headline: string, remark: string, column: number, request: Request | null,
 *   legend?: string}} Slide
 */

const SIGNS = { yes: TICK_PART, no: CROSS_PART };
const CROWN_PICTURE = markup`
  <svg class="pr-crown" viewBox="-12 -9 24 16" role="img" aria-label="the leader"><path d=${CROWN} /></svg>`;
/** The tear leaves the number whole, because the explanation depends on it. */
const TORN_PICTURE = markup`
  <svg class="rl-art pr-halves" viewBox="-25 -20 50 40" preserveAspectRatio="none">
    <path d="M-17 -20H11L6 -11 12 -3 6 5 12 13 8 20H-17q-8 0 -8 -8v-24q0 -8 8 -8z" transform="rotate(-5)" />
    <path d="M20 -20H16L11 -11 17 -3 11 5 17 13 13 20H20q6 0 6 -8v-24q0 -8 -6 -8z" transform="rotate(6)" />
  </svg>`;

/**
 * Return how many indexes some slides need. With the same number for all, no entry moves between them.
 * @param {Slide[]} slides
 */
export function indexCount(slides) {
  const lengths = slides.flatMap(({ rows }) => rows.map(({ log }) => log.length));
  const requestEnds = slides.map(({ request }) => request ? request.prev_log_index + request.entries.length : 0);
  return Math.max(...lengths, ...requestEnds, ...slides.map(({ column }) => column));
}

/**
 * Describe a slide as a table.
 * @param {Slide} slide
 * @param {number} count how many indexes to show
 */
export function boardPart({ rows, column, request, legend }, count) {
  const indexes = integersBetween(1, count);
  const heads = indexes.map((index) =>
    markup`<span role="columnheader" data-framed=${index === column}>${index}</span>`
  );
  return markup`
    <div class="pr-board" role="table" aria-label="The logs" style="--pr-count:${count}">
      <div class="pr-indexes" role="row">
        <span role="columnheader">index</span>${heads}<span class="pr-key" role="columnheader">${
    legend || keyOf(rows)
  }</span>
      </div>
      ${request && requestPart(request, indexes)}
      ${rows.map((row) => rowPart(row, indexes, column))}
      ${request && rows.length === 1 && unknownLogPart(rows[0])}
      ${column > 0 && markup`<div key="frame" class="pr-frame" style="grid-column:${column + 1} / span 1" />`}
    </div>`;
}

/**
 * Describe a log that is one of a question's answers.
 * @param {number[]} log
 * @param {string} label the word in front of it
 * @param {string} words for screen readers
 */
export function smallLogPart(log, label, words) {
  const entries = log.map((term) => markup`<span data-hue=${hueOf(term)}>${term}</span>`);
  return markup`<span class="pr-small-log" role="img" aria-label=${words}><span>${label}</span>${entries}</span>`;
}

/** @param {Row[]} rows */
function keyOf(rows) {
  if (rows.some(({ torn }) => torn.length)) return "Torn entries are deleted.";
  if (rows.some(({ commit_index }) => commit_index)) return "Ticked entries are committed.";
  if (rows.some(({ match_index }) => match_index)) return "Lines show what is confirmed.";
  return "Each entry shows its term.";
}

/**
 * @param {Row} row
 * @param {number[]} indexes
 * @param {number} column the index that has a frame across all logs
 */
function rowPart(row, indexes, column) {
  const { name, leads, is_down, note, detail, sign } = row;
  return markup`
    <div class="pr-row" role="row" data-down=${is_down}>
      <span class="pr-server" role="rowheader">${name}${leads && CROWN_PICTURE}</span>
      ${indexes.map((index) => cellPart(row, index, column))}
      <span class="pr-note" role="cell">
        ${sign && signPicture(sign)}
        ${(note || detail) && markup`<span><b>${note}</b> ${detail}</span>`}
      </span>
    </div>`;
}

/**
 * Describe the place of the log that a question about a message asks for.
 * @param {Row} row
 */
function unknownLogPart({ name }) {
  return markup`
    <div key="unknown" class="pr-row" aria-hidden="true">
      <span class="pr-server">${name}</span><b class="pr-unknown">?</b><span class="pr-note"><b>afterwards</b></span>
    </div>`;
}

/**
 * @param {Row} row
 * @param {number} index
 * @param {number} column
 */
function cellPart(row, index, column) {
  const isFramed = row.marked.includes(index) && column === 0; // two kinds of frame would compete for attention
  return markup`
    <span class="pr-cell" role="cell" data-marked=${isFramed}
      data-confirmed=${index <= row.match_index}>${index <= row.log.length && entryPart(row, index)}</span>`;
}

/**
 * @param {Row} row
 * @param {number} index
 */
function entryPart({ log, marked, torn, commit_index }, index) {
  const term = log[index - 1];
  const isTorn = torn.includes(index);
  const isMarked = marked.includes(index);
  const isCommitted = index <= commit_index;
  const facts = [`term ${term}`, isCommitted && "committed", isTorn && "deleted", isMarked && "marked"];
  return markup`
    <span key=${term} class="pr-entry" data-hue=${hueOf(term)} data-torn=${isTorn}
      role="img" aria-label=${facts.filter(Boolean).join(", ")}>
      ${isTorn && TORN_PICTURE}<b>${term}</b>${isCommitted && signPicture("yes")}
    </span>`;
}

/**
 * Describe an AppendEntries, with each of its entries above the place where it belongs.
 * @param {Request} request
 * @param {number[]} indexes
 */
function requestPart(request, indexes) {
  return markup`
    <div key="request" class="pr-row pr-request" role="row">
      <span class="pr-request-name" role="rowheader">${withTermChips(`AppendEntries of term ${request.term}`)}</span>
      <svg class="rl-art pr-envelope" viewBox="0 0 40 28" aria-hidden="true">
        <path d="M1 1h38v26H1zM1 1l19 15L39 1M20 27v40m-7 -8l7 8 7 -8" />
      </svg>
      ${indexes.map((index) => markup`<span role="cell">${sentEntryPart(request, index)}</span>`)}
      <span class="pr-note pr-fields" role="cell">
        <code>prev_log_index = ${request.prev_log_index}</code>
        <code>prev_log_term = ${request.prev_log_term}</code>
        ${!request.entries.length && markup`<code>no entries</code>`}
      </span>
    </div>`;
}

/**
 * @param {Request} request
 * @param {number} index
 */
function sentEntryPart({ prev_log_index, prev_log_term, entries }, index) {
  if (index === prev_log_index) {
    return markup`
      <span class="pr-entry pr-previous" data-hue=${
      hueOf(prev_log_term)
    }><small>prev</small> <b>${prev_log_term}</b></span>`;
  }
  const term = entries[index - prev_log_index - 1];
  return term &&
    markup`<span class="pr-entry" data-hue=${hueOf(term)} role="img" aria-label="term ${term}"><b>${term}</b></span>`;
}

/** @param {"yes" | "no"} sign */
function signPicture(sign) {
  return markup`<svg class="rl-art pr-sign" viewBox="-8 -8 16 16" aria-hidden="true">${SIGNS[sign]}</svg>`;
}
