/**
 * The floor in a room that is too low or too narrow for the usual one. Clients get a wing, or on a phone a strip. The ring
 * takes the shape of what is left, and only then do the cards become smaller.
 */

import { HAT_HEIGHT } from "../art/hats.js";
import { clamp, interpolate } from "../common/numbers.js";
import { intersect } from "./geometry.js";
import { cardSizesFor, footprintOf, rangeOfSeats, RINGS, seatingOrder } from "./seating.js";
import { WING_WIDTH } from "./stands.js";
import { heightOfStrip } from "./strip.js";

const MARGIN = { top: 9, bottom: 11, side: 6 };
const NARROW_WING = 214;
export const NARROWEST_WITH_WING = 560;
/** Clients in a strip keep their bodies if that leaves the floor so much height. */
const ROOMY_FLOOR = 300;
/** From this width on, the floor leaves room for a second wing. */
const WIDE_FLOOR = 520;
const MAX_FLOOR_SIZE = { width: 760, height: 410 };
/** Two rows of small cards need this much, if their hats reach beyond the floor by `HAT_OVERHANG`. */
const LOWEST_FLOOR = 180;
const HAT_OVERHANG = 3;
/** The width of a leader's sign. It stands on the awning, and may reach up beside the notes of another card. */
const SIGN_WIDTH = 72;

/**
 * The seats to try, the best first, as fractions of the floor's width and height.
 * @type {Record<number, [number, number][][]>}
 */
const TIGHT_RINGS = {
  3: [RINGS[3], [[0, 0.86], [0.61, 0], [1, 1]]],
  4: [RINGS[4], [[0, 0.1], [0.85, 0], [1, 0.9], [0.15, 1]], [[0, 0], [0.85, 0], [1, 1], [0.15, 1]]],
  5: [
    [[0, 0.5], [0.39, 0], [1, 0.16], [1, 0.84], [0.39, 1]],
    RINGS[5],
    [[0, 0.5], [0.45, 0], [1, 0], [1, 1], [0.45, 1]],
    [[0, 0.5], [0.5, 0], [1, 0], [1, 1], [0.5, 1]],
  ],
  6: [RINGS[6], [[0, 0.2], [0.5, 0], [1, 0.2], [1, 0.8], [0.5, 1], [0, 0.8]], [
    [0, 0.12],
    [0.5, 0],
    [1, 0.12],
    [1, 0.88],
    [0.5, 1],
    [0, 0.88],
  ]],
  7: [RINGS[7], [[0, 0.5], [0.15, 0], [0.85, 0], [1, 0.5], [1, 1], [0.5, 1], [0, 1]]],
};

/**
 * @param {LayoutFacts} layoutFacts
 * @returns {Plan | undefined} undefined if not even the smallest cards fit
 */
export function tightFloorPlan({ width, maxHeight, ids, partition, needsRoomForClients }) {
  const wingsThatFit = width >= WIDE_FLOOR + 2 * WING_WIDTH ? 2 : 1;
  const hasStrip = needsRoomForClients && width < NARROWEST_WITH_WING;
  const wingCount = needsRoomForClients && !hasStrip ? wingsThatFit : 0;
  const showsOnlyFaces = maxHeight - heightOfStrip(1, width, false) < ROOMY_FLOOR;
  const top = MARGIN.top + (hasStrip ? heightOfStrip(1, width, showsOnlyFaces) : 0);
  const roomLeft = wingCount > 0 ? NARROW_WING : MARGIN.side;
  const roomRight = wingCount > 1 ? NARROW_WING : MARGIN.side;
  const floorWidth = Math.min(MAX_FLOOR_SIZE.width, width - roomLeft - roomRight);
  const floorHeight = clamp(maxHeight - top - MARGIN.bottom, LOWEST_FLOOR, MAX_FLOOR_SIZE.height);
  const left = (roomLeft + width - roomRight - floorWidth) / 2;
  const floor = { left, top, right: left + floorWidth, bottom: top + floorHeight };

  for (const card of cardSizesFor(ids.length)) {
    const places = ringOn(floor, ids.length, card);
    if (!places) continue;
    const seats = new Map(seatingOrder(ids, partition).map((id, index) => [id, places[index]]));
    const height = floor.bottom + MARGIN.bottom;
    return {
      kind: "floor",
      height,
      floor,
      card,
      seats,
      wingCount,
      wingWidth: NARROW_WING,
      showsOnlyFaces,
      isTight: true,
    };
  }
  return undefined;
}

/**
 * Return the seats of the first ring in which no two cards touch.
 * @param {Box} floor
 * @param {number} count
 * @param {CardSize} card
 */
function ringOn(floor, count, card) {
  const range = rangeOfSeats(card, floor.right - floor.left, floor.bottom - floor.top);
  const { left, right, bottom } = range;
  const top = Math.min(range.top, card.height / 2 + card.hatHeight - HAT_OVERHANG);
  if (right < left || bottom < top) return undefined;
  const patterns = [...TIGHT_RINGS[count] ?? [RINGS[count]], twoRowsOf(count)].filter(Boolean);
  /** @param {number[]} fractions */
  const seatAt = ([x, y]) => ({
    x: floor.left + interpolate(left, right, x),
    y: floor.top + interpolate(top, bottom, y),
  });
  return patterns.map((pattern) => pattern.map(seatAt)).find((seats) => !anyTouch(seats, card));
}

/**
 * Return seats along the upper and the lower edge, clockwise.
 * @param {number} count
 */
function twoRowsOf(count) {
  const inRow = Math.max(2, Math.ceil(count / 2));
  const fractions = Array.from({ length: inRow }, (_, index) => index / (inRow - 1));
  return [...fractions.map((x) => [x, 0]), ...fractions.map((x) => [1 - x, 1])].slice(0, count);
}

/**
 * @param {Point[]} seats
 * @param {CardSize} card
 */
function anyTouch(seats, card) {
  const shapes = seats.map((seat) => [
    footprintOf(seat, { ...card, hatHeight: HAT_HEIGHT }),
    { ...footprintOf(seat, card), left: seat.x - SIGN_WIDTH / 2, right: seat.x + SIGN_WIDTH / 2 },
  ]);
  return shapes.some((shape, index) => {
    const others = shapes.slice(index + 1).flat();
    return shape.some((box) => others.some((other) => intersect(box, other)));
  });
}
