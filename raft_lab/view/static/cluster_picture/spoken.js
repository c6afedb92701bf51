/**
 * The timers, cuts and messages in words, for screen readers.
 *
 * They change with almost every step, so they are not in the cards' names. A screen reader repeats the name of the
 * card that has the focus whenever it changes.
 */

import { clockText, listed } from "../common/words.js";
import { isCut } from "../run/cluster.js";
import { messageWords } from "./flight.js";

/**
 * @param {Frame} frame
 * @param {string[]} timed the servers whose cards show a stopwatch
 * @param {boolean} isNetworkClickable if so, each message is a button with its own name
 */
export function spokenPicture(frame, timed, isNetworkClickable) {
  const timers = timed.map((id) => {
    const leftUs = Math.max(0, frame.servers[id].timer.due_us - frame.time_us);
    return `${id} has ${clockText(leftUs)}`;
  });
  return [
    timers.length > 0 && `Time left on the timers: ${listed(timers)}.`,
    ...spokenCuts(frame),
    ...isNetworkClickable
      ? ["The up and down arrow keys lead from a server to the messages and links."]
      : spokenFlight(frame),
  ].filter(Boolean).join(" ");
}

/**
 * Say who cannot reach whom. Servers with the same cuts share a sentence.
 * @param {Frame} frame
 */
function spokenCuts(frame) {
  const ids = Object.keys(frame.servers);
  const unreachable = ids.map((id) => listed(ids.filter((other) => isCut(frame, id, other))));
  return [...new Set(unreachable)].filter(Boolean).map((receivers) => {
    const senders = ids.filter((_, position) => unreachable[position] === receivers);
    return `The network is cut from ${listed(senders)} to ${receivers}.`;
  });
}

/** @param {Frame} frame */
function spokenFlight(frame) {
  return Object.values(frame.messages).map((message) => {
    const { src, dst, held } = message;
    return `A message from ${src} to ${dst} is ${held ? "held" : "on its way"}: ${messageWords(message, frame)}.`;
  });
}
