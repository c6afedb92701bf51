/** The upper layers of the stack: two programs with their people, their wires, and the API server. */

import { customerPart, hallSeatPart, soldTwicePart } from "../../../../view/static/art/hall.js";
import { leaderHatPart, plainHatPart } from "../../../../view/static/art/hats.js";
import {
  CARD,
  centredPath,
  discPart,
  EDGE,
  HUE,
  INK,
  ON_HUE,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  WIRE,
} from "../../../../view/static/art/pen.js";
import { facePart } from "../../../../view/static/art/people.js";
import { ticketPart } from "../../../../view/static/art/props.js";
import { smallServerPart } from "../../../../view/static/art/small_server.js";
import { BOLD, linesOf, textPart, textWidth } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { hueOfPodAt } from "../../../../view/static/elections/hues.js";
import { middleOf } from "./layout.js";
import { terminalPart } from "./terminal.js";

/** @typedef {import("./layout.js").StackLayout} StackLayout */
/** @typedef {import("./layout.js").Area} Area */
/** @typedef {import("../../../../view/static/art/text.js").TextStyle} TextStyle */

const SEAT = "14";
const SIGNS = { request: "↓", answer: "↑", refusal: "↑ ✕" };

/** @param {StackCard[]} cards */
export function isSoldTwice([one, other]) {
  return one.seat > 0 && one.seat === other.seat;
}

/**
 * Describe both programs, each with its wire down to etcd and its person.
 * @param {StackCard[]} cards
 * @param {StackLayout} layout
 * @param {boolean} showsApi
 */
export function programsPart(cards, layout, showsApi) {
  const programs = cards.map((card, position) => {
    const area = layout.programs[position];
    const { x } = middleOf(area);
    const isPage = card.look === "page";
    const bottom = isPage ? layout.floor.y - 44 : area.y + area.height;
    const labelY = (bottom + (showsApi ? layout.api.y : layout.floor.y)) / 2 + 1;
    return markup`
      <g class="st-program" data-name=${card.name} data-look=${card.look}>
        ${strokePart(`M${x} ${bottom}V${layout.wiresEnd}`, WIRE, 2.5)}
        <g>${isPage ? pagePart(card, pageArea(area, bottom, layout)) : cardPart(card, area, position)}</g>
        <g>${card.person && personPart(card, position, isSoldTwice(cards), layout)}</g>
        ${card.label && placedPart({ x, y: labelY }, labelPart(card.label, area.width))}
      </g>`;
  });
  const hasSeat = layout.isWide && cards.every(({ person }) => person);
  const seatPlace = { x: layout.width / 2, y: layout.programs[0].y + layout.sizes.seatBottom };
  return markup`
    ${programs}
    <g>${showsApi && apiPart(layout.api)}</g>
    <g>${hasSeat && placedPart(seatPlace, hallSeatPart(SEAT, isSoldTwice(cards)))}</g>
    ${isSoldTwice(cards) && placedPart(stampPlace(layout), soldTwicePart())}`;
}

/** @param {StackLayout} layout */
function stampPlace({ width, isWide, programs: [{ y }], api, sizes }) {
  return isWide ? { x: width / 2, y: y + sizes.stampY } : { x: width / 2, y: api.y - 15, scale: 0.7 };
}

/**
 * @param {StackCard} card
 * @param {Area} area
 * @param {number} position
 */
function cardPart(card, area, position) {
  const { name, says, look } = card;
  if (look === "terminal") return placedPart(middleOf(area), terminalPart(card, area));
  const { width, height } = area;
  const isOff = look === "down" || look === "frozen";
  /** @type {TextStyle} */
  const style = { size: 14, anchor: "middle", colour: isOff ? SOFT : INK, room: width - 12 };
  const wrapped = linesOf(says, width - 12, style);
  const sentences = says.split(/(?<=[.!,]) /);
  const lines = wrapped.length === sentences.length ? sentences : wrapped;
  const words = lines.map((line, row) => textPart({ x: 0, y: 4.5 + 15 * (row - (lines.length - 1) / 2) }, line, style));
  const drawing = markup`
    <g data-hue=${look === "leads" ? hueOfPodAt(position) : "none"}>
      ${smallServerPart({ name, width, height, look: isOff ? "crashed" : "plain" }, words)}
      ${placedPart({ x: 0, y: -height / 2 }, hatPart(look, width))}
    </g>`;
  return placedPart(middleOf(area), drawing);
}

/**
 * @param {StackCard["look"]} look
 * @param {number} width
 */
function hatPart(look, width) {
  if (look === "leads") return leaderHatPart("leading pod", width, false);
  return look === "frozen" && plainHatPart("frozen", width, "pause");
}

/**
 * A page has no person, and takes that room, too.
 * @param {Area} area of a card
 * @param {number} bottom
 * @param {StackLayout} layout
 */
function pageArea({ x, width }, bottom, { isWide }) {
  return { x, y: 10, width: isWide ? width + 170 : width, height: bottom - 10 };
}

/**
 * Describe a browser's window. Its words are on a card, so that they can be read on any colour.
 * @param {StackCard} card
 * @param {Area} area
 */
function pagePart({ name, says, colour }, area) {
  const { x, y, width, height } = area;
  const content = { x: x + 5, y: y + 25, width: width - 10, height: height - 30 };
  /** @type {TextStyle} */
  const style = { size: 17, weight: BOLD, anchor: "middle", room: width - 44 };
  const words = [
    shapePart(centredPath(textWidth(says, style) + 24, 32, 9), CARD, "none"),
    textPart({ x: 0, y: 6 }, says, style),
  ];
  return markup`
    <g data-hue="none">
      ${shapePart(roundedPath(area, 11), HUE, EDGE)}
      ${[14, 25, 36].map((offset) => discPart({ x: x + offset, y: y + 13 }, 3.5, ON_HUE))}
      ${textPart({ x: x + 48, y: y + 18 }, name, { size: 14, weight: BOLD, colour: ON_HUE, room: width - 54 })}
      <path class="st-page" d=${roundedPath(content, 7)} fill=${colour || CARD} />
      ${placedPart(middleOf(content), words)}
    </g>`;
}

/**
 * @param {NonNullable<StackCard["label"]>} label
 * @param {number} room
 */
function labelPart({ words, kind }, room) {
  const text = `${SIGNS[kind]} ${words}`;
  const isDark = kind === "refusal";
  /** @type {TextStyle} */
  const style = { size: 13, weight: BOLD, anchor: "middle", colour: isDark ? PAPER : INK, room: room - 20 };
  return markup`
    <g class="st-label" data-kind=${kind}>
      ${shapePart(centredPath(textWidth(text, style) + 20, 22, 11), isDark ? INK : CARD, EDGE, 1.4)}
      ${textPart({ x: 0, y: 4.5 }, text, style)}
    </g>`;
}

/** @param {Area} area */
function apiPart(area) {
  const { x, y } = middleOf(area);
  /** @type {TextStyle} */
  const style = { size: 14, weight: BOLD, anchor: "middle", colour: ON_HUE, room: area.width - 20 };
  return markup`
    <g class="st-api" data-hue="none">
      ${shapePart(roundedPath(area, 9), HUE, EDGE)}${textPart({ x, y: y + 5 }, "Kubernetes API server", style)}
    </g>`;
}

/**
 * Describe a whole person beside a card or, in a narrow picture, a face above it.
 * @param {StackCard} card
 * @param {number} position
 * @param {boolean} isDisaster
 * @param {StackLayout} layout
 */
function personPart(card, position, isDisaster, { isWide, programs, floor, sizes }) {
  const facing = position === 0 ? 1 : -1;
  const area = programs[position];
  const edge = middleOf(area).x - facing * area.width / 2;
  const mood = isDisaster ? "shocked" : moodOf(card);
  const seat = card.seat ? String(card.seat) : "";
  if (isWide) {
    const feet = { x: edge - facing * sizes.toPerson, y: floor.y - 22, scale: 0.94 };
    return placedPart(feet, customerPart(card.person, mood, facing, seat));
  }
  const [x, y] = [edge + facing * sizes.toPerson, area.y - 62];
  return markup`
    ${placedPart({ x, y, scale: 0.66 }, facePart(card.person, mood, facing))}
    ${textPart({ x, y: y + 35 }, card.person, { size: 13, weight: BOLD, anchor: "middle" })}
    ${seat && placedPart({ x: x + facing * 78, y: y + 4, turn: -5 * facing }, ticketPart(seat, -facing))}`;
}

/** @param {StackCard} card */
function moodOf({ seat, is_refused }) {
  if (seat) return "happy";
  return is_refused ? "sad" : "calm";
}
