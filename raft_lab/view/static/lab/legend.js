/** The legend: how to read the picture. It is made of the same drawings. */

import { candidateHatPart, leaderHatPart, plainHatPart } from "../art/hats.js";
import { placedPart, SOFT, strokePart, WIRE } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { ticketPart } from "../art/props.js";
import { ARROW_TIP, CROSS } from "../art/signs.js";
import { slipPart } from "../art/loose_slips.js";
import { socketsPart } from "../art/sockets.js";
import { tokenPicture } from "../art/tokens.js";
import { markup } from "../common/dom.js";
import { scrubberLegend } from "../playback/scrubber.js";

const COLOURS_AND_KEYS = "Colours show terms. " +
  "Keys: Space plays and pauses, ← and → go back and forward, the full stop (.) runs one step, " +
  "Home and End go to the start and the end, ↑ and ↓ move through the picture and the lists.";
const CARD_WIDTH = 124;
const ENTRY = { term: 1, kind: "command", text: "set x 1", lines: ["x", "= 1"] };
const CARGO = { first_index: 1, count: 1, main: ENTRY, main_index: 1 };

/**
 * Explain the shapes, lines and colours.
 * @param {Relative} [relative] what the servers run, unless it is Raft with majorities
 */
export function legendPart(relative) {
  const columns = Object.entries(legendItems(relative)).map(([title, items]) => {
    const rows = items.map(([picture, words]) => markup`<li>${picture}${words}</li>`);
    return markup`<div><h4>${title}</h4><ul class="rl-legend-list">${rows}</ul></div>`;
  });
  return markup`<div class="rl-legend-columns">${columns}</div><p class="rl-quiet">${COLOURS_AND_KEYS}</p>`;
}

/**
 * Return the items of each column, by its title.
 * @param {Relative} [relative]
 * @returns {Record<string, LegendItem[]>}
 */
function legendItems(relative) {
  const quorum = relative?.elect ? "how many are needed" : "the majority";
  /** @type {LegendItem} */
  const snapshotOrVote = relative?.is_paxos
    ? [messagePicture("VoteWithEntries", { reply: true, cargo: CARGO }), "a vote that carries the voter’s log"]
    : [messagePicture("InstallSnapshot"), "carries a snapshot"];
  return {
    Servers: [
      [hatPicture(plainHatPart("follower", CARD_WIDTH, "stopwatch")), "its election timer drains"],
      [hatPicture(candidateHatPart("candidate", CARD_WIDTH, false)), "asks for votes"],
      [hatPicture(candidateHatPart("pre-candidate", CARD_WIDTH, true)), "asks whether it could win"],
      [hatPicture(leaderHatPart("leader", CARD_WIDTH, false)), "takes commands"],
      [majorityPicture(), `2 of 5, and one refusal; the line marks ${quorum}`],
    ],
    "Entries and answers": [
      [picture(112, 42, slipPart(ENTRY, false)), "pending"],
      [picture(112, 42, slipPart(ENTRY, true)), "this server knows that it is committed"],
      [picture(112, 50, ticketPart("14")), "the shop’s answer to an order"],
      [picture(112, 34, placedPart({ x: 0, y: 3, scale: 0.42 }, facePart("Ben", "worried"))), "his order is at risk"],
    ],
    Messages: [
      [messagePicture("AppendEntries", { heartbeat: true }), "heartbeat"],
      [messagePicture("AppendEntries"), "carries entries; an order shows its face"],
      [messagePicture("RequestVote"), "asks for a vote"],
      [messagePicture("PreVote"), "asks “would you vote for me?”"],
      [messagePicture("AppendEntriesReply", { reply: true }), "a reply: ✓ or ✗"],
      snapshotOrVote,
      [messagePicture("TimeoutNow"), "tells a follower to take over"],
      [messagePicture("ReadIndex"), "asks when a follower can answer a read"],
    ],
    Links: [
      [linkPicture(""), "works; only a leader’s links are drawn"],
      [linkPicture("12 7"), "is slow"],
      [linkPicture("1 6", CROSS), "is cut"],
      [linkPicture("", ARROW_TIP), "works only in this direction"],
    ],
    Timeline: scrubberLegend(),
  };
}

/**
 * @param {number} width
 * @param {number} height
 * @param {Value} drawing around (0, 0)
 */
function picture(width, height, drawing) {
  return markup`
    <svg class="rl-art rl-legend-picture" width=${width} height=${height} data-hue="0" aria-hidden="true"
      viewBox="${-width / 2} ${-height / 2} ${width} ${height}">${drawing}</svg>`;
}

/** @param {Content[]} hat */
function hatPicture(hat) {
  return picture(122, 28, placedPart({ x: 0, y: 11 }, hat));
}

function majorityPicture() {
  const have = 2;
  const members = ["S1", "S2", "S3", "S4", "S5"].map((id, position) => ({ id, counts: position < have }));
  const sockets = socketsPart({ name: "", members, have, need: 3 }, {
    width: 104,
    height: 16,
    refusers: ["S5"],
  });
  return picture(122, 28, placedPart({ x: -52, y: -8 }, sockets));
}

/**
 * @param {string} kind
 * @param {Partial<MessageLook>} [variant]
 */
function messagePicture(kind, { reply = false, heartbeat = false, cargo } = {}) {
  return tokenPicture({ kind, reply, heartbeat, cargo, ok: true }, "0");
}

/**
 * @param {string} dashes
 * @param {string} [sign] at its end
 */
function linkPicture(dashes, sign = "") {
  const line = markup`<path d="M-20 0H16" stroke=${WIRE} stroke-width="2.2" stroke-dasharray=${dashes || null} />`;
  return picture(46, 20, [line, placedPart({ x: 17, y: 0 }, strokePart(sign, SOFT))]);
}
