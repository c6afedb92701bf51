/** The words around the handle: what it moves, what lies between its positions, and where Ben gets his ticket. */

import {
  ACCENT,
  CARD,
  centredPath,
  HUE,
  INK,
  ON_HUE,
  placedPart,
  shapePart,
  SOFT,
} from "../../../../view/static/art/pen.js";
import { SMALL_TICKET_PART } from "../../../../view/static/art/props.js";
import { BOLD, isWhole, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { MARGIN } from "./layout.js";

/** @import { Scene, Shot } from "./types.d.ts" */

/**
 * @param {Scene} scene
 * @param {import("../handle.js").Handle<Shot>} handle
 * @param {import("./layout.js").Layout} layout
 */
export function labelledRailPart({ label, positions, stretches }, handle, { rail, isPhone, width }) {
  const step = (rail.right - rail.left) / (positions.length - 1);
  const xOf = (/** @type {number} */ position) => rail.left + position * step;
  const { position } = handle.place;
  const size = isPhone ? 12 : 15;
  const above = rail.y - 23;

  // On a crowded rail, only the chosen number keeps its unit.
  const isCrowded = positions.some((words) => !isWhole(words, { size, weight: BOLD, room: step - 6 }));
  const stops = positions.map((words, stop) => {
    const bare = isCrowded ? words.replace(/^(\d+) .*/, "$1") : words;
    const room = bare === words ? step - 6 : 2 * rail.left - 4;
    const [shown, look] = stop === position ? [words, { weight: BOLD }] : [bare, { colour: SOFT }];
    return textPart({ x: xOf(stop), y: above }, shown, { ...look, size, anchor: "middle", room });
  });
  const stations = stretches.map(({ words, term, servers }, number) => {
    const first = number * servers.length;
    const pills = servers.map((name, place) => {
      const pill = stationPart(name, first + place < position, isPhone ? 24 : 46, size);
      return placedPart({ x: xOf(first + place + 0.5), y: rail.y }, pill);
    });
    const middle = { x: xOf(first + servers.length / 2), y: above };
    const heading = textPart(middle, words, { size, anchor: "middle", room: servers.length * step - 8 });
    return markup`<g data-hue=${hueOf(term)}>${heading}${pills}</g>`;
  });

  const firstWithTicket = handle.runs.findIndex((run) => run.has_ticket);
  const ticketX = xOf(firstWithTicket - 0.5);
  const ticketWords = isPhone ? "Ben’s ticket" : "from here on, Ben has a ticket";
  const ticket = markup`
    ${placedPart({ x: 0, y: 0, scale: 1.4 }, SMALL_TICKET_PART)}
    ${textPart({ x: 17, y: 5 }, ticketWords, { size: isPhone ? 12 : 14, room: width - MARGIN - 17 - ticketX })}`;
  const labelPlace = { x: MARGIN + 2, y: rail.y + (isPhone ? 31 : 6) };
  return markup`
    ${textPart(labelPlace, label, { size: size + 1, weight: BOLD, colour: ACCENT, room: 130 })}
    ${handle.railPart(rail)}
    ${stretches.length > 0 ? stations : stops}
    ${firstWithTicket > 0 && placedPart({ x: ticketX, y: rail.y + 25 }, ticket)}`;
}

/**
 * @param {string} name
 * @param {boolean} isReached
 * @param {number} width
 * @param {number} size
 */
function stationPart(name, isReached, width, size) {
  return markup`
    ${shapePart(centredPath(width, 24, 11), isReached ? HUE : CARD, isReached ? INK : HUE)}
    ${textPart({ x: 0, y: 5 }, name, { size, weight: BOLD, anchor: "middle", colour: isReached ? ON_HUE : SOFT })}`;
}
