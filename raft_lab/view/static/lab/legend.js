/** The legend: how to read the picture. */

import { markup } from "../common/dom.js";
import { messagePart } from "../common/icons.js";
import { scrubberLegend } from "../playback/scrubber.js";
import { ballotShape, nodeOutline } from "../ring/nodes.js";
import { majorityPart } from "../ring/quorums.js";
import { BALLOT_WORDS } from "../run/ballots.js";

const COLOURS_AND_KEYS = "Colours show terms. Underlined parts changed in the last step. " +
  "Keys: Space plays and pauses, ← and → go back and forward, the full stop (.) runs one step, " +
  "Home and End go to the start and the end, ↑ and ↓ move through the ring and the lists.";

/** Explain the shapes, lines and colours. */
export function legendPart() {
  const columns = Object.entries(legendItems()).map(([title, items]) => {
    const rows = items.map(([picture, words]) => markup`<li>${picture}${words}</li>`);
    return markup`<div><h4>${title}</h4><ul class="rl-legend-list">${rows}</ul></div>`;
  });
  return markup`<div class="rl-legend-columns">${columns}</div><p class="rl-quiet">${COLOURS_AND_KEYS}</p>`;
}

/**
 * Return the items of each column, by its title.
 * @returns {Record<string, LegendItem[]>}
 */
function legendItems() {
  return {
    Servers: [
      [serverPicture("follower"), "follower"],
      [serverPicture("candidate"), "candidate, with a ballot for each voter"],
      [serverPicture("precandidate"), "pre-candidate: asks whether it could win an election"],
      [serverPicture("leader"), "leader, with a crown"],
      [markup`<span class="rl-legend-arc">◔</span>`, "arc: time left on its timer"],
      [majorityPicture(), "2 of 5 votes or copies; the line marks the majority"],
    ],
    Ballots: Object.entries(BALLOT_WORDS).map(([ballot, words]) => [ballotPicture(ballot), words]),
    Messages: [
      [messagePicture("RequestVote"), "asks for a vote"],
      [messagePicture("AppendEntries"), "carries log entries"],
      [messagePicture("AppendEntries", { heartbeat: true }), "heartbeat"],
      [messagePicture("PreVote"), "dashed: a pre-vote (“would you vote for me?”)"],
      [messagePicture("InstallSnapshot"), "carries a snapshot"],
      [messagePicture("TimeoutNow"), "tells a follower to take over"],
      [messagePicture("ReadIndex"), "asks when a follower can answer a read"],
      [messagePicture("AppendEntriesReply", { reply: true }), "hollow: a reply, ✓ or ✗"],
    ],
    Log: [
      [cellPicture("rl-committed", "3"), "committed; the number is the entry's term"],
      [cellPicture("", "3"), "not committed; ✓ means applied"],
      [cellPicture("rl-differs", "≠"), "differs from the leader's log"],
      [cellPicture("rl-in-memory", "3"), "○ not on this server's disk yet"],
      [cellPicture("rl-legend-hatch", ""), "compacted into a snapshot"],
      [markup`<span>● ▲</span>`, "the leader's match_index and next_index"],
    ],
    Timeline: scrubberLegend(),
  };
}

/** @param {string} role */
function serverPicture(role) {
  return markup`
    <svg viewBox="-12 -12 24 24" class="rl-message-picture" data-hue="0" aria-hidden="true">
      <path class=${["rl-shape", role === "precandidate" && "rl-pre"]} d=${nodeOutline(role, 9)} />
    </svg>`;
}

function majorityPicture() {
  const have = 2;
  const members = ["S1", "S2", "S3", "S4", "S5"].map((id, position) => ({ id, counts: position < have }));
  const { group } = majorityPart({ name: "", members, have, need: 3 });
  return markup`<svg viewBox="-1 -8 58 16" width="58" height="16" aria-hidden="true">${group}</svg>`;
}

/** @param {string} ballot */
function ballotPicture(ballot) {
  return markup`
    <span class="rl-legend-ballots">
      <svg viewBox="-8 -8 16 16" aria-hidden="true"><g class="rl-ballot rl-${ballot}">${ballotShape(ballot)}</g></svg>
    </span>`;
}

/**
 * @param {string} kind
 * @param {{reply?: boolean, heartbeat?: boolean}} [variant]
 */
function messagePicture(kind, { reply = false, heartbeat = false } = {}) {
  return messagePart({ kind, reply, heartbeat, ok: true }, "0");
}

/**
 * @param {string} className
 * @param {string} text
 */
function cellPicture(className, text) {
  return markup`<span class="rl-legend-cell ${className}" data-hue="0">${text}</span>`;
}
