/** The menu of a server, client, message or link: what can happen to it now, and its details. */

import { fill, make, markup, setAttribute } from "../common/dom.js";
import { consume } from "../common/keyboard.js";
import { clamp, wrappingAt } from "../common/numbers.js";
import { clockText } from "../common/words.js";
import { NOTEBOOK_SCROLLER } from "../frame/room.js";
import { unzoomedBoxOf, zoomOf } from "../frame/zoom.js";
import { roleWords } from "../run/cluster.js";
import { serverFields } from "../tabs/fields.js";
import { TAB_NAMES } from "../tabs/tabs.js";
import { actionsFor } from "./actions.js";

/** The actions in a short menu. The others appear after a click on "More…", which stories and questions lack. */
const MAIN_VERBS = new Set([
  ...["order", "timeout", "crash", "restart", "wake"],
  ...["deliver", "drop", "duplicate", "hold", "release"],
  ...["cut", "mend"],
]);
/** These keys keep their usual meaning in the menu, and must not act as the lab's shortcuts. */
const KEYS_KEPT_IN_MENU = ["Enter", " ", "ArrowLeft", "ArrowRight"];

// Lengths in pixels
const MARGIN = 8; // to the edges of the lab
const GAP_TO_SHAPE = 12;
const GAP_TO_LINK = 8;
const TOP_ABOVE_ANCHOR = 40;
const LOWEST_MENU = 100; // if less of the lab is on the screen, the reader has to scroll

export class Menu {
  element = make("div", { class: "rl-menu", hidden: "" });
  #showsAllActions = false;
  /** @type {Subject | undefined} */
  #subject;
  /**
   * The element that was clicked to open the menu.
   * @type {HTMLElement | SVGElement | undefined}
   */
  #anchor;

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {ClusterControls} controls
   */
  constructor(session, parts, controls) {
    this.session = session;
    this.parts = parts;
    this.controls = controls;
    this.element.addEventListener("toggle", () => this.#placeBesideAnchor(), { capture: true });
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
    this.element.addEventListener("focusout", ({ relatedTarget }) => {
      const movesElsewhere = relatedTarget instanceof Node && !this.element.contains(relatedTarget);
      if (movesElsewhere) this.close({ restoreFocus: false });
    });
  }

  get isOpen() {
    return !this.element.hidden;
  }

  /**
   * @param {Subject} subject
   * @param {HTMLElement | SVGElement} anchor
   */
  open(subject, anchor) {
    const { parts } = this;
    this.#subject = subject;
    this.#anchor = anchor;
    this.#showsAllActions = parts.showsAll;
    this.element.hidden = false;
    setAttribute(anchor, "aria-expanded", "true");
    this.update();

    const hasOnlyFacts = subject.kind === "client" && this.#items().length === 0;
    const showsDetails = parts.showsAll || hasOnlyFacts || (subject.kind === "message" && parts.has(...TAB_NAMES));
    this.element.querySelector("details")?.toggleAttribute("open", showsDetails);
    this.#placeBesideAnchor();
    const firstControl = this.#items()[0] ?? this.element.querySelector("summary");
    firstControl?.focus({ preventScroll: true });
  }

  /** @param {{restoreFocus: boolean}} how `restoreFocus` gives the focus back to the anchor if the menu has it */
  close({ restoreFocus }) {
    if (!this.isOpen) return;
    const hadFocus = this.element.contains(document.activeElement);
    this.element.hidden = true;
    if (this.#anchor) setAttribute(this.#anchor, "aria-expanded", null);
    if (restoreFocus && hadFocus) this.#anchor?.focus({ preventScroll: true });
    this.#subject = undefined;
  }

  update() {
    const { parts } = this;
    const subject = this.#subject;
    const { frame, readOnlyReason } = this.session;
    if (!this.isOpen || !subject) return;
    if (!exists(subject, frame)) return this.close({ restoreFocus: true });

    const title = titleOf(subject, frame);
    const orders = this.controls.orders.actionsFor(subject);
    const actions = [...orders, ...actionsFor(this.session, subject, this.controls.command())];
    const possible = actions.filter(({ refusal }) => !refusal);
    const main = possible.filter((action) => isMainAction(action, frame, parts));
    const shown = this.#showsAllActions ? possible : main;
    const isTerminal = subject.kind === "client" && orders.length === 0;
    const hasMore = parts.offersMore && shown.length < possible.length;
    const showsFields = parts.offersMore || parts.has("fields", "progress");
    const details = subject.kind === "server" && !showsFields ? [] : factsOf(subject, frame);
    const facts = details.map(({ label, text }) =>
      markup`<li><span>${label}</span><span>${text.replaceAll("\n", ", ")}</span></li>`
    );
    fill(this.element)`
      <h3 class="rl-menu-title">${title}</h3>
      <div role="menu" class="rl-menu-list" aria-label="${title}: possible actions" hidden=${!shown.length && !hasMore}>
        ${shown.map((action) => this.#actionItem(action))}${hasMore && this.#moreItem()}
      </div>
      <p class="rl-quiet" hidden=${shown.length > 0 || hasMore || isTerminal}>
        ${readOnlyReason || "No action is possible here now."}
      </p>
      <details hidden=${!facts.length}>
        <summary>Details</summary>
        <ul class="rl-facts">${facts}</ul>
      </details>`;
  }

  /** @param {Action} action */
  #actionItem({ verb, name, calls }) {
    const label = verb === "propose" ? `Propose “${this.controls.command()}”` : name;
    const hint = verb === "deliver" ? "double click" : null;
    const perform = () => {
      this.close({ restoreFocus: true });
      this.controls.perform(...calls);
    };
    return markup`
      <button class="rl-menu-item" role="menuitem" tabindex="-1" data-hint=${hint} click=${perform}>${label}</button>`;
  }

  /** Describe the item that shows the rest of the menu. */
  #moreItem() {
    const expand = () => {
      const ownPosition = this.#items().length - 1;
      this.#showsAllActions = true;
      this.update();
      this.#placeBesideAnchor();
      this.#items()[ownPosition]?.focus({ preventScroll: true });
    };
    return markup`<button class="rl-menu-item rl-menu-more" role="menuitem" tabindex="-1" click=${expand}>More…</button>`;
  }

  /**
   * Place the menu beside its anchor, on the side that is nearer to the lab's edge, so that it covers little of the
   * picture, and neither the task nor the band. If there is room on neither side, place it below or above. It stays on
   * the screen, even if the lab does not.
   */
  #placeBesideAnchor() {
    const anchor = this.#anchor;
    const root = this.element.parentElement;
    if (!anchor || !root) return;
    const lab = unzoomedBoxOf(root);
    const shape = unzoomedBoxOf(anchor.querySelector(".rl-halo") ?? anchor);
    const visible = visibleRangeOf(root);
    this.element.style.maxHeight = `${visible.bottom - visible.top}px`;
    const menu = unzoomedBoxOf(this.element);

    const keptFree = rangeToKeepFree(shape, this.#subject);
    const onRight = keptFree.right - lab.left;
    const onLeft = keptFree.left - lab.left - menu.width;
    const middle = shape.left + shape.width / 2 - lab.left;
    const sides = middle < lab.width / 2 ? [onLeft, onRight] : [onRight, onLeft];
    const picture = unzoomedBoxOf(anchor.closest(".rl-picture") ?? root);
    const rightmost = picture.right - lab.left - MARGIN - menu.width;
    const side = sides.find((x) => x >= MARGIN && x <= rightmost);
    const below = shape.bottom + GAP_TO_LINK - lab.top;
    const above = shape.top - GAP_TO_LINK - lab.top - menu.height;
    const belowOrAbove = below + menu.height <= visible.bottom ? below : above;
    const left = side ?? middle - menu.width / 2;
    const aboveBand = picture.bottom - MARGIN - menu.height;
    const beside = Math.min(shape.top + shape.height / 2 - TOP_ABOVE_ANCHOR, aboveBand) - lab.top;
    const top = side === undefined ? belowOrAbove : beside;
    this.element.style.left = `${clamp(left, MARGIN, rightmost)}px`;
    const belowTask = Math.max(top, picture.top - lab.top);
    this.element.style.top = `${clamp(belowTask, visible.top, visible.bottom - menu.height)}px`;
  }

  /** @returns {HTMLElement[]} */
  #items() {
    return [...this.element.querySelectorAll("button")];
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const items = this.#items();
    const focused = items.indexOf(/** @type {HTMLElement} */ (document.activeElement));
    /** @type {Record<string, number>} */
    const destinations = { ArrowDown: focused + 1, ArrowUp: focused - 1, Home: 0, End: items.length - 1 };
    if (event.key in destinations) {
      wrappingAt(items, destinations[event.key])?.focus();
      consume(event);
    } else if (event.key === "Escape") {
      this.close({ restoreFocus: true });
      consume(event);
    } else if (event.key === "Tab") {
      this.close({ restoreFocus: true }); // the browser then moves on from the anchor
    } else if (KEYS_KEPT_IN_MENU.includes(event.key)) {
      event.stopPropagation();
    }
  }
}

/**
 * Does an action belong in a short menu? In the shop, orders take the place of plain commands.
 * @param {Action} action
 * @param {Frame} frame
 * @param {Parts} parts
 */
function isMainAction({ verb }, { shop }, parts) {
  if (verb === "compact") return parts.has("snapshots");
  return verb === "propose" ? shop === undefined : MAIN_VERBS.has(verb);
}

/**
 * Return the vertical range of a lab that is on the screen, less the margins. It is measured from the lab's top.
 * @param {HTMLElement} lab
 */
function visibleRangeOf(lab) {
  const box = unzoomedBoxOf(lab);
  const scroller = document.fullscreenElement ? null : lab.closest(NOTEBOOK_SCROLLER);
  const view = scroller?.getBoundingClientRect() ?? { top: 0, bottom: innerHeight / zoomOf(lab) };
  const top = Math.max(view.top - box.top, 0) + MARGIN;
  const bottom = Math.min(view.bottom - box.top, box.height) - MARGIN;
  return bottom - top >= LOWEST_MENU ? { top, bottom } : { top: MARGIN, bottom: box.height - MARGIN };
}

/**
 * Return the horizontal range that the menu must not cover. A link is long, so only its middle stays free.
 * @param {DOMRect} shape
 * @param {Subject | undefined} subject
 */
function rangeToKeepFree(shape, subject) {
  if (subject?.kind !== "link") return { left: shape.left - GAP_TO_SHAPE, right: shape.right + GAP_TO_SHAPE };
  const middle = shape.left + shape.width / 2;
  return { left: middle - GAP_TO_LINK, right: middle + GAP_TO_LINK };
}

/**
 * @param {Subject} subject
 * @param {Frame} frame
 */
function exists(subject, frame) {
  if (subject.kind === "server") return subject.id in frame.servers;
  if (subject.kind === "message") return subject.id in frame.messages;
  if (subject.kind === "client") return subject.id in (frame.clients ?? {});
  return true;
}

/**
 * @param {Subject} subject
 * @param {Frame} frame
 */
function titleOf(subject, frame) {
  if (subject.kind === "server") return `${subject.id}, ${roleWords(frame, subject.id)}`;
  if (subject.kind === "client") return subject.id;
  if (subject.kind === "link") return `Link ${subject.a} – ${subject.b}`;
  const { kind, src, dst } = frame.messages[subject.id];
  return `${kind} ${src} → ${dst}`;
}

/**
 * @param {Subject} subject
 * @param {Frame} frame
 * @returns {Fact[]}
 */
function factsOf(subject, frame) {
  if (subject.kind === "server") return serverFacts(frame, subject.id);
  if (subject.kind === "message") return messageFacts(frame.messages[subject.id]);
  if (subject.kind === "client" && frame.clients) return clientFacts(frame.clients[subject.id]);
  return [];
}

/**
 * @param {Client} client
 * @returns {Fact[]}
 */
function clientFacts({ request, server, index, term, answer, tickets }) {
  if (!server) return [];
  const facts = [{ label: "request", text: request }, { label: "sent to", text: server }];
  if (index > 0) facts.push({ label: "log entry", text: term > 0 ? `${index}, in term ${term}` : String(index) });
  facts.push({ label: "answer", text: answer || "none" });
  if (tickets.length) facts.push({ label: "tickets", text: tickets.map((seat) => `seat ${seat}`).join(", ") });
  return facts;
}

/**
 * @param {Frame} frame
 * @param {string} id
 * @returns {Fact[]}
 */
function serverFacts(frame, id) {
  const server = frame.servers[id];
  const facts = serverFields(frame, id);
  if (server.timer.kind) {
    const leftUs = Math.max(0, server.timer.due_us - frame.time_us);
    facts.push({ label: `${server.timer.kind} timer`, text: `${clockText(leftUs)} left` });
  }
  return facts;
}

/**
 * @param {Message} message
 * @returns {Fact[]}
 */
function messageFacts({ term, fields, sent_us, due_us, held }) {
  return [
    { label: "term", text: String(term) },
    ...Object.entries(fields).map(([label, text]) => ({ label, text })),
    { label: "sent", text: clockText(sent_us) },
    { label: "due", text: held ? "held back" : clockText(due_us) },
  ];
}
