/**
 * Put the parts of a lab in their places, show only those that were chosen, and tell the pictures how high they may be.
 * arrangement.js chooses the desk's place. Sizes are read only when one has changed, and never for a step.
 */

import { fill, make, setData, setVisible } from "../common/dom.js";
import { zoomOf } from "../frame/zoom.js";
import { TAB_NAMES } from "../tabs/tabs.js";
import { arrangementFor, largeLogsArrangementFor, LOGS_MARGINS, NARROWEST_WITH_COLUMNS } from "./arrangement.js";

/** @typedef {import("./lab.js").Lab} Lab */
/** @typedef {import("./arrangement.js").LabArrangement} LabArrangement */

const CONTROLS = ["commands", "network", "members"];
/** With any of these parts, a lab is a page to scroll through, and only picture and band share the room. */
const LONG_PARTS = ["space-time", "fields", "store", "events", "explanation", "invariants"];

export class Layout {
  goal = make("section", { class: "rl-ask rl-goal", "aria-label": "Task" });
  /** Holds the picture and the large logs. */
  #drawings = make("div", { class: "rl-drawings" });
  #desk = make("div", { class: "rl-desk" });
  /** Below the band, the desk follows this. */
  #deskPlace = make("div", { hidden: "" });
  #side = make("div", { class: "rl-desk-side" });
  #foot = make("footer", { class: "rl-foot" });
  /** The most servers so far. The arrangement does not change back when the reader goes back. */
  #serverCount = 0;
  /** How high all below the band was before "More". What that adds takes no room from the picture. */
  #closedHeightBelow = 0;
  /** Drawing changes sizes, which an observer of sizes must not do at once. */
  #deskSize = new ResizeObserver(() => requestAnimationFrame(() => this.fit()));

  /** @param {Lab} lab */
  constructor(lab) {
    const { clusterPicture, prediction, transport, sentence, tabs, controls, events, invariants, drawers } = lab;
    this.lab = lab;
    const { root, picture, aside, buttons, below } = lab.widgetFrame;
    this.#drawings.append(tabs.largeLogs, clusterPicture.element);
    picture.append(this.#drawings);
    this.#side.append(sentence.footnote, controls.element);
    this.#desk.append(this.#side, controls.formElement, tabs.element);
    this.#foot.append(invariants.element, ...drawers.map(({ element }) => element));
    aside.append(this.goal, prediction.element);
    buttons.append(transport.element);
    // What the notebook has chosen comes before the desk, and what only "More" shows comes after it.
    const { toolbar } = transport;
    const hasToolbar = lab.parts.isLongPage || (lab.parts.hasChosen("timeline") && lab.hasTask);
    const hasExplanation = lab.parts.hasChosen("explanation");
    fill(below)`
      ${hasToolbar && toolbar.element}${hasExplanation && sentence.element}${this.#deskPlace}
      ${!hasToolbar && toolbar.element}${!hasExplanation && sentence.element}
      ${tabs.moreElement}${events.element}${this.#foot}`;
    this.#deskPlace.after(this.#desk);
    root.append(make("p", { class: "rl-quiet rl-waiting" }, "Waiting for the cluster…"), lab.menu.element);
    this.#deskSize.observe(this.#desk);
    this.close = () => this.#deskSize.disconnect();
  }

  /** Show the chosen parts, and leave out the others. */
  arrange() {
    const { root, parts, clusterPicture, tabs, events } = this.lab;
    setData(root, { open: parts.showsAll, "long-page": parts.isLongPage, "large-logs": parts.hasLargeLogs });
    setVisible(this.#desk, parts.has(...TAB_NAMES, ...CONTROLS));
    setVisible(events.element, parts.has("events"));
    setVisible(this.#foot, parts.has("invariants"));
    tabs.setLarge(parts.hasLargeLogs);
    clusterPicture.showOnlyClients(parts.hasLargeLogs);
    clusterPicture.setNetworkClickable(parts.has("network"));
  }

  /**
   * Give large logs the whole width if there are no clients to draw beside them.
   * @param {Frame} frame
   */
  update({ shop, disaster, servers, clients = {} }) {
    const hasClients = Object.keys(clients).length > 0 || (shop !== undefined && disaster !== undefined);
    this.#serverCount = Math.max(this.#serverCount, Object.keys(servers).length);
    const { clusterPicture, parts } = this.lab;
    const needsPicture = hasClients || !parts.hasLargeLogs;
    if (needsPicture === clusterPicture.element.hidden) requestAnimationFrame(() => this.fit());
    setVisible(clusterPicture.element, needsPicture);
  }

  /** Fit the lab into the frame's room. */
  fit() {
    const { root, parts, clusterPicture, widgetFrame } = this.lab;
    const { picture, below, options } = widgetFrame;
    if (!picture.offsetWidth) return;
    const width = root.clientWidth;
    const isStacked = width < NARROWEST_WITH_COLUMNS && !options.parent;
    const isPrologue = this.lab.narrator.leave !== undefined; // its "Next" must stay in place when customers appear
    if (isStacked || this.lab.bench || parts.hasChosen(...LONG_PARTS)) {
      this.#placeDesk({ desk: "below-band" });
      // The views may be below the screen's edge, but a button must be on one screen with what it does.
      const controlsHeight = isStacked && !parts.showsAll ? this.#heightOfControls() : 0;
      const height = this.#pictureHeight() + below.offsetHeight - controlsHeight;
      const keepsBandInPlace = picture.style.minHeight !== "" && !isStacked;
      picture.style.minHeight = keepsBandInPlace ? `${Math.min(height, picture.offsetHeight)}px` : "";
      if (isPrologue && isStacked) picture.style.minHeight = `${height}px`;
      this.#limitDrawings({ width, height });
      this.lab.tabs.limitLogs(Infinity);
      return;
    }
    const room = { width, height: this.#pictureHeight() + below.offsetHeight - this.#heightOfToolbar() };
    const content = this.#content();
    const { desk, shape, fillsRoom, isTooHigh, logsHeight } = arrangementFor(room, content);
    this.#placeDesk({ desk, shape });
    this.lab.tabs.limitLogs(logsHeight);
    if (!parts.showsAll) this.#closedHeightBelow = below.offsetHeight;
    const height = isTooHigh ? room.height : this.#pictureHeight() + below.offsetHeight - this.#closedHeightBelow;
    const hasOnlyLogs = clusterPicture.element.hidden && !content.hasAside; // then nothing grows
    picture.style.minHeight = isPrologue || (fillsRoom && !hasOnlyLogs) ? `${height}px` : "";
    this.#limitDrawings({ width, height: desk === "below-picture" ? height - this.#desk.offsetHeight : height });
  }

  /** Return how high the picture may be now. The frame's own `room` follows a move of the desk one painting later. */
  #pictureHeight() {
    const { widgetFrame } = this.lab;
    return widgetFrame.height - widgetFrame.heightAroundPicture();
  }

  /** Return the height of a toolbar that is on screen without "More". */
  #heightOfToolbar() {
    const { toolbar } = this.lab.transport;
    return toolbar.isChosen ? toolbar.element.offsetHeight : 0;
  }

  /** Return how far the desk's buttons and its open form reach below the band. */
  #heightOfControls() {
    const { controls, parts, widgetFrame } = this.lab;
    if (!parts.has(...CONTROLS) || !controls.element.offsetHeight) return 0;
    const bottoms = [controls.element, controls.formElement].map((element) => element.getBoundingClientRect().bottom);
    return Math.ceil(
      (Math.max(...bottoms) - widgetFrame.below.getBoundingClientRect().top) / zoomOf(widgetFrame.below),
    );
  }

  /** @returns {import("./arrangement.js").LabContent} */
  #content() {
    const { parts, widgetFrame } = this.lab;
    return {
      logCount: parts.hasChosen("logs") && !parts.hasLargeLogs ? this.#serverCount : 0,
      hasControls: parts.hasChosen(...CONTROLS) || (parts.hasChosen("logs") && parts.hasLargeLogs),
      hasAside: widgetFrame.picture.offsetWidth < widgetFrame.sheet.offsetWidth,
    };
  }

  /** @param {Pick<LabArrangement, "desk" | "shape">} arrangement */
  #placeDesk({ desk, shape }) {
    setData(this.lab.root, { desk });
    setData(this.#desk, { shape: shape ?? false });
    const neighbour = desk === "below-band" ? this.#deskPlace : this.#drawings;
    if (neighbour.nextElementSibling === this.#desk) return;
    /** @type {HTMLElement | null} */
    const focused = this.#desk.querySelector(":focus");
    neighbour.after(this.#desk);
    focused?.focus({ preventScroll: true });
  }

  /** @param {Room} room the lab's width, and the height for the picture and the large logs */
  #limitDrawings(room) {
    const { clusterPicture, tabs, parts } = this.lab;
    const content = { logCount: this.#serverCount, hasAside: this.#content().hasAside };
    const shared = parts.hasLargeLogs && !clusterPicture.element.hidden
      ? largeLogsArrangementFor(room, content)
      : undefined;
    setData(this.#drawings, { clients: shared?.clients ?? false });
    tabs.limitLargeLogs((shared?.logsHeight ?? room.height) - LOGS_MARGINS);
    clusterPicture.limitHeight(shared?.clientsHeight ?? room.height);
  }
}
