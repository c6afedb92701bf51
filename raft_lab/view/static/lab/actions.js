/** The actions on servers, messages and links: their names, and whether they are possible now. */

import { configurationOf, isCut, leaderOf, linkKey } from "../run/cluster.js";
import { hasOnlyBackup } from "../cluster_picture/layout.js";

/**
 * The names of actions that are not those of their verbs.
 * @type {Record<string, string>}
 */
const VERB_NAMES = {
  timeout: "Election timeout",
  wipe: "Restart with an empty disk",
  wake: "Wake up",
  write_disk: "Finish disk write",
};
/** A backup takes over without an election. */
const TIMEOUT_OF_BACKUP = "Let its stopwatch run out";
/**
 * What happens when a timer runs out, by the verb of that action.
 * @type {Record<string, (server: string) => string>}
 */
const TIMER_WORDS = {
  timeout: (server) => `${server}'s election timer runs out`,
  heartbeat: (server) => `${server} sends heartbeats`,
  silence: (server) => `${server} listens to candidates again`,
  check_quorum: (server) => `${server} checks whether it still has a majority`,
  write_disk: (server) => `${server} finishes writing to its disk`,
};
/** The ways of reading, with the names of their actions. */
const READ_NAMES = { "read-index": "Read", lease: "Read by lease", local: "Read locally" };
const DELAYS_MS = [20, 200];
const USUAL_LATENCY = 0; // stands for "no latency is set"
const LATENCIES_MS = [50, 100, 400, USUAL_LATENCY];

/**
 * Return all actions on a server, message or link. Those that are impossible now have a `refusal`.
 * @param {Session} session
 * @param {Subject} subject
 * @param {string} command what "Propose" sends
 * @returns {Action[]}
 */
export function actionsFor(session, subject, command) {
  const actions = actionsIn(session.frame, subject, command);
  if (!session.isReadOnly) return actions;
  return actions.map((action) => ({ ...action, refusal: session.readOnlyReason }));
}

/**
 * Describe what happens when a timer of a server runs out.
 * @param {string} verb
 * @param {string} server
 */
export function timerWords(verb, server) {
  return TIMER_WORDS[verb]?.(server) ?? `${server}: ${verbName(verb)}`;
}

/**
 * @param {Frame} frame
 * @param {Subject} subject
 * @param {string} command
 */
function actionsIn(frame, subject, command) {
  switch (subject.kind) {
    case "server":
      return serverActions(frame, subject.id, command);
    case "message":
      return messageActions(frame, subject.id);
    case "link":
      return [...cutActions(frame, subject.a, subject.b), ...latencyActions(frame, subject.a, subject.b)];
    case "client":
      return []; // a customer's orders come from `OrderForm`
  }
}

/**
 * Return "Check quorum" for "check_quorum".
 * @param {string} verb
 */
function verbName(verb) {
  return VERB_NAMES[verb] ?? verb.charAt(0).toUpperCase() + verb.slice(1).replaceAll("_", " ");
}

/**
 * Return an action that needs a single call.
 * @param {string} verb
 * @param {unknown[]} args
 * @param {{name?: string, refusal?: string}} [details]
 * @returns {Action}
 */
function simpleAction(verb, args, { name = verbName(verb), refusal = "" } = {}) {
  return { verb, name, refusal, calls: [{ verb, args }] };
}

// Servers

/**
 * @param {Frame} frame
 * @param {string} id
 * @param {string} command
 * @returns {Action[]}
 */
function serverActions(frame, id, command) {
  const server = frame.servers[id];
  const ownActions = serverVerbs(server).map((verb) => {
    const args = verb === "propose" ? [id, command] : [id];
    const name = verb === "timeout" && hasOnlyBackup(frame) ? TIMEOUT_OF_BACKUP : verbName(verb);
    return simpleAction(verb, args, { name, refusal: server.can[verb] });
  });
  const requests = [...readActions(server, id), ...transferActions(frame, id), ...membershipActions(frame, id)];
  return [...ownActions, ...lossActions(frame, id), ...requests];
}

/**
 * Offer to lose the messages that a crashed server still has in flight.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Action[]}
 */
function lossActions({ servers, messages }, id) {
  const sent = Object.keys(messages).filter((key) => messages[key].src === id && !messages[key].can.drop);
  if (!servers[id].crashed || sent.length === 0) return [];
  const calls = sent.map((key) => ({ verb: "drop", args: [key] }));
  return [{ verb: "drop", name: "Drop its messages", refusal: "", calls }];
}

/**
 * Return the verbs that a server supports, the most common first. Only one of "crash" and "restart" is included, and
 * reads are left out.
 * @param {Server} server
 */
function serverVerbs({ can }) {
  const canRestart = can.restart === ""; // `can` has the reason why an action is impossible, or ""
  const common = ["timeout", "heartbeat", "propose", canRestart ? "restart" : "crash"];
  const notAmongOthers = [...common, "crash", "restart", "read"];
  const others = Object.keys(can).filter((verb) => !notAmongOthers.includes(verb));
  return [...common.filter((verb) => verb in can), ...others];
}

/**
 * @param {Server} server
 * @param {string} id
 * @returns {Action[]}
 */
function readActions({ can }, id) {
  if (!("read" in can)) return [];
  return Object.entries(READ_NAMES).map(([how, name]) => simpleAction("read", [id, how], { name, refusal: can.read }));
}

/**
 * Return the request to the leader to hand over to this server, in a list that is empty if a transfer makes no sense.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Action[]}
 */
function transferActions(frame, id) {
  const leader = leaderOf(frame);
  const { crashed, role } = frame.servers[id];
  if (runsPrograms(frame) || !leader) return [];
  const couldTakeOver = !crashed && role !== "leader";
  if (!couldTakeOver) return [];
  const refusal = membershipOf(frame, id) === "voter" ? "" : `${id} is not a voting member.`;
  return [simpleAction("transfer_leadership", [leader, id], { name: "Make leader (transfer)", refusal })];
}

/**
 * Are the servers programs of their own? Those support only a part of what our servers do.
 * @param {Frame} frame
 */
function runsPrograms(frame) {
  return Boolean(frame.lacks);
}

// Members

/**
 * Return what a server is in the leader's configuration.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Membership}
 */
export function membershipOf(frame, id) {
  const { voters, learners } = configurationOf(frame, leaderOf(frame));
  if (voters.includes(id)) return "voter";
  return learners.includes(id) ? "learner" : "out";
}

/**
 * Do these servers support changes of their membership? Raft's relatives keep their members.
 * @param {Frame} frame
 */
export function canReconfigure(frame) {
  return !frame.relative && !frame.lacks?.includes("reconfigure");
}

/**
 * Return the request to the leader to change the membership of some servers.
 * @param {Frame} frame
 * @param {Map<string, Membership>} changes by server
 * @param {string} [name]
 * @returns {Action}
 */
export function reconfigureAction(frame, changes, name) {
  const voters = [];
  const learners = [];
  for (const id of Object.keys(frame.servers)) {
    const membership = changes.get(id) ?? membershipOf(frame, id);
    if (membership === "voter") voters.push(id);
    if (membership === "learner") learners.push(id);
  }
  const refusal = voters.length ? "" : "A cluster needs at least one voting member.";
  return simpleAction("reconfigure", [leaderOf(frame), voters, learners], { name, refusal });
}

/**
 * Return the requests to the leader to add, promote or remove a server.
 * @param {Frame} frame
 * @param {string} id
 * @returns {Action[]}
 */
function membershipActions(frame, id) {
  if (!leaderOf(frame) || !canReconfigure(frame)) return [];
  /**
   * @param {Membership} membership
   * @param {string} name
   */
  const changeTo = (membership, name) => reconfigureAction(frame, new Map([[id, membership]]), name);
  switch (membershipOf(frame, id)) {
    case "out":
      return [runsPrograms(frame) ? changeTo("voter", "Add to the cluster") : changeTo("learner", "Add as learner")];
    case "learner":
      return [changeTo("voter", "Make voting member"), changeTo("out", "Remove from the cluster")];
    case "voter":
      return [changeTo("out", "Remove from the cluster")];
  }
}

// Messages and links

/**
 * @param {Frame} frame
 * @param {string} id
 * @returns {Action[]}
 */
function messageActions(frame, id) {
  const { can, held } = frame.messages[id];
  const verbs = ["deliver", "drop", "duplicate", held ? "release" : "hold"];
  return [
    ...verbs.map((verb) => simpleAction(verb, [id], { refusal: can[verb] })),
    ...DELAYS_MS.map((ms) => simpleAction("delay", [id, ms], { name: `Delay by ${ms} ms`, refusal: can.delay })),
  ];
}

/**
 * Return the actions that cut or mend a link: first for each direction, and then for both.
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 * @returns {Action[]}
 */
function cutActions(frame, a, b) {
  const oneWay = [[a, b], [b, a]].map(([src, dst]) => {
    const verb = isCut(frame, src, dst) ? "mend" : "cut";
    return simpleAction(verb, [src, dst], { name: `${verbName(verb)} ${src} → ${dst}` });
  });
  const calls = oneWay.flatMap((action) => action.calls);
  const cuts = calls.filter(({ verb }) => verb === "cut");
  const mends = calls.filter(({ verb }) => verb === "mend");
  return [
    ...oneWay,
    {
      verb: "cut",
      name: "Cut both ways",
      refusal: cuts.length ? "" : "The link is already cut both ways.",
      calls: cuts,
    },
    { verb: "mend", name: "Mend both ways", refusal: mends.length ? "" : "The link is not cut.", calls: mends },
  ];
}

/**
 * Offer each latency that the link does not already have in both directions.
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 * @returns {Action[]}
 */
function latencyActions({ latencies = {} }, a, b) {
  const there = latencies[linkKey(a, b)] ?? USUAL_LATENCY;
  const back = latencies[linkKey(b, a)] ?? USUAL_LATENCY;
  return LATENCIES_MS.filter((ms) => ms !== there || ms !== back).map((ms) => {
    const name = ms === USUAL_LATENCY ? "Usual latency" : `Latency ${ms} ms`;
    return simpleAction("set_latency", [a, b, ms], { name });
  });
}
