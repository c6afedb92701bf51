/**
 * One log entry as a cell: its term, its command, and whether it is committed, applied, on disk, and the same as the
 * leader's.
 */

import { make, markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { shortConfiguration } from "./short_configuration.js";

/** How many of the latest entries of each log are measured. Longer logs scroll anyway. */
const ENTRIES_MEASURED = 24;
/** A command with more letters than this may not fit into its cell. */
const ALWAYS_FITS = 7;
const TAIL_LENGTH = 3;

/**
 * The log that a cell belongs to, and what it is compared with.
 * @typedef {object} LogContext
 * @property {Server} server
 * @property {Server | undefined} before the server before this step, if the step changed it
 * @property {Server | undefined} leader the leader, if it is another server
 * @property {Server[]} servers all servers
 */

/** @typedef {{isCommitted: boolean, isApplied: boolean, differs: boolean, isOnlyInMemory: boolean}} EntryState */

/**
 * The latest description of each entry's cell, so that `fill` can skip the cells that stay the same.
 * @type {WeakMap<Entry, {cacheKey: string, part: Content[]}>}
 */
const describedCells = new WeakMap();

/** Measures texts in the font of the cells. */
const measuringCanvas = make("canvas").getContext("2d");
if (measuringCanvas) measuringCanvas.font = "10.5px system-ui, sans-serif";

/**
 * @param {number} index
 * @param {Entry} entry
 * @param {LogContext} context
 */
export function cellPart(index, entry, context) {
  const state = stateOf(index, entry, context);
  const change = changeOf(index, entry, context);
  const title = `index ${index}, term ${entry.term}: ${entry.text} (${stateWords(state)})`;
  const cacheKey = `${change} ${title}`;
  const cached = describedCells.get(entry);
  if (cached?.cacheKey === cacheKey) return cached.part;

  const { head, tail } = splitOffTail(cellText(entry));
  const classes = [
    "rl-cell",
    state.isCommitted && "rl-committed",
    state.differs && "rl-differs",
    state.isOnlyInMemory && "rl-in-memory",
  ];
  const part = markup`
    <div class=${classes} role="cell" style="--rl-index:${index}" title=${title} data-hue=${hueOf(entry.term)}
      data-kind=${entry.kind} data-changed=${change}>
      <span class="rl-cell-term">${entry.term}</span>
      <span class="rl-cell-flag">${flagOf(state)}</span>
      <span class="rl-cell-text"><span>${head}</span><span>${tail}</span></span>
    </div>`;
  describedCells.set(entry, { cacheKey, part });
  return part;
}

/**
 * Return the server and the index of the cell around an element, or undefined if it is in no cell.
 * @param {Element} target
 */
export function cellAround(target) {
  /** @type {HTMLElement | null} */
  const element = target.closest(".rl-cell");
  if (!element) return undefined;
  const server = element.closest("[data-about]")?.getAttribute("data-about");
  return { element, server, index: Number(element.style.getPropertyValue("--rl-index")) };
}

/**
 * Return the width of the longest command in these logs, in pixels.
 * @param {Server[]} servers
 */
export function widestText(servers) {
  const latestEntries = servers.flatMap(({ log }) => Object.values(log).slice(-ENTRIES_MEASURED));
  const texts = latestEntries.filter(({ kind }) => kind !== "no-op").map(cellText);
  const widths = texts.map((text) => measuringCanvas?.measureText(text).width ?? 0);
  return Math.ceil(Math.max(0, ...widths));
}

/**
 * @param {number} index
 * @param {Entry} entry
 * @param {LogContext} context
 * @returns {EntryState}
 */
function stateOf(index, entry, { server, leader, servers }) {
  return {
    isCommitted: index <= server.commit_index,
    isApplied: index <= server.last_applied,
    differs: leader !== undefined && differsFromLeader(index, entry, leader, servers),
    isOnlyInMemory: index > (server.durable_index ?? server.last_index),
  };
}

/** @param {EntryState} state */
function stateWords({ isCommitted, isApplied, differs, isOnlyInMemory }) {
  const words = [isCommitted ? "committed" : "uncommitted"];
  if (isApplied) words.push("applied");
  if (differs) words.push("differs from the leader");
  if (isOnlyInMemory) words.push("not on disk yet");
  return words.join(", ");
}

/** @param {EntryState} state */
function flagOf({ differs, isApplied }) {
  if (differs) return "≠";
  return isApplied ? "✓" : "";
}

/**
 * Return what the step on screen did to an entry.
 * @param {number} index
 * @param {Entry} entry
 * @param {LogContext} context
 * @returns {"new" | "committed" | null}
 */
function changeOf(index, entry, { server, before }) {
  if (!before) return null;
  const oldEntry = before.log[index];
  if (!oldEntry || !isSameEntry(oldEntry, entry)) return "new";
  const wasCommitted = index <= before.commit_index;
  const isCommitted = index <= server.commit_index;
  return isCommitted && !wasCommitted ? "committed" : null;
}

/**
 * @param {Entry} entry
 * @param {Entry} other
 */
function isSameEntry(entry, other) {
  return entry.term === other.term && entry.text === other.text;
}

/**
 * Is an entry known to differ from the leader's log?
 * @param {number} index
 * @param {Entry} entry
 * @param {Server} leader
 * @param {Server[]} servers
 */
function differsFromLeader(index, entry, leader, servers) {
  if (index > leader.last_index) return true;
  if (index === leader.snapshot?.index) return entry.term !== leader.snapshot.term;
  const leadersEntry = leader.log[index] ?? compactedEntry(index, leader, servers);
  return leadersEntry !== undefined && !isSameEntry(leadersEntry, entry);
}

/**
 * Find an entry that the leader has compacted in the log of another server. It is the same entry if that server has
 * committed it, or has the last entry of the leader's snapshot (by Log Matching).
 * @param {number} index
 * @param {Server} leader
 * @param {Server[]} servers
 */
function compactedEntry(index, leader, servers) {
  const snapshot = leader.snapshot ?? { index: 0, term: 0 };
  const witness = servers.find(({ log, commit_index }) => {
    const agreesWithLeader = index <= commit_index || log[snapshot.index]?.term === snapshot.term;
    return agreesWithLeader && log[index] !== undefined;
  });
  return witness?.log[index];
}

/**
 * Return the text of an entry for its cell, without the quotes and options of etcdctl.
 * @param {Entry} entry
 */
function cellText({ kind, text }) {
  if (kind === "configuration") return shortConfiguration(text);
  return text.replace(/ --\S+|'/g, "");
}

/**
 * Split off the last letters of a command. Commands often differ at the end, so a narrow cell shortens only the head:
 * "Comm…2X".
 * @param {string} text
 */
function splitOffTail(text) {
  if (text.length <= ALWAYS_FITS) return { head: text, tail: "" };
  const tailStart = Math.max(text.length - TAIL_LENGTH, text.lastIndexOf(" ") + 1);
  return { head: text.slice(0, tailStart), tail: text.slice(tailStart) };
}
