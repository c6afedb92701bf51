/** The logs of all servers: a shelf for each, with its entries as slips, aligned by index. They are compact or large. */

import { create, fill, make, markup, setData } from "../common/dom.js";
import { EMPTY_FRAME, knownCommitIndex, leaderOf } from "../run/cluster.js";
import { cardPart } from "./log_cards.js";
import { cellAround, cellParts, versionParts, versionsIn } from "./log_cells.js";
import { layOutLogs } from "./log_layout.js";
import { arrivalPart, deletionPart, framePart, headingParts, progressPart } from "./log_marks.js";
import { LogReader } from "./log_reader.js";
import { requestPart, requestToDraw } from "./log_request.js";
import { compactLogsHeight } from "./log_rows.js";
import { deletionBetween, disputedIndex, nextArrival } from "./overwrites.js";

/** @typedef {import("./log_layout.js").LogLayout} LogLayout */
/** @typedef {import("./log_layout.js").LogScene} LogScene */
/**
 * @typedef {object} LogsHost
 * @property {Parts} parts
 * @property {(subject: {kind: "server", id: string}, card: HTMLElement) => void} onClick
 * @property {boolean} isLarge
 */

/** @type {(keyof Server)[]} */
const DRAWN_FIELDS = [
  "role",
  "crashed",
  "term",
  "voted_for",
  "configuration",
  "log",
  "snapshot",
  "first_index",
  "last_index",
  "unknown",
  "last_applied",
  "durable_index",
];
const ROLES_WITHOUT_LOG = ["primary", "backup"];
const ABOUT_GRID = "Each box is one entry, and shows its term.";
const ABOUT_NARROW_SLIPS = "On a narrow slip, “t2” means term 2.";
const TABLE_LABEL = "Logs of all servers by index. To read an entry in full, press Enter and use the arrow keys.";

/** @implements {View} */
export class Logs {
  /** @type {HTMLElement} */
  #table = create`
    <div class="rl-ledger-table" role="table" aria-label=${TABLE_LABEL} tabindex="0"
      click=${(event) => this.#onClick(event.target)} keydown=${(event) => this.#reader.onKey(event)}
      pointerover=${(event) => this.#onPointerOver(event.target)} />`;
  #sheet = make("div", { class: "rl-ledger-scroll" });
  element = make("div", { class: "rl-ledger", role: "group", "aria-label": "Logs" }, this.#sheet);
  width = 600;
  maxHeight = Infinity;

  #reader;
  #frame = EMPTY_FRAME;
  /**
   * The frame of the step before.
   * @type {Frame | undefined}
   */
  #before;
  /** @type {ChangedFields} */
  #changed = {};
  /** @type {unknown[]} */
  #paintedIngredients = [];

  /**
   * @param {Session} session
   * @param {LogsHost} host
   */
  constructor(session, host) {
    this.session = session;
    this.host = host;
    this.#reader = new LogReader(session, () => this.#paint(), this.#table);
    this.element.append(this.#reader.element, this.#reader.announcement);
  }

  /**
   * @param {Frame} frame
   * @param {Frame | undefined} before
   * @param {ChangedFields} changed
   */
  update(frame, before, changed) {
    const isOtherStep = frame !== this.#frame;
    // Slips move only when the run goes forward by one step.
    if (isOtherStep) setData(this.element, { moves: before === this.#frame });
    this.#frame = frame;
    this.#before = before;
    this.#changed = changed;
    // Most steps are heartbeats, which change nothing here. The same step comes again if an entry's text is completed.
    const ingredients = this.#ingredients();
    const looksTheSame = isOtherStep && areIdentical(ingredients, this.#paintedIngredients);
    this.#paintedIngredients = ingredients;
    if (!looksTheSame) this.#paint();
  }

  /** Return all that the picture depends on. Frames share the objects that a step has not changed. */
  #ingredients() {
    const { servers, quorum, shop } = this.#frame;
    const { arrival, request, framed, showsProgress } = this.#scene();
    const ofServers = Object.entries(servers).flatMap(([id, server]) => {
      const old = this.#before?.servers[id];
      const fields = DRAWN_FIELDS.map((field) => server[field]);
      const commits = [knownCommitIndex(server), old && knownCommitIndex(old)];
      return [id, ...fields, ...commits, server.can?.wake, showsProgress && server.progress, old?.log];
    });
    const ofMessages = [arrival?.entry, arrival?.sender, arrival?.receiver, request?.message, request?.reply];
    return [this.width, quorum, shop !== undefined, framed, showsProgress, ...ofMessages, ...ofServers];
  }

  #paint() {
    const frame = this.#frame;
    this.#reader.update(frame);
    const scene = this.#scene();
    const room = { width: Math.floor(this.width), height: this.maxHeight };
    const layout = layOutLogs(frame, scene, room, this.host.isLarge);
    const versions = versionsIn(layout.columns, Object.values(frame.servers));
    const { width, height, headingHeight, shelfHeight, gapBelow, card } = layout;
    const heights = `--rl-heading:${headingHeight}px;--rl-shelf:${shelfHeight}px;--rl-gap:${gapBelow}px`;
    setData(this.element, { large: layout.isLarge, hats: card.hasHat, overflows: width > this.width });
    fill(this.#table)`
      <div class="rl-ledger-head" role="row">
        <div class="rl-ledger-corner" role="columnheader">The logs</div>
        ${headingParts(layout, scene.framed)}
      </div>
      <div class="rl-ledger-rows" role="rowgroup">
        ${Object.keys(frame.servers).map((id) => this.#rowPart(id, layout, scene, versions))}
      </div>`;
    fill(this.#sheet)`
      <div class="rl-ledger-sheet" style="width:${width}px;height:${height}px;${heights}">
        ${this.#table}
        <svg class="rl-art rl-ledger-marks" role="presentation" width=${width} height=${height}>
          ${scene.arrival && !layout.isGrid && arrivalPart(layout, scene.arrival, frame)}
          ${scene.request && requestPart(layout, scene.request, frame)}
          ${scene.deletion && deletionPart(layout, scene.deletion, frame)}
        </svg>
        ${framePart(layout, scene.framed)}
      </div>
      <p class="rl-quiet" hidden=${!layout.hasBareTerms}>${layout.isGrid ? ABOUT_GRID : ABOUT_NARROW_SLIPS}</p>`;
  }

  /** @returns {LogScene} */
  #scene() {
    const { isLarge, parts } = this.host;
    const { guide, cursor, watchedIndex } = this.session;
    const disputed = guide.isOpen ? 0 : disputedIndex(this.#frame);
    const showsRequest = isLarge && parts.showsRequest;
    const marksOverwrites = isLarge && !guide.isOpen && !showsRequest;
    const next = marksOverwrites ? nextArrival(this.#frame) : undefined;
    const arrival = disputed && next?.index !== disputed ? undefined : next; // it would distract from the disaster
    const deletion = this.#before && deletionBetween(this.#before, this.#frame);
    const focus = guide.focus?.step === cursor ? guide.focus : undefined;
    const overwritten = marksOverwrites ? (deletion ?? arrival)?.index : undefined;
    return {
      arrival,
      deletion,
      request: showsRequest ? requestToDraw(this.#frame, this.#before) : undefined,
      showsRequest,
      framed: (focus ? focus.index : overwritten) ?? (watchedIndex || disputed),
      chosen: this.#reader.index,
      showsProgress: parts.hasChosen("progress") || (parts.has("progress") && (isLarge || this.#hasRoomForProgress)),
      showsVotes: parts.showsVotes,
    };
  }

  get #hasRoomForProgress() {
    return compactLogsHeight(Object.keys(this.#frame.servers).length, true) <= this.maxHeight;
  }

  /**
   * @param {string} id
   * @param {LogLayout} layout
   * @param {LogScene} scene
   * @param {import("./log_cells.js").Versions[]} versions
   */
  #rowPart(id, layout, { arrival, deletion, chosen, showsProgress }, versions) {
    const frame = this.#frame;
    const server = frame.servers[id];
    const progress = showsProgress && frame.servers[leaderOf(frame)]?.progress[id];
    const shelf = {
      server,
      before: this.#changed[id] ? this.#before?.servers[id] : undefined,
      isLarge: layout.isLarge,
      threatened: arrival?.receiver === id && !layout.isGrid ? arrival.index : 0,
      chosen: this.#reader.server === id ? chosen : 0,
    };
    /** @param {any} event */
    const onCardClicked = (event) => this.host.onClick({ kind: "server", id }, event.currentTarget);
    const hasTornSlip = deletion?.server === id; // it hangs below the shelf, where the indexes would be
    const emptyShelf = markup`
      <div key="empty" class="rl-ledger-empty" role="cell" style="left:${layout.columns[0].left}px">
        ${emptyShelfWords(server)}
      </div>`;
    return markup`
      <div key=${id} class="rl-ledger-row" role="row" data-about=${id} data-crashed=${server.crashed}
        style="margin-top:${layout.gapAbove(id)}px">
        ${cardPart(frame, id, layout.card, onCardClicked)}
        ${server.last_index === 0 ? emptyShelf : cellParts(layout.columns, shelf)}
        ${versionParts(versions, server)}
        ${progress && !hasTornSlip && progressPart(layout, progress)}
      </div>`;
  }

  /**
   * Show the entry that was clicked in full, or the last one of a run.
   * @param {Element} target
   */
  #onClick(target) {
    const mayBeAnAnswer = this.session.guide.isOpen && cellAround(target);
    const index = target.closest("[data-index]")?.getAttribute("data-index");
    const server = target.closest("[data-about]")?.getAttribute("data-about");
    if (index && server && !mayBeAnAnswer) this.#reader.open(server, Number(index));
  }

  /** @param {Element} target */
  #onPointerOver(target) {
    const cell = cellAround(target);
    if (cell?.server) this.#reader.requestWholeText(cell.server, cell.index);
  }
}

/** @param {Server} server */
function emptyShelfWords({ role, unknown }) {
  if (unknown?.includes("log")) return "log not recorded";
  return ROLES_WITHOUT_LOG.includes(role) ? "keeps no log" : "no entries";
}

/**
 * @param {unknown[]} items
 * @param {unknown[]} others
 */
function areIdentical(items, others) {
  return items.length === others.length && items.every((item, position) => item === others[position]);
}
