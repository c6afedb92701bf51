/**
 * The wires between the resource, the pods, the API server and the servers of etcd, and the request that moves along
 * them. These stations have their names in `data-at`.
 */

import { placedPart, SOFT, strokePart } from "../art/pen.js";
import { ARROW_TIP, CROSS } from "../art/signs.js";
import { tailPart, tokenPart } from "../art/tokens.js";
import { fill, followWidth, makeSvg, markup } from "../common/dom.js";
import { translation } from "../common/numbers.js";
import { prefersReducedMotion } from "../common/theme.js";
import { unzoomedBoxOf } from "../frame/zoom.js";
import { arrowBetween, curveBetween } from "./wire_shapes.js";

/** Marks a wire that is cut, and the end of a lost message. */
const CROSS_PART = placedPart({ x: 0, y: 0, scale: 1.6 }, strokePart(CROSS, SOFT, 1.5));
/**
 * Whether an answer says yes, by its label. Messages with other labels are requests.
 * @type {Record<string, boolean>}
 */
const ANSWERS = { stored: true, done: true, no: false };
/** The middle of a wire, and of the time that a message needs for it. */
const HALFWAY = 0.5;

/**
 * A connection between two stations. `to` is to the right of `from`, or below it.
 * @typedef {{from: string, to: string, state: "down" | "cut" | "writes" | null}} Wire
 */

export class Wires {
  element = makeSvg("svg", { class: "rl-art re-wires", "aria-hidden": "true" });
  /**
   * The shape of each wire, by the key of its ends. We keep the shapes, because measuring the stations is slow.
   * @type {Map<string, SVGPathElement>}
   */
  #paths = new Map();
  /** All that the places of the stations depended on when we measured them. */
  #measuredLayout = "";

  /** @param {() => void} onResize */
  constructor(onResize) {
    this.close = followWidth(this.element, () => {
      this.#measuredLayout = "";
      onResize();
    });
  }

  /**
   * Connect the stations, and show a request on its way, if there is one.
   * @param {Wire[]} wires
   * @param {unknown[]} causes all else that can move a station without changing the size of the scene
   * @param {Travel & {hueOf: (station: string) => string}} [travel]
   */
  update(wires, causes, travel) {
    const layout = JSON.stringify([wires, causes]);
    if (layout !== this.#measuredLayout) this.#measure(wires);
    this.#measuredLayout = layout;

    const moves = travel?.leg.moves ?? [];
    const wireParts = wires.map((wire) => this.#wirePart(wire, moves.some((move) => usesWire(move, wire))));
    const packets = travel && moves.map((move, index) => {
      const hue = travel.hueOf(move.from);
      return this.#packetPart(move, travel, { hue, hasLabel: index === 0 });
    });
    fill(this.element)`<g>${wireParts}</g><g>${packets}</g>`;
  }

  /** @param {Wire[]} wires */
  #measure(wires) {
    this.#paths.clear();
    const clients = wires.filter(({ to }) => to === "api").flatMap(({ from }) => this.#boxOf(from) ?? []);
    for (const { from, to, state } of wires) {
      const first = this.#boxOf(from);
      const second = this.#boxOf(to);
      if (!first || !second) continue;
      const shape = state === "writes" ? arrowBetween(first, second, clients) : curveBetween(first, second);
      this.#paths.set(wireKey(from, to), makeSvg("path", { d: shape }));
    }
  }

  /**
   * @param {Wire} wire
   * @param {boolean} isBusy
   */
  #wirePart({ from, to, state }, isBusy) {
    const path = this.#paths.get(wireKey(from, to));
    if (!path) return null;
    return markup`
      <g class="re-wire" data-state=${state} data-busy=${isBusy}>
        <path d=${path.getAttribute("d")} />
        ${state === "cut" && placedPart(placeOn(path, HALFWAY), CROSS_PART)}
        ${state === "writes" && arrowTipPart(path)}
      </g>`;
  }

  /**
   * Return the place of a station in the picture.
   * @param {string} station
   * @returns {DOMRect | undefined}
   */
  #boxOf(station) {
    const element = this.element.parentElement?.querySelector(`[data-at="${CSS.escape(station)}"]`);
    if (!element) return undefined;
    const origin = unzoomedBoxOf(this.element);
    const { x, y, width, height } = unzoomedBoxOf(element);
    return new DOMRect(x - origin.x, y - origin.y, width, height);
  }

  /**
   * Describe one of the messages of a leg.
   * @param {Move} move
   * @param {Travel} travel
   * @param {{hue: string, hasLabel: boolean}} look
   */
  #packetPart({ from, to }, travel, { hue, hasLabel }) {
    const forwardPath = this.#paths.get(wireKey(from, to));
    const path = forwardPath ?? this.#paths.get(wireKey(to, from));
    if (!path) return null;
    const progress = progressOf(travel);
    const place = placeOn(path, forwardPath ? progress : 1 - progress);
    const heading = forwardPath ? place.turn : place.turn + 180;
    const { label, isLost } = travel.leg;
    const isGone = isLost && travel.fraction > HALFWAY;
    const look = { kind: "AppendEntries", reply: label in ANSWERS, ok: ANSWERS[label] ?? true, heartbeat: false };
    const token = markup`<g style="rotate:${heading.toFixed(0)}deg">${tailPart(look)}</g>${tokenPart(look)}`;
    return markup`
      <g class="re-packet" data-label=${isGone ? "lost" : label} data-hue=${hue} transform=${translation(place)}>
        ${isGone ? CROSS_PART : token}<text y="-19">${hasLabel && label}</text>
      </g>`;
  }
}

/**
 * @param {string} from
 * @param {string} to
 */
function wireKey(from, to) {
  return JSON.stringify([from, to]);
}

/**
 * Return a point on a wire, and the wire's direction there in degrees.
 * @param {SVGPathElement} path
 * @param {number} fraction of its length
 */
function placeOn(path, fraction) {
  const distance = path.getTotalLength() * fraction;
  const { x, y } = path.getPointAtLength(distance);
  const before = path.getPointAtLength(Math.max(0, distance - 1));
  const after = path.getPointAtLength(distance + 1);
  return { x, y, turn: Math.atan2(after.y - before.y, after.x - before.x) * 180 / Math.PI };
}

/**
 * Describe the tip of an arrow that points at the station where a wire begins.
 * @param {SVGPathElement} path
 */
function arrowTipPart(path) {
  const { x, y, turn } = placeOn(path, 0);
  return placedPart({ x, y, turn: turn + 180 }, markup`<path d=${ARROW_TIP} />`);
}

/**
 * Return all wires of an election at a time.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {boolean} showsServers
 * @returns {Wire[]}
 */
export function wiresAt(history, timeUs, showsServers) {
  const toEtcd = showsServers ? serverWires(history.servers(timeUs)) : [{ from: "api", to: "etcd", state: null }];
  return [...resourceWires(history, timeUs), ...clientWires(history, timeUs), ...toEtcd];
}

/**
 * Return the wires between the resource and the pods that work.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {Wire[]}
 */
function resourceWires(history, timeUs) {
  return history.podsWith("works", timeUs).map((pod) => ({ from: "resource", to: pod, state: "writes" }));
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
 * @param {EtcdServer[]} servers
 * @returns {Wire[]}
 */
export function serverWires(servers) {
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
