/** The marks above the timeline: what they look like, and which of them find room side by side. */

import { ACCENT, discPart, INK, PAPER, placedPart, remembered, shapePart, strokePart } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { SMALL_TICKET_PART } from "../art/props.js";
import { CROSS, CROWN, ORIGIN, TICK_PART, ZIGZAG } from "../art/signs.js";
import { BOLD, MEDIUM, textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";

// Lengths in pixels
const SIGN_WIDTH = 22;
/** With less room than this for each sign, the timeline is crowded. */
const AMPLE_ROOM = 42;
const RIGHT_MARGIN = 3;
const CENTRE_Y = 10;
const BASELINE_Y = 14;
const POINTER_WIDTH = 12;
/** To make room for its neighbours, a sign moves at most this far from its step. */
const MAX_SHIFT_PX = 30;

const POINTER = "M-3 8h6l-3 5z";
const EXCLAMATION_MARK = "M0 -3.5V.5M0 3.6v.1";
const TWO_ARROWS = "M-6 -4 -2 0 -6 4M1 -4 5 0 1 4";
const MOVE_WORDS = "move begins";
/** What a crowded story about customers can do without, the least telling first. Its bands already show each term. */
const DISPENSABLE = ["answer", "leader", "partition"];

/**
 * The marks of steps that have a sign, the most important first. Each sign is drawn around (0, 0).
 * @type {Record<string, {name: string, sign: (customer: string) => Content[]}>}
 */
export const SIGNS = {
  violation: {
    name: "a promise is broken",
    sign: () => markup`${discPart(ORIGIN, 7, INK)}${strokePart(EXCLAMATION_MARK, PAPER)}`,
  },
  leader: { name: "new leader", sign: () => scaled(0.62, shapePart(CROWN, INK, "none")) },
  partition: { name: "a link is cut", sign: () => strokePart(ZIGZAG, INK) },
  crash: { name: "crash", sign: () => scaled(1.25, strokePart(CROSS, INK, 1.7)) },
  move: { name: "the members begin to change", sign: () => strokePart(TWO_ARROWS, INK) },
  ticket: { name: "a customer gets a ticket", sign: () => SMALL_TICKET_PART },
  order: { name: "a customer orders", sign: (customer) => scaled(0.25, facePart(customer)) },
  answer: { name: "a client gets an answer", sign: () => scaled(0.8, TICK_PART) },
};

/**
 * Something that happened at a position on the timeline. Its kind is a key of `SIGNS`.
 * @typedef {{kind: string, x: number, customer: string}} Happening
 */

/** @typedef {{words: string, x: number, isDecisive: boolean}} Flag */

/**
 * A sign or a flag that asks for room.
 * @typedef {object} Claim
 * @property {string} kind
 * @property {number} x the position of its step
 * @property {number} left where it would like to begin
 * @property {number} width
 * @property {number} longestShift
 * @property {Content[]} drawing which begins at x = 0
 */

/**
 * Describe as many flags and signs as fit, in the order of their steps. None overlaps another or leaves the timeline.
 * @param {Happening[]} happenings in the order of their steps
 * @param {Flag[]} flags
 * @param {number} width
 */
export function marksPart(happenings, flags, width) {
  const row = new Row(width - RIGHT_MARGIN);
  const decisiveFirst = flags.toSorted((one, other) => Number(other.isDecisive) - Number(one.isDecisive));
  for (const flag of decisiveFirst) {
    const claims = flagClaims("flag", flag);
    const coversEarlierFlag = flags.some(({ x }) => x < flag.x && x > claims[0].left - POINTER_WIDTH);
    row.addOneOf(coversEarlierFlag ? claims.toReversed() : claims);
  }
  for (const happening of mostImportantFirst(thinnedOut(happenings, width))) row.addOneOf([signClaim(happening)]);
  for (const move of row.claims.filter(({ kind }) => kind === "move")) {
    row.addOneOf(flagClaims("move", { words: MOVE_WORDS, x: move.x, isDecisive: false }), move);
  }
  return row.describe();
}

/**
 * Return a picture of each sign, and what it means.
 * @returns {LegendItem[]}
 */
export function signsLegend() {
  return Object.values(SIGNS).map(({ name, sign }) => [
    markup`<svg viewBox="-10 -10 20 20" class="rl-art rl-legend-mark" aria-hidden="true">${sign("Ben")}</svg>`,
    name,
  ]);
}

/** The claims that have found room. */
class Row {
  /** @type {Claim[]} */
  claims = [];
  /** @type {number[]} */
  #lefts = [];

  /** @param {number} width */
  constructor(width) {
    this.width = width;
  }

  /**
   * Add the first of some alternatives that fits, if any does.
   * @param {Claim[]} alternatives
   * @param {Claim} [replaced] a claim that gives up its room for it
   */
  addOneOf(alternatives, replaced) {
    const others = this.claims.filter((claim) => claim !== replaced);
    for (const claim of alternatives) {
      const claims = [...others, claim].sort((one, other) => one.x - other.x);
      const lefts = this.#spread(claims);
      if (!lefts) continue;
      this.claims = claims;
      this.#lefts = lefts;
      return;
    }
  }

  describe() {
    return this.claims.map(({ kind, drawing }, position) =>
      markup`
        <g class="rl-track-mark" data-mark=${kind} transform="translate(${this.#lefts[position].toFixed(1)} 0)">
          ${drawing}
        </g>`
    );
  }

  /**
   * Return where each claim begins, or null if they do not all fit. Crowded claims move into the past if they can.
   * @param {Claim[]} claims from left to right
   */
  #spread(claims) {
    const lefts = [];
    let limit = this.width;
    for (const { left, width, longestShift } of claims.toReversed()) {
      limit = Math.max(Math.min(left, limit - width), left - longestShift);
      lefts.unshift(limit);
    }
    let taken = 0;
    for (const [position, { left, width, longestShift }] of claims.entries()) {
      lefts[position] = Math.max(lefts[position], taken);
      taken = lefts[position] + width;
      if (lefts[position] > left + longestShift || taken > this.width) return null;
    }
    return lefts;
  }
}

/**
 * Leave out the oldest side issues of a crowded story about customers. The latest of each kind stays.
 * @param {Happening[]} happenings
 * @param {number} width
 */
function thinnedOut(happenings, width) {
  const excess = happenings.length - Math.floor(width / AMPLE_ROOM);
  if (excess <= 0 || !happenings.some(({ kind }) => kind === "order")) return happenings;
  const dispensable = DISPENSABLE.flatMap((wanted) => happenings.filter(({ kind }) => kind === wanted).slice(0, -1));
  const leftOut = new Set(dispensable.slice(0, excess));
  return happenings.filter((happening) => !leftOut.has(happening));
}

/**
 * Sort happenings by the importance of their kinds, and leave out those that closely follow one of the same look.
 * @param {Happening[]} happenings
 */
function mostImportantFirst(happenings) {
  /** @type {Map<string, number>} */
  const lastXByLook = new Map();
  const distinct = happenings.filter(({ kind, x, customer }) => {
    const look = `${kind} ${customer}`;
    const isRepetition = x - (lastXByLook.get(look) ?? -Infinity) < SIGN_WIDTH / 2;
    if (!isRepetition) lastXByLook.set(look, x);
    return !isRepetition;
  });
  return Object.keys(SIGNS).flatMap((wanted) => distinct.filter(({ kind }) => kind === wanted));
}

/** @type {(kind: string, customer: string) => Content[]} */
const signPart = remembered((kind, customer) =>
  placedPart({ x: SIGN_WIDTH / 2, y: CENTRE_Y }, SIGNS[kind].sign(customer))
);

/**
 * @param {Happening} happening
 * @returns {Claim}
 */
function signClaim({ kind, x, customer }) {
  const drawing = signPart(kind, customer);
  return { kind, x, left: x - SIGN_WIDTH / 2, width: SIGN_WIDTH, longestShift: MAX_SHIFT_PX, drawing };
}

/**
 * Return the two ways to draw a flag, whose pointer is exactly at its step: with the words before it, and after it.
 * @param {string} kind
 * @param {Flag} flag
 * @returns {Claim[]}
 */
function flagClaims(kind, { words, x, isDecisive }) {
  const style = isDecisive ? { weight: BOLD, colour: ACCENT } : { weight: MEDIUM, colour: INK };
  const wordsWidth = textWidth(words, style);
  /** @type {(wordsX: number, pointerX: number) => Claim} */
  const claim = (wordsX, pointerX) => {
    const drawing = markup`
      ${textPart({ x: wordsX, y: BASELINE_Y }, words, style)}
      ${placedPart({ x: pointerX, y: 0 }, shapePart(POINTER, style.colour, "none"))}`;
    return { kind, x, left: x - pointerX, width: wordsWidth + POINTER_WIDTH, longestShift: RIGHT_MARGIN + 1, drawing };
  };
  return [claim(0, wordsWidth + POINTER_WIDTH / 2), claim(POINTER_WIDTH, POINTER_WIDTH / 2)];
}

/**
 * @param {number} scale
 * @param {Content[]} drawing
 */
function scaled(scale, drawing) {
  return placedPart({ ...ORIGIN, scale }, drawing);
}
