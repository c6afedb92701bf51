/** Say in a headline and a reason who leads and who works at a time. */

import { listed, secondsText } from "../common/words.js";

/** For this long after a takeover, the band says how long the printer stood still. */
const JUST_TAKEN_OVER_US = 5_000_000;

/**
 * @typedef {object} Status
 * @property {string} headline
 * @property {string} reason may be ""
 * @property {boolean} [isDisaster] whether several pods work at once, which an election is meant to prevent
 */

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
export function describeStatus(history, timeUs) {
  const status = describePods(history, timeUs);
  if (!history.picture.sells_tickets) return status;
  const doubleSales = history.doubleSales(timeUs);
  // In a shop, the promise is about seats. Two pods at work do not break it if the printer refuses one of them.
  if (doubleSales.length === 0) return describeSoundShop(status, history, timeUs);
  const seats = new Set(doubleSales.map(({ ticket }) => ticket?.seat));
  const [first] = seats;
  const headline = seats.size === 1 ? `Seat ${first} is sold twice.` : `${seats.size} seats are sold twice.`;
  if (status.isDisaster) return { headline, reason: status.headline, isDisaster: true };
  const overlap = history.overlaps.findLast(({ what, to }) => what === "works" && to <= timeUs);
  if (!overlap) return { headline, reason: "A former leader's ticket has arrived late.", isDisaster: true };
  const length = secondsText(overlap.to - overlap.from);
  const reason = `${listed(overlap.lanes.toSorted())} worked at the same time for ${length}.`;
  return { headline, reason, isDisaster: true };
}

/**
 * Describe a shop in which no seat is sold twice.
 * @param {Status} pods what the pods do
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
function describeSoundShop({ headline, reason }, history, timeUs) {
  const workers = history.podsWith("works", timeUs);
  const blocked = workers.find((pod) => history.writesUpTo(timeUs).findLast(({ lane }) => lane === pod)?.is_mistake);
  if (blocked) {
    const why = `${blocked} has the highest token so far, but its customers get no tickets.`;
    return { headline: "The printer refuses the newest leader.", reason: why };
  }
  if (workers.length > 1 && workers.some((pod) => latestWrite(pod, history, timeUs) === "rejected")) {
    return { headline: "No seat is sold twice.", reason: sentences(headline, reason) };
  }
  if (workers.length !== 1) return { headline, reason };
  return { headline, reason: standstillSentence(workers[0], history, timeUs) || reason };
}

/**
 * Say how long the printer waited for a pod that has just taken over, or return "" at any other time.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function standstillSentence(pod, history, timeUs) {
  if (history.has(pod, "paused", timeUs) || history.podsWith("believes", timeUs).length > 1) return "";
  const sinceUs = history.span(pod, "works", timeUs)?.from ?? 0;
  const printed = history.writesUpTo(timeUs).filter(({ what }) => what === "accepted");
  const before = printed.findLast(({ at }) => at < sinceUs);
  const after = printed.find(({ at }) => at >= sinceUs);
  if (!before || !after || timeUs - sinceUs > JUST_TAKEN_OVER_US) return "";
  return `The printer stood still for ${secondsText(after.at - before.at)}.`;
}

/**
 * Return what the picture calls the resource, and what the pods send to it.
 * @param {ElectionHistory} history
 */
function resourceWords(history) {
  if (history.picture.sells_tickets) return { resource: "printer", writes: "tickets" };
  return { resource: "resource", writes: "writes" };
}

/**
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
function describePods(history, timeUs) {
  const workers = history.podsWith("works", timeUs);
  const believers = history.podsWith("believes", timeUs);
  if (workers.length > 1) {
    const headline = `${listed(workers)} work at the same time.`;
    return { headline, reason: writesSentence(workers, history, timeUs), isDisaster: true };
  }
  if (believers.length > 1) {
    const all = believers.length === 2 ? "both" : "all";
    const reason = workers.length ? `Only ${workers[0]} works.` : "Nobody works.";
    return { headline: `${listed(believers)} ${all} believe that they lead.`, reason };
  }
  const leader = workers[0] ?? believers[0];
  if (leader) return describeLeader(leader, history, timeUs);
  return describeVacancy(history, timeUs);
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
  const { resource, writes } = resourceWords(history);
  const refused = workers.filter((pod) => latestWrite(pod, history, timeUs) === "rejected");
  if (refused.length) return `The ${resource} refuses the ${writes} of ${listed(refused)}.`;
  if (!workers.every((pod) => latestWrite(pod, history, timeUs) === "accepted")) return "";
  return `The ${resource} accepts the ${writes} of ${workers.length === 2 ? "both" : "all of them"}.`;
}

/**
 * Return "accepted" or "rejected" for a pod's latest write since it began to work, or undefined if there is none.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function latestWrite(pod, history, timeUs) {
  const sinceUs = history.span(pod, "works", timeUs)?.from ?? 0;
  return history.writesUpTo(timeUs).findLast(({ at, lane }) => lane === pod && sinceUs <= at)?.what;
}

/**
 * Describe a time at which no pod works or believes that it leads.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
function describeVacancy(history, timeUs) {
  const version = history.version(timeUs);
  if (!version) return { headline: "Nobody leads yet.", reason: "There is no record." };
  if (version.holder) {
    const reason = sentences(`The record still names ${version.holder}.`, standbySentence(history, timeUs));
    return { headline: "Nobody works.", reason };
  }
  const reason = history.canStore(timeUs)
    ? "The lease is free."
    : "The lease is free, but no pod can take it while etcd cannot store anything.";
  return { headline: "Nobody leads.", reason };
}

/**
 * Describe the one pod that works or, if none does, believes that it leads.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
function describeLeader(pod, history, timeUs) {
  const { headline, reason: belief } = describeActivity(pod, history, timeUs);
  const holder = history.version(timeUs)?.holder;
  if (holder !== pod) return { headline, reason: sentences(belief, `The record names ${holder || "nobody"}.`) };

  const isActive = history.has(pod, "works", timeUs) && !history.has(pod, "paused", timeUs);
  const worksWhileCutOff = isActive && history.has(pod, "cut", timeUs);
  const { resource } = resourceWords(history);
  const cutOff = worksWhileCutOff ? `It is cut off from the API server, but can still reach the ${resource}.` : "";
  const others = standbySentence(history, timeUs);
  return { headline, reason: sentences(belief, cutOff, others) || "The record names it." };
}

/**
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Status}
 */
function describeActivity(pod, history, timeUs) {
  if (history.has(pod, "paused", timeUs)) {
    return { headline: `${pod} is paused.`, reason: "When it wakes up, it will believe that it leads." };
  }
  if (!history.has(pod, "works", timeUs)) return { headline: `${pod} believes that it leads.`, reason: "" };
  if (history.has(pod, "believes", timeUs)) return { headline: `${pod} leads, and works.`, reason: "" };
  return { headline: `${pod} still works.`, reason: "It no longer believes that it leads." };
}

/**
 * Say how far the pods on standby have counted, or return "" if there are none. The record itself never runs out.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function standbySentence(history, timeUs) {
  const holder = history.version(timeUs)?.holder;
  const standbys = history.picture.pods
    .filter((pod) => pod !== holder && history.hasStarted(pod, timeUs))
    .filter((pod) => !["down", "paused", "cut"].some((fault) => history.has(pod, fault, timeUs)));
  if (standbys.length === 0) return "";
  if (!history.canStore(timeUs)) return "No pod can take over while etcd cannot store anything.";
  const ready = standbys.filter((pod) => history.hasWaitedEnough(pod, timeUs));
  if (ready.length) return `${listed(ready)} ${ready.length === 1 ? "has" : "have"} waited long enough to take over.`;
  if (standbys.length === 1) return `${standbys[0]} counts down on its own clock.`;
  return "Each pod on standby counts down on its own clock.";
}
