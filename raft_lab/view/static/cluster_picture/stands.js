/**
 * Where clients stand. They are outside the network: in a wing beside the floor, on the side of the server that they asked,
 * or in a strip (strip.js). The more there are, the smaller they are drawn.
 */

import { PERSON_HEIGHT } from "../art/people.js";
import { clamp } from "../common/numbers.js";
import { bubbleHeight } from "./counts.js";
import { centreOf, spread } from "./geometry.js";

export const WING_WIDTH = 224;
export const STRIP_HEIGHT = 112;
export const TERMINAL_HEIGHT = 86;
export const NAME_HEIGHT = 24;
export const BUBBLE_WIDTH = 204;
const NARROWEST_STRIP = 400;
/** Beyond a few clients, only those are drawn who wait or were harmed. */
const FEW_IN_WING = 2;
const MAX_CLIENTS_IN_WING = 3;
const MAX_CLIENTS_BELOW = 3;
const WIDEST_STRIP = 440;
const GAP = 10;
const TAIL_LENGTH = 12;
/** How much of a strip is for the client, and not for its count. */
const FIGURE_WIDTH = 160;
/** In a picture without servers: the height of a name, and of a small count with its reason. */
const ROOM_AROUND_PERSON = 166;
const LOWEST_WITH_COUNT = 210;
/** How far a customer steps back from the middle of a stand to hold out a ticket. */
const STEP_BACK = 32;

/**
 * The ways to draw a client in a wing, from large to small. A scale of 0 leaves only the face.
 * @typedef {{scale: number, isLarge: boolean, countsAll: boolean}} Pose
 * @type {Pose[]}
 */
const POSES = [
  { scale: 1.12, isLarge: true, countsAll: true },
  { scale: 0.84, isLarge: false, countsAll: true },
  { scale: 0.84, isLarge: false, countsAll: false },
  { scale: 0.66, isLarge: false, countsAll: false },
  { scale: 0, isLarge: false, countsAll: false },
];
const SMALLEST_WHOLE_POSE = POSES[POSES.length - 2];
/** Whom to draw first if there is no room for all. */
const URGENCY = { "at risk": 2, waiting: 3, lost: 4, served: 5, refused: 6, idle: 7 };

/**
 * List the clients of a step, the most important first: victims, those who have news, those who wait, and the latest.
 * @param {Moment} moment
 * @returns {Visitor[]}
 */
export function visitorsOf({ frame, before }) {
  const { clients = {}, servers, disaster } = frame;
  const visitors = Object.entries(clients).map(([name, client]) => {
    const term = client.term || servers[client.server]?.term || 0; // a read has no entry, and so no term of its own
    const earlier = before?.clients?.[name];
    const hasNews = before !== undefined && (earlier?.words !== client.words || earlier.request !== client.request);
    return { ...client, term, name, hasNews, isVictim: disaster?.victims.includes(name) ?? false };
  });
  /** @param {Visitor} visitor */
  const urgencyOf = ({ isVictim, hasNews, state }) => {
    if (isVictim) return 0;
    return hasNews ? 1 : URGENCY[state];
  };
  return visitors.sort((a, b) => urgencyOf(a) - urgencyOf(b) || b.index - a.index || b.rank - a.rank);
}

/** @param {Client} client */
export function isWaiting({ state }) {
  return state === "waiting" || state === "at risk";
}

/** @param {Visitor} visitor */
export function isBystander(visitor) {
  return !isWaiting(visitor) && !visitor.isVictim && !visitor.hasNews;
}

/** @param {Visitor[]} visitors */
export function byRank(visitors) {
  return visitors.toSorted((a, b) => a.rank - b.rank);
}

/**
 * Place clients in the wings of a floor.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 * @returns {Stand[]}
 */
export function standsAroundFloor(visitors, layout) {
  const { floor, height, wingCount = 1, wingWidth = WING_WIDTH, maxHeight = Infinity } = layout;
  const shown = worthShowing(visitors, FEW_IN_WING * wingCount, MAX_CLIENTS_IN_WING * wingCount);
  const [left, right] = wingCount === 1 ? [shown, []] : sidesOf(shown, layout);
  const fitted = (/** @type {Visitor[]} */ side) => byRank(thinnedOut(peopleBeforeCounts(side, height), maxHeight));
  return [
    ...standsInWing(fitted(left), floor.left - wingWidth / 2, 1, height),
    ...standsInWing(fitted(right), floor.right + wingWidth / 2, -1, height),
  ];
}

/**
 * Place the clients for whom a picture has no other room below it.
 * @param {Visitor[]} visitors the most important first
 * @param {number} width of the picture
 * @param {number} top
 * @returns {Stand[]}
 */
export function standsBelow(visitors, width, top) {
  const shown = byRank(worthShowing(visitors, 1, MAX_CLIENTS_BELOW));
  return standsInStrips(shown, width, top).map((stand) => ({ ...stand, hasNoArrow: true }));
}

/**
 * Place clients in rows, each beside its count.
 * @param {Visitor[]} visitors
 * @param {number} width of the picture
 * @param {number} top
 * @returns {Stand[]}
 */
function standsInStrips(visitors, width, top) {
  const columns = Math.floor(width / NARROWEST_STRIP) || 1;
  const columnWidth = Math.min(width / columns, WIDEST_STRIP);
  const stands = [];
  let rowTop = top;
  for (let first = 0; first < visitors.length; first += columns) {
    const row = visitors.slice(first, first + columns).map((visitor, column) => {
      const left = (column + 0.5) * width / columns - columnWidth / 2;
      return standInStrip(visitor, { left: left + 8, right: left + columnWidth - 8, top: rowTop });
    });
    stands.push(...row);
    rowTop = Math.max(...row.map(({ box }) => box.bottom));
  }
  return stands;
}

/**
 * Place clients in a picture without servers: side by side, under the count of the one with the most copies.
 * @param {Visitor[]} visitors
 * @param {number} width
 * @param {number} height
 * @returns {Stand[]}
 */
export function standsAlone(visitors, width, height) {
  const wantedWidth = (/** @type {Visitor} */ one) => (one.is_customer && !one.tickets.length ? 120 : 170);
  const shown = byRank(visitors.filter((_, index) => sum(visitors.slice(0, index + 1).map(wantedWidth)) <= width));
  const copiesOf = (/** @type {Visitor} */ one) => countOf(one)?.counts[0]?.have ?? 0;
  const countable = visitors.filter((one) => shown.includes(one) && countOf(one));
  const [counted] = countable.toSorted((a, b) => copiesOf(b) - copiesOf(a));
  const centres = spread(width / shown.length / 2, width - width / shown.length / 2, shown.length);
  const roomForPerson = height < LOWEST_WITH_COUNT ? height - NAME_HEIGHT - 2 * GAP : height - ROOM_AROUND_PERSON;
  const fullScale = clamp(roomForPerson / PERSON_HEIGHT, 0.62, 1.08);
  return shown.map((visitor, index) => {
    const x = centres[index];
    const room = Math.min(BUBBLE_WIDTH, width / shown.length - 8);
    const scaleWithTicket = shown.length > 1 ? 0.74 : 0.9;
    const scale = visitor.tickets.length ? Math.min(scaleWithTicket, fullScale) : fullScale;
    const facing = index === 0 && shown.length > 1 ? 1 : -1;
    const feet = { x: visitor.tickets.length ? x - facing * STEP_BACK : x, y: height - NAME_HEIGHT - 6 };
    const box = { left: x - room / 2, right: x + room / 2, top: feet.y - PERSON_HEIGHT * fullScale, bottom: height };
    /** @type {Stand} */
    const stand = { visitor, box, feet, scale, facing, nameAt: { x, y: height - 9, room, anchor: "middle" } };
    if (!visitor.is_customer) stand.box = { ...box, top: box.top + GAP, bottom: box.top + GAP + TERMINAL_HEIGHT };
    const copies = visitor === counted ? countOf(visitor) : undefined;
    if (!copies) return stand;
    const bubbleWidth = Math.min(WIDEST_STRIP, width - 24);
    const bubbleX = clamp(x - bubbleWidth / 2, 12, width - 12 - bubbleWidth);
    const roomAbove = box.top - TAIL_LENGTH - 6;
    const isLarge = bubbleHeight(copies, bubbleWidth, true) <= roomAbove;
    const countHeight = bubbleHeight(copies, bubbleWidth, isLarge);
    if (countHeight > box.top) return stand;
    const y = Math.max(2, roomAbove - countHeight);
    const tail = { x: x - bubbleX, y: countHeight, turn: 90 };
    return { ...stand, bubble: { x: bubbleX, y, copies, term: visitor.term, width: bubbleWidth, isLarge, tail } };
  });
}

/**
 * Return a client's count. That of a victim is left out, because it no longer means anything.
 * @param {Visitor} visitor
 */
function countOf({ copies, isVictim }) {
  return isVictim ? undefined : copies;
}

/**
 * @param {Visitor[]} visitors the most important first
 * @param {number} few
 * @param {number} most
 */
function worthShowing(visitors, few, most) {
  return visitors.filter((visitor, index) => index < few || isWaiting(visitor) || visitor.isVictim).slice(0, most);
}

/** @param {number[]} numbers */
function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}

/**
 * Divide clients between the left and the right wing, by where their servers are. Both wings are used if they can be.
 * @param {Visitor[]} visitors
 * @param {Layout} layout
 */
function sidesOf(visitors, { seats, floor }) {
  const middle = centreOf(floor).x;
  const xOf = (/** @type {Visitor} */ { server, rank }) =>
    seats.get(server)?.x ?? (rank % 2 ? floor.right : floor.left);
  const waiting = visitors.filter(isWaiting);
  const others = visitors.filter((visitor) => !isWaiting(visitor));
  if (waiting.length === 1 && others.length === 2) { // the one who waits gets a wing, and so is drawn largest
    return xOf(waiting[0]) <= middle ? [waiting, others] : [others, waiting];
  }
  const leftToRight = byRank(visitors).sort((a, b) => xOf(a) - xOf(b));
  const wantLeft = visitors.filter((visitor) => xOf(visitor) <= middle).length;
  const half = visitors.length / 2;
  const onLeft = wantLeft > half ? Math.ceil(half) : Math.floor(half);
  return [leftToRight.slice(0, onLeft), leftToRight.slice(onLeft)];
}

/**
 * Is a client a victim, or does it hold the ticket for a seat that another one waits for?
 * @param {Visitor} visitor
 * @param {Visitor[]} visitors
 */
function hasStake(visitor, visitors) {
  const rivals = visitors.filter((one) => one !== visitor && isWaiting(one));
  const requestedWords = rivals.flatMap(({ request }) => request.split(" "));
  return visitor.isVictim || visitor.tickets.some((seat) => requestedWords.includes(seat));
}

/**
 * Leave out the counts in a wing if only then a client with something at stake is drawn from head to foot.
 * @param {Visitor[]} visitors
 * @param {number} height
 * @returns {Visitor[]}
 */
function peopleBeforeCounts(visitors, height) {
  if (!visitors.some((one) => hasStake(one, visitors))) return visitors;
  const fits = (/** @type {Visitor[]} */ group) => {
    return sum(group.map((one) => heightsOf(one, SMALLEST_WHOLE_POSE).whole + GAP)) <= height;
  };
  const essential = visitors.filter((one) => !isBystander(one) || hasStake(one, visitors));
  if (fits(essential)) return visitors;
  const uncounted = essential.map((one) => ({ ...one, copies: undefined }));
  return fits(uncounted) ? uncounted : visitors;
}

/**
 * Leave out counts, and then clients, until those who matter fit into a wing in the smallest pose.
 * @param {Visitor[]} visitors the most important first
 * @param {number} height
 * @returns {Visitor[]}
 */
function thinnedOut(visitors, height) {
  const smallest = POSES[POSES.length - 1];
  const needed = visitors.filter((one) => !isBystander(one)).map((one) => heightsOf(one, smallest).whole + GAP);
  if (visitors.length === 0 || sum(needed) <= height) return visitors;
  const counted = visitors.findLast((one) => heightsOf(one, smallest).copies);
  if (!counted) return thinnedOut(visitors.slice(0, -1), height);
  return thinnedOut(visitors.map((one) => (one === counted ? { ...one, copies: undefined } : one)), height);
}

/**
 * Stack clients in a wing, each under its count, in the largest pose in which they fit. Before only faces are
 * left, clients whose business is done make room.
 * @param {Visitor[]} visitors
 * @param {number} x the middle of the wing
 * @param {number} facing towards the floor: 1 for the right, and -1 for the left
 * @param {number} height of the picture
 * @returns {Stand[]}
 */
export function standsInWing(visitors, x, facing, height) {
  const neededFor = (/** @type {Pose} */ pose) => sum(visitors.map((one) => heightsOf(one, pose).whole + GAP));
  const pose = POSES.find((candidate) => neededFor(candidate) <= height) ?? POSES[POSES.length - 1];
  const bystander = visitors.findLast(isBystander);
  if (pose.scale === 0 && bystander) {
    return standsInWing(visitors.filter((one) => one !== bystander), x, facing, height);
  }
  const spare = Math.max(0, height - neededFor(pose));
  const standsOnGround = visitors.length === 1 && visitors[0].is_customer && spare < 200;
  let top = standsOnGround ? spare + GAP / 2 : spare / (visitors.length + 1) + GAP / 2;
  return visitors.map((visitor) => {
    const stand = standInWing(visitor, pose, { x, y: top }, facing);
    top += heightsOf(visitor, pose).whole + GAP + spare / (visitors.length + 1);
    return stand;
  });
}

/**
 * @param {Visitor} visitor
 * @param {Pose} pose
 */
function heightsOf(visitor, { scale, isLarge, countsAll }) {
  const copies = countsAll || isWaiting(visitor) ? countOf(visitor) : undefined;
  const bubble = copies ? bubbleHeight(copies, BUBBLE_WIDTH, isLarge) : 0;
  const person = isLarge ? PERSON_HEIGHT * scale + NAME_HEIGHT + 6 : Math.max(48, PERSON_HEIGHT * scale);
  const figure = visitor.is_customer ? person : TERMINAL_HEIGHT - (scale ? 0 : 22);
  return { copies, bubble, figure, whole: figure + (copies ? bubble + TAIL_LENGTH + (isLarge ? 6 : 0) : 0) };
}

/**
 * @param {Visitor} visitor
 * @param {Pose} pose
 * @param {Point} top the middle of its top edge
 * @param {number} facing
 * @returns {Stand}
 */
function standInWing(visitor, pose, { x, y }, facing) {
  const { scale, isLarge } = pose;
  const { copies, bubble, figure, whole } = heightsOf(visitor, pose);
  const bottom = y + whole;
  const box = { left: x - BUBBLE_WIDTH / 2, right: x + BUBBLE_WIDTH / 2, top: bottom - figure, bottom };
  const outwards = visitor.isVictim ? 52 : 66; // a victim throws up both arms
  let feet = { x: x - facing * outwards, y: bottom - 2 };
  const nameDistance = Math.max(34, 50 * scale);
  /** @type {Stand["nameAt"]} */
  let nameAt = {
    x: feet.x + facing * nameDistance,
    y: bottom - 8,
    room: 104 + outwards - nameDistance,
    anchor: facing > 0 ? "start" : "end",
    isStacked: true,
  };
  if (isLarge) {
    feet = { x: visitor.tickets.length ? x - facing * 42 : x, y: bottom - NAME_HEIGHT - 2 };
    nameAt = { x, y: bottom - 5, room: BUBBLE_WIDTH + 10, anchor: "middle" };
  }
  if (!copies) return { visitor, box, feet, scale, facing, nameAt, showsTwoTickets: isLarge };
  const tail = { x: (visitor.is_customer ? feet.x : x) - box.left, y: bubble, turn: 90 };
  const placed = { x: box.left, y, copies, term: visitor.term, width: BUBBLE_WIDTH, isLarge, tail };
  return { visitor, box, feet, scale, facing, nameAt, bubble: placed };
}

/**
 * Place a client in its part of a strip, beside its count.
 * @param {Visitor} visitor
 * @param {{left: number, right: number, top: number}} room
 * @returns {Stand}
 */
export function standInStrip(visitor, { left, right, top }) {
  const copies = countOf(visitor);
  const width = right - left - FIGURE_WIDTH;
  const countHeight = copies ? bubbleHeight(copies, width, false) : 0;
  const feet = { x: left + 34, y: top + STRIP_HEIGHT - 8 };
  const figureRight = copies ? left + FIGURE_WIDTH - TAIL_LENGTH : Math.min(right, left + 240);
  const box = { left, right: figureRight, top, bottom: top + Math.max(STRIP_HEIGHT, countHeight + GAP) };
  /** @type {Stand["nameAt"]} */
  const nameAt = { x: feet.x + 38, y: feet.y - 6, room: figureRight - feet.x - 26, anchor: "start", isStacked: true };
  const stand = { visitor, box, feet, scale: 0.7, facing: 1, nameAt };
  if (!copies) return stand;
  const y = top + Math.max(0, (STRIP_HEIGHT - countHeight) / 2 - 4);
  const tail = { x: 0, y: 24, turn: 180 };
  return { ...stand, bubble: { x: right - width, y, copies, term: visitor.term, width, isLarge: false, tail } };
}
