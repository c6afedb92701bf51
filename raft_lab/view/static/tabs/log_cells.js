/** The cells of one log: its snapshot, its runs of entries and its single entries, each with a slip and with words. */

import { markup } from "../common/dom.js";
import { integersBetween } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { knownCommitIndex } from "../run/cluster.js";
import { cameWithVote, hasNewTerm } from "../run/entries.js";
import { isWritten, rangeText } from "./log_columns.js";
import { entrySlipPart, slipSize } from "../art/slips.js";
import { runSlipPart, snapshotSlipPart } from "./log_slips.js";
import { versionsOfEntries, versionsOfSnapshots } from "./log_versions.js";

/** @typedef {import("./log_columns.js").Column} Column */
/** @typedef {{left: number, letters: Map<Server, string>, what: string}} Versions */
/**
 * A log, and how to show it.
 * @typedef {object} Shelf
 * @property {Server} server
 * @property {Server | undefined} before the server before this step, if the step changed it
 * @property {boolean} isLarge
 * @property {number} threatened the index of the entry that is about to be overwritten, or 0
 * @property {number} chosen the index of the entry that the user is reading, or 0
 */

/**
 * The latest description of each entry's cell, so that `fill` can skip the cells that stay the same.
 * @type {WeakMap<Entry, {cacheKey: string, part: Content[]}>}
 */
const describedCells = new WeakMap();

/**
 * @param {Column[]} columns
 * @param {Shelf} shelf
 */
export function cellParts(columns, shelf) {
  const { log, first_index } = shelf.server;
  const compacted = columns.filter(({ last }) => last < first_index);
  const filled = columns.filter(({ first, last }) => log[first] && log[last]);
  return markup`
    ${compacted.length > 0 && snapshotCell(compacted, shelf)}
    ${filled.map((column) => (column.first === column.last ? entryCell(column, shelf) : runCell(column, shelf)))}`;
}

/**
 * Describe a letter on each slip that could be mistaken for another server's. Equal slips have equal letters.
 * @param {Versions[]} versions
 * @param {Server} server
 */
export function versionParts(versions, server) {
  return versions.filter(({ letters }) => letters.has(server)).map(({ left, letters, what }) => {
    const words = `Version ${letters.get(server)} of ${what}. Another server has another version.`;
    return markup`
      <div key="version ${what}" class="rl-version" role="cell" style="left:${left}px" title=${words}
        aria-label=${words}>${letters.get(server)}</div>`;
  });
}

/**
 * Return where the servers have different versions that look alike.
 * @param {Column[]} columns
 * @param {Server[]} servers
 * @returns {Versions[]}
 */
export function versionsIn(columns, servers) {
  const ofEntries = columns.map((column) => {
    const what = `${column.first === column.last ? "entry" : "entries"} ${rangeText(column.first, column.last)}`;
    return { left: column.left + column.width, letters: versionsOfEntries(servers, column), what };
  });
  const ofSnapshots = { left: columns[0].left + columns[0].width, letters: versionsOfSnapshots(servers) };
  return [{ ...ofSnapshots, what: "the snapshot" }, ...ofEntries].filter(({ letters }) => letters.size > 0);
}

/**
 * Return the server and the index of the single entry around an element, or undefined if it is in none.
 * @param {Element} target
 */
export function cellAround(target) {
  /** @type {HTMLElement | null} */
  const element = target.closest(".rl-cell");
  if (!element) return undefined;
  const server = element.closest("[data-about]")?.getAttribute("data-about");
  return { element, server, index: Number(element.dataset.index) };
}

/**
 * Say all that a server has at an index.
 * @param {Server} server
 * @param {number} index
 */
export function entryWords(server, index) {
  if (index < server.first_index) return snapshotWords(server);
  const entry = server.log[index];
  if (!entry) return server.unknown?.includes("log") ? `entry ${index} is not recorded` : `no entry ${index}`;
  const term = entry.term > 0 ? `, term ${entry.term}` : "";
  const what = entry.kind === "configuration" ? `members ${entry.text}` : entry.text;
  const state = [stateWords(server, index), index <= server.last_applied && "applied", entry.outcome];
  return `entry ${index}${term}: ${what} (${state.filter(Boolean).join(", ")})`;
}

/**
 * @param {Column} column
 * @param {Shelf} shelf
 */
function entryCell({ first: index, left, width, form }, shelf) {
  const { server, isLarge } = shelf;
  const entry = server.log[index];
  const origin = originOf(index, shelf);
  const words = [entryWords(server, index), origin?.words].filter(Boolean).join(". ");
  const change = changeOf(index, shelf);
  const isThreatened = index === shelf.threatened;
  const isChosen = index === shelf.chosen;
  const cacheKey = [left, width, form, isLarge, change, isThreatened, isChosen, words].join();
  const cached = describedCells.get(entry);
  if (cached?.cacheKey === cacheKey) return cached.part;

  const state = { ...stateOf(server, index), note: origin?.note };
  const shape = { width, form, isLarge };
  const part = markup`
    <div key="${index} ${entry.term}" class="rl-cell" role="cell" style="left:${left}px" title=${words}
      aria-label=${words} aria-current=${isChosen} data-index=${index} data-term=${entry.term}
      data-hue=${hueOf(entry.term)} data-kind=${entry.kind} data-form=${form} data-committed=${state.isCommitted}
      data-in-memory=${!state.isOnDisk} data-changed=${change} data-threatened=${isThreatened}
      data-proposed-again=${origin !== undefined}>
      ${picturePart(shape, entrySlipPart(entry, state, shape, isThreatened))}
    </div>`;
  describedCells.set(entry, { cacheKey, part });
  return part;
}

/**
 * @param {Column} column
 * @param {Shelf} shelf
 */
function runCell({ first, last, left, width }, { server, isLarge }) {
  const [firstTerm, lastTerm] = rangeOfTerms(server, first, last);
  const hasOneTerm = firstTerm === lastTerm;
  const terms = lastTerm > 0 ? `, ${hasOneTerm ? "term" : "terms"} ${rangeText(firstTerm, lastTerm)}` : "";
  const words = `entries ${rangeText(first, last)}${terms} (${stateWords(server, last)})`;
  const state = stateOf(server, last);
  const shape = { width, isLarge };
  return markup`
    <div key="run ${first}" class="rl-run" role="cell" style="left:${left}px" title="${words}. Click to read them."
      aria-label=${words} data-first=${first} data-index=${last} data-hue=${hueOf(hasOneTerm ? lastTerm : 0)}
      data-committed=${state.isCommitted} data-in-memory=${!state.isOnDisk}>
      ${picturePart(shape, runSlipPart(last - first + 1, [firstTerm, lastTerm], state, shape))}
    </div>`;
}

/**
 * Return the lowest and the highest term of some entries. In Raft, those are at their ends. In Paxos, terms can fall.
 * @param {Server} server
 * @param {number} first
 * @param {number} last
 */
function rangeOfTerms({ log }, first, last) {
  if (!log[first].identity) return [log[first].term, log[last].term];
  const terms = integersBetween(first, last).map((index) => log[index].term);
  return [Math.min(...terms), Math.max(...terms)];
}

/**
 * @param {Column[]} columns those that the snapshot replaces
 * @param {Shelf} shelf
 */
function snapshotCell(columns, { server, isLarge, chosen }) {
  const { left } = columns[0];
  const lastColumn = columns[columns.length - 1];
  const replaced = server.first_index - 1;
  const snapshot = server.snapshot ?? { index: replaced, term: 0, configuration: "" };
  const shape = { width: lastColumn.left + lastColumn.width - left, isLarge };
  const words = snapshotWords(server);
  return markup`
    <div key="snapshot" class="rl-compacted" role="cell" style="left:${left}px" title=${words} aria-label=${words}
      aria-current=${chosen > 0 && chosen <= replaced} data-index=${replaced} data-hue=${hueOf(snapshot.term)}>
      ${picturePart(shape, snapshotSlipPart(replaced, snapshot, shape))}
    </div>`;
}

/**
 * @param {import("../art/slips.js").SlipShape} shape
 * @param {Content[]} slip
 */
function picturePart({ width, isLarge }, slip) {
  const { height } = slipSize(isLarge);
  return markup`
    <svg class="rl-art" width=${width} height=${height} viewBox="${-width / 2} ${-height / 2} ${width} ${height}"
      aria-hidden="true">${slip}</svg>`;
}

/** @param {Server} server */
function snapshotWords({ first_index, snapshot }) {
  const words = `a snapshot replaces ${first_index === 2 ? "entry" : "entries"} ${rangeText(1, first_index - 1)}`;
  if (!snapshot) return words;
  const details = `${words} (last term ${snapshot.term}, members ${snapshot.configuration})`;
  return snapshot.contents ? `${details}. It contains ${snapshot.contents[0]}` : details;
}

/**
 * @param {Server} server
 * @param {number} index
 */
function stateOf(server, index) {
  return { isCommitted: index <= knownCommitIndex(server), isOnDisk: isWritten(server, index) };
}

/**
 * @param {Server} server
 * @param {number} index
 */
function stateWords(server, index) {
  const { isCommitted, isOnDisk } = stateOf(server, index);
  const words = isCommitted ? "committed" : "pending, as far as this server knows";
  return isOnDisk ? words : `${words}, not on disk yet`;
}

/**
 * Say where an entry of Paxos came from in the step on screen: in a sentence, and in a note for its slip.
 * @param {number} index
 * @param {Shelf} shelf
 */
function originOf(index, { server, before }) {
  if (!before) return undefined;
  if (cameWithVote(before, server, index)) return { words: "It came with a vote.", note: "from a vote" };
  const [old, now] = [before.log[index], server.log[index]];
  if (!hasNewTerm(old, now)) return undefined;
  return { words: `It had term ${old.term} before.`, note: `was term ${old.term}` };
}

/**
 * Return what the step on screen did to an entry.
 * @param {number} index
 * @param {Shelf} shelf
 * @returns {"new" | "renewed" | "committed" | null}
 */
function changeOf(index, { server, before }) {
  if (!before) return null;
  if (hasNewTerm(before.log[index], server.log[index])) return "renewed";
  if (before.log[index]?.term !== server.log[index].term) return "new";
  return knownCommitIndex(before) < index && index <= knownCommitIndex(server) ? "committed" : null;
}
