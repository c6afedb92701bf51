/**
 * The fields of servers, in the order of the paper's Figure 2: as a table in the tab "All fields", and for the menu of
 * a server.
 */

import { create, fill, make, markup } from "../common/dom.js";
import { counted } from "../common/words.js";
import { membershipWords, roleWords } from "../run/cluster.js";
import { shortConfiguration } from "./short_configuration.js";

/**
 * @typedef {object} Field
 * @property {string} label
 * @property {string} hint what it means
 * @property {(server: Server, frame: Frame, id: string) => string | number} read returns its value, or "" if it has
 *   none
 */

/**
 * The fields, by the heading under which they are listed.
 * @type {Record<string, Field[]>}
 */
const FIELDS = {
  "On disk": [
    { label: "current_term", hint: "the latest term that the server has seen", read: (server) => server.term },
    {
      label: "voted_for",
      hint: "the candidate that received its vote in this term",
      read: (server) => server.voted_for || "nobody",
    },
    { label: "log", hint: "the range of its entries, and the last one's term", read: logText },
    { label: "written", hint: "the last entry that is on disk", read: writtenText },
    { label: "snapshot", hint: "what replaced the beginning of its log", read: snapshotText },
    {
      label: "configuration",
      hint: "the latest one in its log, committed or not",
      read: (server) => shortConfiguration(server.configuration ?? ""),
    },
  ],
  "In memory": [
    { label: "role", hint: "", read: (_server, frame, id) => roleText(frame, id) },
    {
      label: "leader_id",
      hint: "the server that it believes is the leader",
      read: (server) => server.leader_id || "unknown",
    },
    {
      label: "votes",
      hint: "for a candidate: the servers that voted for it",
      read: (server) => Object.keys(server.votes).join(", "),
    },
    {
      label: "commit_index",
      hint: "the highest entry that it knows is committed",
      read: (server) => server.commit_index,
    },
    {
      label: "last_applied",
      hint: "the highest entry applied to its state machine",
      read: (server) => server.last_applied,
    },
  ],
  "Only on a leader": [
    {
      label: "next_index",
      hint: "for each other server, the entry to send next",
      read: (server) => progressText(server, "next_index"),
    },
    {
      label: "match_index",
      hint: "for each other server, the highest entry known to be stored there",
      read: (server) => progressText(server, "match_index"),
    },
    {
      label: "reads",
      hint: "reads in progress, and the round of heartbeats that each is waiting for",
      read: readsText,
    },
  ],
  "State machine": [
    { label: "content", hint: "keys and values", read: (server) => pairsText(server.machine, " = ") },
    {
      label: "sessions",
      hint: "what it remembers about clients, so that no command is applied twice",
      read: (server) => pairsText(server.sessions, ": "),
    },
    {
      label: "own fields",
      hint: "fields that your subclass declares",
      read: (server) => pairsText(server.extra, " = "),
    },
  ],
};

/**
 * The labels of the fields that a recorded run leaves open, by what its logs do not tell.
 * @type {Record<string, string[]>}
 */
const UNKNOWN_FIELDS = {
  role: ["role", "leader_id"],
  votes: ["voted_for", "votes"],
  log: ["log", "written", "snapshot", "commit_index", "last_applied", "next_index", "match_index", "content"],
};
const NOT_RECORDED = "not recorded";

/** @implements {View} */
export class Fields {
  #table = make("table", { class: "rl-fields" });
  /** @type {HTMLElement} */
  element = create`
    <div class="rl-fields-scroll" tabindex="0" role="region" aria-label="Fields of all servers">${this.#table}</div>`;

  /**
   * @param {Frame} frame
   * @param {Frame | undefined} before
   */
  update(frame, before) {
    const headings = Object.keys(frame.servers).map((id) => markup`<th scope="col" data-about=${id}>${id}</th>`);
    const groups = Object.entries(FIELDS).map(([title, fields]) =>
      markup`
        <tbody>
          <tr class="rl-fields-part"><th scope="rowgroup" colspan="99">${title}</th></tr>
          ${fields.map((field) => fieldRow(field, frame, before))}
        </tbody>`
    );
    fill(this.#table)`
      <caption class="rl-sr">Every field of every server</caption>
      <thead><tr><th scope="col">field</th>${headings}</tr></thead>
      ${groups}`;
  }
}

/**
 * Return the fields of a server that have a value.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Fact[]}
 */
export function serverFields(frame, id) {
  if (!frame.servers[id]) return [];
  const facts = Object.values(FIELDS).flat().map((field) => ({ label: field.label, text: textOf(field, frame, id) }));
  return facts.filter(({ text }) => text !== "" && text !== NOT_RECORDED);
}

/**
 * @param {Field} field
 * @param {Frame} frame
 * @param {string} id
 */
function textOf(field, frame, id) {
  const server = frame.servers[id];
  const { unknown = [], crashed, term } = server;
  if (field.label === "role" && crashed) return roleText(frame, id);
  const isTermUnknown = field.label === "current_term" && term === 0 && unknown.includes("role");
  const isUnknown = isTermUnknown || unknown.some((topic) => UNKNOWN_FIELDS[topic]?.includes(field.label));
  return isUnknown ? NOT_RECORDED : String(field.read(server, frame, id));
}

/**
 * Describe a field of all servers. Where the step has changed it, add the old value.
 * @param {Field} field
 * @param {Frame} frame
 * @param {Frame | undefined} before
 */
function fieldRow(field, frame, before) {
  const cells = Object.keys(frame.servers).map((id) => {
    const text = textOf(field, frame, id);
    const oldText = before?.servers[id] ? textOf(field, before, id) : text;
    const hasChanged = oldText !== text && oldText !== NOT_RECORDED;
    return markup`
      <td data-about=${id} data-changed=${hasChanged}>
        <span class="rl-field-text">${text || "–"}</span>
        <small class="rl-field-was">${hasChanged && `was ${oldText || "empty"}`}</small>
      </td>`;
  });
  return markup`<tr><th scope="row" title=${field.hint}>${field.label}</th>${cells}</tr>`;
}

/**
 * Return a line for each key with its value.
 * @param {Record<string, string | number> | undefined} values
 * @param {string} separator
 */
function pairsText(values, separator) {
  return Object.entries(values ?? {}).map(([key, value]) => `${key}${separator}${value}`).join("\n");
}

/**
 * @param {Frame} frame
 * @param {string} id
 */
function roleText(frame, id) {
  return [roleWords(frame, id), membershipWords(frame, id)].filter(Boolean).join(", ");
}

/** @param {Server} server */
function logText({ first_index, last_index, log, snapshot }) {
  if (last_index < first_index) return first_index > 1 ? "only a snapshot" : "empty";
  const range = first_index === last_index ? first_index : `${first_index}–${last_index}`;
  const lastTerm = log[last_index]?.term ?? snapshot?.term ?? 0;
  return `${range}, term ${lastTerm}`;
}

/** @param {Server} server */
function writtenText({ durable_index, last_index, waiting }) {
  const written = `up to ${durable_index ?? last_index}`;
  if (!waiting) return written;
  return `${written}; ${counted(waiting, "message is", "messages are")} waiting`;
}

/** @param {Server} server */
function snapshotText({ snapshot }) {
  if (!snapshot?.index) return "";
  return `up to ${snapshot.index}, term ${snapshot.term}\nmembers ${shortConfiguration(snapshot.configuration)}`;
}

/**
 * @param {Server} server
 * @param {"next_index" | "match_index"} field
 */
function progressText({ progress }, field) {
  return Object.keys(progress).map((peer) => `${peer} ${progress[peer][field]}`).join("\n");
}

/** @param {Server} server */
function readsText({ reads = {}, progress, round }) {
  if (!Object.keys(reads).length) return "";
  const answers = Object.entries(progress).map(([peer, { acked_round = 0 }]) => `${peer} has answered ${acked_round}`);
  return [pairsText(reads, ": round "), `now round ${round}`, ...answers].join("\n");
}
