/** Leave out of the picture what a lab is not about: customers who do nothing, and counts that were settled before it. */

import { isQuorum } from "../run/tallies.js";

/**
 * @param {Frame} frame
 * @param {Frame} opening the first frame of the run
 * @param {boolean} showsIdle whether the reader can send customers to the shop, and so needs to see them
 * @returns {Frame}
 */
export function withoutBystanders(frame, opening, showsIdle) {
  if (!frame.clients) return frame;
  const shown = Object.entries(frame.clients)
    .filter(([, client]) => client.state !== "idle" || client.is_expected || showsIdle)
    .map(([name, client]) => [name, isOldNews(client, opening.clients?.[name]) ? withoutCount(client) : client]);
  return { ...frame, clients: Object.fromEntries(shown) };
}

/**
 * Was a client's request answered before the run began, and is it still stored by enough servers?
 * @param {Client} client
 * @param {Client | undefined} atFirst
 */
function isOldNews({ index, copies }, atFirst) {
  const isStillSafe = copies?.counts.every(isQuorum) ?? false;
  return isStillSafe && atFirst?.state === "served" && atFirst.index === index;
}

/** @param {Client} client */
function withoutCount({ copies: _copies, ...client }) {
  return client;
}
