/**
 * The links between servers. A cut link has a bar with an arrow for each cut direction, and a partition has one long
 * wall. A slow link is dotted and labelled with its latency.
 */

import { fill, makeSvg, markup } from "../common/dom.js";
import { clamp, degrees, interpolate } from "../common/numbers.js";
import { isCut, linkKey } from "../run/cluster.js";
import { areInSameGroup, CENTRE, groupsOf, RING_WIDTH, wallBetween } from "./circle.js";

const LABEL_HALF_WIDTH = 34; // of the word "partition"
/** Where a link shows its latency. Links cross in the middle, so labels would overlap there. */
const LATENCY_FRACTION = 0.44;
const ARROW_THERE = "M-26 0H-9M-14 -4.5-9 0-14 4.5";
const ARROW_BACK = "M26 0H9M14 -4.5 9 0 14 4.5";
const CUT_ARROWS = { there: ARROW_THERE, back: ARROW_BACK, both: ARROW_THERE + ARROW_BACK };

/**
 * The directions in which the link from a to b is cut.
 * @typedef {"there" | "back" | "both"} CutDirection
 */

export class Links {
  layer = makeSvg("g", { class: "rl-links" });
  wallLayer = makeSvg("g", { class: "rl-walls" });
  /**
   * Points along the wall of a partition. The list is empty if there is none.
   * @type {Point[]}
   */
  wall = [];
  /**
   * The place of the word "partition", which must stay free.
   * @type {Box | undefined}
   */
  labelBox;
  /** @type {string[][]} */
  #groups = [];

  /** @param {Nodes} nodes where the servers are */
  constructor(nodes) {
    this.nodes = nodes;
  }

  /** @param {Frame} frame */
  update(frame) {
    const ids = [...this.nodes.seats.keys()];
    this.#groups = groupsOf(frame);
    const links = ids.map((a, index) => ids.slice(index + 1).map((b) => this.#linkPart(a, b, frame)));
    fill(this.layer)`${links}`;
    this.#paintWall(ids);
  }

  /**
   * Return the partition's wall if it separates two servers. A link that was cut on its own has only its own bar.
   * @param {string} src
   * @param {string} dst
   */
  wallSeparating(src, dst) {
    return areInSameGroup(this.#groups, src, dst) ? [] : this.wall;
  }

  /** @param {string[]} ids */
  #paintWall(ids) {
    const { path, points, lowestEnd } = wallBetween(ids, this.#groups);
    this.wall = points;
    if (!path) {
      this.labelBox = undefined;
      fill(this.wallLayer)``;
      return;
    }
    const x = clamp(lowestEnd.x, LABEL_HALF_WIDTH, RING_WIDTH - LABEL_HALF_WIDTH);
    const y = lowestEnd.y > CENTRE.y ? lowestEnd.y + 19 : lowestEnd.y - 8;
    this.labelBox = { left: x - LABEL_HALF_WIDTH, top: y - 12, right: x + LABEL_HALF_WIDTH, bottom: y + 4 };
    fill(this.wallLayer)`
      <path class="rl-partition" d=${path} />
      <text class="rl-partition-text" x=${x.toFixed(1)} y=${y.toFixed(1)}>partition</text>`;
  }

  /**
   * @param {string} a
   * @param {string} b
   * @param {Frame} frame
   */
  #linkPart(a, b, frame) {
    const start = this.nodes.positionOf(a);
    const end = this.nodes.positionOf(b);
    const cut = cutDirection(frame, a, b);
    const latency = latencyWords(frame, a, b);
    const needsOwnBar = cut !== null && areInSameGroup(this.#groups, a, b); // otherwise the wall shows the cut
    const labelX = interpolate(start.x, end.x, LATENCY_FRACTION);
    const labelY = interpolate(start.y, end.y, LATENCY_FRACTION) + 4;

    const facts = [`link ${a}–${b}`];
    if (cut) facts.push(cutWords(cut, a, b));
    if (latency) facts.push(`latency ${latency}`);
    return markup`
      <g class="rl-link" tabindex="-1" role="button" aria-haspopup="menu" aria-label=${facts.join(", ")}
        data-link="${a}-${b}" data-ends="${a} ${b}" data-cut=${cut} data-slow=${latency ? "" : null}>
        <line x1=${start.x} y1=${start.y} x2=${end.x} y2=${end.y} class="rl-link-hit" />
        <line x1=${start.x} y1=${start.y} x2=${end.x} y2=${end.y} class="rl-link-line" />
        <text class="rl-latency" x=${labelX} y=${labelY}>${!cut && latency}</text>
        ${needsOwnBar && cutBarPart(start, end, cut)}
      </g>`;
  }
}

/**
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 * @returns {CutDirection | null}
 */
function cutDirection(frame, a, b) {
  const isCutBack = isCut(frame, b, a);
  if (isCut(frame, a, b)) return isCutBack ? "both" : "there";
  return isCutBack ? "back" : null;
}

/**
 * @param {CutDirection} direction
 * @param {string} a
 * @param {string} b
 */
function cutWords(direction, a, b) {
  if (direction === "both") return "cut in both directions";
  return direction === "there" ? `cut from ${a} to ${b}` : `cut from ${b} to ${a}`;
}

/**
 * Describe the bar across the middle of a cut link.
 * @param {Point} start
 * @param {Point} end
 * @param {CutDirection} direction
 */
function cutBarPart(start, end, direction) {
  const angle = degrees(Math.atan2(end.y - start.y, end.x - start.x));
  return markup`
    <g class="rl-cut" transform="translate(${(start.x + end.x) / 2} ${(start.y + end.y) / 2}) rotate(${angle})">
      <path d="M-4 0H4" class="rl-cut-gap" />
      <path d="M-2.5 -11V11M2.5 -11V11" class="rl-cut-wall" />
      <path d=${CUT_ARROWS[direction]} />
    </g>`;
}

/**
 * Return the latency of a link, such as "100 ms", or "" if it is the default.
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 */
function latencyWords({ latencies = {} }, a, b) {
  const thereMs = latencies[linkKey(a, b)];
  const backMs = latencies[linkKey(b, a)];
  if (thereMs && thereMs === backMs) return millisecondsText(thereMs);
  const phrases = [];
  if (thereMs) phrases.push(`${millisecondsText(thereMs)} to ${b}`);
  if (backMs) phrases.push(`${millisecondsText(backMs)} to ${a}`);
  return phrases.join(", ");
}

/** @param {number} ms */
function millisecondsText(ms) {
  return `${ms < 10 ? ms : Math.round(ms)} ms`;
}
