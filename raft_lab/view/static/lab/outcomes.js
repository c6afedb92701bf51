/** The built-in predictions: which answers users can choose, and which of them turn out to be right. */

import { listed } from "../common/words.js";
import { leaderOf } from "../run/cluster.js";
import { isSameEntry } from "../run/entries.js";

/** The key of the answer that no entry is overwritten. */
export const NO_ENTRY = "none";

/** @typedef {import("../frame/question_state.js").Choice} Choice */
/**
 * How a question turned out.
 * @typedef {object} Verdict
 * @property {string[]} rightKeys
 * @property {string[]} [unknownKeys] the answers that the run neither proves nor refutes
 * @property {string} words what happened, or ""
 * @property {Focus} focus
 */
/**
 * The frames before and after a step, and all frames from the question up to that step.
 * @typedef {{before: Frame, after: Frame, sinceQuestion: Frame[]}} Frames
 */

/**
 * For each kind of question, a function that returns the outcome if a step decides it.
 * @type {Record<PredictionQuestion["kind"], (frames: Frames, question: PredictionQuestion) => Verdict | undefined>}
 */
const JUDGES = { winner: judgeWinner, commit: judgeCommit, overwritten: judgeOverwritten };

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
      return [...entriesAtRisk(frame), { key: NO_ENTRY, words: "None" }];
  }
}

/**
 * Find the step that decides a question among the steps from the question to this one.
 * @param {PredictionQuestion} question
 * @param {Tape} tape
 * @param {number} stepId
 * @returns {Verdict & {step: number} | undefined} undefined while it is open
 */
export function outcomeOf(question, tape, stepId) {
  const path = tape.path(stepId);
  if (!path.includes(question.at)) return undefined;
  const judge = JUDGES[question.kind];
  const sinceQuestion = [tape.frame(question.at)];
  const stepsAfterQuestion = path.slice(tape.depth(question.at) + 1);
  for (const id of stepsAfterQuestion) {
    const before = tape.frame(tape.step(id).parent);
    const after = tape.frame(id);
    sinceQuestion.push(after);
    const verdict = judge({ before, after, sinceQuestion }, question);
    if (verdict) return { ...verdict, step: id };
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
  const words = `${winner} became leader of term ${after.servers[winner].term}.`;
  return { rightKeys: [winner], words, focus: { server: winner } };
}

/**
 * Will an entry be committed? The first server that commits any entry at its index decides it.
 * @param {Frames} frames
 * @param {PredictionQuestion} question
 */
function judgeCommit({ before, after, sinceQuestion: [asked] }, { index = 0, term = 0 }) {
  const server = Object.keys(after.servers).find((id) => after.servers[id].commit_index >= index);
  if (!server) return undefined;
  // The first to commit is a leader, which may compact its log in the same step, but never replaces an entry.
  const entry = after.servers[server].log[index] ?? before.servers[server]?.log[index];
  const focus = { server, index };
  const original = Object.values(asked.servers).map(({ log }) => log[index]).find((copy) => copy?.term === term);
  if (isSameEntry(entry, original ?? { term })) {
    return { rightKeys: ["yes"], words: `Entry ${index} is committed.`, focus };
  }
  const replacement = entry ? `“${entry.text}” of term ${entry.term}` : "another entry";
  return { rightKeys: ["no"], words: `Entry ${index} was replaced by ${replacement}, which is now committed.`, focus };
}

/**
 * Which entries will be overwritten? That is decided when all running servers have the leader's log.
 * @param {Frames} frames
 */
function judgeOverwritten({ after, sinceQuestion }) {
  const leader = after.servers[leaderOf(after)];
  const running = Object.values(after.servers).filter((server) => !server.crashed);
  if (!leader || !running.every((server) => hasSameLog(server, leader))) return undefined;

  const lostKeys = [];
  const unknownKeys = [];
  const sentences = [];
  /** @type {Focus | undefined} */
  let focus;
  for (const [id, { log, commit_index }] of Object.entries(sinceQuestion[0].servers)) {
    const atRisk = Object.keys(log).map(Number).filter((index) => index > commit_index);
    const fateAt = (/** @type {number} */ index) => fateOf(index, log[index], after.servers[id], sinceQuestion);
    const lost = atRisk.filter((index) => fateAt(index) === "lost");
    const unknown = atRisk.filter((index) => fateAt(index) === "unknown");
    lostKeys.push(...lost.map((index) => entryKey(id, index)));
    unknownKeys.push(...unknown.map((index) => entryKey(id, index)));
    if (lost.length) {
      sentences.push(`${id} lost ${entriesNamed(lost)}.`);
      focus ??= { server: id, index: lost[0] };
    }
    if (unknown.length) sentences.push(`A snapshot hides what became of ${id}’s ${entriesNamed(unknown)}.`);
  }
  const words = sentences.join(" ") || "Nothing was overwritten.";
  return { rightKeys: lostKeys.length ? lostKeys : [NO_ENTRY], unknownKeys, words, focus: focus ?? {} };
}

/** @param {number[]} indices */
function entriesNamed(indices) {
  return indices.length === 1 ? `entry ${indices[0]}` : `entries ${listed(indices.map(String))}`;
}

/**
 * Does a server still have an entry, either in its log or as a part of its snapshot?
 * @param {number} index
 * @param {Entry} entry
 * @param {Server | undefined} server
 * @param {Frame[]} frames the run so far
 * @returns {"kept" | "lost" | "unknown"}
 */
function fateOf(index, entry, server, frames) {
  const { term } = entry;
  const snapshot = server?.snapshot;
  if (!snapshot || index > snapshot.index) return isSameEntry(server?.log[index], entry) ? "kept" : "lost";
  if (term > snapshot.term) return "lost"; // terms never fall along a log
  const committedTerm = index === snapshot.index ? snapshot.term : termInside(snapshot, index, frames);
  if (committedTerm === undefined) return "unknown";
  return committedTerm === term ? "kept" : "lost";
}

/**
 * Return the term of an entry that a snapshot has replaced, if any log of the run shows it. Such a log has either
 * committed that entry, or has the snapshot's last entry, and so all entries before it.
 * @param {Snapshot} snapshot
 * @param {number} index
 * @param {Frame[]} frames
 */
function termInside(snapshot, index, frames) {
  for (const frame of frames) {
    for (const { log, commit_index } of Object.values(frame.servers)) {
      const isWitness = commit_index >= index || log[snapshot.index]?.term === snapshot.term;
      if (isWitness && log[index]) return log[index].term;
    }
  }
  return undefined;
}

/**
 * Do two logs end with the same entry, and agree wherever both still have an entry?
 * @param {Server} server
 * @param {Server} other
 */
function hasSameLog(server, other) {
  if (server.last_index !== other.last_index || lastTermOf(server) !== lastTermOf(other)) return false;
  const sharedIndices = Object.keys(server.log).filter((index) => other.log[index]);
  return sharedIndices.every((index) => isSameEntry(server.log[index], other.log[index]));
}

/** @param {Server} server */
function lastTermOf({ log, last_index, snapshot }) {
  return log[last_index]?.term ?? snapshot?.term ?? 0;
}
