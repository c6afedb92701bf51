/** The kinds of predictions: which answers users can choose, and which of them turn out to be right. */

import { listed } from "../common/words.js";
import { leaderOf } from "../run/cluster.js";

/**
 * An answer that users can choose.
 * @typedef {{key: string, words: string}} Choice
 */
/**
 * The frames at the question, before a later step, and after that step.
 * @typedef {{atQuestion: Frame, before: Frame, after: Frame}} Frames
 */

/**
 * For each kind of question, a function that returns the outcome if a step decides it.
 * @type {Record<PredictionQuestion["kind"], (frames: Frames, question: PredictionQuestion) => Outcome | undefined>}
 */
const JUDGES = { winner: judgeWinner, commit: judgeCommit, overwritten: judgeOverwritten };

/**
 * Is a notebook's question a prediction?
 * @param {{kind: string} | undefined} question
 * @returns {question is PredictionQuestion}
 */
export function isPrediction(question) {
  return question ? question.kind in JUDGES : false;
}

/**
 * Return the key of the answer that names a log entry.
 * @param {string | null | undefined} server
 * @param {string | number} index
 */
export function entryKey(server, index) {
  return `${server} ${index}`;
}

/**
 * @param {PredictionQuestion} question
 * @param {Frame} frame
 * @returns {Choice[]}
 */
export function choicesOf(question, frame) {
  switch (question.kind) {
    case "winner":
      return Object.keys(frame.servers).map((id) => ({ key: id, words: id }));
    case "commit":
      return [{ key: "yes", words: "Yes" }, { key: "no", words: "No" }];
    case "overwritten":
      return entriesAtRisk(frame);
  }
}

/**
 * Find the outcome among the steps from the question to this one.
 * @param {PredictionQuestion} question
 * @param {Tape} tape
 * @param {number} stepId
 * @returns {Outcome | undefined} undefined while it is open
 */
export function outcomeOf(question, tape, stepId) {
  const path = tape.path(stepId);
  if (!path.includes(question.at)) return undefined;
  const judge = JUDGES[question.kind];
  const atQuestion = tape.frame(question.at);
  const stepsAfterQuestion = path.slice(tape.depth(question.at) + 1);
  for (const id of stepsAfterQuestion) {
    const outcome = judge({ atQuestion, before: tape.frame(tape.step(id).parent), after: tape.frame(id) }, question);
    if (outcome) return outcome;
  }
  return undefined;
}

/**
 * Return the uncommitted entries of all servers but the leader.
 * @param {Frame} frame
 * @returns {Choice[]}
 */
function entriesAtRisk(frame) {
  const choices = [];
  for (const [id, { log, commit_index }] of Object.entries(frame.servers)) {
    if (id === leaderOf(frame)) continue;
    for (const [index, { text }] of Object.entries(log)) {
      if (Number(index) > commit_index) choices.push({ key: entryKey(id, index), words: `${id}: ${index} (${text})` });
    }
  }
  return choices;
}

/**
 * Who becomes leader? The first server that does decides it.
 * @param {Frames} frames
 */
function judgeWinner({ before, after }) {
  const winner = Object.keys(after.servers).find((id) =>
    after.servers[id].role === "leader" && before.servers[id]?.role !== "leader"
  );
  if (!winner) return undefined;
  return { rightKeys: [winner], words: `${winner} became leader of term ${after.servers[winner].term}.` };
}

/**
 * Will an entry be committed? The first server that commits any entry at its index decides it.
 * @param {Frames} frames
 * @param {PredictionQuestion} question
 */
function judgeCommit({ after }, { index = 0, term }) {
  const committer = Object.values(after.servers).find(({ commit_index, log }) => commit_index >= index && log[index]);
  if (!committer) return undefined;
  const entry = committer.log[index];
  if (entry.term === term) return { rightKeys: ["yes"], words: `Entry ${index} is committed.` };
  const words = `Entry ${index} was replaced by “${entry.text}” of term ${entry.term}, which is now committed.`;
  return { rightKeys: ["no"], words };
}

/**
 * Which entries will be overwritten? That is decided when all running servers have the leader's log.
 * @param {Frames} frames
 */
function judgeOverwritten({ atQuestion, after }) {
  const leader = after.servers[leaderOf(after)];
  const running = Object.values(after.servers).filter((server) => !server.crashed);
  if (!leader || !running.every((server) => hasSameLog(server, leader))) return undefined;

  const rightKeys = [];
  const sentences = [];
  for (const [id, { log }] of Object.entries(atQuestion.servers)) {
    const lost = Object.keys(log).filter((index) => after.servers[id]?.log[index]?.term !== log[index].term);
    if (!lost.length) continue;
    rightKeys.push(...lost.map((index) => entryKey(id, index)));
    sentences.push(lost.length === 1 ? `${id} lost entry ${lost[0]}.` : `${id} lost entries ${listed(lost)}.`);
  }
  return { rightKeys, words: sentences.join(" ") || "Nothing was overwritten." };
}

/**
 * Do two logs have the same length, and the same term wherever both still have an entry?
 * @param {Server} server
 * @param {Server} other
 */
function hasSameLog(server, other) {
  if (server.last_index !== other.last_index) return false;
  const sharedIndices = Object.keys(server.log).filter((index) => other.log[index]);
  return sharedIndices.every((index) => server.log[index].term === other.log[index].term);
}
