/**
 * The picture of a cluster, with the floor, the servers' cards, the messages, and the clients. Everything on it
 * follows from a frame and from its room.
 */

import { create, fill, followWidth, make, makeSvg, setAttribute, setData, uniqueId } from "../common/dom.js";
import { consume, verticalDirection } from "../common/keyboard.js";
import { clamp, interpolate, wrappingAt } from "../common/numbers.js";
import { prefersReducedMotion } from "../common/theme.js";
import { refusersAt } from "../run/ballots.js";
import { finishAnimations } from "./animations.js";
import { Cards } from "./cards.js";
import { Flight } from "./flight.js";
import { layoutFactsOf, layoutOf, usualPlan } from "./layout.js";
import { animateStep, Before } from "./motion.js";
import { sceneryOf, sceneryOfClients } from "./scenery.js";
import { spokenPicture } from "./spoken.js";

/** The width that we assume until the picture is on a page. */
const USUAL_WIDTH = 1100;
/** On a narrower screen, the whole picture is scaled down. */
const SMALLEST_WIDTH = 330;
const MAX_LAYOUTS_KEPT = 16;

/**
 * Collect what the picture needs to show a step.
 * @param {Tape} tape
 * @param {number} stepId
 * @returns {Moment}
 */
export function momentOf(tape, stepId) {
  const refusers = refusersAt(tape, stepId);
  return { step: tape.step(stepId), frame: tape.frame(stepId), before: tape.frameBefore(stepId), refusers };
}

export class ClusterPicture {
  #cards = new Cards();
  #description = make("div", { class: "rl-sr", id: uniqueId("picture") });
  #flight = new Flight();
  #wash = makeSvg("rect", { class: "rl-wash", width: "100%", height: "100%" });
  #layers = {
    ground: makeSvg("g"),
    links: makeSvg("g", { class: "rl-links" }),
    middle: makeSvg("g"),
    clients: makeSvg("g"),
    front: makeSvg("g"),
  };
  #clipId = uniqueId("rl-floor");
  /** @type {Map<string, Layout>} */
  #layouts = new Map();
  /** @type {Layout | undefined} */
  #layout;
  /** @type {Moment | undefined} */
  #moment;
  /** @type {Arrangement | undefined} */
  #arrangement;
  #width = 0;
  #maxHeight = Infinity;
  /** Within one kind of layout, the picture does not get lower again, so that the buttons below it stay in place. */
  #height = 0;
  #hasHadClients = false;
  #showsOnlyClients = false;
  #isNetworkClickable = true;
  /** The time that the picture shows. */
  #timeUs = 0;
  #animationFrame = 0;

  /**
   * @param {(target: Target, element: SVGElement) => void} onClick
   * @param {{planOf?: (layoutFacts: LayoutFacts) => Plan, onShown?: () => void}} [options] another way to seat
   *   the servers, and a function to call after each new picture
   */
  constructor(onClick, { planOf = usualPlan, onShown = () => {} } = {}) {
    this.onClick = onClick;
    this.planOf = planOf;
    this.onShown = onShown;
    const { ground, links, middle, clients, front } = this.#layers;
    /** @type {SVGSVGElement} */
    this.svg = create`
      <svg class="rl-art rl-stage" role="group" aria-label="The cluster: servers, clients, messages and links"
        aria-describedby=${this.#description.id}>
        ${[this.#wash, ground, links, middle, this.#flight.layer, this.#cards.layer, clients, front]}
      </svg>`;
    this.svg.addEventListener("click", (event) => this.#activate(/** @type {Element} */ (event.target)));
    this.svg.addEventListener("keydown", (event) => this.#onKey(event));
    this.element = make("div", { class: "rl-stage-box" }, this.#description, this.svg);
    // The new height changes the lab's size, which must not happen while the browser reports sizes.
    this.close = followWidth(this.element, () => requestAnimationFrame(() => this.#fitWidth()));
  }

  /**
   * @param {Moment} moment
   * @param {{animate?: boolean, replyDelayMs?: number}} [motion] whether the step follows the one on screen, and how long
   *   new messages wait before they leave
   */
  show(moment, { animate = false, replyDelayMs = 0 } = {}) {
    const { step, frame, before } = moment;
    cancelAnimationFrame(this.#animationFrame);
    this.finish();
    const was = animate && !prefersReducedMotion() ? new Before(this.svg, this.#layout) : undefined;
    const hadFocus = this.svg.matches(":focus-within");
    this.#moment = moment;
    this.#timeUs = frame.time_us;
    this.#width ||= this.#measuredWidth();
    this.#hasHadClients ||= Object.keys(frame.clients ?? {}).length > 0;

    const layout = this.#showsOnlyClients ? undefined : this.#layoutOf(frame);
    if (layout?.kind !== this.#layout?.kind) this.#height = 0;
    this.#layout = layout;
    if (layout) {
      this.#cards.update(moment, layout);
      const healed = this.#healedLayout(moment, layout);
      const scenery = sceneryOf(moment, { layout, healed, cardBoxes: this.#cards.boxes, clipId: this.#clipId });
      this.#paint(scenery);
      this.#arrangement = { layout, stands: scenery.stands, space: scenery.space, height: this.#height };
      const lost = step.verb === "drop" ? before?.messages[step.message] : undefined;
      this.#flight.update({ frame, layout, space: scenery.space }, animate ? step : null, lost, replyDelayMs);
    } else {
      this.#paint(sceneryOfClients(moment, this.#width, this.#maxHeight));
    }
    this.#describe();
    setData(this.svg, {
      layout: layout?.kind ?? "clients",
      loud: frame.disaster !== undefined,
      focused: Boolean(moment.focus?.server),
    });
    setData(this.element, { loud: frame.disaster !== undefined });
    if (hadFocus && !this.svg.matches(":focus-within")) this.#focusNearby(step.actor);
    if (was) animateStep(this.svg, was, moment, layout);
    this.onShown();
  }

  /** Where everything is in the latest picture with servers, for controls that lie over it. */
  get arrangement() {
    return this.#arrangement;
  }

  /**
   * Return where a message is.
   * @param {string} id
   */
  positionOf(id) {
    return this.#flight.positionOf(id);
  }

  /**
   * Leave out the floor and the servers, or bring them back.
   * @param {boolean} showsOnlyClients
   */
  showOnlyClients(showsOnlyClients) {
    if (showsOnlyClients === this.#showsOnlyClients) return;
    this.#showsOnlyClients = showsOnlyClients;
    this.#cards.clear();
    this.#flight.clear();
    this.#startOver();
  }

  /**
   * Let the user click messages and links, or only servers and clients.
   * @param {boolean} isClickable
   */
  setNetworkClickable(isClickable) {
    this.#isNetworkClickable = isClickable;
    for (const layer of [this.#layers.links, this.#flight.layer]) {
      setAttribute(layer, "aria-hidden", isClickable ? null : "true");
      setData(layer, { still: !isClickable });
    }
    this.#describe();
  }

  #describe() {
    const frame = this.#layout && this.#moment?.frame;
    fill(this.#description)`${frame && spokenPicture(frame, this.#cards.timed, this.#isNetworkClickable)}`;
  }

  /**
   * Mark the servers that were chosen so far; null ends the choice.
   * @param {Set<string> | null} chosen
   */
  mark(chosen) {
    this.#cards.mark(chosen);
  }

  /**
   * Mark the thing in the picture that the reader should click.
   * @param {string} name of a server or a client, or "scissors". Any other name marks nothing.
   */
  invite(name) {
    for (const element of this.svg.querySelectorAll(".rl-server, .rl-client, .rl-scissors")) {
      const { server, client } = /** @type {SVGElement} */ (element).dataset;
      element.classList.toggle("rl-invited", (server ?? client ?? "scissors") === name);
    }
  }

  // Time

  /**
   * Let time pass until a step happens: its message arrives, and its timer runs out. The servers do not change yet.
   * @param {Step} step
   * @param {number} stepTimeUs
   * @param {number} durationMs
   */
  arrive(step, stepTimeUs, durationMs) {
    this.#flight.arrive([step], stepTimeUs, durationMs);
    const startMs = performance.now();
    const startUs = this.#timeUs;
    /** @param {number} nowMs */
    const advanceTimers = (nowMs) => {
      const progress = clamp((nowMs - startMs) / durationMs, 0, 1);
      this.#setTimers(interpolate(startUs, stepTimeUs, progress));
      if (progress < 1) this.#animationFrame = requestAnimationFrame(advanceTimers);
    };
    cancelAnimationFrame(this.#animationFrame);
    advanceTimers(startMs);
  }

  /**
   * Let several messages arrive or get lost at once. No time passes, and the servers do not change yet.
   * @param {StepSummary[]} steps
   * @param {number} durationMs
   */
  arriveTogether(steps, durationMs) {
    this.#flight.arrive(steps, this.#timeUs, durationMs);
  }

  /**
   * Move messages and timers while the run plays.
   * @param {number} timeUs
   */
  glide(timeUs) {
    if (prefersReducedMotion()) return;
    this.#flight.glide(timeUs);
    this.#setTimers(timeUs);
  }

  /** End all motion: put everything in its final place. */
  finish() {
    for (const face of this.svg.querySelectorAll(".rl-passing")) face.remove();
    finishAnimations(this.svg);
  }

  /** @param {number} timeUs */
  #setTimers(timeUs) {
    this.#timeUs = timeUs;
    if (this.#moment) this.#cards.updateTimers(this.#moment.frame, timeUs);
  }

  // Layout

  /** @param {number} maxHeight the height to plan for, or Infinity */
  limitHeight(maxHeight) {
    if (maxHeight === this.#maxHeight) return this.#fitWidth();
    this.#maxHeight = maxHeight;
    this.#startOver();
  }

  #measuredWidth() {
    return Math.max(SMALLEST_WIDTH, this.element.clientWidth || USUAL_WIDTH);
  }

  #fitWidth() {
    if (this.element.clientWidth && this.#measuredWidth() !== this.#width) this.#startOver();
  }

  /** Forget the picture's size, and show the step again. */
  #startOver() {
    this.#width = 0;
    this.#height = 0;
    if (this.#moment) this.show(this.#moment);
  }

  /** @param {Frame} frame */
  #layoutOf(frame) {
    const layoutFacts = layoutFactsOf(frame, this.#width, this.#hasHadClients, this.#maxHeight);
    const key = JSON.stringify(layoutFacts);
    const layout = this.#layouts.get(key) ?? layoutOf(layoutFacts, this.planOf(layoutFacts));
    if (this.#layouts.size >= MAX_LAYOUTS_KEPT) this.#layouts.clear();
    this.#layouts.set(key, layout);
    return layout;
  }

  /**
   * Return the layout with the tear that a step has closed, unless the servers have changed their seats.
   * @param {Moment} moment
   * @param {Layout} layout
   */
  #healedLayout({ before, frame }, layout) {
    if (!before || before.cuts === frame.cuts || layout.tear) return undefined;
    const torn = this.#layoutOf(before);
    const haveSameSeats = JSON.stringify([...torn.seats]) === JSON.stringify([...layout.seats]);
    const isWhole = Object.keys(frame.cuts).length === 0;
    return torn.tear && haveSameSeats && isWhole ? torn : undefined;
  }

  /** @param {import("./scenery.js").Scenery} scenery */
  #paint(scenery) {
    for (const [name, layer] of Object.entries(this.#layers)) {
      fill(layer)`${scenery[/** @type {"ground"} */ (name)]}`;
    }
    this.#height = Math.max(this.#height, Math.ceil(scenery.height));
    setAttribute(this.svg, "viewBox", `0 0 ${this.#width} ${this.#height}`);
  }

  // Clicks and keys

  /**
   * Give the focus to a server, after the element that had it has gone. Otherwise, the lab's keys would stop working.
   * @param {string} id
   */
  #focusNearby(id) {
    const stops = this.#clickableElements();
    (stops.find((element) => element.dataset.server === id) ?? stops[0])?.focus({ preventScroll: true });
  }

  /**
   * Report a click on whatever can be clicked around an element.
   * @param {Element} clicked
   */
  #activate(clicked) {
    /** @type {SVGElement | null} */
    const element = clicked.closest('[role="button"]');
    if (element && this.svg.contains(element)) this.onClick(targetOf(element), element);
  }

  /**
   * Move the focus with the arrow keys: from one thing that can be clicked to the next. Enter and Space are like a
   * click. After a click with the mouse, Space still plays the run.
   * @param {KeyboardEvent} event
   */
  #onKey(event) {
    const target = /** @type {SVGElement} */ (event.target);
    const direction = verticalDirection(event);
    if (event.key === "Enter" || (event.key === " " && target.matches(":focus-visible"))) {
      consume(event);
      this.#activate(target);
    } else if (direction) {
      consume(event);
      const stops = this.#clickableElements();
      wrappingAt(stops, stops.indexOf(target) + direction)?.focus();
    }
  }

  /** Return the servers, the clients and the scissors and, if they can be clicked, the messages and the links. */
  #clickableElements() {
    const selectors = [".rl-server", ".rl-client", ".rl-scissors"];
    if (this.#isNetworkClickable) selectors.push("[data-message]", ".rl-link");
    const elements = selectors.flatMap((selector) => [...this.svg.querySelectorAll(selector)]);
    return /** @type {SVGElement[]} */ (elements.filter((element) => element.getClientRects().length > 0));
  }
}

/**
 * @param {SVGElement} element that can be clicked
 * @returns {Target}
 */
function targetOf(element) {
  const { server, message, client, scissors, a = "", b = "" } = element.dataset;
  if (server) return { kind: "server", id: server };
  if (message) return { kind: "message", id: message };
  if (client) return { kind: "client", id: client };
  return scissors === undefined ? { kind: "link", a, b } : { kind: "scissors", a, b };
}
