/** Recognise the time in which nothing changes but the timers, so that Play can hurry through it. */

import { changesBetween } from "./changes.js";
import { isCut } from "./cluster.js";
import { isNews } from "./key_steps.js";

/** A heartbeat may change these. */
const ROUTINE_FIELDS = ["messages", "extra"];
/** While Play hurries, the longest timer runs out in this time. */
const TIMER_ON_SCREEN_MS = 2000;

/**
 * Has a step changed nothing, and is nothing but heartbeats on its way?
 * @param {Tape} tape
 * @param {number} stepId
 */
export function isQuiet(tape, stepId) {
  const [before, frame] = [tape.frameBefore(stepId), tape.frame(stepId)];
  if (!before || isNews(tape.step(stepId))) return false;
  const changes = Object.values(changesBetween(before, frame)).flat();
  if (changes.some(({ field }) => !ROUTINE_FIELDS.includes(field))) return false;
  return Object.values(frame.messages).every((message) => isRoutine(message, frame));
}

/**
 * Return for how long a quiet time stays on screen.
 * @param {Frame} frame
 * @param {number} durationUs in the cluster
 */
export function hurriedMs({ servers }, durationUs) {
  const timersUs = Object.values(servers).map(({ timer }) => timer.due_us - timer.from_us);
  return TIMER_ON_SCREEN_MS * durationUs / Math.max(1, durationUs, ...timersUs);
}

/**
 * Is a message a heartbeat, the answer to one, or one that will not arrive?
 * @param {Message} message
 * @param {Frame} frame
 */
function isRoutine({ heartbeat, reply, ok, held, can, src, dst }, frame) {
  const isLost = held || Boolean(can.deliver) || isCut(frame, src, dst) || frame.servers[dst]?.crashed;
  const confirms = reply && ok && frame.servers[dst]?.role !== "candidate";
  return heartbeat || confirms || isLost;
}
