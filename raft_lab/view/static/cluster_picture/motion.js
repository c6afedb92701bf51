/**
 * The motion that explains a step. The picture has already drawn the state after it; each animation only leads there,
 * so a step that is cut short, or shown with reduced motion, ends in the same picture.
 */

import { play } from "./animations.js";
import { centreOf } from "./geometry.js";

const ORDER_MS = 300;
const SOCKET_MS = 150;
const COMMIT_MS = 100;
const TICKET_MS = 400;
const AWNING_MS = 300;
const TEAR_MS = 400;
/** How long nothing happens before a disaster arrives. */
const STILLNESS_MS = 500;

/** What takes the place of a disaster's colours until it arrives. */
const CALM_COLOURS = {
  "--rl-ground": "var(--rl-paper)",
  "--rl-alarm": "var(--rl-floor)",
  "--rl-alarm-ground": "var(--rl-floor)",
  "--rl-on-alarm": "var(--rl-ink)",
};

/** What the picture showed before a step, as far as the motion needs it. */
export class Before {
  /**
   * @param {SVGSVGElement} picture
   * @param {Layout | undefined} layout
   */
  constructor(picture, layout) {
    this.layout = layout;
    this.filledSockets = new Set([...picture.querySelectorAll('.rl-socket[data-counts="true"]')].map(socketKey));
    this.slips = new Map(serversIn(picture).map(([id, card]) => [id, slipStateIn(card)]));
    this.awnings = new Map(
      serversIn(picture).map(([id, card]) => [id, card.querySelector(".rl-awning")?.cloneNode(true)]),
    );
    this.faces = new Map(
      [...picture.querySelectorAll(".rl-client")].map((client) => {
        return [client.getAttribute("data-client"), client.querySelector(".rl-figure [data-face]")?.cloneNode(true)];
      }),
    );
  }
}

/**
 * Animate what a step has changed.
 * @param {SVGSVGElement} picture
 * @param {Before} was
 * @param {Moment} moment
 * @param {Layout | undefined} layout
 */
export function animateStep(picture, was, moment, layout) {
  const { frame, before } = moment;
  if (!before) return;
  for (const [id, card] of serversIn(picture)) animateCard(picture, card, id, was, moment);
  for (const socket of picture.querySelectorAll('.rl-socket[data-counts="true"]')) {
    if (was.filledSockets.has(socketKey(socket))) continue;
    play(socket, [{ transform: "scale(0.3)", opacity: 0 }], SOCKET_MS);
    play(socket.closest(".rl-count")?.querySelector("text"), [{ transform: "translateY(6px)", opacity: 0 }], SOCKET_MS);
  }
  for (const name of Object.keys(frame.clients ?? {})) animateTicket(picture, name, was, moment);
  if (layout && was.layout && layout !== was.layout) animateFloor(picture, was.layout, layout);

  play(picture.querySelector(".rl-fallen-crown"), [{ transform: "translate(56px, 0) rotate(40deg)" }], AWNING_MS);
  play(picture.querySelector(".rl-torn-left"), [{ transform: "translate(12px, -40px) rotate(14deg)" }], TEAR_MS);
  play(picture.querySelector(".rl-torn-right"), [{ transform: "translate(-6px, -40px) rotate(-11deg)" }], TEAR_MS);
  if (frame.disaster && frame.disaster.stamp !== before.disaster?.stamp) {
    animateDisaster(picture, was, frame.disaster, before.disaster === undefined);
  }
}

/**
 * @param {SVGSVGElement} picture
 * @returns {[string, Element][]}
 */
function serversIn(picture) {
  return [...picture.querySelectorAll(".rl-server")].map((card) => [card.getAttribute("data-server") ?? "", card]);
}

/** @param {Element} socket */
function socketKey(socket) {
  const owner = socket.closest("[data-client], [data-server], .rl-group-count");
  const names = ["data-client", "data-server", "data-group"].map((name) => owner?.getAttribute(name));
  return [...names, socket.getAttribute("data-voter")].join();
}

/** @param {Element} card */
function slipStateIn(card) {
  const slip = card.querySelector(".rl-slip");
  return { text: slip?.getAttribute("data-text"), isCommitted: slip?.hasAttribute("data-committed") };
}

/**
 * Return the transform that moves an element to the middle of another. This reads the layout, so it is only for the rare
 * steps with an order or a ticket.
 * @param {Element} element
 * @param {Element} target
 */
function shiftTo(element, target) {
  const [from, to] = /** @type {SVGGraphicsElement[]} */ ([element, target]);
  // Some browsers leave the zoom out of these matrices. With one for each direction, that does not matter.
  const middle = DOMPoint.fromPoint(centreOf(DOMRect.fromRect(to.getBBox())));
  const { x, y } = middle.matrixTransform(to.getScreenCTM() ?? undefined).matrixTransform(
    from.getScreenCTM()?.inverse(),
  );
  return `translate(${x}px, ${y}px)`;
}

/**
 * @param {SVGSVGElement} picture
 * @param {string} name
 */
function figureOf(picture, name) {
  return picture.querySelector(`[data-client="${CSS.escape(name)}"] .rl-figure`);
}

/**
 * Let a new slip arrive, a tick appear, and an awning unroll or roll up.
 * @param {SVGSVGElement} picture
 * @param {Element} card
 * @param {string} id
 * @param {Before} was
 * @param {Moment} moment
 */
function animateCard(picture, card, id, was, { step, frame, before }) {
  const slip = card.querySelector(".rl-slip");
  const [old, now] = [was.slips.get(id), slipStateIn(card)];
  if (slip && old?.text !== now.text) {
    const [name] = Object.entries(frame.clients ?? {}).find(([name, { server, request }]) => {
      const earlier = before?.clients?.[name];
      return server === id && (earlier?.request !== request || earlier.server !== id);
    }) ?? [];
    const giver = step.verb === "propose" && name ? figureOf(picture, name) : null;
    play(slip, [{ transform: giver ? `${shiftTo(slip, giver)} scale(0.6)` : "scale(0.6)", opacity: 0.3 }], ORDER_MS);
  } else if (now.isCommitted && !old?.isCommitted) {
    play(card.querySelector(".rl-slip-sign"), [{ transform: "scale(2.2)", opacity: 0 }], COMMIT_MS);
    play(slip?.firstElementChild, [{ strokeDasharray: "4 4" }, { strokeDasharray: "8 0" }], COMMIT_MS);
  }
  if (frame.servers[id].role !== before?.servers[id]?.role) {
    play(card.querySelector(".rl-awning"), [{ transform: "scaleY(0)" }], AWNING_MS);
    play(card.querySelector(".rl-crown"), [{ transform: "translateY(-14px)", opacity: 0 }], AWNING_MS);
    const oldAwning = /** @type {Element | undefined} */ (was.awnings.get(id));
    if (oldAwning && !frame.servers[id].crashed) {
      const rollingUp = [{ transform: "scaleY(1)" }, { transform: "scaleY(0)" }];
      showInPassing(oldAwning, card.querySelector(".rl-hat"), rollingUp, AWNING_MS);
    }
  }
}

/**
 * Show a copy of something that the step has taken away, for the time of one animation.
 * @param {Element} copy
 * @param {Element | null | undefined} parent
 * @param {Keyframe[]} keyframes
 * @param {number} durationMs
 */
function showInPassing(copy, parent, keyframes, durationMs) {
  copy.classList.add("rl-passing");
  parent?.append(copy);
  play(copy, keyframes, durationMs)?.addEventListener("finish", () => copy.remove());
}

/**
 * After the commit, let a new ticket fly from the server into the customer's hand. The face changes when it is there.
 * @param {SVGSVGElement} picture
 * @param {string} name
 * @param {Before} was
 * @param {Moment} moment
 */
function animateTicket(picture, name, was, { frame, before }) {
  const { tickets = [], server = "" } = frame.clients?.[name] ?? {};
  if (tickets.length <= (before?.clients?.[name]?.tickets.length ?? 0)) return;
  const figure = figureOf(picture, name);
  const ticket = figure?.querySelector(".rl-ticket");
  const card = picture.querySelector(`[data-server="${CSS.escape(server)}"] .rl-card`);
  if (!ticket) return;
  const start = card ? `${shiftTo(ticket, card)} scale(0.4)` : "scale(0.4)";
  play(ticket, [{ transform: start, opacity: 0 }, { opacity: 1, offset: 0.2 }], TICKET_MS, COMMIT_MS);
  play(figure?.querySelector(".rl-client-words"), [{ opacity: 0 }], SOCKET_MS, COMMIT_MS + TICKET_MS);
  holdFace(picture, name, was, COMMIT_MS + TICKET_MS);
}

/**
 * Let a customer keep the face from before the step for a while.
 * @param {SVGSVGElement} picture
 * @param {string} name
 * @param {Before} was
 * @param {number} durationMs
 */
function holdFace(picture, name, was, durationMs) {
  const oldFace = /** @type {Element | undefined} */ (was.faces.get(name));
  if (!oldFace || oldFace.isConnected) return;
  const head = figureOf(picture, name)?.querySelector("[data-face]")?.parentElement;
  showInPassing(oldFace, head, [{ opacity: 1 }], durationMs);
}

/**
 * Let cards move to their new seats, and the floor tear or close.
 * @param {SVGSVGElement} picture
 * @param {Layout} old
 * @param {Layout} layout
 */
function animateFloor(picture, old, layout) {
  let haveCardsMoved = false;
  for (const [id, card] of serversIn(picture)) {
    const [from, to] = [old.seats.get(id), layout.seats.get(id)];
    if (!from || (from.x === to?.x && from.y === to.y)) continue;
    play(card, [{ transform: `translate(${from.x}px, ${from.y}px)` }], TEAR_MS);
    haveCardsMoved = true;
  }
  if (haveCardsMoved) play(picture.querySelector(".rl-links"), [{ opacity: 0 }], SOCKET_MS, TEAR_MS - SOCKET_MS);
  if (JSON.stringify(old.tear?.groups) !== JSON.stringify(layout.tear?.groups)) {
    play(picture.querySelector(".rl-tear"), [{ strokeWidth: 0 }], TEAR_MS);
  }
  const closing = { stroke: "var(--rl-ground)", strokeWidth: 24, strokeDasharray: "7 0" };
  play(picture.querySelector(".rl-seam path"), [closing], TEAR_MS);
}

/**
 * Keep the picture calm for a moment, and then let the disaster arrive.
 * @param {SVGSVGElement} picture
 * @param {Before} was
 * @param {Disaster} disaster
 * @param {boolean} wasCalm false if this disaster replaces another
 */
function animateDisaster(picture, was, { victims }, wasCalm) {
  if (wasCalm) play(picture, [CALM_COLOURS], 1, STILLNESS_MS);
  for (const name of victims) holdFace(picture, name, was, STILLNESS_MS);
  for (const element of picture.querySelectorAll(".rl-burst")) {
    play(element, [{ opacity: 0 }], 250, STILLNESS_MS);
  }
  play(picture.querySelector(".rl-stamp"), [{ opacity: 0, transform: "scale(2.4)" }], 250, STILLNESS_MS);
}
