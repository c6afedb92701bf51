/** The state of each election, voter by voter: the replies that a candidate has, and the messages still in flight. */

import { configurationOf, isCampaigning } from "./cluster.js";
import { NO_STEP } from "./tape.js";

/** @type {Record<Ballot, string>} */
export const BALLOT_WORDS = {
  granted: "vote granted",
  refused: "vote refused",
  reply: "its reply is in flight",
  asked: "asked, but has not answered yet",
  nothing: "no message to or from it is in flight",
};

/**
 * Return the ballots of all candidates and pre-candidates at a step.
 * @param {Tape} tape
 * @param {number} stepId
 * @returns {Ballots}
 */
export function ballotsAt(tape, stepId) {
  /** @type {Ballots} */
  const ballots = {};
  for (const [id, server] of Object.entries(tape.frame(stepId).servers)) {
    if (isCampaigning(server)) ballots[id] = ballotsOf(tape, stepId, id);
  }
  return ballots;
}

/**
 * Return the ballots of one candidate, by voter.
 * @param {Tape} tape
 * @param {number} stepId
 * @param {string} candidate
 */
function ballotsOf(tape, stepId, candidate) {
  const frame = tape.frame(stepId);
  const { voters, old } = configurationOf(frame, candidate);
  const refusers = refusersOf(tape, stepId, candidate);
  /** @type {Record<string, Ballot>} */
  const ballots = {};
  for (const voter of new Set([...old, ...voters])) {
    if (voter === candidate) continue;
    if (frame.servers[candidate].votes[voter]) ballots[voter] = "granted";
    else if (refusers.has(voter)) ballots[voter] = "refused";
    else ballots[voter] = pendingBallot(frame, candidate, voter);
  }
  return ballots;
}

/**
 * Return the ballot of a voter whose answer the candidate has not received.
 * @param {Frame} frame
 * @param {string} candidate
 * @param {string} voter
 * @returns {Ballot}
 */
function pendingBallot(frame, candidate, voter) {
  const request = frame.servers[candidate].role === "candidate" ? "RequestVote" : "PreVote";
  if (isInFlight(frame, `${request}Reply`, voter, candidate)) return "reply";
  if (isInFlight(frame, request, candidate, voter)) return "asked";
  return "nothing";
}

/**
 * @param {Frame} frame
 * @param {string} kind
 * @param {string} src
 * @param {string} dst
 */
function isInFlight(frame, kind, src, dst) {
  return Object.values(frame.messages).some((message) =>
    message.kind === kind && message.src === src && message.dst === dst
  );
}

/**
 * Return the servers that refused to vote for a candidate. Servers do not store refusals, so search the tape back to
 * the start of its campaign.
 * @param {Tape} tape
 * @param {number} stepId
 * @param {string} candidate
 * @returns {Set<string>}
 */
function refusersOf(tape, stepId, candidate) {
  const refusers = new Set();
  for (const step of campaignSteps(tape, stepId, candidate)) {
    if (step.verb !== "deliver" || step.actor !== candidate) continue;
    const message = tape.frame(step.parent).messages[step.message];
    if (message?.kind.endsWith("VoteReply") && !message.ok) refusers.add(message.src);
  }
  return refusers;
}

/**
 * Return the steps since a candidate got its current role and term, newest first. Leave out the tape's first step,
 * which has no frame before it.
 * @param {Tape} tape
 * @param {number} stepId
 * @param {string} candidate
 * @returns {Step[]}
 */
function campaignSteps(tape, stepId, candidate) {
  const { role, term } = tape.frame(stepId).servers[candidate];
  const steps = [];
  let step = tape.step(stepId);
  while (step.parent !== NO_STEP) {
    const earlier = tape.frame(step.id).servers[candidate];
    const isSameCampaign = earlier?.role === role && earlier.term === term;
    if (!isSameCampaign) break;
    steps.push(step);
    step = tape.step(step.parent);
  }
  return steps;
}
