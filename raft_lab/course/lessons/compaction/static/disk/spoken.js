/** What screen readers say for the picture. */

import { listed } from "../../../../../view/static/common/words.js";
import { slipLines } from "../../../../pictures/static/things.js";

/** @import { Moment, Story, Table } from "./types.d.ts" */

/**
 * @param {Story} story
 * @param {Moment} moment
 */
export function inWords({ server, has_seats, shows_vote }, { memory, snapshot, slips, term, voted_for }) {
  /** @param {Table} table */
  const contents = (table) => {
    const items = Object.entries(table).map(([key, value]) =>
      has_seats ? `${value} in seat ${key}` : `${key} = ${value}`
    );
    return listed(items) || "no sold seats";
  };
  const onDisk = slips.map((slip) => `entry ${slip.index}: ${slipLines(slip, memory).filter(Boolean).join(", ")}`);
  if (snapshot.index > 0) {
    onDisk.unshift(
      `a snapshot up to entry ${snapshot.index} of term ${snapshot.term}, with ${contents(snapshot.table)}`,
    );
  }
  if (shows_vote) onDisk.unshift(`term ${term}`, voted_for ? `a vote for ${voted_for}` : "no vote");
  const inMemory = memory
    ? `${server}’s memory has ${contents(memory.table)}. ` +
      `It also has the number of applied entries: ${memory.last_applied}.`
    : `${server} has crashed, and its memory is empty.`;
  return `${inMemory} Its disk has ${onDisk.join("; ")}. A crash wipes the memory, but not the disk.`;
}
