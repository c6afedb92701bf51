/** Read from a frame which server leads, which servers are members, and what is going to happen. */

import { clamp } from "../common/numbers.js";

/**
 * A configuration as Python prints it, such as "{S1, S2} and {S3}, learners {S4}". The groups are the old voters, the
 * voters and the learners.
 */
const CONFIGURATION = /^(?:\{([^{}]*)\} and )?\{([^{}]*)\}(?:, learners \{([^{}]*)\})?$/;

/**
 * The frame on screen before the first step.
 * @type {Frame}
 */
export const EMPTY_FRAME = {
  time_us: 0,
  servers: {},
  messages: {},
  cuts: {},
  quorum: { voters: [], old: [], learners: [] },
  invariants: {},
  next: "",
};

/**
 * Return the key of a one-way link in a frame's `cuts` and `latencies`.
 * @param {string} src
 * @param {string} dst
 */
export function linkKey(src, dst) {
  return `${src}>${dst}`;
}

/**
 * Is the link from one server to another cut? The other direction may still work.
 * @param {Frame} frame
 * @param {string} src
 * @param {string} dst
 */
export function isCut(frame, src, dst) {
  return Boolean(frame.cuts[linkKey(src, dst)]);
}

/**
 * Is this server a candidate or a pre-candidate?
 * @param {Server} server
 */
export function isCampaigning(server) {
  return !server.crashed && (server.role === "candidate" || server.role === "precandidate");
}

/**
 * Return the id of the running leader or primary with the highest term, or "" if there is none.
 * @param {Frame} frame
 */
export function leaderOf({ servers }) {
  const leaders = Object.keys(servers).filter((id) =>
    ["leader", "primary"].includes(servers[id].role) && !servers[id].crashed
  );
  leaders.sort((a, b) => servers[b].term - servers[a].term);
  return leaders[0] ?? "";
}

/**
 * Return a server's role in words, as the server itself sees it.
 * @param {Frame} frame
 * @param {string} id
 */
export function roleWords(frame, id) {
  const server = frame.servers[id];
  if (!server) return "";
  if (server.crashed) return "crashed";
  if (server.unknown?.includes("role")) return "role unknown";
  const isPaused = server.can?.wake === ""; // only a paused server can wake up
  if (isPaused) return `paused ${server.role}`;
  return server.role === "precandidate" ? "pre-candidate" : server.role;
}

/**
 * Return the fraction of its timer that a server has left, from 0 to 1.
 * @param {Server} server
 * @param {number} timeUs
 */
export function timerLeft(server, timeUs) {
  const { kind, from_us, due_us } = server.timer;
  if (!kind || server.crashed || due_us <= from_us) return 0;
  return clamp((due_us - timeUs) / (due_us - from_us), 0, 1);
}

/**
 * Return the last index that a server knows to be committed. A crashed server is drawn as it was before, since its crash
 * undoes no commit.
 * @param {Server} server
 */
export function knownCommitIndex({ crashed, commit_index, commit_index_before_crash = 0 }) {
  return crashed ? Math.max(commit_index, commit_index_before_crash) : commit_index;
}

/**
 * Return the events that happen by themselves, soonest first. Messages that are held come last.
 * @param {Frame} frame
 * @returns {DueEvent[]}
 */
export function dueEvents(frame) {
  /** @type {DueEvent[]} */
  const events = [];
  for (const [id, message] of Object.entries(frame.messages)) {
    const dueUs = message.held ? Infinity : message.due_us;
    events.push({ key: id, subject: { kind: "message", id }, dueUs, message });
  }
  for (const [id, server] of Object.entries(frame.servers)) {
    for (const [verb, dueUs] of Object.entries(server.due)) {
      events.push({ key: `${id} ${verb}`, subject: { kind: "server", id }, dueUs, verb });
    }
  }
  // Sorting is stable, so a message stays before a timer that is due at the same time.
  // The test for equality is for two held messages: Infinity - Infinity is not a number.
  return events.sort((a, b) => (a.dueUs === b.dueUs ? 0 : a.dueUs - b.dueUs));
}

/**
 * Read a configuration as Python prints it.
 * @param {string} text
 * @returns {Configuration | undefined} undefined for any other text
 */
export function parseConfiguration(text) {
  const match = CONFIGURATION.exec(text);
  if (!match) return undefined;
  const [, old, voters, learners] = match;
  return { old: splitNames(old), voters: splitNames(voters), learners: splitNames(learners) };
}

/** @param {string} [names] such as "S1, S2" */
function splitNames(names = "") {
  return names.split(", ").filter(Boolean);
}

/**
 * Return the configuration that a server uses: the latest one in its log, committed or not.
 * @param {Frame} frame
 * @param {string} id
 */
export function configurationOf(frame, id) {
  return parseConfiguration(frame.servers[id]?.configuration ?? "") ?? frame.quorum;
}

/**
 * Does a decision need two majorities, one of the old voters and one of the new ones?
 * @param {Configuration} configuration
 */
export function isJoint(configuration) {
  return configuration.old.length > 0;
}

/**
 * Return a server's membership in words, or "" for a normal voter. A server that is a voter in its own configuration acts
 * as one, so that configuration counts. For the others, the cluster's does.
 * @param {Frame} frame
 * @param {string} id
 */
export function membershipWords(frame, id) {
  const own = configurationOf(frame, id);
  const actsAsVoter = own.voters.includes(id) && !isJoint(frame.quorum);
  const configuration = isJoint(own) || actsAsVoter ? own : frame.quorum;
  const { voters, old, learners } = configuration;
  if (old.includes(id)) return voters.includes(id) ? "old + new" : "old"; // it votes, even if it will be a learner
  if (learners.includes(id)) return "learner";
  if (voters.includes(id)) return isJoint(configuration) ? "new" : "";
  const areMembersKnown = voters.length > 0 || old.length > 0;
  return areMembersKnown ? "not a member" : "";
}
