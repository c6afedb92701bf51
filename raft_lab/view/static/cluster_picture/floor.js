/** The network is the floor under the servers. A partition tears it, and healing leaves a seam for one step. */

import { centredPath, placedPart, roundedPath, shapePart } from "../art/pen.js";
import { MEDIUM, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { between, boxAround, centreOf, distance, headingOf, pathThrough, rectangleOf } from "./geometry.js";
import { NARROWEST_RING } from "./seating.js";
import { TEAR_WIDTH } from "./tear.js";

const LIP_HEIGHT = 8;
const LIP = "var(--rl-lip)";
/** The colour behind the floor, which a disaster changes. */
const GROUND = "var(--rl-ground)";
const LABEL_HEIGHT = 18;
/** Steeper words would be hard to read. */
const STEEPEST_LABEL = 32;

/** @param {Box} floor */
export function floorPart(floor) {
  const outline = outlineOf(floor);
  return markup`
    <path d=${outline} fill=${LIP} transform="translate(0 ${LIP_HEIGHT})" />
    <path d=${outline} fill="var(--rl-floor)" />`;
}

/**
 * Describe the gap, with the front edge of the piece of floor behind it.
 * @param {Layout} layout
 * @param {string} clipId an id that nothing else on the page has
 */
export function tearPart({ tear, floor, kind }, clipId) {
  if (!tear) return null;
  const path = tear.lines.map(pathThrough).join("");
  const clip = outlineOf({ ...floor, bottom: floor.bottom + LIP_HEIGHT });
  return markup`
    <clipPath id=${clipId}><path d=${clip} /></clipPath>
    <g class="rl-tear" fill="none" stroke-width=${TEAR_WIDTH} stroke-linejoin="miter" stroke-miterlimit="2">
      <g clip-path="url(#${clipId})">
        <path d=${path} stroke=${LIP} transform="translate(${kind === "groups" ? -3 : -1} ${-LIP_HEIGHT / 2})" />
      </g>
      <g clip-path=${kind === "groups" && `url(#${clipId})`}>
        <path class="rl-gap" d=${path} stroke=${GROUND} transform="translate(0 ${LIP_HEIGHT / 2})" />
      </g>
    </g>`;
}

/**
 * Describe the seam of a tear that has just closed.
 * @param {Layout} torn the layout before
 * @param {string} clipId
 */
export function seamPart({ tear, floor }, clipId) {
  const path = tear?.lines.map(pathThrough).join("");
  return markup`
    <clipPath id=${clipId}><path d=${outlineOf(floor)} /></clipPath>
    <g class="rl-seam" clip-path="url(#${clipId})" fill="none">
      <path d=${path} stroke="var(--rl-wire)" stroke-width="2" stroke-dasharray="7 7" />
    </g>`;
}

/**
 * Write some words along a tear, as near to the middle of the floor as there is room.
 * @param {string} words
 * @param {Layout} layout
 * @param {Space} space
 */
export function tearLabelPart(words, { tear, floor }, space) {
  const style = { size: 13, weight: MEDIUM, className: "rl-tear-label" };
  const width = textWidth(words, style) + 12;
  const places = (tear?.lines ?? []).flatMap(placesAlong);
  const centre = centreOf(floor);
  places.sort((a, b) => distance(a, centre) - distance(b, centre));
  for (const place of places) {
    const height = LABEL_HEIGHT + width * Math.abs(Math.sin(place.turn * Math.PI / 180));
    const { top, bottom } = boxAround(place, width, height);
    if (top < floor.top || bottom > floor.bottom || !space.takeFirst({ width, height }, [place])) continue;
    const plate = shapePart(centredPath(width, LABEL_HEIGHT, 7), GROUND, "none");
    return placedPart(place, [plate, textPart({ x: 0, y: 4.2 }, words, { ...style, anchor: "middle" })]);
  }
  return null;
}

/**
 * Return places for a label on a line, each with the angle of the line there, or with 0 where the line is steep.
 * @param {Point[]} line
 */
function placesAlong(line) {
  return line.slice(1).flatMap((end, index) => {
    const start = line[index];
    const angle = start.x < end.x ? headingOf(start, end) : headingOf(end, start);
    const turn = Math.abs(angle) <= STEEPEST_LABEL ? angle : 0;
    return [0.5, 1].map((fraction) => {
      const { x, y } = between(start, end, fraction);
      return { x, y: y + LIP_HEIGHT / 2, turn: fraction === 1 ? 0 : turn };
    });
  });
}

/** @param {Box} floor */
function outlineOf(floor) {
  const rectangle = rectangleOf(floor);
  return roundedPath(rectangle, Math.min(rectangle.width < NARROWEST_RING ? 26 : 60, rectangle.height / 2));
}
