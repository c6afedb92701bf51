/**
 * What a step leaves behind until the next one, so that a still picture tells what happened: a torn slip, a fallen crown,
 * and an arrow along the way that the message took. A question can add one blue frame that says "look here".
 */

import { ACCENT, EDGE, INK, PAPER, placedPart, roundedPath, shapePart, SOFT, strokePart } from "../art/pen.js";
import { ARROW_TIP, CROWN } from "../art/signs.js";
import { tornSlipPart } from "../art/slips.js";
import { MEDIUM, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { boxAround, grown, headingOf, pathThrough, rectangleOf, spread, unionOf } from "./geometry.js";
import { pointOn, stretchOf } from "./routes.js";

const TORN_SLIP = { width: 138, height: 62 };
const FRAME_MARGIN = 9;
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
  const { step, frame, before, focus } = moment;
  const seat = layout.seats.get(step.actor);
  const [was, is] = [before?.servers[step.actor], frame.servers[step.actor]];
  const canHaveTraces = seat && was && is && !was.crashed && !is.crashed;

  const erased = canHaveTraces && step.verb === "deliver" ? erasedEntry(was, is) : undefined;
  const below = seat && { x: seat.x, y: seat.y + layout.card.height / 2 + TORN_SLIP.height / 2 + 6 };
  const slipAt = erased && below && space.takeNearest(TORN_SLIP, below, 180);
  const hasSteppedDown = canHaveTraces && was.role === "leader" && is.role !== "leader";
  const beside = seat && { x: seat.x - layout.card.width / 2 - 6, y: seat.y - layout.card.height / 2 - 20 };
  const crownAt = hasSteppedDown && beside && space.takeNearest(CROWN_SIZE, beside, 24);

  const framed = [...(cardBoxes.get(focus?.server ?? "") ?? [])];
  if (framed.length && focus?.server === step.actor) {
    if (slipAt && seat && Math.abs(slipAt.x - seat.x) < 40) {
      framed.push(boxAround(slipAt, TORN_SLIP.width, TORN_SLIP.height));
    }
    if (crownAt) framed.push(boxAround(crownAt, CROWN_SIZE.width, CROWN_SIZE.height));
  }
  if (framed.length) space.painted.push(grown(unionOf(framed), FRAME_MARGIN + 2));
  const message = step.verb === "deliver" ? before?.messages[step.message] : undefined;
  const needsArrow = message && (erased || hasSteppedDown || focus?.server === step.actor);
  return {
    under: markup`
      ${framed.length > 0 && framePart(unionOf(framed))}
      ${needsArrow && arrivalPart(message, layout, space, erased ? "“Copy my log.”" : "")}`,
    over: markup`
      ${erased && slipAt && placedPart(slipAt, tornSlipPart(erased))}
      ${crownAt && placedPart(crownAt, markup`<g class="rl-fallen-crown">${FALLEN_CROWN}</g>`)}`,
  };
}

/**
 * Return an entry that a server had and has not any more, unless a snapshot stands for it. A command comes first.
 * @param {Server} was
 * @param {Server} is
 */
function erasedEntry(was, is) {
  if (was.log === is.log) return undefined;
  const erased = [];
  for (let index = was.last_index; index >= is.first_index && was.log[index]; index -= 1) {
    if (is.log[index]?.term === was.log[index].term) break;
    erased.push(was.log[index]);
  }
  return erased.find(({ kind }) => kind === "command") ?? erased[0];
}

/** @param {Box} box what is inside */
function framePart(box) {
  return markup`<g class="rl-focus">${
    shapePart(roundedPath(rectangleOf(grown(box, FRAME_MARGIN)), 18), PAPER, ACCENT, 2.5)
  }</g>`;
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
