/** Find the entry that a step has overwritten, that a message is about to overwrite, or that a disaster is about. */

import { integersBetween } from "../common/numbers.js";
import { dueEvents, knownCommitIndex } from "../run/cluster.js";
import { contentOf, isSameEntry } from "../run/entries.js";

/**
 * A copy on its way to a server that has another entry at that index.
 * @typedef {{sender: string, receiver: string, index: number, entry: Entry}} Arrival
 */
/**
 * One of `count` entries that a server has deleted. `isReplaced` says whether it has another at that index.
 * @typedef {{server: string, index: number, entry: Entry, count: number, isReplaced: boolean}} Deletion
 */

/**
 * Return the soonest copy that is the next message to its receiver, will be accepted, and conflicts with its log.
 * @param {Frame} frame
 * @returns {Arrival | undefined}
 */
export function nextArrival(frame) {
  if (frame.lacks) return undefined; // we cannot tell what a student's own program will accept
  /** The servers at which something else happens first. */
  const busy = new Set();
  for (const { message, subject, verb } of dueEvents(frame)) {
    if (verb === "timeout") busy.add(subject.id);
    if (!message || message.held || message.can.deliver || busy.has(message.dst)) continue;
    busy.add(message.dst);
    const arrival = isAccepted(message, frame.servers[message.dst]) && conflictOf(message, frame);
    if (arrival) return arrival;
  }
  return undefined;
}

/**
 * Return what a step deleted from a log. Entries that a crash loses, or that a matching snapshot replaces, do not count.
 * @param {Frame} before
 * @param {Frame} frame
 * @returns {Deletion | undefined}
 */
export function deletionBetween(before, frame) {
  for (const [server, now] of Object.entries(frame.servers)) {
    const old = before.servers[server];
    if (!old || old.log === now.log || old.crashed || now.crashed) continue;
    const uncompacted = integersBetween(Math.max(old.first_index, now.first_index), old.last_index);
    const deleted = uncompacted.filter((index) => old.log[index] && !isSameEntry(old.log[index], now.log[index]));
    const index = mostTelling(deleted, old);
    if (index) {
      const count = deleted.length + countLostToSnapshot(old, now);
      return { server, index, entry: old.log[index], count, isReplaced: index <= now.last_index };
    }
  }
  return undefined;
}

/**
 * At a disaster, return the first index at which one log has a committed order and another has something else, or 0.
 * @param {Frame} frame
 */
export function disputedIndex({ disaster, servers }) {
  if (!disaster) return 0;
  const all = Object.values(servers);
  const disputed = all.flatMap((server) => {
    const committed = integersBetween(server.first_index, knownCommitIndex(server));
    const orders = committed.filter((index) => server.log[index]?.customer);
    const isDisputed = (/** @type {number} */ index) => {
      return all.some(({ log }) => log[index] && contentOf(log[index]) !== contentOf(server.log[index]));
    };
    return orders.find(isDisputed) ?? [];
  });
  return disputed.length ? Math.min(...disputed) : 0;
}

/**
 * Count the entries that a server deleted because a new snapshot ends with another entry than its own.
 * @param {Server} old
 * @param {Server} now
 */
function countLostToSnapshot(old, { snapshot }) {
  const ownEntry = snapshot && old.log[snapshot.index];
  return ownEntry && ownEntry.term !== snapshot.term ? snapshot.index - old.first_index + 1 : 0;
}

/**
 * Does a message with entries pass the receiver's check of its term, and the consistency check?
 * @param {Message} message
 * @param {Server | undefined} receiver
 */
function isAccepted({ cargo, term, fields, reply }, receiver) {
  if (!cargo || reply || !receiver || term < receiver.term) return false;
  const previousIndex = cargo.first_index - 1;
  if (previousIndex === 0) return true;
  const { log, snapshot } = receiver;
  if (snapshot && previousIndex < snapshot.index) return true; // what a snapshot covers is committed, so it matches
  const ownTerm = previousIndex === snapshot?.index ? snapshot.term : log[previousIndex]?.term;
  return ownTerm === Number(fields.prev_log_term);
}

/**
 * @param {Message} message
 * @param {Frame} frame
 * @returns {Arrival | undefined}
 */
function conflictOf({ cargo, term, src: sender, dst: receiver }, { servers }) {
  if (!cargo) return undefined;
  // The cargo names only one entry. The sender's log has the others, as long as it is in the same term.
  const sendersLog = servers[sender]?.term === term ? servers[sender].log : {};
  /** @param {number} index */
  const carriedAt = (index) => (index === cargo.main_index ? cargo.main : sendersLog[index]);
  const { log } = servers[receiver];
  const carried = integersBetween(cargo.first_index, cargo.first_index + cargo.count - 1);
  const conflicts = carried.filter((index) =>
    log[index] && carriedAt(index) && !isSameEntry(log[index], carriedAt(index))
  );
  const index = mostTelling(conflicts, servers[receiver]);
  return index ? { sender, receiver, index, entry: carriedAt(index) } : undefined;
}

/**
 * Choose which of a server's entries to draw. Losing a no-op harms nobody, so prefer any other entry.
 * @param {number[]} indices
 * @param {Server} server
 * @returns {number | undefined}
 */
function mostTelling(indices, { log }) {
  return indices.find((index) => log[index].kind !== "no-op") ?? indices[0];
}
