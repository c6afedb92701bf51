/** Say in a sentence or two who leads and who works at a time. */

import { listed, secondsText } from "../common/words.js";

/** @typedef {{text: string, isAlarming: boolean}} Situation */

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Situation}
 */
export function describeSituation(history, timeUs) {
  const workers = history.podsWith("works", timeUs);
  const believers = history.podsWith("believes", timeUs);
  if (workers.length > 1) {
    const text = sentences(`${listed(workers)} work at the same time.`, writesSentence(workers, history, timeUs));
    return { text, isAlarming: true };
  }
  if (believers.length > 1) {
    const all = believers.length === 2 ? "both" : "all";
    return { text: `${listed(believers)} ${all} believe that they lead.`, isAlarming: true };
  }
  const leader = workers[0] ?? believers[0];
  if (leader) return describeLeader(leader, history, timeUs);
  return { text: noLeaderText(history, timeUs), isAlarming: false };
}

/**
 * Describe an overlap in words.
 * @param {Overlap} overlap
 */
export function overlapWords({ lanes, what, from, to }) {
  const activity = what === "works" ? "worked" : "believed that they led";
  return `${listed(lanes.toSorted())} ${activity} at the same time, from ${secondsText(from)} to ${secondsText(to)}`;
}

/**
 * Join the sentences that are not empty.
 * @param {...string} texts
 */
function sentences(...texts) {
  return texts.filter(Boolean).join(" ");
}

/**
 * Say what has happened to the latest writes of several workers, or return "" if that is not clear yet.
 * @param {string[]} workers
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function writesSentence(workers, history, timeUs) {
  const refused = workers.filter((pod) => latestWrite(pod, history, timeUs) === "rejected");
  if (refused.length) return `The resource refuses the writes of ${listed(refused)}.`;
  if (!workers.every((pod) => latestWrite(pod, history, timeUs) === "accepted")) return "";
  return workers.length === 2
    ? "The resource accepts the writes of both."
    : "The resource accepts the writes of all of them.";
}

/**
 * Return "accepted" or "rejected" for a pod's latest write since it began to work, or undefined if there is none.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function latestWrite(pod, history, timeUs) {
  const sinceUs = history.span(pod, "works", timeUs)?.from ?? 0;
  const write = history.picture.marks.findLast(({ at, lane, what }) => {
    const isWrite = what === "accepted" || what === "rejected";
    return isWrite && lane === pod && sinceUs <= at && at <= timeUs;
  });
  return write?.what;
}

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function noLeaderText(history, timeUs) {
  const version = history.version(timeUs);
  const leftUs = history.leaseLeftUs(timeUs);
  if (!version) return "Nobody leads yet: there is no record.";
  if (leftUs) return `Nobody works. The lease of ${version.holder} is valid for another ${secondsText(leftUs)}.`;
  if (history.canStore(timeUs)) return "Nobody leads, and the lease is free.";
  return "Nobody leads, and the lease is free, but no pod can take it while etcd cannot store anything.";
}

/**
 * Describe the one pod that works or, if none does, believes that it leads.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Situation}
 */
function describeLeader(pod, history, timeUs) {
  const activity = activityOf(pod, history, timeUs);
  const holder = history.version(timeUs)?.holder;
  if (holder !== pod) return { text: `${pod} ${activity}; the record names ${holder || "nobody"}.`, isAlarming: true };

  const isActive = history.has(pod, "works", timeUs) && !history.has(pod, "paused", timeUs);
  const worksWhileCutOff = isActive && history.has(pod, "cut", timeUs);
  const cutOff = worksWhileCutOff ? "It is cut off from the API server, but can still reach the resource." : "";
  const text = sentences(`${pod} ${activity}.`, cutOff, leaseSentence(history, timeUs));
  return { text, isAlarming: history.leaseLeftUs(timeUs) === 0 };
}

/**
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function activityOf(pod, history, timeUs) {
  if (history.has(pod, "paused", timeUs)) return "is paused, and will believe that it leads when it wakes up";
  if (!history.has(pod, "works", timeUs)) return "believes that it leads";
  if (history.has(pod, "believes", timeUs)) return "leads, and works";
  return "no longer believes that it leads, but still works";
}

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function leaseSentence(history, timeUs) {
  const leftUs = history.leaseLeftUs(timeUs);
  if (leftUs) return `Its lease is valid for another ${secondsText(leftUs)}.`;
  if (history.canStore(timeUs)) return "Its lease has run out, so another pod may take it.";
  return "Its lease has run out, but no pod can take it while etcd cannot store anything.";
}
