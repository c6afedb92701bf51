/**
 * The views of a run. Those that the notebook has chosen are on the desk, and "More" shows the others below it. Only
 * open tabs are painted, and the tab that the user chose last opens next time.
 */

import { fill, followWidth, make, markup, setVisible, uniqueId } from "../common/dom.js";
import { consume, horizontalDirection } from "../common/keyboard.js";
import { wrappingAt } from "../common/numbers.js";
import { Fields } from "./fields.js";
import { Logs } from "./logs.js";
import { SpaceTime } from "./spacetime.js";
import { StoreView } from "./store.js";

/** @typedef {import("./logs.js").LogsHost} LogsHost */

/**
 * Every tab, from left to right. The browser remembers a tab by its name.
 * @type {{name: string, label: string, View: new (session: Session, host: LogsHost) => View}[]}
 */
const TABS = [
  { name: "logs", label: "Logs", View: Logs },
  { name: "space-time", label: "Space-time", View: SpaceTime },
  { name: "fields", label: "All fields", View: Fields },
  { name: "store", label: "Store", View: StoreView },
];
export const TAB_NAMES = TABS.map(({ name }) => name);
const DEFAULT_TAB = "logs";
/** Under this key, the browser stores the tab that the user chose last. */
const STORAGE_KEY = "raft_lab view";

export class Tabs {
  /** The logs at full size, which the lab shows in place of the floor. */
  largeLogs = make("div", { class: "rl-large-logs", hidden: "" });
  #largeView;
  #rows;
  /**
   * The step on screen, as the arguments for a view's `update`.
   * @type {Parameters<View["update"]> | undefined}
   */
  #step;

  /**
   * @param {Session} session
   * @param {Parts} parts
   * @param {LogsHost["onClick"]} [onClick] takes a click on a server's card in the logs
   */
  constructor(session, parts, onClick = () => {}) {
    const isShown = (/** @type {string} */ name) => parts.has(name) && !(name === "logs" && this.#isLarge);
    this.#rows = [true, false].map((isChosen) => {
      const tabs = TABS.filter(({ name }) => parts.hasChosen(name) === isChosen);
      return new TabRow(tabs, session, { parts, onClick, isLarge: false }, isShown);
    });
    const [onDesk, belowDesk] = this.#rows;
    this.element = onDesk.element;
    this.moreElement = belowDesk.element;
    this.moreElement.className = "rl-more-views";
    this.#largeView = new Logs(session, { parts, onClick, isLarge: true });
    this.largeLogs.append(this.#largeView.element);
    const stopFollowingLargeLogs = followWidth(this.largeLogs, (width) => {
      this.#largeView.width = width;
      this.#repaintLargeLogs();
    });
    this.close = () => {
      for (const row of this.#rows) row.close();
      stopFollowingLargeLogs();
    };
  }

  /**
   * Show the logs at full size in `largeLogs`, or in their tab.
   * @param {boolean} isLarge
   */
  setLarge(isLarge) {
    if (isLarge === this.#isLarge) return;
    setVisible(this.largeLogs, isLarge);
    for (const row of this.#rows) row.show(this.#step, isLarge ? undefined : DEFAULT_TAB);
    this.#repaintLargeLogs();
  }

  /** @param {number} maxHeight how high the logs on the desk may be */
  limitLogs(maxHeight) {
    const [desk] = this.#rows;
    const logs = desk.views.get("logs");
    if (!(logs instanceof Logs) || maxHeight === logs.maxHeight) return;
    logs.maxHeight = maxHeight;
    desk.repaintView();
  }

  /** @param {number} maxHeight how high the large logs may be */
  limitLargeLogs(maxHeight) {
    if (maxHeight === this.#largeView.maxHeight) return;
    this.#largeView.maxHeight = maxHeight;
    this.#repaintLargeLogs();
  }

  get #isLarge() {
    return !this.largeLogs.hidden;
  }

  /**
   * Show a step in the open tabs.
   * @param {Frame} frame
   * @param {Frame | undefined} before
   * @param {ChangedFields} changed
   */
  update(frame, before, changed) {
    this.#step = [frame, before, changed];
    for (const row of this.#rows) row.show(this.#step);
    this.#repaintLargeLogs();
  }

  /** Show the same step again, because the branch has grown beyond it. */
  repaintView() {
    for (const row of this.#rows) row.repaintView();
    this.#repaintLargeLogs();
  }

  #repaintLargeLogs() {
    if (this.#step && this.#isLarge) this.#largeView.update(...this.#step);
  }
}

/** Several views, of which one is open. */
class TabRow {
  element = make("section", { class: "rl-views", hidden: "" });
  #id = uniqueId("rl");
  /** The name of the open tab. */
  #current;
  /** @type {Parameters<View["update"]> | undefined} */
  #step;

  /**
   * @param {typeof TABS} tabs
   * @param {Session} session
   * @param {LogsHost} host
   * @param {(name: string) => boolean} isShown
   */
  constructor(tabs, session, host, isShown) {
    this.tabs = tabs;
    this.isShown = isShown;
    this.#current = host.parts.showsAll ? rememberedTab() : DEFAULT_TAB;
    this.views = new Map(tabs.map(({ name, View }) => [name, new View(session, host)]));
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
    this.close = followWidth(this.element, (width) => {
      for (const view of this.views.values()) view.width = width;
      this.repaintView();
    });
  }

  /**
   * @param {Parameters<View["update"]> | undefined} step
   * @param {string} [name] of the tab to open, if this row has it
   */
  show(step, name = "") {
    this.#step = step;
    if (this.views.has(name)) this.#current = name;
    this.#paint();
  }

  repaintView() {
    if (this.#step && !this.element.hidden) this.views.get(this.#current)?.update(...this.#step);
  }

  /** Return the names of the tabs that have something to show at this step. */
  #availableTabs() {
    const [frame] = this.#step ?? [];
    const shown = [...this.views.keys()].filter(this.isShown);
    if (!frame) return shown;
    return shown.filter((name) => this.views.get(name)?.fits?.(frame) ?? true); // a view without `fits` always fits
  }

  #paint() {
    const available = this.#availableTabs();
    if (!available.includes(this.#current)) this.#current = available[0] ?? DEFAULT_TAB;
    const buttons = this.tabs.map(({ name, label }) => this.#buttonPart(name, label, available.includes(name)));
    const panels = [...this.views].map(([name, view]) => this.#panelPart(name, view));
    setVisible(this.element, available.length > 0);
    fill(this.element)`
      <div class="rl-tabs" hidden=${available.length < 2}>
        <div class="rl-tablist" role="tablist" aria-label="Views of the run">${buttons}</div>
        <div class="rl-tab-tools">${this.views.get(this.#current)?.tools}</div>
      </div>
      ${panels}`;
    this.repaintView();
  }

  /**
   * @param {string} name
   * @param {string} label
   * @param {boolean} isAvailable
   */
  #buttonPart(name, label, isAvailable) {
    const isOpen = name === this.#current;
    return markup`
      <button class="rl-tab" role="tab" id="${this.#id}-${name}-tab" aria-controls="${this.#id}-${name}" data-view=${name}
        hidden=${!isAvailable} aria-selected="${isOpen}" tabindex=${isOpen ? 0 : -1}
        click=${() => this.#open(name)}>${label}</button>`;
  }

  /**
   * @param {string} name
   * @param {View} view
   */
  #panelPart(name, view) {
    return markup`
      <div class="rl-panel" role="tabpanel" id="${this.#id}-${name}" aria-labelledby="${this.#id}-${name}-tab"
        hidden=${name !== this.#current}>${view.element}</div>`;
  }

  /**
   * Open the tab that the user chose.
   * @param {string} name
   */
  #open(name) {
    this.#current = name;
    this.#paint();
    rememberTab(name);
  }

  /**
   * Choose a tab with the left and right arrow keys, as in every list of tabs.
   * @param {KeyboardEvent} event
   */
  #onKey(event) {
    const direction = horizontalDirection(event);
    const target = /** @type {Element} */ (event.target);
    if (!direction || !target.matches("[role=tab]")) return;
    const available = this.#availableTabs();
    this.#open(wrappingAt(available, available.indexOf(this.#current) + direction) ?? DEFAULT_TAB);
    /** @type {HTMLElement | null} */
    const openButton = this.element.querySelector("[aria-selected=true]");
    openButton?.focus();
    consume(event);
  }
}

/** @param {string} name */
function rememberTab(name) {
  try {
    localStorage.setItem(STORAGE_KEY, name);
  } catch {
    // Without browser storage, the choice is forgotten.
  }
}

function rememberedTab() {
  try {
    return TAB_NAMES.find((name) => name === localStorage.getItem(STORAGE_KEY)) ?? DEFAULT_TAB;
  } catch {
    return DEFAULT_TAB;
  }
}
