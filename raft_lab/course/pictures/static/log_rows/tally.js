/** The two lists of a change, and how many on each have the leader's last entry. */

import {
  CARD,
  centredPath,
  EDGE,
  INK,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
} from "../../../../view/static/art/pen.js";
import { HOURGLASS_PART, TICK_PART } from "../../../../view/static/art/signs.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { majorityOf } from "../../../../view/static/common/numbers.js";
import { listed } from "../../../../view/static/common/words.js";
import { FLOOR } from "./rows.js";

/** @import { Tally } from "./types.d.ts" */

/**
 * @param {Tally} tally
 * @param {import("./layout.js").Layout} layout
 */
export function tallyPart({ entry, holders, lists }, { ending, isWide, top, bottom }) {
  const { x, width } = ending;
  const pitch = (isWide ? bottom - top : ending.height) / lists.length;
  const servers = lists[0].voters;
  const socketPitch = Math.min(96, (width - 130) / servers.length);
  const cards = lists.map(({ name, voters, is_asked }, number) => {
    const y = ending.y + number * pitch + 3;
    const middle = y + 0.65 * pitch - 3;
    const copies = voters.filter((voter) => holders.includes(voter));
    const needed = majorityOf(voters);
    const count = `${copies.length} of ${voters.length}`;
    const sockets = servers.map((server, place) => {
      const socket = voters.includes(server)
        ? socketPart(server, is_asked && holders.includes(server))
        : absentPart(server);
      return placedPart({ x: x + 10 + (place + 0.5) * socketPitch, y: middle }, socket);
    });
    const result = markup`
      ${textPart({ x: x + width - 44, y: middle + 8 }, count, { size: 22, weight: BOLD, anchor: "end", room: 76 })}
      ${
      placedPart({ x: x + width - 24, y: middle, scale: 1.5 }, copies.length >= needed ? TICK_PART : HOURGLASS_PART)
    }`;
    const demand = is_asked ? `needs ${needed}` : "is no longer asked";
    const spoken = `The ${name}, ${listed(voters)}, ${demand}${is_asked ? `, and has ${count}` : ""}.`;
    return markup`
      <g class="pic-list" role="img" aria-label=${spoken}>
        ${
      shapePart(
        roundedPath({ x, y, width, height: pitch - 6 }, 10),
        is_asked ? FLOOR : "none",
        is_asked ? "none" : FLOOR,
      )
    }
        ${
      textPart({ x: x + 12, y: y + 0.12 * pitch + 10 }, `The ${name} ${demand}`, {
        size: 15,
        weight: BOLD,
        colour: is_asked ? INK : SOFT,
      })
    }
        ${sockets}${is_asked && result}
      </g>`;
  });
  const heading = textPart({ x: x + 2, y: ending.y - 7 }, `Who has the entry “${entry}”?`, { size: 15, weight: BOLD });
  return markup`${heading}${cards}`;
}

/**
 * @param {string} name
 * @param {boolean} isCounted
 */
function socketPart(name, isCounted) {
  return markup`
    ${shapePart(centredPath(58, 36, 18), isCounted ? INK : CARD, EDGE)}
    ${textPart({ x: 0, y: 6 }, name, { size: 16, weight: BOLD, anchor: "middle", colour: isCounted ? PAPER : SOFT })}`;
}

/** @param {string} name of a server that is not on the list */
function absentPart(name) {
  const lines = [`${name} does`, "not count"];
  return lines.map((line, row) => textPart({ x: 0, y: 16 * row - 3 }, line, { size: 14, anchor: "middle", room: 72 }));
}
