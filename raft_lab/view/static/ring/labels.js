/** Find free places for the labels of the messages on the ring. All lengths are in the picture's units. */

import { RING_WIDTH } from "./circle.js";

const LETTER_WIDTH = 7;
/** How far a label reaches above and below its baseline. */
const ASCENT = 10;
const DESCENT = 3;

/**
 * Where a label can be, relative to its message.
 * @typedef {{dx: number, dy: number, anchor: "start" | "middle" | "end"}} Side
 */

/** @type {Side} */
const ABOVE = { dx: 0, dy: -15, anchor: "middle" };
/** @type {Side} */
const BELOW = { dx: 0, dy: 24, anchor: "middle" };
/** @type {Side} */
const LEFT = { dx: -14, dy: 4, anchor: "end" };
/** @type {Side} */
const RIGHT = { dx: 14, dy: 4, anchor: "start" };
/** The sides in the order in which we try them. */
const SIDES = [RIGHT, LEFT, BELOW, ABOVE];
/** How much of a text is to the left of its anchor. */
const FRACTION_BEFORE_ANCHOR = { start: 0, middle: 0.5, end: 1 };

export class LabelPlacer {
  /** @param {Box[]} obstacles what labels must not cover */
  constructor(obstacles) {
    this.obstacles = obstacles;
  }

  /**
   * Put a label on the first free side of its message, and keep later labels away from it. If no side is free, it is
   * above the message and `isCrowded`.
   * @param {string} text
   * @param {Point} position of the message
   * @param {number} heading the angle in which the message flies
   * @returns {Side & {left: number, top: number, width: number, isCrowded: boolean}} relative to the message
   */
  place(text, position, heading) {
    const width = LETTER_WIDTH * text.length;
    const freeSide = SIDES.find((side) => !isAhead(side, heading) && this.#isFree(labelBox(position, side, width)));
    if (freeSide) this.obstacles.push(labelBox(position, freeSide, width));
    const side = freeSide ?? ABOVE;
    const { left, top } = labelBox({ x: 0, y: 0 }, side, width);
    return { ...side, left, top, width, isCrowded: !freeSide };
  }

  /** @param {Box} box */
  #isFree(box) {
    const isInPicture = box.left > 0 && box.right < RING_WIDTH;
    return isInPicture && !this.obstacles.some((obstacle) => intersect(box, obstacle));
  }
}

/**
 * Return a square around a point.
 * @param {Point} centre
 * @param {number} radius
 * @returns {Box}
 */
export function boxAround({ x, y }, radius) {
  return { left: x - radius, top: y - radius, right: x + radius, bottom: y + radius };
}

/**
 * Does the arrowhead of a message point to this side?
 * @param {Side} side
 * @param {number} heading
 */
function isAhead({ dx, dy, anchor }, heading) {
  const isAboveOrBelow = anchor === "middle";
  // This is 1 if the message flies straight towards the side, and -1 if it flies away from it.
  const alignment = isAboveOrBelow ? Math.sin(heading) * Math.sign(dy) : Math.cos(heading) * Math.sign(dx);
  return alignment > 0.8;
}

/**
 * @param {Point} position
 * @param {Side} side
 * @param {number} width
 * @returns {Box}
 */
function labelBox({ x, y }, { dx, dy, anchor }, width) {
  const left = x + dx - width * FRACTION_BEFORE_ANCHOR[anchor];
  return { left, top: y + dy - ASCENT, right: left + width, bottom: y + dy + DESCENT };
}

/**
 * @param {Box} a
 * @param {Box} b
 */
function intersect(a, b) {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}
