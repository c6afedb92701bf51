/** The ring: links at the bottom, then messages, and servers on top. */

import { create, setAttribute } from "../common/dom.js";
import { consume, verticalDirection } from "../common/keyboard.js";
import { clamp, interpolate, wrappingAt } from "../common/numbers.js";
import { prefersReducedMotion } from "../common/theme.js";
import { EMPTY_FRAME } from "../run/cluster.js";
import { RING_WIDTH } from "./circle.js";
import { Flight } from "./flight.js";
import { Links } from "./links.js";
import { Nodes } from "./nodes.js";

/** The room for captions above and below the servers, in the picture's units. */
const MARGIN = { top: 12, bottom: 46 };

export class Ring {
  #frame = EMPTY_FRAME;
  /** The time that the picture shows. */
  #timeUs = 0;
  #animationFrame = 0;
  #isNetworkClickable = true;

  /**
   * @param {(subject: Subject, element: SVGElement) => void} onClick called for a click on a server, message or link
   */
  constructor(onClick) {
    this.onClick = onClick;
    this.nodes = new Nodes();
    this.links = new Links(this.nodes);
    this.flight = new Flight(this.nodes, this.links);
    /** @type {SVGSVGElement} */
    this.element = create`
      <svg class="rl-ring" role="group" aria-label="The cluster: servers, links and messages">
        ${[this.links.layer, this.links.wallLayer, this.flight.layer, this.nodes.layer]}
      </svg>`;
    this.element.addEventListener("click", (event) => this.#activate(/** @type {Element} */ (event.target)));
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
  }

  /**
   * @param {Frame} frame
   * @param {Step | null} step the step that led here from the frame on screen, if there is one
   * @param {RingNews} news
   * @param {number} [replyDelayMs] how long to wait before the new messages leave
   */
  update(frame, step, news, replyDelayMs = 0) {
    cancelAnimationFrame(this.#animationFrame);
    this.#frame = frame;
    this.#timeUs = frame.time_us;
    const lowestY = this.nodes.placeServers(frame);
    const bottom = Math.ceil(lowestY + this.nodes.radius + MARGIN.bottom);
    setAttribute(this.element, "viewBox", `0 ${-MARGIN.top} ${RING_WIDTH} ${MARGIN.top + bottom}`);
    this.links.update(frame);
    this.nodes.update(frame, news);
    this.flight.update(frame, step, news.lost, replyDelayMs);
    if (step?.actor && step.verb !== "drop" && !prefersReducedMotion()) this.nodes.pulse(step.actor);
  }

  /**
   * Let the user click messages and links, or only servers. In the second case, messages have plain labels.
   * @param {boolean} isClickable
   */
  setNetworkClickable(isClickable) {
    this.#isNetworkClickable = isClickable;
    this.flight.usesPlainWords = !isClickable;
    for (const layer of [this.links.layer, this.flight.layer]) {
      setAttribute(layer, "aria-hidden", isClickable ? null : "true");
      setAttribute(layer, "pointer-events", isClickable ? null : "none");
    }
  }

  /**
   * Let time pass until a step happens: its message arrives, and its timer runs out. The servers do not change yet.
   * @param {Step} step
   * @param {number} stepTimeUs
   * @param {number} durationMs
   */
  arrive(step, stepTimeUs, durationMs) {
    this.flight.arrive(step, stepTimeUs, durationMs);
    const startMs = performance.now();
    const startUs = this.#timeUs;
    /** @param {number} nowMs */
    const advanceTimers = (nowMs) => {
      const progress = clamp((nowMs - startMs) / durationMs, 0, 1);
      this.#timeUs = interpolate(startUs, stepTimeUs, progress);
      this.nodes.updateTimers(this.#frame, this.#timeUs);
      if (progress < 1) this.#animationFrame = requestAnimationFrame(advanceTimers);
    };
    cancelAnimationFrame(this.#animationFrame);
    advanceTimers(startMs);
  }

  /**
   * Move messages and timers while the run plays.
   * @param {number} timeUs
   */
  glide(timeUs) {
    if (prefersReducedMotion()) return;
    this.#timeUs = timeUs;
    this.flight.glide(timeUs);
    this.nodes.updateTimers(this.#frame, timeUs);
  }

  /**
   * Report a click on the server, message or link around an element.
   * @param {Element} target
   */
  #activate(target) {
    /** @type {SVGElement | null} */
    const element = target.closest("[data-server], [data-message], [data-ends]");
    if (element) this.onClick(subjectOf(element), element);
  }

  /**
   * Move the focus with the arrow keys: from one thing that can be clicked to the next. Enter is like a click.
   * @param {KeyboardEvent} event
   */
  #onKey(event) {
    const target = /** @type {SVGElement} */ (event.target);
    const direction = verticalDirection(event);
    if (event.key === "Enter") {
      consume(event);
      this.#activate(target);
    } else if (direction) {
      consume(event);
      const stops = this.#clickableElements();
      wrappingAt(stops, stops.indexOf(target) + direction)?.focus();
    }
  }

  /** Return the servers and, if they can be clicked, the messages and then the links. */
  #clickableElements() {
    const selectors = this.#isNetworkClickable ? [".rl-node", ".rl-message", ".rl-link"] : [".rl-node"];
    return /** @type {SVGElement[]} */ (selectors.flatMap((selector) => [...this.element.querySelectorAll(selector)]));
  }
}

/**
 * @param {SVGElement} element that of a server, message or link
 * @returns {Subject}
 */
function subjectOf(element) {
  const { server, message, ends = "" } = element.dataset;
  if (server) return { kind: "server", id: server };
  if (message) return { kind: "message", id: message };
  const [a, b] = ends.split(" ");
  return { kind: "link", a, b };
}
