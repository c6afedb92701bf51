/**
 * The frame around every widget. It has the theme, the keys, the caption and full screen, and knows how much room the
 * picture has. A widget fills these places, and those that stay empty take no room:
 *
 *     strip                 the instruction and the main button; see strip.js
 *     head
 *     picture | aside       in a narrow frame, the aside is above the picture
 *     caption | buttons     together, these are the band
 *     notice
 *     below
 *     more                  the row that "More" opens; see ways.js
 */

import { fill, make, markup, setData } from "../common/dom.js";
import {
  claimShownKeys,
  handleShortcuts,
  keepFromNotebook,
  leaveWithEscape,
  leaveWithPrompt,
  leaveWithShiftEnter,
} from "../common/keyboard.js";
import { followTheme } from "../common/theme.js";
import { asSentence } from "../common/words.js";
import { fitAside, isAbove } from "./aside.js";
import { buttonPart, runCellOf } from "./buttons.js";
import { Caption } from "./caption.js";
import { leadTabTo } from "./first_tab.js";
import { FullScreen } from "./full_screen.js";
import { keepOutputsInView } from "./in_view.js";
import { fullScreenZoom, placeFullScreenButton } from "./low_window.js";
import { LAPTOP, NOTEBOOK_SCROLLER, takeRoomOfPrompt, visibleHeight } from "./room.js";
import { applyStyles } from "./styles.js";
import { Talk } from "./talk.js";

const BORDERS = 2;
const PHONE_WIDTH = 680;
const CHANGES_OF_CONTENT = {
  subtree: true,
  childList: true,
  characterData: true,
  attributeFilter: ["hidden", "open", "aria-expanded"],
};

/**
 * @typedef {object} FrameOptions
 * @property {string} label what screen readers call the widget
 * @property {string} [kind] a class for the root, such as "rl-game"
 * @property {number} [maxHeight] limits the room on the page, but not in full screen
 * @property {(room: Room) => void} [onRoom] is told the room for the picture, at first and whenever it changes
 * @property {(event: KeyboardEvent) => boolean} [onKey] handles a key, and returns whether the widget uses it
 * @property {{back: () => unknown, forward: () => unknown}} [remote] what a presenter's Page Up and Page Down do. If
 *   there is none, or it returns false, the talk goes on to the text or the widget before or after this one.
 * @property {WidgetFrame} [parent] the frame in whose picture this one lies. This one is then as high as that picture's
 *   room, and leaves the border, full screen and scrolling to its parent.
 */

export class WidgetFrame {
  root = make("div", { class: "raft-lab", tabindex: "-1", role: "region" });
  strip = make("div", { class: "rl-strip" });
  head = make("div", { class: "rl-head" });
  picture = make("div", { class: "rl-picture" });
  /** The place of a question, a goal or a verdict. */
  aside = make("div", { class: "rl-tasks" });
  caption = new Caption();
  buttons = make("div", { class: "rl-band-buttons" });
  notice = make("div", { class: "rl-notice" });
  below = make("div", { class: "rl-below" });
  more = make("div", { class: "rl-more-row", role: "group", "aria-label": "More", hidden: "" });
  /** How high the whole frame may be. Style sheets know this as `--rl-room`. */
  height = LAPTOP.height;
  /**
   * The picture's width, and how high it may be.
   * @type {Room}
   */
  room = { width: 0, height: 0 };

  #screen = make("div", { class: "rl-screen" }, this.root);
  #scene = make("div", { class: "rl-scene" }, this.aside, this.picture);
  #closing = new AbortController();
  #fullScreen = new FullScreen(this.#screen, () => this.#onFullScreenChange(), this.#closing.signal);
  #talk = new Talk(this.#screen, this);
  #sizes = new ResizeObserver(() => this.#measureSoon());
  #asideChanges = new MutationObserver(() => this.#measureSoon());
  #nextMeasuring = 0;
  /**
   * The frames in this one's picture. They may belong to another script, which could not reach a private field.
   * @type {Set<WidgetFrame>}
   */
  children = new Set();

  /**
   * @param {HTMLElement} container
   * @param {FrameOptions} options
   */
  constructor(container, options) {
    const { root } = this;
    this.container = container;
    this.options = options;
    this.band = make("div", { class: "rl-band" }, this.caption.element, this.buttons, this.#fullScreen.button);
    this.sheet = make("div", { class: "rl-sheet" }, this.strip, this.head, this.#scene, this.band);
    this.sheet.append(this.notice, this.below);
    root.setAttribute("aria-label", options.label);
    if (options.kind) root.classList.add(options.kind);
    root.append(this.sheet, this.more);
    const isInAnotherScript = Boolean(options.parent) && !(options.parent instanceof WidgetFrame);
    applyStyles(container, isInAnotherScript);
    container.append(this.#screen);
    if (options.parent) this.#embedIn(options.parent);
    this.#listenToKeys();
    root.addEventListener("click", (event) => this.#onClick(event), true);
    const { signal } = this.#closing;
    signal.addEventListener("abort", followTheme(root));
    addEventListener("resize", () => this.#measureSoon(), { signal });
    for (const element of [root, this.picture, this.#scene]) this.#sizes.observe(element);
    this.#asideChanges.observe(this.aside, CHANGES_OF_CONTENT);
  }

  /**
   * Show a refusal as an alert, and any other notice quietly.
   * @param {Notice} notice
   */
  showNotice({ kind, text }) {
    const isRefusal = kind === "refused";
    const runCell = () => runCellOf(this.root);
    fill(this.notice)`
      <div class="rl-alert" role="alert">${isRefusal && asSentence(text)}</div>
      <p class="rl-silent" role="status">${!isRefusal && text}</p>
      ${kind === "gone" && markup`<div class="rl-run-again">${buttonPart("Run this cell", runCell)}</div>`}`;
  }

  /**
   * Show or end the alarm for a broken promise.
   * @param {boolean} isDisaster
   */
  showDisaster(isDisaster) {
    setData(this.root, { disaster: isDisaster });
  }

  /** Work out the room now. The frame does this by itself after each change of size, but one painting later. */
  measure() {
    if (!this.root.offsetWidth) return; // not on the page yet, or hidden
    this.#settleIn();
    placeFullScreenButton(this, this.#fullScreen);
    const zoom = this.#fullScreen.isOn ? fullScreenZoom(this) : 1;
    this.height = this.#fullScreen.isOn ? Math.floor(innerHeight / zoom) : this.#heightOnPage();
    this.#screen.style.setProperty("--rl-screen-zoom", String(zoom));
    this.root.style.setProperty("--rl-room", `${this.height}px`);

    const rows = [this.strip, this.head, this.band, this.notice];
    const aroundAside = rows.reduce((sum, row) => sum + row.offsetHeight, BORDERS);
    fitAside(this.aside, this.#mayAsideScrollAway ? Infinity : this.height - aroundAside, this.picture);
    const room = { width: this.picture.clientWidth, height: this.height - this.heightAroundPicture() };
    // Heights are rounded, so a picture that follows a difference of one pixel might never come to rest.
    const isSame = room.width === this.room.width && Math.abs(room.height - this.room.height) <= 1;
    if (isSame || !room.width) return;
    this.room = room;
    this.options.onRoom?.(room);
    for (const child of this.children) child.measure();
  }

  /** Return the height of all that shares the screen with the picture. */
  heightAroundPicture() {
    const scrolledAway = this.#mayAsideScrollAway ? this.aside.offsetHeight : 0;
    return this.sheet.offsetHeight - this.picture.offsetHeight - scrolledAway + BORDERS;
  }

  /**
   * On a phone, the main button can be on the screen while the picture that it moves is not.
   * @param {Event} event
   */
  #onClick({ target }) {
    this.root.dataset.inUse = "";
    const isMainButton = target instanceof Element && target.closest(".rl-strip-button");
    if (isMainButton && this.root.offsetWidth < PHONE_WIDTH) this.sheet.scrollIntoView({ block: "nearest" });
  }

  /** No button changes a verdict. So where it is above the picture, a reader can read it first, and then scroll on. */
  get #mayAsideScrollAway() {
    return isAbove(this.aside, this.picture) && this.aside.querySelector(".rl-verdict") !== null;
  }

  close() {
    this.#closing.abort();
    this.#sizes.disconnect();
    this.#asideChanges.disconnect();
    cancelAnimationFrame(this.#nextMeasuring);
    this.caption.close();
    this.#screen.remove();
  }

  /** @param {WidgetFrame} parent */
  #embedIn(parent) {
    setData(this.root, { embedded: true, settled: true });
    this.#fullScreen.button.remove();
    parent.children.add(this);
  }

  #heightOnPage() {
    const { parent, maxHeight = Infinity } = this.options;
    return parent?.room.height || Math.min(maxHeight, visibleHeight(this.container));
  }

  /** Do what needs the frame's place on the page. A notebook may build a widget first, and show it later. */
  #settleIn() {
    if (this.root.dataset.settled) return;
    setData(this.root, { settled: true });
    applyStyles(this.container);
    const scroller = this.container.closest(NOTEBOOK_SCROLLER);
    for (const element of [scroller, this.container.closest(".jp-OutputArea")]) {
      if (element) this.#sizes.observe(element);
    }
    takeRoomOfPrompt(this.container);
    keepOutputsInView(this.root);
    leadTabTo(this.root, this.#closing.signal);
  }

  /** Drawing changes the frame's size, which an observer of that size must not do at once. */
  #measureSoon() {
    cancelAnimationFrame(this.#nextMeasuring);
    this.#nextMeasuring = requestAnimationFrame(() => this.measure());
  }

  #onFullScreenChange() {
    setData(this.root, { "full-screen": this.#fullScreen.isOn });
    this.#talk.onFullScreenChange();
    if (this.#fullScreen.isOn) this.root.focus(); // so that Space does not press the button again
    this.measure();
  }

  #listenToKeys() {
    const { root } = this;
    const { onKey } = this.options;
    addEventListener("keydown", (event) => {
      if (this.#fullScreen.isOn) this.#talk.onKey(event); // elsewhere, the remote's keys scroll the page
    }, { capture: true, signal: this.#closing.signal });
    if (onKey) {
      handleShortcuts(root, onKey);
    } else {
      root.addEventListener("keydown", keepFromNotebook);
      leaveWithShiftEnter(root);
    }
    if (this.options.parent) return;
    leaveWithEscape(root);
    leaveWithPrompt(root, this.#closing.signal);
    claimShownKeys(root, this.#closing.signal);
  }
}
