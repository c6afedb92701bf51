/** The tabs below the picture. Only the open tab is painted, and the tab that the user chose last opens next time. */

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
  element = make("section", { class: "rl-views" });
  /** The logs at full size, which the lab shows in place of the floor. */
  largeLogs = make("div", { class: "rl-large-logs", hidden: "" });
  #largeView;
  #id = uniqueId("rl");
  /** The name of the open tab. */
  #current;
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
    this.parts = parts;
    this.#current = parts.showsAll ? rememberedTab() : DEFAULT_TAB;
    this.views = new Map(TABS.map(({ name, View }) => [name, new View(session, { parts, onClick, isLarge: false })]));
    this.#largeView = new Logs(session, { parts, onClick, isLarge: true });
    this.largeLogs.append(this.#largeView.element);
    this.element.addEventListener("keydown", (event) => this.#onKey(event));
    const stopFollowingTabs = followWidth(this.element, (width) => {
      for (const view of this.views.values()) view.width = width;
      this.repaintView();
    });
    const stopFollowingLargeLogs = followWidth(this.largeLogs, (width) => {
      this.#largeView.width = width;
      this.repaintView();
    });
    this.close = () => {
      stopFollowingTabs();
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
    if (!isLarge) this.#current = DEFAULT_TAB;
    this.#paint();
  }

  /** @param {number} maxHeight how high the large logs may be */
  limitLargeLogs(maxHeight) {
    if (maxHeight === this.#largeView.maxHeight) return;
    this.#largeView.maxHeight = maxHeight;
    if (this.#isLarge) this.repaintView();
  }

  get #isLarge() {
    return !this.largeLogs.hidden;
  }

  /**
   * Show a step in the open tab.
   * @param {Frame} frame
   * @param {Frame | undefined} before
   * @param {ChangedFields} changed
   */
  update(frame, before, changed) {
    this.#step = [frame, before, changed];
    this.#paint();
  }

  /** Show the same step again, because the branch has grown beyond it, or the width has changed. */
  repaintView() {
    if (!this.#step) return;
    if (this.#isLarge) this.#largeView.update(...this.#step);
    if (!this.element.hidden) this.views.get(this.#current)?.update(...this.#step);
  }

  /** Return the names of the tabs that the notebook chose and that have something to show at this step. */
  #availableTabs() {
    const [frame] = this.#step ?? [];
    const chosen = TAB_NAMES.filter((name) => this.parts.has(name) && !(name === "logs" && this.#isLarge));
    if (!frame) return chosen;
    return chosen.filter((name) => this.views.get(name)?.fits?.(frame) ?? true); // a view without `fits` always fits
  }

  #paint() {
    const available = this.#availableTabs();
    if (!available.includes(this.#current)) this.#current = available[0] ?? DEFAULT_TAB;
    const buttons = TABS.map(({ name, label }) => this.#buttonPart(name, label, available.includes(name)));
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
