/** The badges beside a server on the ring: its reads, its disk while it writes, its watches, and what it has stored. */

import { markup } from "../common/dom.js";
import { translation } from "../common/numbers.js";
import { counted, shortened } from "../common/words.js";

const MAX_DATA_LENGTH = 18;
const MAX_READS_COUNTED = 99;
const LETTER_WIDTH = 6.8;

/**
 * A badge. `distance` is that of its middle from the server's edge.
 * @typedef {object} Badge
 * @property {string} className
 * @property {string} text
 * @property {number} width
 * @property {number} distance
 * @property {number} y
 * @property {boolean} [isAngular]
 */

/**
 * @param {Frame} frame
 * @param {string} id
 * @param {number} radius of the server
 * @param {1 | -1} side 1 for its right, and -1 for its left
 */
export function badgeParts(frame, id, radius, side) {
  const server = frame.servers[id];
  const badges = [readsBadge(server, radius), diskBadge(server, radius), watchesBadge(frame, id), dataBadge(server)];
  return badges.filter((badge) => badge !== null).map(({ className, text, width, distance, y, isAngular }) =>
    markup`
      <g class="rl-plate ${className}" transform=${translation({ x: side * (radius + distance), y })}>
        <rect x=${-width / 2} y="-8.5" width=${width} height="17" rx=${isAngular ? 3 : 8.5} />
        <text y="4">${text}</text>
      </g>`
  );
}

/**
 * @param {Server} server
 * @param {number} radius
 * @returns {Badge | null}
 */
function readsBadge(server, radius) {
  const count = Object.keys(server.reads ?? {}).length;
  if (!count) return null;
  const text = count > MAX_READS_COUNTED ? `${MAX_READS_COUNTED}+ reads` : counted(count, "read");
  return { className: "rl-reads", text, width: 56, distance: 22, y: radius * 0.74 };
}

/**
 * @param {Server} server
 * @param {number} radius
 * @returns {Badge | null}
 */
function diskBadge({ crashed, waiting, durable_index, last_index }, radius) {
  const hasUnwrittenEntries = (durable_index ?? last_index) < last_index;
  const isWriting = Boolean(waiting) || hasUnwrittenEntries;
  if (crashed || !isWriting) return null;
  const text = waiting ? `disk: ${waiting}` : "disk";
  return { className: "rl-disk", text, width: 44, distance: 17, y: -radius * 0.74, isAngular: true };
}

/**
 * @param {Frame} frame
 * @param {string} id
 * @returns {Badge | null}
 */
function watchesBadge(frame, id) {
  const count = Object.values(frame.store?.watches ?? {}).filter(({ member }) => member === id).length;
  if (!count) return null;
  return { className: "rl-watches", text: `${count} watch`, width: 56, distance: 40, y: 0 };
}

/**
 * Show the latest command while it waits to be applied, and otherwise the data of the state machine.
 * @param {Server} server
 * @returns {Badge | null}
 */
function dataBadge(server) {
  const waitingCommand = latestUnappliedCommand(server);
  const text = shortened(waitingCommand?.text || machineText(server), MAX_DATA_LENGTH);
  if (!text) return null;
  const width = text.length * LETTER_WIDTH + 16;
  return { className: waitingCommand ? "rl-data rl-waits" : "rl-data", text, width, distance: 14 + width / 2, y: 0 };
}

/**
 * Return the content of a server's state machine, such as "x = 1, y = 2". Content without keys has the key "".
 * @param {Server} server
 */
function machineText({ machine }) {
  return Object.entries(machine ?? {}).map(([key, value]) => (key ? `${key} = ${value}` : value)).join(", ");
}

/** @param {Server} server */
function latestUnappliedCommand({ log, last_index, last_applied }) {
  for (let index = last_index; index > last_applied; index -= 1) {
    if (log[index]?.kind === "command") return log[index];
  }
  return undefined;
}
