/**
 * Everything that can happen now: the events that are due, soonest first, then the actions that are always possible
 * and, on demand, the impossible ones with their reasons.
 */

import { tokenPicture } from "../art/tokens.js";
import { fill, make, markup, setAttribute, setText } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { consume, verticalDirection } from "../common/keyboard.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { clockText } from "../common/words.js";
import { dueEvents } from "../run/cluster.js";
import { actionsFor, timerWords } from "./actions.js";
import { Drawer } from "./drawer.js";

/** The actions whose buttons show an icon instead of a name. */
const ICON_VERBS = new Set(["drop", "duplicate", "hold", "release"]);
/**
 * The actions in the rows of servers and messages. The others are in their menus, and those of timers have their own
 * rows when they are due.
 */
const ROW_VERBS = new Set(["propose", "crash", "restart", "deliver", ...ICON_VERBS]);

export class EventList {
  #scroller = make("div", { class: "rl-agenda-scroll" });
  /** Says why the action with the focus is impossible. */
  #refusalLine = make("p", { class: "rl-reason", role: "status" });
  #impossible = new Drawer("rl-closed", () => "Not possible now", () => this.#impossibleActionsPart());
  element = make(
    "section",
    { class: "rl-agenda", "aria-label": "What can happen now" },
    this.#scroller,
    this.#refusalLine,
  );
  /**
   * The row that the Tab key reaches.
   * @type {HTMLElement | undefined}
   */
  #activeRow;

  /**
   * @param {Session} session
   * @param {ClusterControls} controls
   * @param {(subject: Subject, anchor: HTMLElement) => void} openMenu
   */
  constructor(session, controls, openMenu) {
    this.session = session;
    this.controls = controls;
    this.openMenu = openMenu;
    for (const type of ["focusin", "click"]) { // Safari does not focus buttons on a click
      this.#scroller.addEventListener(type, (event) => this.#activateRowAround(/** @type {Element} */ (event.target)));
    }
  }

  update() {
    const rows = this.#rows();
    const focusedIndex = rows.findIndex((row) => row.contains(document.activeElement));
    this.#paint();
    this.#activateRow(this.#activeRow);
    if (focusedIndex >= 0) this.#restoreFocus(rows[focusedIndex], focusedIndex);
  }

  // Painting

  #paint() {
    const { frame } = this.session;
    const events = dueEvents(frame);
    fill(this.#scroller)`
      <div class="rl-agenda-part" tabindex="0" role="group" aria-label="Events that are coming up">
        <h4>${events.length ? `Coming up (${events.length})` : "Coming up"}</h4>
        <p class="rl-quiet" hidden=${events.length > 0}>Nothing will happen by itself.</p>
        <div class="rl-agenda-list" role="list" aria-label="Coming up">${
      events.map((event) => this.#dueRow(event))
    }</div>
        ${this.#impossible.element}
      </div>
      <div class="rl-agenda-part" tabindex="0" role="group" aria-label="Actions on servers">
        <h4>Servers</h4>
        <div class="rl-agenda-list" role="list" aria-label="Servers">
          ${Object.keys(frame.servers).map((id) => this.#serverRow(id))}
        </div>
      </div>`;
    this.#impossible.update();
  }

  /** @param {DueEvent} event */
  #dueRow(event) {
    return event.message ? this.#messageRow(event, event.message) : this.#timerRow(event);
  }

  /**
   * @param {DueEvent} event
   * @param {Message} message
   */
  #messageRow({ key, subject, dueUs }, message) {
    const { servers, time_us } = this.session.frame;
    const { src, dst, text, term } = message;
    const name = `${message.label || message.kind} ${src} to ${dst}`;
    const actions = this.#actionsFor(subject).filter(({ verb }) => ROW_VERBS.has(verb));
    const content = markup`
      <span class="rl-row-head" title="${src} → ${dst}">
        ${tokenPicture(message, hueOf(term))}${shortName(servers, src)} → ${shortName(servers, dst)}
      </span>
      <span class="rl-row-words" title=${text}>${text}</span>
      <span class="rl-row-due">${dueText(dueUs, time_us)}</span>
      ${this.#actionButtons(actions, name)}
      ${this.#menuButton(subject, name)}`;
    return this.#row({ key, about: subject.id, actions, isHeld: message.held }, content);
  }

  /** @param {DueEvent} event */
  #timerRow({ key, subject, dueUs, verb = "" }) {
    const { servers, time_us } = this.session.frame;
    const { id } = subject;
    const actions = this.#actionsFor(subject).filter((action) => action.verb === verb);
    const content = markup`
      <span class="rl-row-head">${iconPart("clock")}</span>
      <span class="rl-row-words" title=${timerWords(verb, id)}>${timerWords(verb, shortName(servers, id))}</span>
      <span class="rl-row-due">${dueText(dueUs, time_us)}</span>
      ${this.#actionButtons(actions, id)}
      ${this.#menuButton(subject, id)}`;
    return this.#row({ key, about: id, actions }, content);
  }

  /** @param {string} id */
  #serverRow(id) {
    /** @type {Subject} */
    const subject = { kind: "server", id };
    const label = markup`<strong>${shortName(this.session.frame.servers, id)}</strong>`;
    const actions = this.#actionsFor(subject).filter(({ verb }) => ROW_VERBS.has(verb));
    const content = markup`
      <span class="rl-row-head">${this.#menuButton(subject, id, label)}</span>
      ${this.#actionButtons(actions, id)}`;
    return this.#row({ key: id, about: id, actions }, content);
  }

  /**
   * @param {{key: string, about: string, actions: Action[], isHeld?: boolean}} row `about` is the id of its server or
   *   message
   * @param {Content[]} content
   */
  #row({ key, about, actions, isHeld = false }, content) {
    return markup`
      <div key=${key} class="rl-row" role="listitem" data-about=${about} data-row=${key} data-held=${isHeld}
        contextmenu=${openMenuOfRow} keydown=${(event) => this.#onKey(event, actions)}>${content}</div>`;
  }

  /**
   * Describe the button that opens the menu of a server or a message.
   * @param {Subject} subject
   * @param {string} name
   * @param {Content[]} [label]
   */
  #menuButton(subject, name, label) {
    const title = subject.kind === "server" ? `All actions on ${name}` : "All actions on this message";
    return markup`
      <button class="rl-icon-button rl-row-menu" aria-haspopup="menu" aria-label="Menu of ${name}" title=${title}
        click=${(event) => this.openMenu(subject, event.currentTarget)}>${label}${iconPart("more")}</button>`;
  }

  /**
   * @param {Action[]} actions
   * @param {string} subjectName
   */
  #actionButtons(actions, subjectName) {
    const buttons = actions.map((action) => this.#actionButton(action, subjectName));
    return markup`<span class="rl-row-buttons">${buttons}</span>`;
  }

  /**
   * @param {Action} action
   * @param {string} subjectName
   */
  #actionButton({ verb, name, refusal, calls }, subjectName) {
    const hasIcon = ICON_VERBS.has(verb);
    const usualTitle = hasIcon ? name : null;
    const showRefusal = () => setText(this.#refusalLine, refusal ? `${name}: ${refusal}` : "");
    const hideRefusal = () => setText(this.#refusalLine, "");
    return markup`
      <button class=${hasIcon ? "rl-icon-button" : "rl-verb"} data-verb=${verb} aria-label="${name} ${subjectName}"
        aria-disabled=${refusal !== ""} title=${refusal || usualTitle} click=${() => this.controls.perform(...calls)}
        focus=${showRefusal} pointerdown=${showRefusal} blur=${hideRefusal}>
        ${hasIcon ? iconPart(verb) : name}
      </button>`;
  }

  /** List the impossible actions and their reasons. */
  #impossibleActionsPart() {
    const { messages, servers } = this.session.frame;
    const items = [];
    for (const [id, { src, dst, label }] of Object.entries(messages)) {
      for (const { name, refusal } of this.#actionsFor({ kind: "message", id })) {
        if (refusal) items.push(refusalItem(`${name} ${label} ${src} → ${dst}`, refusal));
      }
    }
    for (const id of Object.keys(servers)) {
      for (const { name, refusal } of this.#actionsFor({ kind: "server", id })) {
        if (refusal) items.push(refusalItem(`${id}: ${name}`, refusal));
      }
    }
    return markup`<ul class="rl-reasons">${items}</ul>`;
  }

  /** @param {Subject} subject */
  #actionsFor(subject) {
    return actionsFor(this.session, subject, this.controls.command());
  }

  // The keyboard

  /** @returns {HTMLElement[]} */
  #rows() {
    return [.../** @type {NodeListOf<HTMLElement>} */ (this.#scroller.querySelectorAll(".rl-row"))];
  }

  /** @param {Element} target if it is in no row, the active row stays active */
  #activateRowAround(target) {
    this.#activateRow(this.#rows().find((row) => row.contains(target)) ?? this.#activeRow);
  }

  /**
   * Let the Tab key reach only one row and its buttons. The arrow keys choose the row.
   * @param {HTMLElement | undefined} wanted if it is not in the list, the first row is used instead
   */
  #activateRow(wanted) {
    const rows = this.#rows();
    this.#activeRow = rows.find((row) => row === wanted) ?? rows[0];
    for (const row of rows) {
      const tabindex = row === this.#activeRow ? "0" : "-1";
      for (const element of [row, ...row.querySelectorAll("button")]) setAttribute(element, "tabindex", tabindex);
    }
  }

  /**
   * Give the focus back to a row that lost it by moving. If the row is gone, focus the one in its place.
   * @param {HTMLElement} row
   * @param {number} oldIndex
   */
  #restoreFocus(row, oldIndex) {
    if (row.contains(document.activeElement)) return;
    const rows = this.#rows();
    const target = row.isConnected ? row : rows[Math.min(oldIndex, rows.length - 1)];
    target?.focus({ preventScroll: true });
  }

  /**
   * Go from row to row with the arrow keys. Enter on a row performs its first possible action.
   * @param {KeyboardEvent} event
   * @param {Action[]} actions what the row offers
   */
  #onKey(event, actions) {
    const row = /** @type {HTMLElement} */ (event.currentTarget);
    const direction = verticalDirection(event);
    if (direction) {
      const rows = this.#rows();
      rows[rows.indexOf(row) + direction]?.focus();
      consume(event);
    } else if (event.key === "Enter" && event.target === row) {
      const action = actions.find(({ refusal }) => !refusal);
      if (action) this.controls.perform(...action.calls);
      consume(event);
    }
  }
}

/**
 * @param {number} dueUs
 * @param {number} nowUs
 */
function dueText(dueUs, nowUs) {
  if (dueUs === Infinity) return "held";
  return dueUs > nowUs ? `in ${clockText(dueUs - nowUs)}` : "now";
}

/**
 * @param {string} name
 * @param {string} refusal
 */
function refusalItem(name, refusal) {
  return markup`<li><span>${name}</span><span>${refusal}</span></li>`;
}

/**
 * Show a row's own menu instead of the browser's.
 * @param {any} event a right click on the row
 */
function openMenuOfRow(event) {
  event.preventDefault();
  event.currentTarget.querySelector(".rl-row-menu").click();
}
