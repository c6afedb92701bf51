/**
 * What a step leaves behind until the next one, so that a still picture tells what happened: a torn slip, a fallen
 * crown, and an arrow along the way that the message took. A question can add one blue frame that says "look here".
 */

import { ACCENT, EDGE, INK, PAPER, placedPart, roundedPath, shapePart, SOFT, strokePart } from "../art/pen.js";
import { ARROW_TIP, CROWN, ORIGIN } from "../art/signs.js";
import { tornSlipPart } from "../art/loose_slips.js";
import { MEDIUM, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { cameWithVote, isSameEntry } from "../run/entries.js";
import {
  boxAround,
  centreOf,
  contains,
  distance,
  grown,
  headingOf,
  overlapOf,
  pathThrough,
  rectangleOf,
  spread,
  unionOf,
} from "./geometry.js";
import { pointOn, stretchOf } from "./routes.js";
import { NOTES_HEIGHT } from "./seating.js";

const TORN_SLIP = { width: 138, height: 62 };
const FRAME_MARGIN = 9;
/** How far from their usual places a torn slip and a crown may lie, and how far if they are to be in the frame. */
const SLIP_REACH = 180;
const CROWN_REACH = 64;
const FRAME_REACH = 32;
const CROWN_SIZE = { width: 34, height: 30 };
const FALLEN_CROWN = markup`
  ${placedPart({ x: -3, y: 3, scale: 1.1, turn: -34 }, shapePart(CROWN, "none", EDGE))}
  ${strokePart("M7 -9q5 -4 10 -2M11 -3q3 -2 6 -1", SOFT, 1.4)}`;

/**
 * Describe the traces of a step.
 * @param {Moment} moment
 * @param {Layout} layout
 * @param {Map<string, Box[]>} cardBoxes
 * @param {Space} space
 * @returns {{under: Content[], over: Content[]}} what goes under the cards, and what goes over them
 */
export function tracesOf(moment, layout, cardBoxes, space) {
  const { step, before, focus } = moment;
  const seat = layout.seats.get(step.actor) ?? ORIGIN;
  const { width, height } = layout.card;
  const erased = erasedEntry(moment);
  const belowCard = { x: seat.x, y: seat.y + (height + TORN_SLIP.height) / 2 + 6 };
  const slipAt = erased && space.takeNearest(TORN_SLIP, belowCard, SLIP_REACH);
  const besideHat = { x: seat.x - width / 2 - 6, y: seat.y - height / 2 - 20 };
  const crownAt = hasSteppedDown(moment) ? space.takeNearest(CROWN_SIZE, besideHat, CROWN_REACH) : undefined;

  const framed = [...(cardBoxes.get(focus?.server ?? "") ?? [])];
  const isAttached = (/** @type {Box} */ box) =>
    framed.length > 0 && contains(box, { x: centreOf(framed[0]).x, y: framed[0].bottom + NOTES_HEIGHT + 4 });
  framed.push(...layout.covered?.filter(isAttached) ?? []); // in the game, the server's log
  const isActorFramed = focus?.server === step.actor;
  const isNearby = (/** @type {Point} */ place, /** @type {Point} */ wanted) => distance(place, wanted) <= FRAME_REACH;
  if (isActorFramed && slipAt && isNearby(slipAt, belowCard)) {
    framed.push(boxAround(slipAt, TORN_SLIP.width, TORN_SLIP.height));
  }
  if (isActorFramed && crownAt && isNearby(crownAt, besideHat)) {
    framed.push(boxAround(crownAt, CROWN_SIZE.width, CROWN_SIZE.height));
  }

  const message = step.verb === "deliver" ? before?.messages[step.message] : undefined;
  const brought = message && broughtWords(message, moment);
  const needsArrow = message && (erased || brought || hasSteppedDown(moment) || isActorFramed);
  const said = erased && !message?.reply ? "“Copy my log.”" : "";
  return {
    under: markup`
      ${framed.length > 0 && framePart(unionOf(framed), space)}
      ${needsArrow && arrivalPart(message, layout, space, brought || said)}`,
    over: markup`
      ${erased && slipAt && placedPart(slipAt, tornSlipPart(erased))}
      ${crownAt && placedPart(crownAt, markup`<g class="rl-fallen-crown">${FALLEN_CROWN}</g>`)}`,
  };
}

/**
 * Name the command that a vote has just brought into the new leader's log, or return "".
 * @param {Message} message
 * @param {Moment} moment
 */
function broughtWords({ cargo, dst }, { frame, before }) {
  const [was, is] = [before?.servers[dst], frame.servers[dst]];
  if (!cargo || !was || !cameWithVote(was, is, cargo.main_index)) return "";
  if (!isSameEntry(cargo.main, is.log[cargo.main_index])) return "";
  const { customer, noun = "order" } = cargo.main;
  return customer ? `${customer}’s ${noun}` : `entry ${cargo.main_index}`;
}

/**
 * Has the server that acts given up its leadership?
 * @param {Moment} moment
 */
function hasSteppedDown({ step, frame, before }) {
  const [was, is] = [before?.servers[step.actor], frame.servers[step.actor]];
  return was?.role === "leader" && !was.crashed && is.role !== "leader" && !is.crashed && !is.unknown?.includes("role");
}

/**
 * Return an entry that the server that acts has lost because of a message; a command if there is one. An entry under a new
 * snapshot counts only if its client knows that it is lost.
 * @param {Moment} moment
 */
function erasedEntry({ step, frame, before }) {
  const [was, is] = [before?.servers[step.actor], frame.servers[step.actor]];
  if (step.verb !== "deliver" || !was || was.log === is.log) return undefined;
  const lostClients = Object.values(frame.clients ?? {}).filter(({ state }) => state === "lost");
  const erased = [];
  for (let index = was.last_index; was.log[index]; index -= 1) {
    const entry = was.log[index];
    const isKept = isSameEntry(entry, is.log[index]);
    if (isKept && !entry.identity) break; // in Raft, all earlier entries are then kept, too
    if (isKept) continue;
    const isKnownLost = lostClients.some((client) => client.index === index && client.term === entry.term);
    if (index >= is.first_index || isKnownLost) erased.push(entry);
  }
  return erased.find(({ kind }) => kind === "command") ?? erased[0];
}

/**
 * @param {Box} content
 * @param {Space} space
 */
function framePart(content, space) {
  const box = overlapOf(grown(content, FRAME_MARGIN), grown(space.bounds, -2));
  space.painted.push(box);
  const outline = roundedPath(rectangleOf(box), 18);
  return markup`<g class="rl-focus">${shapePart(outline, PAPER, ACCENT, 2.5)}</g>`;
}

/**
 * Describe an arrow along the route of a message that has arrived, with what it said if there is room.
 * @param {Message} message
 * @param {Layout} layout
 * @param {Space} space
 * @param {string} words
 */
function arrivalPart({ src, dst }, { routes }, space, words) {
  const route = routes.between(src, dst);
  const points = stretchOf(route, 0, 1 - 12 / Math.max(24, route.length));
  const [beforeTip, tip] = points.slice(-2);
  const style = { size: 13, weight: MEDIUM };
  const size = { width: textWidth(words, style) + 4, height: 18 };
  const places = [0.5, 0.35, 0.65].map((fraction) => pointOn(route, fraction)).flatMap(({ x, y }) => {
    const isSteep = Math.abs(tip.y - points[0].y) > Math.abs(tip.x - points[0].x) / 2;
    return [1, -1].map((side) => (isSteep ? { x: x + side * (size.width / 2 + 20), y } : { x, y: y + side * 22 }));
  });
  space.painted.push(...spread(0, 1, 20).map((fraction) => boxAround(pointOn(route, fraction), 10)));
  const place = words && space.takeFirst(size, places);
  return markup`
    <g class="rl-arrival">
      ${strokePart(pathThrough(points), INK, 2.2)}
      ${placedPart({ ...tip, turn: headingOf(beforeTip, tip) }, strokePart(ARROW_TIP, INK, 2.2))}
      ${place && textPart({ x: place.x, y: place.y + 4.5 }, words, { ...style, anchor: "middle" })}
    </g>`;
}
