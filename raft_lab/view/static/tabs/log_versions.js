/**
 * Find the differences between logs that their terms do not show. Raft never has two entries with the same index and
 * term, but a broken Raft does, and piles of entries can hide other terms between their ends.
 */

import { integersBetween } from "../common/numbers.js";
import { contentOf } from "../run/entries.js";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

/**
 * Return the first index at which two logs have different entries of the same term, or 0.
 * @param {Server[]} servers
 */
export function firstClash(servers) {
  const first = Math.min(...servers.map((server) => server.first_index));
  const last = Math.max(...servers.map((server) => server.last_index));
  const clashesAt = (/** @type {number} */ index) => {
    const entries = servers.map(({ log }) => log[index]).filter(Boolean);
    return entries.some((one) => entries.some((other) => differsInOneTerm(one, other)));
  };
  return integersBetween(first, last).find(clashesAt) ?? 0;
}

/**
 * Return a letter for each server's version of some entries, if two versions begin and end with the same terms.
 * @param {Server[]} servers
 * @param {{first: number, last: number}} range
 */
export function versionsOfEntries(servers, { first, last }) {
  const holders = servers.filter(({ log }) => log[first] && log[last]);
  const indices = integersBetween(first, last);
  return versionsOf(
    holders,
    ({ log }) => `${log[first].term} ${log[last].term}`,
    ({ log }) => indices.map((index) => log[index] && contentOf(log[index])).join("\n"),
  );
}

/**
 * Return a letter for each server's snapshot, if two that end at the same index differ.
 * @param {Server[]} servers
 */
export function versionsOfSnapshots(servers) {
  const holders = servers.filter(({ snapshot }) => snapshot?.index);
  return versionsOf(holders, ({ snapshot }) => `${snapshot?.index}`, ({ snapshot }) => JSON.stringify(snapshot));
}

/**
 * @param {Server[]} servers
 * @param {(server: Server) => string} lookOf what the smallest slip shows
 * @param {(server: Server) => string} wholeOf
 * @returns {Map<Server, string>} only for the servers whose slip looks like a different one
 */
function versionsOf(servers, lookOf, wholeOf) {
  const slips = servers.map((server) => ({ server, look: lookOf(server), whole: wholeOf(server) }));
  const mistakable = slips.filter((one) => slips.some(({ look, whole }) => look === one.look && whole !== one.whole));
  const versions = [...new Set(mistakable.map(({ whole }) => whole))];
  return new Map(mistakable.map(({ server, whole }) => [server, LETTERS[versions.indexOf(whole)] ?? "?"]));
}

/**
 * @param {Entry} one
 * @param {Entry} other
 */
function differsInOneTerm(one, other) {
  return one !== other && one.term === other.term && contentOf(one) !== contentOf(other);
}
