/** The hall of a shop with two servers and without Raft: a server on each side, and the customers around their seat. */

import {
  ALARM,
  CARD,
  EDGE,
  INK,
  LINE,
  PAPER,
  PEN,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  WIRE,
} from "../art/pen.js";
import { PERSON_HEIGHT } from "../art/people.js";
import { seatPart } from "../art/props.js";
import { BOLD, textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { boxAround } from "./geometry.js";
import { FULL_CARD } from "./seating.js";
import { byRank, standsBelow } from "./stands.js";

/**
 * The measures of the hall, from wide to narrow. `inset` is the distance of a card's middle from the side, and `apart` that
 * of a customer from the middle of the picture.
 */
const SIZES = [
  {
    from: 1020,
    height: 380,
    cardScale: 1.35,
    inset: 135,
    cardY: 146,
    scale: 1.42,
    apart: 208,
    stampY: 120,
    seatScale: 1.5,
  },
  {
    from: 810,
    height: 380,
    cardScale: 1.1,
    inset: 92,
    cardY: 132,
    scale: 1.1,
    apart: 156,
    stampY: 150,
    seatScale: 1.15,
  },
  { from: 0, height: 462, cardScale: 1, inset: 80, cardY: 124, scale: 0.96, apart: 128, stampY: 262, seatScale: 0.9 },
];
/** In a low room, the ground moves up by at most this much. */
const MAX_LOST_HEIGHT = 56;
const GROUND_HEIGHT = 32;
const THOUGHT = { width: 156, height: 50 };
const SEATS_ON_EACH_SIDE = 3;
const SEAT_PITCH = 68;
/** In a very wide picture, the cards and the row of seats stay this near to the middle. */
const FURTHEST_CARD = 415;
const FURTHEST_ROW = 347;
/** The room that a row of seats needs at the side. */
const ROW_WIDTH = 203;

/** @param {number} width */
export function hallSizeFor(width) {
  return SIZES.find(({ from }) => width >= from) ?? SIZES[SIZES.length - 1];
}

/**
 * @param {LayoutFacts} layoutFacts
 * @returns {Plan}
 */
export function hallPlan({ width, maxHeight, ids }) {
  const { height: usualHeight, cardScale, inset, cardY } = hallSizeFor(width);
  const lostHeight = clamp(usualHeight - maxHeight, 0, MAX_LOST_HEIGHT);
  const height = usualHeight - lostHeight;
  const x = Math.max(inset, width / 2 - FURTHEST_CARD);
  return {
    kind: "hall",
    height,
    lostHeight,
    floor: { left: 0, top: 6, right: width, bottom: height - GROUND_HEIGHT },
    card: { ...FULL_CARD, scale: cardScale },
    seats: new Map([[ids[0], { x, y: cardY }], [ids[1], { x: width - x, y: cardY }]]),
  };
}

/**
 * Place two customers beside the seat, each on the side of the server that they asked. Other clients come below.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {Stand[]}
 */
export function standsInHall(visitors, { width, height, seats }) {
  const { scale, apart } = hallSizeFor(width);
  const [leftServer, rightServer] = seats.keys();
  const pair = byRank(visitors.filter((one) => one.is_customer).slice(0, 2));
  /** Return -1 for a customer of the left server, 1 for one of the right server, and otherwise 0. */
  const wishOf = (/** @type {Visitor | undefined} */ visitor) => {
    return Number(visitor?.server === rightServer) - Number(visitor?.server === leftServer);
  };
  const isCrossed = wishOf(pair[0]) > wishOf(pair[1]);
  const stands = pair.map((visitor, index) => {
    const facing = (index === 0) !== isCrossed ? 1 : -1;
    const feet = { x: width / 2 - facing * apart, y: height - GROUND_HEIGHT + 6 };
    const box = boxAround({ x: feet.x, y: feet.y - PERSON_HEIGHT * scale / 2 }, 110 * scale, PERSON_HEIGHT * scale);
    const room = Math.min(230, width / 2 - 12);
    const nameX = clamp(feet.x, room / 2 + 6, width - room / 2 - 6);
    /** @type {Stand["nameAt"]} */
    const nameAt = { x: nameX, y: height - 6, room, anchor: "middle" };
    const isBesideServer = wishOf(visitor) === -facing;
    return { visitor, box, feet, scale, facing, nameAt, hasNoArrow: true, isBesideServer };
  });
  return [...stands, ...standsBelow(visitors.filter((one) => !pair.includes(one)), width, height + 4)];
}

/**
 * Describe the ground and the seats. The one that the customers want is in the middle. A seat is dark if one of
 * the customers has a ticket for it.
 * @param {Frame} frame
 * @param {Layout} layout
 */
export function hallPart({ shop, disaster, clients = {} }, { width, height }) {
  const { seatScale, from } = hallSizeFor(width);
  const wanted = disaster?.seat || shop?.wanted || "";
  const groundY = height - GROUND_HEIGHT;
  const ground = disaster ? "var(--rl-alarm-ground)" : "var(--rl-floor)";
  /** @param {string} seat */
  const coloursOf = (seat) => {
    if (seat === disaster?.seat) return { cloth: ALARM, outline: PEN, ink: "var(--rl-on-alarm)" };
    const isSold = Object.values(clients).some(({ tickets }) => tickets.includes(seat));
    if (isSold) return { cloth: SOFT, outline: PEN, ink: PAPER };
    return seat === wanted ? { cloth: ground, outline: EDGE, ink: INK } : { cloth: ground, outline: WIRE, ink: SOFT };
  };
  const row = from >= SIZES[0].from ? neighboursOf(wanted, width) : [];
  const neighbours = row.map(({ seat, x }) =>
    placedPart({ x, y: groundY + 4, scale: 0.82 }, seatPart(seat, coloursOf(seat)))
  );
  const middle = { x: width / 2, y: groundY + 8, scale: seatScale };
  return markup`
    ${shapePart(`M0 ${groundY}h${width}v${GROUND_HEIGHT}H0z`, ground, "none")}
    <g aria-hidden="true">${neighbours}${wanted && placedPart(middle, seatPart(wanted, coloursOf(wanted)))}</g>`;
}

/**
 * In a narrow and low hall, the stamp needs the place of the servers' thoughts.
 * @param {Frame} frame
 * @param {Layout} layout
 */
export function hasRoomForThoughts({ disaster }, { width, lostHeight = 0 }) {
  return !disaster || hallSizeFor(width).from > 0 || lostHeight <= 8;
}

/**
 * Describe what the servers conclude from each other's silence, in bubbles under their cards.
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {Space} space
 */
export function thoughtsPart(frame, { seats, card }, space) {
  return [...seats].map(([id, seat]) => {
    const [observation, conclusion = ""] = frame.servers[id].thought ?? [];
    if (!observation) return null;
    const top = seat.y + card.height / 2 * card.scale + 19;
    const width = Math.min(THOUGHT.width + 12, 2 * Math.min(seat.x, space.bounds.right - seat.x) - 8);
    space.taken.push(boxAround({ x: seat.x, y: top + THOUGHT.height / 2 }, width, THOUGHT.height));
    const style = { size: 14, room: width - 16 };
    const bubble = markup`
      ${shapePart(roundedPath({ x: -width / 2, y: 0, width, height: THOUGHT.height }, 12), CARD, LINE, 1.5)}
      ${shapePart("M-9 1.5 0 -11 9 1.5", CARD, "none")}${strokePart("M-8 0 0 -11 8 0", LINE, 1.5)}
      ${textPart({ x: 0, y: 21 }, observation, { ...style, anchor: "middle", colour: SOFT })}
      ${textPart({ x: 0, y: 40 }, conclusion, { ...style, anchor: "middle", weight: BOLD })}`;
    return markup`
      <g class="rl-thought" role="img" aria-label="${id} thinks: ${observation} ${conclusion}">
        ${placedPart({ x: seat.x, y: top }, bubble)}
      </g>`;
  });
}

/**
 * Return the seats before and after a numbered seat, with their places at the sides of the hall.
 * @param {string} wanted
 * @param {number} width
 */
function neighboursOf(wanted, width) {
  if (!/^\d{1,3}$/.test(wanted)) return [];
  const innermost = Math.min(width / 2 - ROW_WIDTH, FURTHEST_ROW);
  const neighbours = [];
  for (let step = 1; step <= SEATS_ON_EACH_SIDE; step += 1) {
    for (const side of [-1, 1]) {
      const number = Number(wanted) + side * step;
      if (number > 0) {
        neighbours.push({ seat: String(number), x: width / 2 + side * (innermost + (step - 1) * SEAT_PITCH) });
      }
    }
  }
  return neighbours;
}
