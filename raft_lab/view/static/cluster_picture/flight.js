/** The messages in the picture: they leave their sender, move along their routes, and arrive or get lost. */

import { CARD, discPart, INK, placedPart, SOFT, strokePart } from "../art/pen.js";
import { CROSS, ORIGIN, PAUSE } from "../art/signs.js";
import { textPart, textWidth } from "../art/text.js";
import { tailPart, tokenPart, tokenRadius } from "../art/tokens.js";
import { fill, makeSvg, markup, setAttribute } from "../common/dom.js";
import { hueOf, prefersReducedMotion } from "../common/theme.js";
import { counted } from "../common/words.js";
import { EMPTY_FRAME, linkKey } from "../run/cluster.js";
import { isVote } from "../run/entries.js";
import { play } from "./animations.js";
import { boxAround, grown, headingOf } from "./geometry.js";
import { reachOf } from "./links.js";
import { pointOn } from "./routes.js";
import { Space } from "./space.js";
import { clickRadius, pushApart, queueOnRoute } from "./spacing.js";

const MAX_FLIGHT_MS = 260;
const LABEL_HEIGHT = 15;
/** A label that is closer to a card would seem to belong to it. */
const LABEL_CLEARANCE = 6;
const LOSS_SIZE = 24;
const HELD_SIGN = placedPart({ x: 11, y: -11 }, [discPart(ORIGIN, 7.5, CARD, INK), strokePart(PAUSE, INK, 1.8)]);

/**
 * What the messages fly over.
 * @typedef {{frame: Frame, layout: Layout, space: Space}} Ground
 */

export class Flight {
  #messages = makeSvg("g");
  /** The messages that the last step took away, until they have arrived or faded. */
  #leaving = makeSvg("g", { "aria-hidden": "true", "pointer-events": "none" });
  #loss = makeSvg("g");
  layer = makeSvg("g", { class: "rl-messages" }, this.#loss, this.#messages, this.#leaving);
  #frame = EMPTY_FRAME;
  /** @type {Ground | undefined} */
  #ground;
  #lastUpdateMs = 0;
  /**
   * Where each message belongs now, by id.
   * @type {Map<string, Point>}
   */
  #positions = new Map();

  /**
   * Show the messages of a frame.
   * @param {Ground} ground
   * @param {StepSummary | null} step the step that led to it from the frame on screen, if there is one
   * @param {Message | undefined} lost the message that was dropped
   * @param {number} delayMs how long the messages wait before they move
   */
  update(ground, step, lost, delayMs) {
    const { frame } = ground;
    const durationMs = this.#nextFlightMs();
    const oldMessages = this.#frame.messages;
    this.#frame = frame;
    this.#ground = ground;
    this.#leaving.replaceChildren();
    if (step && durationMs) {
      const goneIds = Object.keys(oldMessages).filter((id) => !frame.messages[id]);
      for (const id of goneIds) this.#animateLeaving(id, oldMessages[id], step, durationMs);
    }

    fill(this.#loss)`${lost && lossPart(this.#placeOfLoss(lost), ground.space)}`;
    const starts = this.#startsOfFlights(step);
    this.#positions = this.#positionsAt(frame.time_us);
    this.#paintMessages(ground);
    this.#moveToPositions();
    this.#animateFrom(starts, { durationMs, delayMs });
  }

  /** @param {string} id of a message */
  positionOf(id) {
    return this.#positions.get(id);
  }

  clear() {
    for (const layer of [this.#messages, this.#leaving, this.#loss]) layer.replaceChildren();
    this.#frame = EMPTY_FRAME;
    this.#positions = new Map();
  }

  /**
   * Show how the messages of some steps arrive or get lost, while the picture still shows the step before.
   * @param {StepSummary[]} steps
   * @param {number} timeUs the time of the steps
   * @param {number} durationMs
   */
  arrive(steps, timeUs, durationMs) {
    const starts = this.#positions;
    this.#positions = this.#positionsAt(timeUs);
    for (const step of steps) {
      const message = this.#frame.messages[step.message];
      const destination = message && this.#destination(message, step.verb);
      if (destination) this.#positions.set(step.message, destination);
    }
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
    return Math.min(MAX_FLIGHT_MS, 0.8 * sinceLastUpdateMs);
  }

  /**
   * Return where the flight of each message begins, by id: where it was before or, if it is new, where it appears.
   * @param {StepSummary | null} step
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
      setAttribute(element, "transform", shift(this.#positions.get(id) ?? ORIGIN));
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
      const isInPlace = !start || element.getAttribute("transform") === shift(start);
      if (!isInPlace) play(element, [{ transform: shift(start, "px") }], durationMs, delayMs);
    }
  }

  /**
   * Let a copy of a message arrive if the step delivers it, shrink if the step drops it, and otherwise fade.
   * @param {string} id
   * @param {Message} message
   * @param {StepSummary} step
   * @param {number} durationMs
   */
  #animateLeaving(id, message, step, durationMs) {
    const element = this.#messages.querySelector(`[data-message="${CSS.escape(id)}"]`);
    const copy = /** @type {Element} */ (element?.cloneNode(true) ?? makeSvg("g"));
    copy.removeAttribute("data-message");
    copy.removeAttribute("tabindex");
    copy.removeAttribute("role");
    copy.querySelector(".rl-message-label")?.remove();
    this.#leaving.append(copy);

    const verb = step.message === id ? step.verb : ""; // "" if the step is about something else
    const start = this.#positions.get(id) ?? ORIGIN;
    const end = this.#destination(message, verb) ?? start;
    const animation = play(copy, [
      { transform: `${shift(start, "px")} scale(1)`, opacity: 1 },
      { transform: `${shift(end, "px")} scale(${verb === "drop" ? 0.4 : 1})`, opacity: verb === "deliver" ? 1 : 0 },
    ], durationMs);
    animation?.addEventListener("finish", () => copy.remove());
  }

  // Positions

  /** @param {Message} message */
  #routeOf({ src, dst }) {
    return /** @type {Ground} */ (this.#ground).layout.routes.between(src, dst);
  }

  /**
   * Return the fraction of its route that a message can cover.
   * @param {Message} message
   */
  #reachOf(message) {
    return reachOf(this.#frame, /** @type {Ground} */ (this.#ground).layout, message);
  }

  /**
   * Return where a message gets lost: at a cut, at a crashed server, or where it is now.
   * @param {Message} message
   */
  #placeOfLoss(message) {
    const route = this.#routeOf(message);
    const reach = this.#reachOf(message);
    if (reach < 1) return pointOn(route, reach);
    const flown = this.#frame.servers[message.dst]?.crashed ? 1 : fractionFlown(message, this.#frame.time_us);
    return queueOnRoute([flown], route, 1)[0];
  }

  /**
   * Return where an action takes a message, or undefined if it does not move it.
   * @param {Message} message
   * @param {string} verb
   */
  #destination(message, verb) {
    if (verb === "deliver") return this.#ground?.layout.seats.get(message.dst);
    return verb === "drop" ? this.#placeOfLoss(message) : undefined;
  }

  /**
   * Return where a new message appears: at its sender or, for a duplicate, at the original. If no single step led here,
   * it appears at the start of its route.
   * @param {Message} message
   * @param {StepSummary | null} step
   */
  #birthplace(message, step) {
    const original = step?.verb === "duplicate" ? this.#positions.get(step.message) : undefined;
    const sender = step ? this.#ground?.layout.seats.get(message.src) : undefined;
    return original ?? sender ?? pointOn(this.#routeOf(message), 0);
  }

  /**
   * Return where every message belongs at this time, by id.
   * @param {number} timeUs
   */
  #positionsAt(timeUs) {
    const { messages } = this.#frame;
    /** @type {Map<string, import("./spacing.js").Disc>} */
    const positions = new Map();
    for (const ids of idsByLink(messages)) {
      const first = messages[ids[0]];
      const flown = ids.map((id) => fractionFlown(messages[id], timeUs));
      const points = queueOnRoute(flown, this.#routeOf(first), this.#reachOf(first));
      const { tear } = /** @type {Ground} */ (this.#ground).layout;
      const mayBeAt = tear && ((/** @type {Point} */ point) => tear.isOnSideOf(first.src, point));
      for (const [index, id] of ids.entries()) {
        positions.set(id, { ...points[index], radius: tokenRadius(messages[id]), mayBeAt });
      }
    }
    if (this.#ground) pushApart([...positions.values()], this.#ground.space);
    return /** @type {Map<string, Point>} */ (positions);
  }

  // Painting

  /**
   * Paint all messages. The first of each kind gets a label, if there is room for it.
   * @param {Ground} ground
   */
  #paintMessages({ frame, space }) {
    const messages = Object.entries(frame.messages);
    const tokenBoxes = messages.map(([id, message]) => {
      return boxAround(this.#positions.get(id) ?? ORIGIN, 2 * tokenRadius(message));
    });
    const roomForLabels = new Space(space.bounds, [
      ...space.taken.map((box) => grown(box, LABEL_CLEARANCE)),
      ...space.painted,
      ...tokenBoxes,
    ]);
    const labelled = new Set();
    const parts = messages.map(([id, message]) => {
      const position = this.#positions.get(id) ?? ORIGIN;
      const route = this.#routeOf(message);
      const flown = Math.min(0.9, this.#reachOf(message) * fractionFlown(message, frame.time_us));
      const heading = headingOf(pointOn(route, flown), pointOn(route, flown + 0.1));
      const words = messageWords(message, frame);
      const label = labelled.has(words) ? null : labelPart(words, message, position, heading, roomForLabels);
      if (label) labelled.add(words);
      return messagePart(id, message, words, heading, label);
    });
    fill(this.#messages)`${parts}`;
  }
}

/**
 * @param {string} id
 * @param {Message} message
 * @param {string} words what its token shows
 * @param {number} heading in degrees
 * @param {Content[] | null} label
 */
function messagePart(id, message, words, heading, label) {
  const { kind, src, dst, held, term } = message;
  const title = held ? `${src} → ${dst}: ${message.text} (held)` : `${src} → ${dst}: ${message.text}`;
  return markup`
    <g key=${id} class="rl-message" tabindex="-1" role="button" aria-haspopup="menu" aria-description=${words}
      data-message=${id} data-kind=${kind} data-from=${src} data-to=${dst} data-held=${held} data-hue=${hueOf(term)}>
      <title>${title}</title>
      ${placedPart({ ...ORIGIN, turn: heading }, tailPart(message))}
      <circle class="rl-halo" r=${clickRadius(tokenRadius(message))} />
      ${tokenPart(message)}
      <g>${held && HELD_SIGN}</g>
      <g class="rl-message-label">${label}</g>
    </g>`;
}

/**
 * Return the words beside a message.
 * @param {Message} message
 * @param {Frame} frame
 */
export function messageWords(message, frame) {
  return isAnnouncement(message, frame) ? "“I lead”" : labelOf(message);
}

/**
 * Does a message of a shop carry only a new leader's no-op? Its number would puzzle a reader who sees no orders.
 * @param {Message} message
 * @param {Frame} frame
 */
function isAnnouncement({ kind, cargo }, { shop }) {
  return shop !== undefined && kind === "AppendEntries" && cargo?.count === 1 && cargo.main.kind === "no-op";
}

/**
 * Return what a message is, in a word or two.
 * @param {Message} message
 */
function labelOf({ kind, heartbeat, cargo, label, ok }) {
  if (heartbeat) return "heartbeat";
  if (cargo && isVote({ kind })) {
    const { customer, noun = "order" } = cargo.main;
    return `vote with ${customer ? `${customer}’s ${noun}` : counted(cargo.count, "entry", "entries")}`;
  }
  if (cargo?.main.customer) {
    const { customer, noun = "order" } = cargo.main;
    const others = cargo.count - 1;
    return others ? `${customer}’s ${noun} + ${counted(others, "entry", "entries")}` : `${customer}’s ${noun}`;
  }
  if (kind === "AppendEntriesReply" || kind === "InstallSnapshotReply") return ok ? "ok" : "no";
  if (isVote({ kind })) return ok ? "vote: yes" : "vote: no";
  return label.replace(/^append (?=\d+$)/, "entry ").replace(/^append /, "entries ");
}

/**
 * Describe a label beside a token, but not on its tail. Return null if there is no room.
 * @param {string} words
 * @param {Message} message
 * @param {Point} position of the token
 * @param {number} heading
 * @param {Space} space
 */
function labelPart(words, message, position, heading, space) {
  const size = { width: textWidth(words) + 4, height: LABEL_HEIGHT };
  const across = tokenRadius(message) + 3 + size.width / 2;
  const down = tokenRadius(message) + 3 + size.height / 2;
  const beside = [{ x: across, y: 0 }, { x: -across, y: 0 }];
  const aboveAndBelow = [{ x: 0, y: down }, { x: 0, y: -down }];
  const isSteep = Math.abs(Math.sin(heading * Math.PI / 180)) > 0.5;
  const places = (isSteep ? beside : aboveAndBelow).map(({ x, y }) => ({ x: position.x + x, y: position.y + y }));
  const place = space.takeFirst(size, places);
  if (!place) return null;
  const baseline = { x: place.x - position.x, y: place.y - position.y + 4.2 };
  return textPart(baseline, words, { anchor: "middle", colour: SOFT });
}

/**
 * Describe the cross at which a message was lost.
 * @param {Point} wanted
 * @param {Space} space
 */
function lossPart(wanted, space) {
  const place = new Space(space.bounds, space.taken.filter((box) => box.right - box.left > LOSS_SIZE))
    .takeNearest({ width: LOSS_SIZE, height: LOSS_SIZE }, wanted, 48) ?? wanted;
  space.taken.push(boxAround(place, LOSS_SIZE));
  const size = { width: textWidth("lost") + 4, height: LABEL_HEIGHT };
  const across = (size.width + LOSS_SIZE) / 2;
  const offsets = [{ x: 0, y: -20 }, { x: 0, y: 20 }, { x: across, y: 0 }, { x: -across, y: 0 }];
  const places = offsets.map(({ x, y }) => ({ x: place.x + x, y: place.y + y }));
  const label = space.takeFirst(
    size,
    places.filter((centre) => !space.isPainted(boxAround(centre, size.width, size.height))),
  );
  return markup`
    <g class="rl-loss">
      ${placedPart({ ...place, scale: 2.2 }, strokePart(CROSS, INK, 1.5))}
      ${label && textPart({ x: label.x, y: label.y + 4.2 }, "lost", { anchor: "middle" })}
    </g>`;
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
