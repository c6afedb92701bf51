/**
 * Count how close each decision is to its quorum: the votes of an election, and the copies of a leader's newest
 * entry. The counts of clients come from Python.
 */

import { majorityOf } from "../common/numbers.js";
import { counted } from "../common/words.js";
import { configurationOf, isCampaigning, isJoint } from "./cluster.js";
import { isVote } from "./entries.js";

/** @type {Record<Tally["unit"], string>} */
const PLURALS = { vote: "votes", "pre-vote": "pre-votes", copy: "copies" };

/**
 * Return what a server needs a majority for: a candidate for its votes, and a leader for its newest entry until every
 * member has it.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Tally | undefined}
 */
export function tallyOf(frame, id) {
  const server = frame.servers[id];
  if (!server || server.crashed) return undefined;
  if (isCampaigning(server)) return server.unknown?.includes("votes") ? undefined : campaignTally(frame, id);
  if (server.role !== "leader" || !Object.keys(server.progress).length) return undefined;
  // Copies of an entry from an earlier term do not commit it (§5.4.2), so they are not worth counting.
  if (server.log[server.last_index]?.term !== server.term) return undefined;
  return copyTally(frame, id);
}

/**
 * Is it known that the servers which count are a quorum?
 * @param {Count} count
 */
export function isQuorum({ have, need, is_quorum = false }) {
  return need === undefined ? is_quorum : have >= need;
}

/**
 * Describe a tally in words: "2 votes of 5, 3 needed; so far S1, S3".
 * @param {Tally} tally
 */
export function tallyWords(tally) {
  const words = tally.counts.map((count) => countWords(count, tally)).join("; ");
  const subjectIsObvious = tally.about.endsWith("votes");
  return subjectIsObvious ? words : `${tally.about}: ${words}`;
}

/**
 * @param {Count} count
 * @param {Tally} tally
 */
function countWords({ name, members, have, need }, { unit, anonymous }) {
  let words = `${counted(have, unit, PLURALS[unit])} of ${members.length}`;
  if (need !== undefined) words += `, ${need} needed`;
  if (name) words = `${name} members: ${words}`;
  const supporters = members.filter((member) => member.counts).map(({ id }) => id);
  if (supporters.length && !anonymous) words += `; so far ${supporters.join(", ")}`;
  return words;
}

/**
 * @param {Frame} frame
 * @param {string} id of a candidate or pre-candidate
 * @returns {Tally}
 */
function campaignTally(frame, id) {
  const { role, votes } = frame.servers[id];
  const unit = role === "candidate" ? "vote" : "pre-vote";
  const counts = countQuorums(frame, id, "elect", (voter) => Object.hasOwn(votes, voter));
  return { about: PLURALS[unit], unit, counts };
}

/**
 * Return the votes that elected a leader, as long as no follower has confirmed anything to it. A leader does not keep
 * its votes, so we work them out from the voters.
 * @param {Frame} frame
 * @param {string} id of a leader
 * @returns {Tally | undefined}
 */
export function victoryTally(frame, id) {
  const { log, last_index, progress, term } = frame.servers[id];
  const isNewlyElected = log[last_index]?.kind === "no-op" &&
    Object.values(progress).every((peer) => !peer.match_index);
  if (!isNewlyElected) return undefined;
  // A leader of Paxos shows the command that it proposes again, which matters more than its votes.
  if (Object.values(log).some((entry) => entry.kind === "command" && entry.identity && entry.term === term)) {
    return undefined;
  }

  const replies = Object.values(frame.messages).filter((message) => isVote(message) && message.dst === id);
  const stillInFlight = new Set(replies.map(({ src }) => src));
  const counts = countQuorums(frame, id, "elect", (voter) => {
    const server = frame.servers[voter];
    return server?.voted_for === id && server.term === term && !stillInFlight.has(voter);
  });
  const showsQuorum = counts.every(isQuorum);
  if (!showsQuorum) return undefined; // voters may have moved on to a later term since
  return { about: "votes", unit: "vote", counts: counts.map(withoutSurplus), anonymous: true };
}

/**
 * Return the votes of a leader whose term has a second leader, whether or not they are a majority.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Tally | undefined}
 */
export function disputedVictoryTally(frame, id) {
  const { role, term } = frame.servers[id];
  const servers = Object.values(frame.servers);
  const leaders = servers.filter((server) => server.role === "leader" && server.term === term);
  const areVotesKnown = servers.every((server) => server.term <= term && !server.unknown?.includes("voted_for"));
  if (role !== "leader" || leaders.length < 2 || !areVotesKnown) return undefined;
  const counts = countQuorums(frame, id, "elect", (voter) => {
    return frame.servers[voter]?.voted_for === id && frame.servers[voter].term === term;
  });
  return { about: "votes", unit: "vote", counts };
}

/**
 * Leave out the votes that arrived after the majority, because a leader ignores them. We do not know which ones they
 * were.
 * @param {Count} count
 * @returns {Count}
 */
function withoutSurplus(count) {
  // `countQuorum` lists the supporters first, so the first `need` members are a quorum of supporters.
  const { have, need = have } = count;
  const members = count.members.map(({ id, counts }, position) => ({ id, counts: counts && position < need }));
  return { ...count, members, have: Math.min(have, need) };
}

/**
 * Count the copies of a leader's newest entry, unless every member has it.
 * @param {Frame} frame
 * @param {string} id of a leader
 * @returns {Tally | undefined}
 */
function copyTally(frame, id) {
  const { last_index, durable_index, progress } = frame.servers[id];
  const counts = countQuorums(frame, id, "commit", (voter) => {
    if (voter === id) return (durable_index ?? last_index) >= last_index;
    return (progress[voter]?.match_index ?? 0) >= last_index;
  });
  const isEverywhere = counts.every(({ have, members }) => have === members.length);
  return isEverywhere ? undefined : { about: `entry ${last_index}`, unit: "copy", counts };
}

/**
 * Count each quorum that a server needs for a decision.
 * @param {Frame} frame
 * @param {string} id
 * @param {"elect" | "commit"} decision
 * @param {(id: string) => boolean} supports
 * @returns {Count[]}
 */
function countQuorums(frame, id, decision, supports) {
  const configuration = configurationOf(frame, id);
  const { old, voters } = configuration;
  const counts = isJoint(configuration)
    ? [countQuorum("old", old, supports), countQuorum("new", voters, supports)]
    : [countQuorum("", voters, supports, frame.relative?.[decision])];
  return frame.has_own_quorums ? counts.map((count) => ({ ...count, need: undefined })) : counts;
}

/**
 * @param {string} name
 * @param {string[]} voters
 * @param {(id: string) => boolean} supports
 * @param {number} [need] a majority, unless the servers have flexible quorums
 * @returns {Count}
 */
function countQuorum(name, voters, supports, need = majorityOf(voters)) {
  const supporters = voters.filter(supports).map((id) => ({ id, counts: true }));
  const others = voters.filter((id) => !supports(id)).map((id) => ({ id, counts: false }));
  return { name, members: [...supporters, ...others], have: supporters.length, need };
}
