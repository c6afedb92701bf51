/**
 * The messages on the ring: they leave their sender, move along, and arrive or get lost. The curve on which a message
 * moves is its chord, and a wall is the line that shows a partition.
 */

import { fill, makeSvg, markup, setAttribute, setVisible } from "../common/dom.js";
import { messageShapePart } from "../common/icons.js";
import { clamp, degrees } from "../common/numbers.js";
import { hueOf, prefersReducedMotion } from "../common/theme.js";
import { EMPTY_FRAME, isCut, linkKey } from "../run/cluster.js";
import { CENTRE, chordBetween, fractionAtWall, pointOn } from "./circle.js";
import { boxAround, LabelPlacer } from "./labels.js";
import { FLIGHT_RANGE, fractionOfChord, MESSAGE_DISTANCE, pushApart, queueOnChord } from "./spacing.js";

const LONGEST_FLIGHT_MS = 260;
const EASING = "cubic-bezier(0.33, 1, 0.68, 1)";
const BURST = "M-6 -6 6 6M6 -6 -6 6M0 -10V-16M0 10V16M-10 0H-16M10 0H16";
/** The fraction of its chord at which a message to a crashed server gets lost. */
const AT_RECEIVER = 0.95;

export class Flight {
  /** Are the messages labelled in plain words, for readers who do not know logs yet? */
  usesPlainWords = false;
  #messages = makeSvg("g");
  /** The messages that the last step took away, until they have arrived, burst or faded. */
  #leaving = makeSvg("g");
  #burst = makeSvg("path", { class: "rl-burst", d: BURST, hidden: "" });
  layer = makeSvg("g", { class: "rl-messages" }, this.#burst, this.#messages, this.#leaving);
  #frame = EMPTY_FRAME;
  #lastUpdateMs = 0;
  /**
   * Where each message belongs now, by id.
   * @type {Map<string, Point>}
   */
  #positions = new Map();

  /**
   * @param {Nodes} nodes where the servers are
   * @param {Links} links where the walls are
   */
  constructor(nodes, links) {
    this.nodes = nodes;
    this.links = links;
  }

  /**
   * Show a frame.
   * @param {Frame} frame
   * @param {Step | null} step the step that led to it from the frame on screen, if there is one
   * @param {Message | undefined} lost the message that was dropped
   * @param {number} delayMs how long the messages wait before they move
   */
  update(frame, step, lost, delayMs) {
    const durationMs = this.#nextFlightMs();
    const oldMessages = this.#frame.messages;
    this.#frame = frame;
    this.#leaving.replaceChildren();
    if (step && durationMs) {
      const goneIds = Object.keys(oldMessages).filter((id) => !frame.messages[id]);
      for (const id of goneIds) this.#animateLeaving(id, oldMessages[id], step, durationMs);
    }

    const starts = this.#startsOfFlights(step);
    this.#positions = this.#positionsAt(frame.time_us);
    this.#paintMessages();
    this.#moveToPositions();
    this.#animateFrom(starts, { durationMs, delayMs });

    if (lost) setAttribute(this.#burst, "transform", shift(this.#placeOfLoss(lost)));
    setVisible(this.#burst, lost !== undefined);
  }

  /**
   * Show how the message of a step arrives or gets lost, while the picture still shows the step before.
   * @param {Step} step
   * @param {number} timeUs the time of the step
   * @param {number} durationMs
   */
  arrive(step, timeUs, durationMs) {
    const starts = this.#positions;
    this.#positions = this.#positionsAt(timeUs);
    const message = this.#frame.messages[step.message];
    const destination = message && this.#destination(message, step.verb);
    if (destination) this.#positions.set(step.message, destination);
    this.#moveToPositions();
    this.#animateFrom(starts, { durationMs });
  }

  /**
   * Move the messages to where they are at this time, while the run plays.
   * @param {number} timeUs
   */
  glide(timeUs) {
    this.#positions = this.#positionsAt(timeUs);
    this.#moveToPositions();
  }

  /** End the movement: put every message in its final place. */
  finish() {
    for (const animation of this.layer.getAnimations({ subtree: true })) animation.finish();
  }

  // Motion

  /**
   * Return how long the flight that begins now takes. If frames come quickly, it is shortened so that it ends before
   * the next one. The first frame, and any frame with reduced motion, gets 0, which means no animation.
   */
  #nextFlightMs() {
    const nowMs = performance.now();
    const sinceLastUpdateMs = nowMs - this.#lastUpdateMs;
    this.#lastUpdateMs = nowMs;
    if (prefersReducedMotion() || this.#frame === EMPTY_FRAME) return 0;
    return Math.min(LONGEST_FLIGHT_MS, 0.8 * sinceLastUpdateMs);
  }

  /**
   * Return where the flight of each message begins, by id: where it was before or, if it is new, where it appears.
   * @param {Step | null} step
   */
  #startsOfFlights(step) {
    const starts = new Map(this.#positions);
    for (const [id, message] of Object.entries(this.#frame.messages)) {
      if (!starts.has(id)) starts.set(id, this.#birthplace(message, step));
    }
    return starts;
  }

  /** Put the element of each message where the message belongs. */
  #moveToPositions() {
    for (const element of this.#messages.children) {
      const id = element.getAttribute("data-message") ?? "";
      setAttribute(element, "transform", shift(this.#positions.get(id) ?? CENTRE));
    }
  }

  /**
   * Let the messages fly to their places from where they were.
   * @param {Map<string, Point>} starts by the id of the message
   * @param {{durationMs: number, delayMs?: number}} timing
   */
  #animateFrom(starts, { durationMs, delayMs = 0 }) {
    if (!durationMs) return;
    for (const element of this.#messages.children) {
      const start = starts.get(element.getAttribute("data-message") ?? "");
      if (!start) continue;
      const keyframes = [{ offset: 0, transform: shift(start, "px") }];
      element.animate(keyframes, { duration: durationMs, delay: delayMs, easing: EASING, fill: "backwards" });
    }
  }

  /**
   * Let a copy of a message arrive if the step delivers it, burst if the step drops it, and otherwise fade.
   * @param {string} id
   * @param {Message} message
   * @param {Step} step
   * @param {number} durationMs
   */
  #animateLeaving(id, message, step, durationMs) {
    const element = this.#messages.querySelector(`[data-message="${CSS.escape(id)}"]`);
    const copy = /** @type {Element} */ (element?.cloneNode(true) ?? makeSvg("g"));
    copy.removeAttribute("data-message");
    copy.querySelector("text")?.remove();
    this.#leaving.append(copy);

    const verb = step.message === id ? step.verb : ""; // "" if the step is about something else
    const start = this.#positions.get(id) ?? CENTRE;
    const end = this.#destination(message, verb) ?? start;
    const animation = copy.animate([
      { transform: `${shift(start, "px")} scale(1)`, opacity: 1 },
      { transform: `${shift(end, "px")} scale(${verb === "drop" ? 2 : 1})`, opacity: verb === "deliver" ? 1 : 0 },
    ], durationMs);
    animation.onfinish = () => copy.remove();
  }

  // Positions

  /** How far from a server's centre the paths of messages end. */
  get #margin() {
    return this.nodes.radius + 16;
  }

  /** @param {Message} message */
  #chordOf({ src, dst }) {
    return chordBetween(this.nodes.positionOf(src), this.nodes.positionOf(dst), this.#margin);
  }

  /**
   * Return the fraction of its chord that a message can reach. If its link is cut, it stops at the wall.
   * @param {Message} message
   */
  #furthestFraction(message) {
    const { src, dst } = message;
    if (!isCut(this.#frame, src, dst)) return FLIGHT_RANGE.last;
    return fractionAtWall(this.#chordOf(message), this.links.wallSeparating(src, dst));
  }

  /**
   * Return where a message gets lost: at a wall, at a crashed server, or where it is now.
   * @param {Message} message
   */
  #placeOfLoss(message) {
    const frame = this.#frame;
    const chord = this.#chordOf(message);
    if (isCut(frame, message.src, message.dst)) return pointOn(chord, this.#furthestFraction(message));
    if (frame.servers[message.dst]?.crashed) return pointOn(chord, AT_RECEIVER);
    return pointOn(chord, clamp(fractionFlown(message, frame.time_us), FLIGHT_RANGE.first, FLIGHT_RANGE.last));
  }

  /**
   * Return where an action takes a message, or undefined if it does not move it.
   * @param {Message} message
   * @param {string} verb
   */
  #destination(message, verb) {
    if (verb === "deliver") return this.nodes.seats.get(message.dst);
    return verb === "drop" ? this.#placeOfLoss(message) : undefined;
  }

  /**
   * Return where a new message appears: at its sender or, for a duplicate, at the original. If no single step led here,
   * it appears near the start of its chord.
   * @param {Message} message
   * @param {Step | null} step
   */
  #birthplace(message, step) {
    if (!step) return pointOn(this.#chordOf(message), FLIGHT_RANGE.first);
    const original = step.verb === "duplicate" ? this.#positions.get(step.message) : undefined;
    return original ?? this.nodes.positionOf(message.src);
  }

  /**
   * Return where every message belongs at this time, by id.
   * @param {number} timeUs
   */
  #positionsAt(timeUs) {
    const { messages } = this.#frame;
    /** @type {Map<string, Point>} */
    const positions = new Map();
    for (const ids of idsByLink(messages)) {
      const points = this.#queue(ids.map((id) => messages[id]), timeUs);
      for (const [index, id] of ids.entries()) positions.set(id, points[index]);
    }
    const points = [...positions.values()]; // the next two calls change these in place
    if (this.links.labelBox) moveOffLabel(points, this.links.labelBox);
    pushApart(points, [...this.nodes.seats.values()], this.#margin + 7);
    return positions;
  }

  /**
   * Return the positions of the messages on one link.
   * @param {Message[]} messages
   * @param {number} timeUs
   */
  #queue(messages, timeUs) {
    const chord = this.#chordOf(messages[0]);
    const fractions = messages.map((message) => fractionFlown(message, timeUs));
    const furthest = this.#furthestFraction(messages[0]);
    const endsAtWall = furthest < FLIGHT_RANGE.last;
    if (!endsAtWall) return queueOnChord(fractions, chord, furthest);

    const inFrontOfWall = Math.max(0.1, furthest - fractionOfChord(MESSAGE_DISTANCE / 2, chord));
    return queueOnChord(fractions, chord, inFrontOfWall);
  }

  // Painting

  #paintMessages() {
    const labels = new LabelPlacer(this.#obstaclesForLabels());
    const parts = Object.entries(this.#frame.messages).map(([id, message]) => this.#messagePart(id, message, labels));
    fill(this.#messages)`${parts}`;
  }

  /**
   * Return what labels must not cover: servers with their captions, the wall with its label, and messages.
   * @returns {Box[]}
   */
  #obstaclesForLabels() {
    const boxes = [];
    for (const seat of this.nodes.seats.values()) {
      const captionHeight = 17;
      const top = seat.y < CENTRE.y ? seat.y - this.#margin - captionHeight : seat.y + this.#margin;
      boxes.push(boxAround(seat, 44), { left: seat.x - 42, top, right: seat.x + 42, bottom: top + captionHeight });
    }
    if (this.links.labelBox) boxes.push(this.links.labelBox);
    for (const point of this.links.wall) boxes.push(boxAround(point, 5));
    for (const point of this.#positions.values()) boxes.push(boxAround(point, 10));
    return boxes;
  }

  /**
   * Describe a message. If its label finds no room, the label appears only on hover.
   * @param {string} id
   * @param {Message} message
   * @param {LabelPlacer} labels
   */
  #messagePart(id, message, labels) {
    const { kind, src, dst, held, term } = message;
    const { side } = this.#chordOf(message);
    const heading = Math.atan2(-side.x, side.y); // the direction of flight is at a right angle to `side`
    const text = this.usesPlainWords ? plainLabel(message) : message.label;
    const label = labels.place(text, this.#positions.get(id) ?? CENTRE, heading);
    const clickableWidth = label.isCrowded ? 0 : label.width + Math.abs(label.dx);
    const title = held ? `${src} → ${dst}: ${message.text} (held)` : `${src} → ${dst}: ${message.text}`;
    return markup`
      <g key=${id} class="rl-message" tabindex="-1" role="button" aria-haspopup="menu" aria-label=${title}
        data-message=${id} data-kind=${kind} data-from=${src} data-to=${dst} data-held=${held} data-hue=${hueOf(term)}>
        <title>${title}</title>
        <rect class="rl-reach" x=${label.left} y=${label.top} width=${clickableWidth} height="13" />
        <circle r="14" class="rl-hit" />
        ${messageShapePart(message)}
        <path class="rl-held" d="M-2.5 -4V4M2.5 -4V4" />
        <path class="rl-heading" d="M14 -4 19 0 14 4z" transform="rotate(${degrees(heading).toFixed(1)})" />
        <text class="rl-message-label" x=${label.dx} y=${label.dy} text-anchor=${label.anchor}
          data-crowded=${label.isCrowded}>${text}</text>
      </g>`;
  }
}

/**
 * Return the ids of the messages on each one-way link.
 * @param {Frame["messages"]} messages
 */
function idsByLink(messages) {
  /** @type {Map<string, string[]>} */
  const groups = new Map();
  for (const [id, { src, dst }] of Object.entries(messages)) {
    const ids = groups.get(linkKey(src, dst)) ?? [];
    ids.push(id);
    groups.set(linkKey(src, dst), ids);
  }
  return groups.values();
}

/**
 * Move messages up or down so that the word "partition" stays readable.
 * @param {Point[]} points changed in place
 * @param {Box} label
 */
function moveOffLabel(points, { left, top, right, bottom }) {
  const reach = 10;
  for (const point of points) {
    const isInColumn = left - reach <= point.x && point.x <= right + reach;
    const isInRow = top - reach <= point.y && point.y <= bottom + reach;
    if (isInColumn && isInRow) point.y = point.y < (top + bottom) / 2 ? top - 12 : bottom + 12;
  }
}

/** @param {Message} message */
function plainLabel({ heartbeat, label }) {
  if (heartbeat) return "I lead";
  if (label.startsWith("append ")) return "copy this";
  return label.startsWith("ok ") ? "stored" : label;
}

/**
 * Return how much of its path a message has covered.
 * @param {Message} message
 * @param {number} timeUs
 */
function fractionFlown({ sent_us, due_us }, timeUs) {
  const flightUs = due_us - sent_us;
  return flightUs > 0 ? (timeUs - sent_us) / flightUs : 0;
}

/**
 * Return a translation, as an attribute or, with a unit, for an animation.
 * @param {Point} point
 * @param {"" | "px"} [unit]
 */
function shift({ x, y }, unit = "") {
  return `translate(${x.toFixed(1)}${unit}, ${y.toFixed(1)}${unit})`;
}
