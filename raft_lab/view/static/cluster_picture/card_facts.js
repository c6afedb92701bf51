/** What a server's card says. These are plain data, so that a card is described again only when they change. */

import { shortName, withNames } from "../common/short_names.js";
import { counted, listed } from "../common/words.js";
import {
  configurationOf,
  isCampaigning,
  isCut,
  isJoint,
  knownCommitIndex,
  leaderOf,
  membershipWords,
  roleWords,
} from "../run/cluster.js";
import { tallyOf, tallyWords, victoryTally } from "../run/tallies.js";
import { namesText } from "../tabs/short_configuration.js";

const MAX_NAMES_LISTED = 3;

/**
 * @typedef {object} CardFacts
 * @property {string} name
 * @property {number} term
 * @property {string} headNote the words at the right of its head, such as "term 2"
 * @property {"leader" | "candidate" | "pre-candidate" | "stopwatch" | "pause" | "plain" | ""} hat
 * @property {string} hatWords
 * @property {boolean} hasAwning
 * @property {boolean} hasTimerRing
 * @property {boolean} isCrashed
 * @property {boolean} isPaused
 * @property {boolean} hasVote
 * @property {string} region
 * @property {CardWindow} window
 * @property {string[]} notes for the line below the card, the most important first
 */

/**
 * What a card's window shows: votes, an entry, two tries of an order, a snapshot, its stopwatch, or a few words.
 * @typedef {{votes: Tally, refusers?: string[]} | {entry: Entry, isCommitted: boolean} | {words: string}
 *   | {tries: {entry: Entry, isCommitted: boolean}[]} | {snapshot: Snapshot} | {isWaitingForLeader: true}} CardWindow
 */

/**
 * @param {Moment} moment
 * @param {string} id
 * @returns {CardFacts}
 */
export function cardFactsOf({ frame, before, refusers, remarks, spells_out_lists = false, has_large_timers }, id) {
  const server = frame.servers[id];
  const role = roleWords(frame, id);
  const membership = membershipWords(frame, id);
  const hasVote = membership !== "learner" && membership !== "not a member";
  const showsMembershipInHat = !hasVote && role === "follower";
  const tally = tallyOf(frame, id);
  const hasJustWon = server.role === "leader" && before !== undefined && before.servers[id]?.role !== "leader";
  const campaign = isCampaigning(server) ? tally : undefined;
  const votes = hasJustWon && !server.crashed && !server.unknown ? victoryTally(frame, id) : campaign;
  const window = votes ? { votes, refusers: campaign && refusers[id] } : windowOf(frame, id);
  return {
    name: shortName(frame.servers, id),
    term: server.term,
    headNote: headNoteOf(server),
    hat: hatOf(server, role, "isWaitingForLeader" in window),
    hatWords: showsMembershipInHat ? membership : role,
    hasAwning: frame.shop !== undefined,
    hasTimerRing: Boolean(has_large_timers) && server.timer.kind === "election" && !server.crashed,
    isCrashed: server.crashed,
    isPaused: role.startsWith("paused"),
    hasVote,
    region: server.region ?? "",
    window,
    notes: [
      remarks?.[id] ?? "",
      diskNote(server),
      server.data ?? "",
      !hasVote && !showsMembershipInHat ? membership : "",
      voteNote(frame, id),
      hasVote ? listNote(frame, id, spells_out_lists) || outsiderNote(frame, id) : "",
      tally?.unit === "copy" ? confirmationNote(frame, server, tally) : "",
      membership === "old + new" && isJoint(frame.quorum) ? "counts in both" : "",
      readsNote(server),
      watchesNote(frame, id),
    ].filter(Boolean),
  };
}

/**
 * Describe a card for a screen reader.
 * @param {Frame} frame
 * @param {string} id
 * @param {CardFacts} facts
 */
export function spokenCard(frame, id, { term, window, notes, region }) {
  const tally = "votes" in window ? window.votes : tallyOf(frame, id);
  const membership = membershipWords(frame, id);
  const phrases = [
    withNames(frame.servers, id),
    roleWords(frame, id),
    term > 0 && `term ${term}`,
    membership,
    tally && tallyWords(tally),
  ];
  if ("entry" in window) phrases.push(`latest: ${spokenSlip(window)}`);
  if ("words" in window) phrases.push(window.words);
  if ("tries" in window) phrases.push(...window.tries.map(spokenSlip));
  if ("votes" in window && window.refusers?.length) phrases.push(`refused by ${listed(window.refusers)}`);
  if ("snapshot" in window) phrases.push(`snapshot with ${window.snapshot.contents?.[0]}`);
  return [...phrases, region, ...notes.filter((note) => note !== membership)].filter(Boolean).join(", ");
}

/** @param {{entry: Entry, isCommitted: boolean}} slip */
function spokenSlip({ entry, isCommitted }) {
  return `${entry.text}, ${isCommitted ? entry.outcome || "committed" : "pending"}`;
}

/** @param {Server} server */
function headNoteOf({ crashed, note, term }) {
  if (crashed) return "crashed";
  return note || (term > 0 ? `term ${term}` : "");
}

/**
 * @param {Server} server
 * @param {string} role in words
 * @param {boolean} isStopwatchInWindow
 * @returns {CardFacts["hat"]}
 */
function hatOf(server, role, isStopwatchInWindow) {
  if (role === "crashed" || role === "copy") return "";
  if (role.startsWith("paused")) return "pause";
  if (role === "leader" || role === "primary") return "leader";
  if (role === "candidate" || role === "pre-candidate") return role;
  return server.timer.kind && !isStopwatchInWindow ? "stopwatch" : "plain";
}

/**
 * Return the latest entry that says something: in the shop a command, and elsewhere anything but a committed no-op,
 * unless there is nothing else. If a snapshot has replaced all of a shop's orders, return the snapshot.
 * @param {Frame} frame
 * @param {string} id
 * @returns {CardWindow}
 */
function windowOf(frame, id) {
  const { shop, servers: { [id]: server } } = frame;
  if (server.unknown?.includes("log")) return { words: "log not recorded" };
  const { log, first_index, last_index, latest, snapshot, featured = [] } = server;
  const slips = featured.map((index) => ({ entry: log[index], isCommitted: index <= knownCommitIndex(server) }));
  if (slips.length > 0) return slips.length === 1 ? slips[0] : { tries: slips };
  for (let index = last_index; index >= first_index && log[index]; index -= 1) {
    const entry = log[index];
    const isCommitted = index <= knownCommitIndex(server);
    const saysSomething = entry.kind === "command" || (!shop && (entry.kind !== "no-op" || !isCommitted));
    if (saysSomething) return { entry, isCommitted };
  }
  if (shop && snapshot?.contents) return { snapshot };
  // A wrong handler can put entries into a snapshot before they are committed.
  if (latest) return { entry: latest, isCommitted: (snapshot?.index ?? 0) <= knownCommitIndex(server) };
  if (snapshot?.index) return { words: `snapshot to ${snapshot.index}` };
  const [key, value] = Object.entries(server.machine ?? {}).at(-1) ?? [];
  if (key) { // a copy on a tape that does not name its latest command
    const entry = { term: 0, kind: "command", text: `${key} = ${value}`, lines: [key, `= ${value}`] };
    return { entry, isCommitted: true };
  }
  // Once any server has an order, it matters more that this one has none.
  if (shop && isTimerRunningOut(frame, id) && !Object.values(frame.servers).some(hasOrders)) {
    return { isWaitingForLeader: true };
  }
  if (shop) return { words: "no orders" };
  const noOp = log[last_index];
  if (noOp) return { entry: noOp, isCommitted: last_index <= knownCommitIndex(server) };
  return { words: server.role === "copy" ? "no data" : "no command yet" };
}

/** @param {Server} server */
function hasOrders({ log, latest }) {
  return Boolean(latest) || Object.values(log).some(({ kind }) => kind === "command");
}

/**
 * Does a server wait for heartbeats that nobody can send it?
 * @param {Frame} frame
 * @param {string} id
 */
function isTimerRunningOut(frame, id) {
  const { role, timer, crashed } = frame.servers[id];
  if (!["follower", "backup"].includes(role) || !timer.kind || crashed) return false;
  return !Object.entries(frame.servers).some(([name, other]) => {
    return ["leader", "primary"].includes(other.role) && !other.crashed && !isCut(frame, name, id);
  });
}

/** @param {Server} server */
function diskNote({ crashed, waiting, durable_index, last_index }) {
  const hasUnwrittenEntries = (durable_index ?? last_index) < last_index;
  return !crashed && (waiting || hasUnwrittenEntries) ? "writes to disk" : "";
}

/**
 * Name a server's voters if servers disagree about them, and no joint configuration shows the two groups.
 * @param {Frame} frame
 * @param {string} id
 * @param {boolean} isSpelledOut
 */
function listNote(frame, id, isSpelledOut) {
  const known = Object.keys(frame.servers).filter((name) => !frame.servers[name].unknown);
  const lists = known.map((name) => configurationOf(frame, name)).filter(({ voters }) => voters.length > 0);
  const differ = new Set(lists.map(({ voters }) => voters.join())).size > 1;
  const { voters } = configurationOf(frame, id);
  if (!differ || lists.some(isJoint) || !known.includes(id) || voters.length === 0) return "";
  const namesEach = isSpelledOut && voters.length <= MAX_NAMES_LISTED;
  return `its list: ${namesEach ? voters.join(", ") : namesText(voters)}`;
}

/**
 * Say that the leader does not count a server's vote, although the server believes that it has one.
 * @param {Frame} frame
 * @param {string} id
 */
function outsiderNote(frame, id) {
  const leader = leaderOf(frame);
  if (!leader || frame.servers[id].role === "leader" || frame.servers[id].unknown) return "";
  const { voters, old } = configurationOf(frame, leader);
  const isLeftOut = voters.length > 0 && !voters.includes(id) && !old.includes(id);
  return isLeftOut ? `not on ${shortName(frame.servers, leader)}’s list` : "";
}

/**
 * Say whom a follower has voted for, as long as it knows no leader.
 * @param {Frame} frame
 * @param {string} id
 */
function voteNote({ servers }, id) {
  const server = servers[id];
  const { crashed, voted_for, leader_id, role } = server;
  const isUndecided = !crashed && !leader_id && role !== "leader" && !isCampaigning(server);
  return isUndecided && voted_for && voted_for !== id ? `voted for ${shortName(servers, voted_for)}` : "";
}

/**
 * Say how many servers have confirmed a leader's pending entry, unless a client's count is about that entry.
 * @param {Frame} frame
 * @param {Server} leader
 * @param {Tally} tally
 */
function confirmationNote({ clients = {}, shop }, { log, last_index, commit_index, term }, { counts }) {
  const isClients = Object.values(clients).some((client) => client.index === last_index && client.term === term);
  const isBesideThePoint = shop !== undefined && log[last_index].kind === "no-op";
  if (isClients || isBesideThePoint || commit_index >= last_index || counts.length > 1) return "";
  return `${counts[0].have} of ${counts[0].members.length} confirm entry ${last_index}`;
}

/** @param {Server} server */
function readsNote({ reads = {} }) {
  const count = Object.keys(reads).length;
  return count ? counted(count, "read") : "";
}

/**
 * @param {Frame} frame
 * @param {string} id
 */
function watchesNote({ store }, id) {
  const count = Object.values(store?.watches ?? {}).filter(({ member }) => member === id).length;
  return count ? counted(count, "watch", "watches") : "";
}
