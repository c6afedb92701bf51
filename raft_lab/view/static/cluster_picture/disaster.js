/** A broken promise is loud: the picture changes its colour, bursts open behind the victims, and gets a stamp. */

import { rubberStampPart, stampSize } from "../art/stamp.js";
import { markup } from "../common/dom.js";
import { figureBox } from "./clients.js";
import { centreOf, pathThrough } from "./geometry.js";
import { hallSizeFor } from "./hall.js";

/** The sizes of a stamp's letters, in the order in which we look for room. */
const STAMP_SIZES = [33, 26, 20];
const SQUEEZED_SIZES = [20, 16, 13];
/** How far from the middle we look for room: first nearby, and then anywhere. */
const REACHES = [72, 360];
/** On a tight floor, a small stamp near the middle is better than a large one in a corner. */
const TIGHT_REACHES = [72];
/** The height of the strip that is added for a stamp that finds no room. */
const STAMP_STRIP = 56;
const BURST_POINTS = 44;

/** @typedef {Point & {size: number, width: number, height: number}} StampPlace */

/**
 * Where the stamp was in each layout. It stays there as long as that place is free.
 * @type {WeakMap<Layout, {stamp: string, place: StampPlace}>}
 */
const lastPlaces = new WeakMap();

/**
 * Return whether a picture may grow beyond its room, so that nothing is covered. Readers on a phone scroll anyway.
 * @param {number} width
 */
export function mayScroll(width) {
  return width < 660;
}

/**
 * Find room for the stamp: as large as possible, and near the middle. If there is none, it goes below everything
 * or, if the picture must not grow, gets smaller.
 * @param {Disaster} disaster
 * @param {Layout | undefined} layout undefined in a picture without servers
 * @param {Space} space
 * @param {number} [maxHeight] of the picture
 * @returns {StampPlace}
 */
export function placeStamp({ stamp }, layout, space, maxHeight = Infinity) {
  const { right: width, bottom } = space.bounds;
  const middle = layout ? centreOf(layout.floor) : { x: width / 2, y: Math.min(90, bottom / 2) };
  const measuresOf = (/** @type {number} */ size) => {
    return { size, ...stampSize(stamp, stampStyle(size, width)) };
  };
  if (layout?.kind === "hall") {
    return {
      ...measuresOf(width < 500 ? 28 : 33),
      x: middle.x,
      y: hallSizeFor(width).stampY - (layout.lostHeight ?? 0),
    };
  }
  const roomFor = (/** @type {{width: number, height: number}} */ size) => {
    return { width: size.width + 24, height: size.height + size.width / 18 + 10 }; // it is turned a little
  };
  const earlier = layout && lastPlaces.get(layout);
  if (earlier?.stamp === stamp && space.takeFirst(roomFor(earlier.place), [earlier.place])) return earlier.place;
  for (const reach of layout?.isTight ? TIGHT_REACHES : REACHES) {
    for (const measures of STAMP_SIZES.map(measuresOf)) {
      const centre = space.takeNearest(roomFor(measures), middle, reach);
      if (!centre) continue;
      const place = { ...measures, ...centre };
      if (layout) lastPlaces.set(layout, { stamp, place });
      return place;
    }
  }
  const below = { ...measuresOf(STAMP_SIZES[1]), x: width / 2, y: bottom + STAMP_STRIP / 2 };
  if (!layout?.isTight && below.y + below.height <= maxHeight) return below;
  for (const measures of SQUEEZED_SIZES.map(measuresOf)) {
    const centre = space.takeNearest({ width: measures.width + 4, height: measures.height + 8 }, middle, REACHES[1]);
    if (centre) return { ...measures, ...centre };
  }
  const smallest = measuresOf(SQUEEZED_SIZES[1]);
  return mayScroll(width)
    ? { ...smallest, x: width / 2, y: bottom + smallest.height * 0.75 }
    : { ...smallest, ...middle };
}

/**
 * @param {Disaster} disaster
 * @param {StampPlace} place
 * @param {number} pictureWidth
 */
export function stampPart({ stamp }, place, pictureWidth) {
  return rubberStampPart(place, stamp, stampStyle(place.size, pictureWidth));
}

/**
 * Describe the bursts: a large one in the hall, and otherwise one behind the stamp and one behind each victim.
 * @param {StampPlace} stamp
 * @param {Stand[]} stands
 * @param {Layout | undefined} layout
 */
export function burstsPart(stamp, stands, layout) {
  if (layout?.kind === "hall") {
    const { apart, stampY } = hallSizeFor(layout.width);
    const centre = { x: layout.width / 2, y: layout.floor.bottom + 2 };
    return burstPart(centre, apart * 1.57, centre.y - stampY + 66, true);
  }
  const victims = stands.filter(({ visitor }) => visitor.isVictim).map(figureBox);
  return markup`
    ${burstPart(stamp, stamp.width * 0.72, stamp.height * 1.45)}
    ${victims.map((box) => burstPart(centreOf(box), (box.bottom - box.top) * 0.68, (box.bottom - box.top) * 0.68))}`;
}

/**
 * @param {number} size
 * @param {number} pictureWidth
 */
function stampStyle(size, pictureWidth) {
  return { size, room: pictureWidth - 64 };
}

/**
 * @param {Point} centre
 * @param {number} radiusX
 * @param {number} radiusY
 * @param {boolean} [isUpperHalf]
 */
function burstPart({ x, y }, radiusX, radiusY, isUpperHalf = false) {
  const count = isUpperHalf ? 31 : BURST_POINTS;
  const points = Array.from({ length: count }, (_, index) => {
    const angle = isUpperHalf ? index * Math.PI / (count - 1) : index * 2 * Math.PI / count;
    const reach = [0.82, 0.95, 0.82, 1][index % 4];
    return { x: x + Math.cos(angle) * radiusX * reach, y: y - Math.sin(angle) * radiusY * reach };
  });
  return markup`<path class="rl-burst" d="${pathThrough(points)}z" fill="var(--rl-burst)" />`;
}
