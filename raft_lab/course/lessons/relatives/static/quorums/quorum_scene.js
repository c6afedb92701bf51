/** The picture and the words beside the grid of quorums: two groups of servers, placed as far apart as they can be. */

import { customerPicture } from "../../../../../view/static/art/hall.js";
import { smallServerPicture } from "../../../../../view/static/art/small_server.js";
import { markup } from "../../../../../view/static/common/dom.js";

const ONLY_SIZES = "The brackets show only the sizes. Any servers can store a copy or vote.";

/** @typedef {{elect: number, commit: number, paxos_loses: boolean, raft_loses: boolean}} Pair */
/** @typedef {{label: string, first: number, count: number}} Group servers in a row, counted from 0 */

const CARD_SIZE = { width: 74, height: 64 };
const CUSTOMER_SCALE = 0.6;

/** @type {(count: number, one: string, many: string) => string} */
export const counted = (count, one, many) => `${count} ${count === 1 ? one : many}`;

/**
 * Describe the servers between their two groups. Until the results are shown, the groups only show their sizes.
 * @param {number} size
 * @param {Pair} pair
 * @param {boolean} isRevealed
 */
export function quorumScenePart(size, pair, isRevealed) {
  const [above, below] = groupsOf(size, pair, isRevealed);
  const servers = Array.from({ length: size }, (_, index) => {
    const isInBoth = isRevealed && index < above.count && index >= below.first;
    const look = isInBoth ? "marked" : "plain";
    return smallServerPicture({ name: isInBoth ? "in both" : "", look, ...CARD_SIZE }, `S${index + 1}`);
  });
  const isLost = isRevealed && (pair.paxos_loses || pair.raft_loses);
  return markup`
    <div class="pic-members" style="--servers: ${size}" aria-hidden="true">
      ${groupPart(above, "above")}${servers}${groupPart(below, "below")}
    </div>
    <div class="pic-customers" data-lost=${isLost}>
      ${customerPicture("Ben", isLost ? "sad" : "happy", "14", CUSTOMER_SCALE)}
      <p>${isRevealed ? outcomeOf(pair) : "Ben has his ticket. Cleo wants the same seat."}</p>
      ${customerPicture("Cleo", isLost ? "happy" : "calm", isLost ? "14" : "", CUSTOMER_SCALE)}
    </div>
    <p class="pic-legend">${isRevealed ? legendPart() : ONLY_SIZES}</p>`;
}

function legendPart() {
  return markup`
    <span>✗ The search found a run in which Ben loses his seat.</span>
    <span>✓ It found no loss, which is not a proof.</span>`;
}

/**
 * Return the groups above and below the servers.
 * @param {number} size
 * @param {Pair} pair
 * @param {boolean} isRevealed
 * @returns {[Group, Group]}
 */
export function groupsOf(size, { elect, commit, paxos_loses, raft_loses }, isRevealed) {
  const votes = counted(elect, "vote", "votes");
  const first = isRevealed ? size - elect : 0;
  if (isRevealed && raft_loses && !paxos_loses) {
    return [
      { label: `${votes} for S1`, first: 0, count: elect },
      { label: `${votes} for S${size}`, first, count: elect },
    ];
  }
  return [{ label: counted(commit, "copy", "copies"), first: 0, count: commit }, { label: votes, first, count: elect }];
}

/**
 * @param {Group} group
 * @param {"above" | "below"} side
 */
function groupPart({ label, first, count }, side) {
  return markup`<b class="pic-group" data-side=${side} style="--first: ${first}; --count: ${count}">${label}</b>`;
}

/** @param {Pair} pair */
function outcomeOf({ paxos_loses, raft_loses }) {
  if (paxos_loses) return "With either algorithm, Ben can lose his seat.";
  return raft_loses ? "Only with Raft can Ben lose his seat." : "Ben keeps his seat.";
}

/**
 * Say why a pair is safe, or why it is not.
 * @param {number} size
 * @param {Pair} pair
 */
export function explanationOf(size, { elect, commit, paxos_loses, raft_loses }) {
  const sum = `${counted(elect, "vote", "votes")} + ${counted(commit, "copy", "copies")}`;
  if (paxos_loses) {
    return {
      headline: "An election can miss every copy of Ben's order.",
      reason: `${sum} is not more than ${size} servers. A new leader may never hear of the sale.`,
    };
  }
  if (raft_loses) {
    return {
      headline: "Raft can elect two leaders in the same term.",
      reason: "Their entries get the same index and term, so Raft takes them for the same entry. " +
        "In Paxos, only one server can campaign in each term.",
    };
  }
  return {
    headline: "Every election includes a server with Ben's order.",
    reason: `${sum} is more than ${size} servers. Any two elections overlap, too, as Raft needs.`,
  };
}
