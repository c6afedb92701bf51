/** The picture on each lesson's card. They have almost no words, because a phone shows them at half their size. */

import {
  ACCENT,
  ALARM,
  CARD,
  centredPath,
  discPart,
  EDGE,
  HUE,
  INK,
  PAPER,
  PEN,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  TINT,
  WHITE,
  WIRE,
} from "../../../view/static/art/pen.js";
import { facePart, personPart, RAISED_HAND } from "../../../view/static/art/people.js";
import { awningPart, seatPart } from "../../../view/static/art/props.js";
import { ARROW_TIP, CROSS, CROSS_PART, CROWN, DISK, ORIGIN, PAUSE, TICK_PART } from "../../../view/static/art/signs.js";
import { slipPaperPart } from "../../../view/static/art/slips.js";
import { tokenPart } from "../../../view/static/art/tokens.js";
import { markup } from "../../../view/static/common/dom.js";
import { hueOf } from "../../../view/static/common/theme.js";

const SIZE = { width: 240, height: 136 };
const GROUND_Y = 124;
const PERSON_SCALE = 0.76;

/**
 * Describe the picture of a lesson. One that is not ours gets a plain server.
 * @param {string} number as in "01"
 */
export function lessonPicture(number) {
  const describe = PICTURES.get(number) ?? (() => at(120, 92, serverPart(1, { leads: true }), 1.2));
  return markup`
    <svg class="rl-art" viewBox="0 0 ${SIZE.width} ${SIZE.height}" aria-hidden="true">
      ${shapePart(`M-200 ${GROUND_Y}h640v99h-640z`, "var(--rl-lip)", "none")}${describe()}
    </svg>`;
}

// The things in the pictures

/** @type {(x: number, y: number, drawing: Value, scale?: number, turn?: number) => Content[]} */
const at = (x, y, drawing, scale = 1, turn = 0) => placedPart({ x, y, scale, turn }, drawing);

/** @type {(term: number, drawing: Value) => Content[]} */
const inTerm = (term, drawing) => markup`<g data-hue=${hueOf(term)}>${drawing}</g>`;

const TICKET_PART = [
  shapePart("M-26 -15H26V-5a5 5 0 0 0 0 10V15H-26V5a5 5 0 0 0 0 -10z", "var(--rl-ticket)"),
  strokePart("M-12 -11v2m0 4v2m0 5v2m0 4v2M-4 -4H14M-4 4H9", "#22252b", 2.2),
];
const CROWN_PART = shapePart(CROWN, INK, INK, 1.2);

/**
 * Describe a server around (0, 0).
 * @param {number} term
 * @param {{leads?: boolean, shows?: Value}} [look]
 */
function serverPart(term, { leads = false, shows = strokePart("M-14 3h28M-14 11h18", WIRE, 2.5) } = {}) {
  return inTerm(term, [
    shapePart(centredPath(58, 48, 8), CARD, "none"),
    shapePart("M-29 -10v-6q0 -8 8 -8h42q8 0 8 8v6z", HUE, "none"),
    strokePart(centredPath(58, 48, 8), EDGE, 1.8),
    leads && [at(0, -21, awningPart(76), 0.76), at(0, -48, CROWN_PART)],
    shows,
  ]);
}

/**
 * Describe a person who stands on the ground.
 * @param {number} x
 * @param {string} name
 * @param {import("../../../view/static/art/people.js").Mood} mood
 * @param {number} facing
 * @param {Value} [held]
 */
function standing(x, name, mood, facing, held) {
  const inHand = held ? at((RAISED_HAND.x + 12) * facing, RAISED_HAND.y - 14, held, 1.15, -8 * facing) : undefined;
  return at(x, GROUND_Y + 3, personPart(name, mood, facing, inHand), PERSON_SCALE);
}

/**
 * Describe a customer's order in a log, around (0, 0).
 * @param {string} name
 * @param {number} term
 * @param {boolean} isCommitted
 */
function orderPart(name, term, isCommitted) {
  return inTerm(term, [slipPaperPart(42, 30, isCommitted), at(0, 2, facePart(name), 0.33)]);
}

/** @param {number} length */
function arrowPart(length) {
  return [strokePart(`M${-length} 0H0`, INK, 2.6), strokePart(ARROW_TIP, INK, 2.6)];
}

/** @param {string} path */
function cablePart(path) {
  return [strokePart(path, PEN, 7.5), strokePart(path, "#b8b2a3", 4.4)];
}

// The pictures

function soldTwice() {
  return [
    at(120, GROUND_Y + 4, seatPart("14", { cloth: ALARM, outline: PEN, ink: WHITE }), 0.82),
    standing(42, "Ben", "shocked", 1, TICKET_PART),
    standing(198, "Cleo", "shocked", -1, TICKET_PART),
  ];
}

function twoLeaders() {
  const vote = /** @type {MessageLook} */ ({ kind: "RequestVote" });
  return [
    at(42, 100, serverPart(1, { leads: true })),
    strokePart("M92 8 82 34 95 52 81 80 93 98 85 124", WIRE, 3),
    at(132, 100, serverPart(2, { leads: true })),
    at(203, 105, serverPart(2), 0.8),
    inTerm(2, [strokePart("M166 58Q196 34 203 78", WIRE, 1.6), at(190, 50, tokenPart(vote))]),
  ];
}

function threeLogs() {
  const orders = ["Mia", "Dan", "Ben", "Cleo"];
  return [4, 3, 2].map((length, row) => {
    const y = 28 + 36 * row;
    const slips = orders.slice(0, length).map((name, index) => at(66 + 46 * index, y, orderPart(name, 1, index < 3)));
    return [at(24, y, row === 0 ? CROWN_PART : discPart(ORIGIN, 5, SOFT)), slips];
  }).concat([[at(176, 78, TICK_PART, 1.25)]]);
}

function snapshot() {
  const names = ["Mia", "Dan", "Noor", "Ben"];
  const sheet = [
    shapePart("M-34 -44H20L34 -30V44H-34z", TINT, EDGE),
    strokePart("M20 -44v14h14", EDGE, 1.6),
    names.map((name, index) => at(index % 2 ? 15 : -15, index < 2 ? -10 : 22, facePart(name), 0.38)),
  ];
  return [
    names.map((name, index) =>
      at(46 + index % 2 * 16, 108 - 27 * index, orderPart(name, 3, true), 1, index % 2 ? 7 : -5)
    ),
    at(126, 72, arrowPart(30)),
    inTerm(3, at(172, 79, sheet)),
    at(208, 108, [discPart(ORIGIN, 10, CARD, EDGE), strokePart(DISK, INK, 1.3)], 1.5),
  ];
}

function movingHouse() {
  return [
    at(38, 105, serverPart(0), 0.8),
    at(38, 66, serverPart(0), 0.8),
    standing(104, "Ada", "happy", 1, at(-4, 0, orderPart("Ben", 4, true))),
    at(200, 100, serverPart(4, { leads: true })),
    at(166, 92, arrowPart(24)),
  ];
}

function paidTwice() {
  const coin = [discPart(ORIGIN, 11, "#c9ccd2", PEN), strokePart("M3 -4a5 5 0 1 0 0 8M-7 0h7", PEN, 1.6)];
  return [
    standing(50, "Ben", "sad", 1, [at(6, -16, TICKET_PART, 1, -14), TICKET_PART]),
    at(116, 92, coin),
    at(141, 100, coin),
    at(194, 100, serverPart(1, { leads: true })),
  ];
}

function lockAndLease() {
  const lock = [
    cablePart("M-17 -18V-32a17 17 0 0 1 34 0v14"),
    shapePart(centredPath(60, 50, 9), HUE),
    shapePart("M0 -12a7 7 0 0 1 4 13l2 12H-6l2 -12a7 7 0 0 1 4 -13z", PEN),
  ];
  const stopwatch = [
    strokePart("M-6 -28h12M0 -28v7", EDGE, 3),
    discPart(ORIGIN, 21, CARD, EDGE),
    shapePart("M0 0V-16A16 16 0 1 1 -14 8z", HUE, "none"),
  ];
  return [
    at(52, GROUND_Y + 2, seatPart("14", { cloth: CARD, outline: EDGE, ink: INK })),
    inTerm(3, [at(132, 99, lock), at(196, 62, stopwatch, 1, 12)]),
  ];
}

function pausedPod() {
  /** @type {(term: number, sign: Value) => Value} */
  const pod = (term, sign) => [
    inTerm(term, shapePart("M0 -36 31 -18V18L0 36 -31 18V-18z", HUE)),
    discPart(ORIGIN, 19, CARD, PEN),
    at(0, 0, sign, 1.9),
    at(0, -48, CROWN_PART),
  ];
  return [
    at(62, 87, pod(1, strokePart(PAUSE, INK, 2.6))),
    strokePart("M100 52h8l-8 9h8M112 28h12l-12 13h12", SOFT, 2.2),
    at(178, 87, pod(2, shapePart("M-3 -5 5 0 -3 5z", INK, INK, 1))),
  ];
}

function searchTree() {
  const others = "M26 66 80 36 140 20 204 16M140 20 204 40M80 36 140 52M80 96 140 108 204 108M140 80 204 62";
  const visited = [[80, 36], [140, 20], [140, 52], [140, 108], [204, 16], [204, 40], [204, 62], [204, 108]];
  const onTheWay = [[26, 66], [80, 96], [140, 80]];
  return [
    strokePart(others, WIRE, 2),
    strokePart("M26 66 80 96 140 80 200 85", ACCENT, 4),
    visited.map(([x, y]) => discPart({ x, y }, 6.5, CARD, EDGE)),
    onTheWay.map(([x, y]) => discPart({ x, y }, 9, ACCENT, PEN)),
    at(200, 85, [discPart(ORIGIN, 9.5, ALARM, PEN), strokePart(CROSS, WHITE)], 1.4),
  ];
}

function reviewedPlan() {
  const verdicts = [TICK_PART, CROSS_PART, TICK_PART, discPart(ORIGIN, 7, CARD, SOFT)];
  const claims = verdicts.map((verdict, row) => {
    return at(-32, 23 * row - 34, [verdict, strokePart(`M17 0h${row % 2 ? 44 : 56}`, WIRE, 3)]);
  });
  return [
    standing(56, "Noor", "waiting", 1),
    at(160, 68, [shapePart(centredPath(104, 106, 6), CARD, EDGE), claims], 1, 4),
  ];
}

function nightShift() {
  const lines = [62, 84, 48, 76, 58].map((length, row) => {
    return strokePart(`M104 ${38 + 13 * row}h10m9 0h${length}`, row === 3 ? "#ff9a62" : "#9aa1ae", 3.4);
  });
  return [
    standing(46, "Ravi", "worried", 1),
    shapePart("M146 104h22l6 20h-34z", SOFT),
    shapePart(roundedPath({ x: 92, y: 24, width: 130, height: 80 }, 8), "#1d2026", EDGE),
    lines,
    at(216, 22, shapePart("M3 -14A14 14 0 1 0 14 4A11 11 0 0 1 3 -14z", PAPER, EDGE)),
  ];
}

function voteWithAnOrder() {
  const order = at(0, 0, [shapePart(centredPath(40, 40, 7), TINT, EDGE), at(0, 2, facePart("Ben"), 0.6)]);
  return [
    at(42, 100, serverPart(1)),
    at(198, 100, serverPart(3, { leads: true })),
    strokePart("M58 66Q104 14 156 62", ACCENT, 3),
    at(156, 62, strokePart(ARROW_TIP, ACCENT, 2.2), 1.4, 43),
    inTerm(1, at(106, 42, [order, at(19, -17, TICK_PART)], 1.15, -4)),
  ];
}

function cutCable() {
  const blades =
    "M-2.5 3 5.5 -9M2.5 3 -5.5 -9M-5 2.5a3 3 0 1 0 0 6a3 3 0 1 0 0 -6zM5 2.5a3 3 0 1 0 0 6a3 3 0 1 0 0 -6z";
  return [
    cablePart("M66 100C90 96 76 40 106 36M174 100C150 96 164 40 134 36"),
    at(40, 100, serverPart(0, { leads: true, shows: at(0, 7, TICKET_PART, 0.66) })),
    at(200, 100, serverPart(0, { leads: true, shows: at(0, 7, TICKET_PART, 0.66) })),
    at(120, 68, strokePart(blades, ACCENT, 1.5), 2.7),
  ];
}

function witness() {
  /** @type {(x: number, term: number) => Value} */
  const majority = (x, term) => inTerm(term, at(x, 66, strokePart(centredPath(150, 72 + 12 * term, 38), HUE, 4)));
  const withOrder = serverPart(1, { shows: at(0, 9, facePart("Ben"), 0.42) });
  return [
    majority(82, 1),
    majority(158, 2),
    [49, 83].map((y) => [at(50, y, withOrder, 0.6), at(190, y, serverPart(2), 0.6)]),
    at(120, 66, withOrder, 0.95),
    at(143, 45, TICK_PART, 1.2),
  ];
}

function onePage() {
  const stages = [36, 28, 40, 24, 32].map((length, row) => {
    return at(-26, 19 * row - 38, [at(0, 0, TICK_PART, 0.8), strokePart(`M15 -3h${length}M23 4h20`, WIRE, 2.5)]);
  });
  return [
    at(62, 66, [shapePart(centredPath(84, 108, 6), CARD, EDGE), stages], 1, -4),
    at(142, 92, arrowPart(24)),
    at(190, 95, serverPart(3, { leads: true, shows: at(0, 7, TICKET_PART, 0.66) }), 1.2),
  ];
}

/** @type {Map<string, () => Value>} */
const PICTURES = new Map(Object.entries({
  "00": soldTwice,
  "01": twoLeaders,
  "02": threeLogs,
  "03": snapshot,
  "04": movingHouse,
  "05": paidTwice,
  "06": lockAndLease,
  "07": pausedPod,
  "08": searchTree,
  "09": reviewedPlan,
  "10": nightShift,
  "11": voteWithAnOrder,
  "12": cutCable,
  "13": witness,
  "14": onePage,
}));
