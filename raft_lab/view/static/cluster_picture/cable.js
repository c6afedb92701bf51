/** With two servers, the network is one cable. Scissors cut it. */

import { ACCENT, CARD, centredPath, discPart, PEN, placedPart, roundedPath, strokePart } from "../art/pen.js";
import { ORIGIN } from "../art/signs.js";
import { BOLD, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { isCut } from "../run/cluster.js";
import { boxAround, headingOf, onCurve, pathThrough, spread } from "./geometry.js";
import { pointOn, routeThrough, stretchOf } from "./routes.js";

/** The gap in a cable that is cut. */
const GAP = 116;
/** A shorter cable has no room for words in its gap, or below it. */
const NARROWEST_WIDE_CABLE = 260;
const FRAYED_END = strokePart("M1 0 12 -6M1 0 14 1M1 0 10 8", "#c9772e", 2.2);
const SCISSORS = markup`
  ${strokePart("M-3.5 4 7 -11M3.5 4 -7 -11", ACCENT, 2.2)}
  ${[-6, 6].map((x) => discPart({ x, y: 7.5 }, 4, "none", ACCENT))}`;

/**
 * Return the route of a cable that rises from the inner sides of two cards, and sags in the middle.
 * @param {Point[]} seats the left one and the right one
 * @param {CardSize} card
 * @param {Box} floor
 */
export function cableBetween([leftSeat, rightSeat], card, floor) {
  const middleX = (leftSeat.x + rightSeat.x) / 2;
  const start = { x: leftSeat.x + (card.width / 2 - 3) * card.scale, y: leftSeat.y - 20 * card.scale };
  const span = middleX - start.x;
  const crest = { x: start.x + span * 0.5, y: Math.max(floor.top + 22, start.y - Math.max(52, span * 0.6)) };
  const sag = { x: middleX, y: crest.y + span * 0.07 };
  const rise = [start, { x: start.x + span * 0.2, y: start.y }, { x: start.x + span * 0.17, y: crest.y }, crest];
  const fall = [crest, { x: crest.x + span * 0.22, y: crest.y }, { x: sag.x - span * 0.18, y: sag.y }, sag];
  const leftHalf = [
    ...spread(0, 1, 16).map((t) => onCurve(rise, t)),
    ...spread(0, 1, 13).slice(1).map((t) => onCurve(fall, t)),
  ];
  const rightHalf = leftHalf.slice(0, -1).reverse().map(({ x, y }) => ({ x: 2 * middleX - x, y }));
  return routeThrough([...leftHalf, ...rightHalf]);
}

/**
 * Return the fraction of a cut cable at which its first piece ends.
 * @param {Way} cable
 */
export function endOfStump({ length }) {
  return Math.max(0.27, 0.5 - GAP / 2 / length);
}

/**
 * Describe the cable, whole or in two pieces.
 * @param {Way} cable
 * @param {boolean} isSevered
 */
export function cablePart(cable, isSevered) {
  if (!isSevered) return cordPart(cable.points);
  const end = endOfStump(cable);
  return [stretchOf(cable, 0, end), stretchOf(cable, 1, 1 - end)].map((points) => {
    const [beforeTip, tip] = points.slice(-2);
    return markup`${placedPart({ ...tip, turn: headingOf(beforeTip, tip) }, FRAYED_END)}${cordPart(points)}`;
  });
}

/**
 * Describe the button on the cable that cuts it, or that mends it if it is cut.
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {Space} space
 */
export function scissorsPart(frame, { seats, routes }, space) {
  const [a, b] = seats.keys();
  const isSevered = isCut(frame, a, b) && isCut(frame, b, a);
  const middle = pointOn(routes.between(a, b), 0.5);
  const words = isSevered ? "cable cut" : "Cut the cable";
  const style = { size: 14, weight: BOLD, colour: isSevered ? undefined : ACCENT };
  const textY = wordsBaseline(isSevered, routes.between(a, b).length < NARROWEST_WIDE_CABLE);
  const textBox = boxAround({ x: middle.x, y: middle.y + textY - 5 }, textWidth(words, style) + 4, 18);
  space.painted.push(...routes.between(a, b).points.map((point) => boxAround(point, 14)));
  space.taken.push(textBox, boxAround(middle, isSevered ? 0 : 44));
  const haloOfWords = roundedPath({ x: -44, y: textY - 19, width: 88, height: 28 }, 12);
  const button = markup`
    <path class="rl-halo" d=${isSevered ? haloOfWords : centredPath(52, 52, 26)} />
    ${!isSevered && [discPart(ORIGIN, 21, CARD, ACCENT), SCISSORS]}
    ${(isSevered || !frame.disaster) && textPart({ x: 0, y: textY }, words, { ...style, anchor: "middle" })}`;
  const verb = isSevered ? "mend" : "cut";
  const label = isSevered ? "Cable cut. Mend it" : words;
  return markup`
    <g class="rl-scissors" tabindex="0" role="button" data-scissors=${verb} data-a=${a} data-b=${b}>
      <title>${label}</title>${placedPart(middle, button)}
    </g>`;
}

/**
 * Return the height of the words about a cable, relative to its middle.
 * @param {boolean} isSevered
 * @param {boolean} isShort
 */
function wordsBaseline(isSevered, isShort) {
  if (isShort) return isSevered ? -14 : -29;
  return isSevered ? -4 : 40;
}

/** @param {Point[]} points */
function cordPart(points) {
  const path = pathThrough(points);
  return markup`${strokePart(path, PEN, 8)}${strokePart(path, "#b9b2a3", 4.6)}`;
}
