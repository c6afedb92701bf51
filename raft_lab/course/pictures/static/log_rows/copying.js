/** Long logs, which newcomers are still copying, and Ben, whose order is the last entry. */

import { CARD, centredPath, EDGE, HUE, placedPart, roundedPath, shapePart } from "../../../../view/static/art/pen.js";
import { facePart, personPart } from "../../../../view/static/art/people.js";
import { ticketPart } from "../../../../view/static/art/props.js";
import { slipPaperPart } from "../../../../view/static/art/slips.js";
import { BOLD, textPart, textWidth } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { integersBetween, majorityOf } from "../../../../view/static/common/numbers.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { MARGIN } from "./layout.js";
import { FLOOR, groundPart, headingPart, serverPart } from "./rows.js";

/** @import { Copying } from "./types.d.ts" */
/** @import { Layout } from "./layout.js" */

/**
 * @param {Copying} copying
 * @param {Layout} layout
 */
export function copyingPart(copying, layout) {
  const { rows, orders_index, is_waiting } = copying;
  const { logsLeft, right, isPhone } = layout;
  const side = layout.pitch - 7;
  const orderX = right - side / 2 - 5;
  const column = (orderX - side / 2 - 2 - logsLeft) / (orders_index - 1);
  const logs = rows.map(({ name, is_voter, terms }, row) => {
    const y = layout.yOf(row);
    const role = is_voter ? "voter" : "learner";
    const hasOrder = terms.length === orders_index;
    const cells = integersBetween(0, orders_index - 2).map((place) => {
      const cell = roundedPath({
        x: logsLeft + place * column,
        y: y - side / 2 + 2,
        width: 0.85 * column,
        height: side - 4,
      }, 2);
      const isStored = place < terms.length;
      return markup`<path d=${cell} data-hue=${isStored && hueOf(terms[place])} fill=${isStored ? HUE : CARD} />`;
    });
    const face = hasOrder && placedPart({ x: 0, y: 1, scale: side / 90 }, facePart("Ben"));
    const paper = slipPaperPart(side, side, hasOrder && !is_waiting);
    const order = markup`<g class="pic-order" data-hue=${hueOf(terms.at(-1) ?? 1)}>${paper}${face}</g>`;
    const spoken = `${name}, ${role}: ${terms.length} of ${orders_index} entries${
      hasOrder ? ", with Ben’s order" : ""
    }.`;
    return markup`
      <g class="pic-log" role="img" aria-label=${spoken}>
        ${groundPart(MARGIN, right, row, layout)}${serverPart({ name, role }, row, layout)}${cells}
        ${placedPart({ x: orderX, y }, order)}
      </g>`;
  });

  const voters = rows.filter(({ is_voter }) => is_voter);
  const copies = voters.filter(({ terms }) => terms.length === orders_index).length;
  const count = `${copies} of ${voters.length} voters have Ben’s order. It needs ${
    majorityOf(voters.map(({ name }) => name))
  }.`;
  const longestNew = Math.max(...rows.map(({ terms }) => terms.length % orders_index));
  const fastest = rows.findLastIndex(({ terms }) => terms.length === longestNew);
  const queue = { x: logsLeft + column * (longestNew + orders_index - 1) / 2, y: layout.yOf(fastest) };
  const missing = orders_index - 1 - longestNew;
  const heading = is_waiting ? "The logs, while Ben waits" : "The logs, when Ben gets his ticket";
  return markup`
    ${headingPart(MARGIN, right, heading, layout)}
    ${logs}
    ${is_waiting && placedPart(queue, labelPart(`${missing} to go`))}
    ${textPart({ x: right, y: layout.footerY }, count, { size: isPhone ? 13 : 17, weight: BOLD, anchor: "end" })}
    ${benPart(copying, layout)}`;
}

/** @param {string} words */
function labelPart(words) {
  const style = { size: 14, weight: BOLD };
  return markup`
    ${shapePart(centredPath(textWidth(words, style) + 14, 24, 12), CARD, EDGE, 1.4)}
    ${textPart({ x: 0, y: 5 }, words, { ...style, anchor: "middle" })}`;
}

/**
 * @param {Copying} copying
 * @param {Layout} layout
 */
function benPart({ is_waiting, wait_ms }, { ending, isWide }) {
  const { x, y, width, height } = ending;
  const ticket = is_waiting ? undefined : placedPart({ x: 75, y: -112, turn: 8 }, ticketPart("14", 1));
  const ben = personPart("Ben", is_waiting ? "waiting" : "happy", 1, ticket);
  const face = markup`
    ${placedPart({ x: x + 45, y: y + height / 2, scale: 0.9 }, facePart("Ben", is_waiting ? "waiting" : "happy"))}
    ${!is_waiting && placedPart({ x: x + 128, y: y + height / 2, turn: 6 }, ticketPart("14", 1))}`;
  const words = isWide ? { x: x + width / 2, y: y + 204 } : { x: x + 0.74 * width, y: y + 32 };
  return markup`
    <g class="pic-wait" role="img" aria-label="Ben waits ${wait_ms} ms for his ticket.">
      ${shapePart(roundedPath(ending, 11), FLOOR, "none")}
      ${isWide ? placedPart({ x: x + width / 2 - (is_waiting ? 0 : 34), y: y + 170 }, ben) : face}
      ${textPart(words, is_waiting ? "Ben will wait" : "Ben has waited", { size: 16, anchor: "middle" })}
      ${textPart({ x: words.x, y: words.y + 34 }, `${wait_ms} ms`, { size: 28, weight: BOLD, anchor: "middle" })}
    </g>`;
}
