/** One panel of the way of a put: Ben, three members, and the arrows between them. */

import { leaderHatPart } from "../../../../view/static/art/hats.js";
import { ACCENT, INK, placedPart, SOFT, strokePart } from "../../../../view/static/art/pen.js";
import { personPart } from "../../../../view/static/art/people.js";
import { ARROW_TIP, CROSS_PART, HOURGLASS_PART, TICK_PART } from "../../../../view/static/art/signs.js";
import { smallServerPart } from "../../../../view/static/art/small_server.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { clamp } from "../../../../view/static/common/numbers.js";

/** @typedef {import("../../../../view/static/art/people.js").Mood} Mood */

/**
 * @typedef {object} RoutePanel
 * @property {string} [title]
 * @property {string} ben what Ben says
 * @property {Mood} mood
 * @property {string} leader
 * @property {string} [crashed]
 * @property {string[]} [stored] the members whose log has the put
 * @property {string[]} [applied] the members that have also applied it
 * @property {RouteArrow[]} [arrows]
 */

/** @typedef {{from: string, to: string, label: string, fate?: "lost" | "delayed"}} RouteArrow */

// Lengths in pixels
const PANEL = { narrowest: 330, widest: 640, lowest: 236, highest: 268, highestAlone: 340, padding: 24 };
/** What a panel's title and margins take. */
const TITLE_HEIGHT = 40;
const MEMBER = { width: 128, height: 56 };
/** Arrows in opposite directions are this far from the line between their ends. */
const LANE = 13;
const ROOM_FOR_LABEL = 60;

/**
 * Return the size of each panel's drawing. Panels that do not fit side by side go below each other.
 * @param {Room} room
 * @param {number} count how many panels there are
 */
export function panelSizeIn(room, count) {
  const besideEachOther = Math.floor(room.width / count) - 2 * PANEL.padding;
  if (besideEachOther < PANEL.narrowest) {
    return { width: Math.min(PANEL.widest, room.width - PANEL.padding), height: PANEL.lowest };
  }
  const highest = count === 1 ? PANEL.highestAlone : PANEL.highest;
  const height = clamp(room.height - TITLE_HEIGHT, PANEL.lowest, highest);
  return { width: Math.min(PANEL.widest, besideEachOther), height };
}

/**
 * Return the centres of Ben and of the members.
 * @param {Room} size
 * @returns {Record<string, Point>}
 */
function placesIn({ width, height }) {
  const middle = height / 2 + 12;
  const right = width - MEMBER.width / 2 - 2;
  return {
    Ben: { x: 36, y: middle },
    S1: { x: right, y: 54 },
    S2: { x: Math.max(178, 0.44 * width), y: middle },
    S3: { x: right, y: height - 32 },
  };
}

/**
 * @param {RoutePanel} panel
 * @param {Room} size
 */
export function panelPart(panel, { width, height }) {
  const places = placesIn({ width, height });
  const members = ["S1", "S2", "S3"].map((name) => placedPart(places[name], memberPart(name, panel)));
  const ben = placedPart({ x: places.Ben.x, y: places.Ben.y + 66, scale: 0.8 }, personPart("Ben", panel.mood, 1));
  const belowBen = { x: 0, y: places.Ben.y + 88 };
  const keys = ["S1", "S2", "S3"].map((name) => `${name}: ${contentWords(name, panel)}.`);
  return markup`
    <figure class="pic-panel">
      <figcaption hidden=${!panel.title}>${panel.title}</figcaption>
      <svg class="rl-art" width=${width} height=${height} role="img"
        aria-label="Ben: ${panel.ben} ${keys.join(" ")}">
        <g>${ben}</g>
        <g>${textPart(belowBen, `Ben: “${panel.ben}”`, { size: 14, weight: BOLD, room: width - 140 })}</g>
        <g>${members}</g>
        <g>${(panel.arrows ?? []).map((arrow) => arrowPart(arrow, places))}</g>
      </svg>
    </figure>`;
}

/**
 * @param {string} name
 * @param {RoutePanel} panel
 */
function contentWords(name, { crashed, stored = [], applied = [] }) {
  if (name === crashed) return "✕ crashed";
  if (applied.includes(name)) return "seat14 = Ben";
  return stored.includes(name) ? "put in its log" : "no seat14";
}

/**
 * Describe a member's card around (0, 0).
 * @param {string} name
 * @param {RoutePanel} panel
 */
function memberPart(name, panel) {
  const { width, height } = MEMBER;
  const isCrashed = name === panel.crashed;
  const hasApplied = panel.applied?.includes(name);
  const style = { size: 13, weight: hasApplied ? BOLD : 400, colour: hasApplied ? INK : SOFT, room: width - 20 };
  const content = textPart({ x: 0, y: 4.5 }, contentWords(name, panel), { ...style, anchor: "middle" });
  const showsHat = !isCrashed && name === panel.leader;
  return markup`
    <g data-member=${name}>
      <g>${showsHat && placedPart({ x: 0, y: -height / 2 }, leaderHatPart("leader", width, false))}</g>
      ${smallServerPart({ name, width, height, look: isCrashed ? "crashed" : "plain" }, content)}
      <g>${hasApplied && placedPart({ x: width / 2 - 16, y: -16 }, TICK_PART)}</g>
    </g>`;
}

/**
 * Return the corners of an arrow's path, and the place of its label.
 * @param {RouteArrow} arrow
 * @param {Record<string, Point>} places
 * @returns {{points: Point[], label: Point, anchor: "start" | "middle" | "end"}}
 */
function courseOf({ from, to }, { Ben, S1, S2, S3 }) {
  const halfWidth = MEMBER.width / 2 + 5;
  const halfHeight = MEMBER.height / 2 + 5;
  const towardsLeader = to === "S1" || from === "Ben";
  const lane = towardsLeader ? -LANE : LANE;
  /** @param {Point[]} points in the direction of the leader */
  const directed = (points) => towardsLeader ? points : points.toReversed();
  if (from === "Ben" || to === "Ben") {
    const y = S2.y + lane;
    const [left, right] = [Ben.x + 46, S2.x - halfWidth];
    const distance = right - left > ROOM_FOR_LABEL ? 15 : 28; // beside a short arrow, the label must clear the card
    const label = { x: (left + right) / 2, y: y + 5 + Math.sign(lane) * distance };
    return { points: directed([{ x: left, y }, { x: right, y }]), label, anchor: "middle" };
  }
  if (from === "S2" || to === "S2") {
    const bend = { x: S2.x - 20 + lane, y: S1.y + lane };
    const points = [{ x: bend.x, y: S2.y - halfHeight }, bend, { x: S1.x - halfWidth, y: bend.y }];
    if (towardsLeader) return { points, label: { x: bend.x, y: bend.y - 11 }, anchor: "middle" };
    return { points: directed(points), label: { x: bend.x + 13, y: bend.y + 34 }, anchor: "start" };
  }
  const x = S1.x + MEMBER.width / 2 - 14;
  const points = [{ x, y: S3.y - halfHeight }, { x, y: S1.y + halfHeight }];
  return { points: directed(points), label: { x: x - 9, y: S2.y + 4 }, anchor: "end" };
}

/**
 * @param {RouteArrow} arrow
 * @param {Record<string, Point>} places
 */
function arrowPart(arrow, places) {
  const { points, label, anchor } = courseOf(arrow, places);
  const [before, end] = points.slice(-2);
  const turn = (Math.atan2(end.y - before.y, end.x - before.x) * 180) / Math.PI;
  const colour = arrow.fate ? SOFT : ACCENT;
  const signs = { lost: CROSS_PART, delayed: HOURGLASS_PART };
  const tip = arrow.fate
    ? placedPart(end, signs[arrow.fate])
    : placedPart({ ...end, turn }, strokePart(ARROW_TIP, colour, 3));
  return markup`
    <g class="pic-arrow" data-fate=${arrow.fate}>
      ${strokePart(`M${points.map(({ x, y }) => `${x} ${y}`).join("L")}`, colour, 3)}
      <g>${tip}</g>
      ${textPart(label, arrow.label, { size: 13, weight: BOLD, anchor, colour })}
    </g>`;
}
