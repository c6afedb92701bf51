/** The picture in words, for screen readers. */

import { listed } from "../common/words.js";
import { isCut, roleWords } from "../run/cluster.js";
import { tallyWords } from "../run/tallies.js";
import { cardFactsOf } from "../cluster_picture/card_facts.js";
import { spokenCounts } from "../cluster_picture/counts.js";
import { spokenLog } from "./logs.js";
import { showsLogs } from "./plan.js";

/**
 * Describe a server in full sentences. A player who taps the server reads them, too.
 * @param {GameState} state
 * @param {string} id
 */
export function spokenServer({ level, scene }, id) {
  const { frame, disks } = scene;
  const server = frame.servers[id];
  const { window, notes } = cardFactsOf(scene, id);
  const unreachable = level.servers.filter((other) => isCut(frame, id, other));
  const orders = disks[id]?.map((customer) => `${customer}’s order`);
  return [
    `${id}, ${roleWords(frame, id)}${server.term ? ` in term ${server.term}` : ""}.`,
    "votes" in window && `Its election: ${tallyWords(window.votes)}.`,
    `Its records: ${spokenLog(server, showsLogs(level))}.`,
    orders
      ? `Its disk: ${orders.join(", ") || "no orders"}.`
      : notes.length > 0 && `Its card adds: ${notes.join("; ")}.`,
    unreachable.length > 0 && `It is cut off from ${listed(unreachable)}.`,
  ].filter(Boolean).join(" ");
}

/**
 * Describe a customer, with the count in the bubble if there is one.
 * @param {Visitor} visitor
 */
export function spokenCustomer({ name, words, copies, isVictim }) {
  return copies && !isVictim ? `${name} ${words}. ${spokenCounts(copies)}` : `${name} ${words}`;
}

/**
 * Describe each message that has not arrived yet.
 * @param {Frame} frame
 */
export function spokenMessages({ messages }) {
  return Object.values(messages).map(({ src, dst, label, held }) => {
    return `A message from ${src} to ${dst} is ${held ? "stuck" : "on its way"}: ${label}.`;
  });
}
