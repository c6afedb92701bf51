/** The plan of a level with two servers: the picture's hall, with room for the buttons below each card. */

import { PERSON_HEIGHT } from "../art/people.js";
import { boxAround, onCurve, spread } from "../cluster_picture/geometry.js";
import { hallPlan, standsInHall } from "../cluster_picture/hall.js";
import { routeThrough } from "../cluster_picture/routes.js";
import { FULL_CARD } from "../cluster_picture/seating.js";
import { byRank } from "../cluster_picture/stands.js";
import { standsInRows } from "../cluster_picture/strip.js";
import { BUTTON_HEIGHT } from "./stations.js";

/** Between two cards that are closer than this, the scissors would hide the cable. */
const NARROWEST_CABLE = 130;
/** The room below a card for what its server thinks. */
const THOUGHT_HEIGHT = 73;
const BUTTON = { width: 54, pitch: 57 };
/** The room between a button and the head of a customer below it. */
const HEADROOM = 5;
/** In a narrower hall, the customers and the stamp are below the cards, and not between them. */
const WIDE_HALL = 810;

/**
 * @param {LayoutFacts} layoutFacts
 * @param {number} buttonCount for each server
 * @returns {Plan}
 */
export function planOfHall(layoutFacts, buttonCount) {
  const plan = hallPlan(layoutFacts);
  const [left, right] = plan.seats.values();
  const y = left.y + plan.card.height / 2 * plan.card.scale + THOUGHT_HEIGHT + BUTTON_HEIGHT / 2;
  const reach = (buttonCount - 1) * BUTTON.pitch / 2;
  /** @param {Point} seat */
  const buttonsBelow = (seat) => {
    const middles = spread(seat.x - reach, seat.x + reach, buttonCount);
    return middles.map((x) => boxAround({ x, y }, BUTTON.width, BUTTON_HEIGHT));
  };
  const isWide = layoutFacts.width >= WIDE_HALL;
  const ceiling = isWide ? 0 : y + BUTTON_HEIGHT / 2 + HEADROOM;
  const hasRoomForCable = right.x - left.x - FULL_CARD.width >= NARROWEST_CABLE;
  return {
    ...plan,
    lostHeight: isWide ? plan.lostHeight : 0,
    buttons: new Map([...plan.seats].map(([id, seat]) => [id, buttonsBelow(seat)])),
    standsOf: (visitors, layout) => standsOfCustomers(byRank(visitors), layout, ceiling),
    cable: hasRoomForCable ? undefined : cableOverCards(left, right, plan.floor.top + 20),
  };
}

/**
 * Place the first two customers beside the seat, and any others below the hall.
 * @param {Visitor[]} customers
 * @param {Layout} layout
 * @param {number} ceiling their heads stay below this line
 */
function standsOfCustomers(customers, layout, ceiling) {
  const pair = standsInHall(customers.slice(0, 2), layout).map((stand) => {
    return { ...stand, scale: Math.min(stand.scale, (stand.feet.y - ceiling) / PERSON_HEIGHT) };
  });
  return [...pair, ...standsInRows(customers.slice(2), layout.width, layout.height)];
}

/**
 * Return the route of a cable that rises from the outer corners of two cards, and arches over their hats.
 * @param {Point} left the seat of one card
 * @param {Point} right
 * @param {number} top
 */
function cableOverCards(left, right, top) {
  const middle = { x: (left.x + right.x) / 2, y: top + 4 };
  const start = { x: left.x - FULL_CARD.width / 2 + 12, y: left.y - FULL_CARD.height / 2 };
  const curve = [start, { x: start.x - 26, y: top - 22 }, { x: start.x + 30, y: top - 2 }, middle];
  const leftHalf = spread(0, 1, 24).map((fraction) => onCurve(curve, fraction));
  const rightHalf = leftHalf.slice(0, -1).reverse().map(({ x, y }) => ({ x: 2 * middle.x - x, y }));
  return routeThrough([...leftHalf, ...rightHalf]);
}
