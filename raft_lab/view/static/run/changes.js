/** Find out what a step changed, field by field, for the line under the explanation and the marks in the pictures. */

import { markup } from "../common/dom.js";
import { integersBetween } from "../common/numbers.js";
import { counted, listed } from "../common/words.js";
import { hasNewTerm, isSameEntry } from "./entries.js";

/** In `Changes`, the key of the changes that belong to no server. */
const NETWORK = "";

/**
 * @param {Frame} before
 * @param {Frame} after
 * @returns {Changes}
 */
export function changesBetween(before, after) {
  /** @type {Changes} */
  const changes = {};
  for (const [id, server] of Object.entries(after.servers)) {
    const old = before.servers[id];
    if (old === server) continue;
    const ofServer = old ? serverChanges(old, server) : [{ field: "role", words: "starts" }];
    if (ofServer.length) changes[id] = ofServer;
  }
  const hasServerChanged = Object.keys(changes).length > 0;
  const ofNetwork = [...messageChanges(before, after, hasServerChanged), ...linkChanges(before, after)];
  if (ofNetwork.length) changes[NETWORK] = ofNetwork;
  return changes;
}

/**
 * Return the changed fields of each server, separated by spaces, for the attribute `data-changed`.
 * @param {Changes} changes
 * @returns {ChangedFields}
 */
export function changedFieldsOf(changes) {
  /** @type {ChangedFields} */
  const fieldsByServer = {};
  for (const [id, ofServer] of Object.entries(changes)) {
    const fields = new Set(ofServer.map(({ field }) => field));
    fieldsByServer[id] = [...fields].join(" ");
  }
  return fieldsByServer;
}

/**
 * Describe the changes in a line: those of the servers first, and then those of the network.
 * @param {Changes} changes
 */
export function changesLine(changes) {
  const { [NETWORK]: ofNetwork, ...byServer } = changes;
  const groups = Object.entries(byServer).map(([id, ofServer]) =>
    markup`<strong data-about=${id}>${id}</strong>: ${inWords(ofServer)}`
  );
  if (ofNetwork) groups.push([inWords(ofNetwork)]);
  if (!groups.length) return markup`No server changed.`;
  const separated = groups.map((group, position) => markup`${position > 0 && " · "}${group}`);
  return markup`Changed: ${separated}`;
}

/** @param {Change[]} changes */
function inWords(changes) {
  return changes.map(({ words }) => words).join(", ");
}

// The network

/**
 * @param {Frame} before
 * @param {Frame} after
 * @param {boolean} hasServerChanged
 * @returns {Generator<Change>}
 */
function* messageChanges(before, after, hasServerChanged) {
  const sent = countNewKeys(before.messages, after.messages);
  const gone = countNewKeys(after.messages, before.messages);
  if (sent) {
    yield { field: "messages", words: `${counted(sent, "message")} sent` };
  } else if (gone && !hasServerChanged) { // otherwise the change shows that the message has arrived
    yield { field: "messages", words: `${counted(gone, "message is", "messages are")} no longer in flight` };
  }
  const stillInFlight = Object.keys(after.messages).filter((id) => before.messages[id]);
  const wasHeldOrReleased = stillInFlight.some((id) => before.messages[id].held !== after.messages[id].held);
  if (wasHeldOrReleased) yield { field: "messages", words: "a message was held or released" };
}

/**
 * @param {Frame} before
 * @param {Frame} after
 * @returns {Generator<Change>}
 */
function* linkChanges(before, after) {
  const cut = countNewKeys(before.cuts, after.cuts);
  const mended = countNewKeys(after.cuts, before.cuts);
  if (cut) yield { field: "cuts", words: `${counted(cut, "one-way link")} cut` };
  if (mended) yield { field: "cuts", words: `${counted(mended, "one-way link")} repaired` };
}

/**
 * Count the keys that only the second object has.
 * @param {object} first
 * @param {object} second
 */
function countNewKeys(first, second) {
  return Object.keys(second).filter((key) => !(key in first)).length;
}

// A server

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Change[]}
 */
function serverChanges(old, now) {
  const changes = [
    ...roleChanges(old, now),
    ...electionChanges(old, now),
    ...logChanges(old, now),
    ...readChanges(old, now),
    ...leaderChanges(old, now),
    ...progressChanges(old, now),
  ];
  // A page keeps its whole state in fields of its own, so listing them would repeat the changes above.
  return changes.length ? changes : ownFieldChanges(old, now);
}

/**
 * Name the changed fields among those that the server's class has added.
 * @param {Server} old
 * @param {Server} now
 * @returns {Change[]}
 */
function ownFieldChanges(old, now) {
  const names = Object.keys(now.extra ?? {}).filter((name) => old.extra?.[name] !== now.extra?.[name]);
  return names.map((name) => ({ field: "extra", words: name }));
}

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* roleChanges(old, now) {
  if (old.crashed !== now.crashed) yield { field: "role", words: now.crashed ? "crashed" : "restarted" };
  if (old.role !== now.role && !now.crashed) yield { field: "role", words: `${old.role} → ${now.role}` };
}

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* electionChanges(old, now) {
  if (old.term !== now.term) yield { field: "term", words: `term ${old.term} → ${now.term}` };
  if (old.voted_for !== now.voted_for) {
    // Every new term clears the vote, so mention a missing vote only within a term.
    if (now.voted_for !== "") yield { field: "vote", words: `voted for ${now.voted_for}` };
    else if (old.term === now.term) yield { field: "vote", words: "vote forgotten" };
  }
  const newVoters = Object.keys(now.votes).filter((voter) => !old.votes[voter]);
  // A new role already implies the vote that came with it, such as a candidate's own.
  if (newVoters.length && old.role === now.role) yield { field: "votes", words: `vote from ${newVoters.join(", ")}` };
}

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* logChanges(old, now) {
  const words = logWords(old, now);
  if (words) yield { field: "log", words };
  else if (old.durable_index !== now.durable_index) {
    yield { field: "disk", words: `on disk up to ${now.durable_index}` };
  }

  if (now.crashed) return; // a crash loses both of the indices below, which needs no mention
  if (old.commit_index !== now.commit_index) yield { field: "commit", words: `commit index ${now.commit_index}` };
  else if (old.last_applied !== now.last_applied) {
    yield { field: "applied", words: `applied up to ${now.last_applied}` };
  }
}

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* readChanges(old, now) {
  const oldReads = Object.keys(old.reads ?? {});
  const reads = Object.keys(now.reads ?? {});
  if (oldReads.join() === reads.join()) return;
  const finished = oldReads.filter((id) => !now.reads?.[id]);
  if (finished.length === 0) yield { field: "reads", words: `read ${reads.at(-1)} waits` };
  else if (finished.length === 1) yield { field: "reads", words: `read ${finished[0]} no longer waits` };
  else yield { field: "reads", words: `reads ${finished.join(", ")} no longer wait` };
}

/**
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* leaderChanges(old, now) {
  const hasNewLeader = now.leader_id !== "" && now.leader_id !== old.leader_id;
  if (hasNewLeader && now.role === "follower") yield { field: "leader_id", words: `follows ${now.leader_id}` };
}

/**
 * Report what a leader has learned about its peers.
 * @param {Server} old
 * @param {Server} now
 * @returns {Generator<Change>}
 */
function* progressChanges(old, now) {
  if (old.role !== now.role) return; // a new leader has only set its initial values
  for (const [peer, { match_index = 0, next_index }] of Object.entries(now.progress)) {
    const oldMatch = old.progress[peer]?.match_index ?? 0;
    const oldNext = old.progress[peer]?.next_index;
    if (oldMatch !== match_index) {
      yield { field: "progress", words: `match_index of ${peer} ${oldMatch} → ${match_index}` };
    } else if (oldNext !== next_index) {
      yield { field: "progress", words: `next_index of ${peer} ${oldNext ?? "–"} → ${next_index}` };
    }
  }
}

/**
 * Describe how a log changed, or return "" if it did not.
 * @param {Server} old
 * @param {Server} now
 */
export function logWords(old, now) {
  if (old.log === now.log && old.first_index === now.first_index) return "";
  if (now.log[now.last_index]?.identity) return paxosLogWords(old, now);
  const lastKept = lastKeptIndex(old, now);
  const firstAppended = Math.max(lastKept + 1, now.first_index);
  const phrases = [];
  if (now.first_index > old.first_index) phrases.push(`compacted up to ${now.first_index - 1}`);
  if (old.last_index > lastKept) phrases.push(`${entriesText(lastKept + 1, old.last_index)} deleted`);
  if (now.last_index >= firstAppended) phrases.push(`${entriesText(firstAppended, now.last_index)} appended`);
  return phrases.join(", ");
}

/**
 * Describe how a log of Paxos changed. Any of its entries can change while the later ones stay.
 * @param {Server} old
 * @param {Server} now
 */
function paxosLogWords(old, now) {
  const inBoth = integersBetween(1, Math.min(old.last_index, now.last_index)).filter((index) => old.log[index]);
  const renewed = inBoth.filter((index) => hasNewTerm(old.log[index], now.log[index]));
  const overwritten = inBoth.filter((index) => !isSameEntry(old.log[index], now.log[index]));
  const phrases = [];
  for (const term of new Set(renewed.map((index) => now.log[index].term))) {
    phrases.push(`${indexesText(renewed.filter((index) => now.log[index].term === term))} now in term ${term}`);
  }
  if (overwritten.length) phrases.push(`${indexesText(overwritten)} overwritten`);
  if (old.last_index > now.last_index) phrases.push(`${entriesText(now.last_index + 1, old.last_index)} deleted`);
  if (now.last_index > old.last_index) phrases.push(`${entriesText(old.last_index + 1, now.last_index)} appended`);
  return phrases.join(", ");
}

/** @param {number[]} indexes at least one, in order */
function indexesText(indexes) {
  const [first, last] = [indexes[0], indexes[indexes.length - 1]];
  const hasGaps = last - first >= indexes.length;
  return hasGaps ? `entries ${listed(indexes.map(String))}` : entriesText(first, last);
}

/**
 * Return the index up to which two versions of a log agree. Compare terms, because in a step with a whole frame even
 * unchanged entries are new objects.
 * @param {Server} old
 * @param {Server} now
 */
function lastKeptIndex(old, now) {
  const firstInBoth = Math.max(old.first_index, now.first_index);
  let index = Math.min(old.last_index, now.last_index);
  while (index >= firstInBoth && old.log[index]?.term !== now.log[index]?.term) index -= 1;
  return index;
}

/**
 * @param {number} first
 * @param {number} last
 */
function entriesText(first, last) {
  return first === last ? `entry ${first}` : `entries ${first}–${last}`;
}
