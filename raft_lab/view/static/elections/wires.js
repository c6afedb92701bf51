/**
 * The wires between pods, API server and the servers of etcd, and the request that moves along them. These stations
 * have their names in `data-at`.
 */

import { fill, followWidth, makeSvg, markup } from "../common/dom.js";
import { clamp, translation } from "../common/numbers.js";
import { prefersReducedMotion } from "../common/theme.js";
import { linkKey } from "../run/cluster.js";

const CROSS = "M-6 -6 6 6M6 -6 -6 6";
const ENVELOPE = "M-7 -5H7V5H-7zM-7 -5 0 1 7 -5";
/** The middle of a wire, and of the time that a message needs for it. */
const HALFWAY = 0.5;
/** A wire ends at least this many pixels from the corners of a station. */
const CORNER_DISTANCE = 12;

/**
 * A connection between two stations. `to` is to the right of `from`, or below it.
 * @typedef {{from: string, to: string, state: "down" | "cut" | null}} Wire
 */

export class Wires {
  element = makeSvg("svg", { class: "el-wires", "aria-hidden": "true" });
  /**
   * The shape of each wire, by the key of its ends. We keep the shapes, because measuring the stations is slow.
   * @type {Map<string, SVGPathElement>}
   */
  #paths = new Map();

  /** @param {() => void} onResize */
  constructor(onResize) {
    this.close = followWidth(this.element, () => {
      this.#paths.clear();
      onResize();
    });
  }

  /**
   * Connect the stations, and show a request on its way, if there is one.
   * @param {ElectionHistory} history
   * @param {number} timeUs
   * @param {Travel | undefined} travel
   */
  update(history, timeUs, travel) {
    const wires = [...clientWires(history, timeUs), ...serverWires(history, timeUs)];
    this.#measureIfChanged(wires);
    const moves = travel?.leg.moves ?? [];
    const wireParts = wires.map((wire) => {
      const path = this.#paths.get(linkKey(wire.from, wire.to))?.getAttribute("d");
      const isBusy = moves.some((move) => usesWire(move, wire));
      return markup`<path class="el-wire" d=${path} data-state=${wire.state} data-busy=${isBusy} />`;
    });
    const packets = travel && moves.map((move, index) => this.#packetPart(move, travel, { hasLabel: index === 0 }));
    fill(this.element)`<g>${wireParts}</g><g>${packets}</g>`;
  }

  /** @param {Wire[]} wires */
  #measureIfChanged(wires) {
    const keys = wires.map(({ from, to }) => linkKey(from, to));
    if (keys.join() === [...this.#paths.keys()].join()) return;
    this.#paths.clear();
    for (const { from, to } of wires) {
      this.#paths.set(linkKey(from, to), makeSvg("path", { d: pathBetween(this.#boxOf(from), this.#boxOf(to)) }));
    }
  }

  /**
   * Return the place of a station in the picture.
   * @param {string} station
   * @returns {DOMRect | undefined}
   */
  #boxOf(station) {
    const element = this.element.parentElement?.querySelector(`[data-at="${CSS.escape(station)}"]`);
    if (!element) return undefined;
    const origin = this.element.getBoundingClientRect();
    const { x, y, width, height } = element.getBoundingClientRect();
    return new DOMRect(x - origin.x, y - origin.y, width, height);
  }

  /**
   * Describe one of the messages of a leg.
   * @param {Move} move
   * @param {Travel} travel
   * @param {{hasLabel: boolean}} look
   */
  #packetPart({ from, to }, travel, { hasLabel }) {
    const forwardPath = this.#paths.get(linkKey(from, to));
    const path = forwardPath ?? this.#paths.get(linkKey(to, from));
    if (!path) return null;
    const progress = progressOf(travel);
    const position = path.getPointAtLength(path.getTotalLength() * (forwardPath ? progress : 1 - progress));
    const { label, isLost } = travel.leg;
    const isGone = isLost && travel.fraction > HALFWAY;
    return markup`
      <g class="el-packet" data-label=${isGone ? "lost" : label} transform=${translation(position)}>
        <path d=${isGone ? CROSS : ENVELOPE} /><text y="-10">${hasLabel && label}</text>
      </g>`;
  }
}

/**
 * Return the wires from the pods, and from another client, to the API server.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Wire[]}
 */
function clientWires(history, timeUs) {
  /** @type {Wire[]} */
  const wires = history.picture.pods.map((pod) => {
    if (history.has(pod, "down", timeUs)) return { from: pod, to: "api", state: "down" };
    return { from: pod, to: "api", state: history.has(pod, "cut", timeUs) ? "cut" : null };
  });
  if (history.otherClient(timeUs)) wires.push({ from: "client", to: "api", state: null });
  return wires;
}

/**
 * Return the wires from the API server to the leader of etcd, and from there to its followers.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Wire[]}
 */
function serverWires(history, timeUs) {
  const servers = history.servers(timeUs);
  const leader = servers.find(({ what }) => what === "leads");
  if (!leader) return [];
  /** @type {Wire[]} */
  const toFollowers = servers
    .filter((server) => server !== leader)
    .map(({ id, what }) => ({ from: leader.id, to: id, state: what === "crashed" ? "down" : null }));
  return [{ from: "api", to: leader.id, state: null }, ...toFollowers];
}

/**
 * Does a message move along a wire, in either direction?
 * @param {Move} move
 * @param {Wire} wire
 */
function usesWire({ from, to }, wire) {
  return (from === wire.from && to === wire.to) || (from === wire.to && to === wire.from);
}

/**
 * Return how much of its wire a message has covered. It speeds up in the first half, and slows down in the second. A
 * lost message stops in the middle.
 * @param {Travel} travel
 */
function progressOf({ leg, fraction }) {
  if (prefersReducedMotion()) return HALFWAY; // it rests in the middle of its wire
  if (fraction < HALFWAY) return 2 * fraction * fraction;
  return leg.isLost ? HALFWAY : 1 - 2 * (1 - fraction) ** 2;
}

/**
 * Return the SVG path between two stations: straight down, or a curve to the right. At the taller station, the curve
 * ends opposite the other one.
 * @param {DOMRect | undefined} first
 * @param {DOMRect | undefined} second
 */
function pathBetween(first, second) {
  if (!first || !second) return "";
  const isBelow = second.left < first.right;
  if (isBelow) {
    const x = nearestOnEdge((second.left + second.right) / 2, first.left, first.right);
    return `M${x} ${first.bottom}V${second.top}`;
  }
  let startY = (first.top + first.bottom) / 2;
  let endY = (second.top + second.bottom) / 2;
  if (first.height > second.height) startY = nearestOnEdge(endY, first.top, first.bottom);
  else endY = nearestOnEdge(startY, second.top, second.bottom);
  const bendX = (first.right + second.left) / 2;
  return `M${first.right} ${startY}C${bendX} ${startY} ${bendX} ${endY} ${second.left} ${endY}`;
}

/**
 * Return the place on an edge that is nearest to a wanted one, but not too close to the corners.
 * @param {number} wanted
 * @param {number} start
 * @param {number} end
 */
function nearestOnEdge(wanted, start, end) {
  const isTooShort = end - start < 2 * CORNER_DISTANCE;
  return isTooShort ? (start + end) / 2 : clamp(wanted, start + CORNER_DISTANCE, end - CORNER_DISTANCE);
}
