/**
 * The tab "Logs": the logs of all servers, aligned by index. Columns are as wide as the commands need, or narrower if
 * the logs would not fit. Only the visible part of a long log is drawn.
 */

import { create, fill, make, markup, setAttribute, setData, setVisible } from "../common/dom.js";
import { clamp, integersBetween } from "../common/numbers.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { logWords } from "../run/changes.js";
import { EMPTY_FRAME, leaderOf, membershipWords, roleWords } from "../run/cluster.js";
import { cellAround, cellPart, widestText } from "./log_cells.js";
import { shortConfiguration } from "./short_configuration.js";

/** With more columns than this, only the visible ones are drawn, and a few spare ones on each side. */
const ALL_DRAWN_UP_TO = 200;
const SPARE_COLUMNS = 8;
/**
 * Up to this many columns fit without scrolling, as many as in Figure 7 of the paper. Longer logs scroll if their
 * commands need the room.
 */
const FIT_WITHOUT_SCROLLING = 12;

// Widths in pixels
const CELL_PADDING = 12;
const COLUMN_WIDTH = { smallest: 22, withText: 34, usual: 58, largest: 150 };
const NAMES_WIDTH = { narrow: 112, wide: 144 };

/** What the title of a cell contains if the kernel sent only the beginning of its entry. */
const TRUNCATED = /… \([\d,]+ characters\) \(/;

/**
 * @typedef {object} Columns
 * @property {number} needed how many the logs need
 * @property {number} count how many are shown; empty ones fill the rest of the tab
 * @property {number} width of each one
 * @property {number} namesWidth of the servers' names before them
 */
/**
 * The first and the last index that are drawn.
 * @typedef {{low: number, high: number}} IndexRange
 */

/** @implements {View} */
export class Logs {
  /** @type {HTMLElement} */
  #scroller = create`
    <div class="rl-ledger-scroll" role="table" aria-label="Logs of all servers by index" tabindex="0"
      scroll=${() => this.#onScroll()} pointerover=${(event) => this.#requestWholeText(event.target)} />`;
  element = make("div", { class: "rl-ledger", role: "group", "aria-label": "Ledger" }, this.#scroller);
  /**
   * The controls that help in long logs.
   * @type {HTMLElement}
   */
  tools = create`
    <div class="rl-ledger-tools">
      <input type="text" class="rl-input rl-jump" aria-label="Go to index" inputmode="numeric" placeholder="index"
        spellcheck="false" change=${(event) => this.#onIndexTyped(Number(event.target.value))} />
      <button class="rl-mode" title="go to the last committed entry"
        click=${() => this.#scrollToHighest("commit_index")}>committed</button>
      <button class="rl-mode" title="go to the end of the longest log"
        click=${() => this.#scrollToHighest("last_index")}>end</button>
    </div>`;
  width = 600;

  #frame = EMPTY_FRAME;
  /**
   * The frame of the step before.
   * @type {Frame | undefined}
   */
  #before;
  /** @type {ChangedFields} */
  #changed = {};
  /** @type {Columns} */
  #columns = { needed: 1, count: 0, width: COLUMN_WIDTH.usual, namesWidth: NAMES_WIDTH.wide };
  /** Our copy of the scroll position. Reading it from the page would make the browser compute the layout. */
  #scrollLeft = 0;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  /**
   * @param {Frame} frame
   * @param {Frame | undefined} before
   * @param {ChangedFields} changed
   */
  update(frame, before, changed) {
    const previouslyShown = this.#frame;
    this.#frame = frame;
    this.#before = before;
    this.#changed = changed;
    this.#resizeColumns();
    this.#paint();
    const index = indexToShow(previouslyShown, frame);
    if (index && this.#needsScrolling) this.#scrollIntoView(index);
  }

  // Painting

  #resizeColumns() {
    this.#columns = columnsFor(Object.values(this.#frame.servers), this.width);
    const { count, width, namesWidth } = this.#columns;
    setVisible(this.tools, this.#needsScrolling);
    setAttribute(this.element, "style", `--rl-columns:${count};--rl-column:${width}px;--rl-names:${namesWidth}px`);
    setData(this.element, { bare: width < COLUMN_WIDTH.withText }); // narrower cells show only the term
  }

  /** @returns {IndexRange} */
  #rangeToDraw() {
    const { count, width } = this.#columns;
    if (count <= ALL_DRAWN_UP_TO) return { low: 1, high: count };
    const firstVisible = Math.floor(this.#scrollLeft / width);
    const lastVisible = firstVisible + Math.ceil(this.width / width);
    return { low: Math.max(1, firstVisible - SPARE_COLUMNS), high: Math.min(count, lastVisible + SPARE_COLUMNS) };
  }

  #paint() {
    const range = this.#rangeToDraw();
    const headings = integersBetween(range.low, range.high).map((index) =>
      markup`<div class="rl-slot-head" role="columnheader" style="--rl-index:${index}">${index}</div>`
    );
    fill(this.#scroller)`
      <div class="rl-ledger-head" role="row">
        <div class="rl-ledger-name rl-ledger-corner" role="columnheader">log index</div>
        <div class="rl-slots">${headings}</div>
      </div>
      <div role="rowgroup">${Object.keys(this.#frame.servers).map((id) => this.#rowPart(id, range))}</div>`;
  }

  /**
   * @param {string} id
   * @param {IndexRange} range
   */
  #rowPart(id, { low, high }) {
    const { servers } = this.#frame;
    const server = servers[id];
    const leaderId = leaderOf(this.#frame);
    const leader = leaderId === id ? undefined : servers[leaderId];
    const before = this.#changed[id] ? this.#before?.servers[id] : undefined;
    const context = { server, before, leader, servers: Object.values(servers) };

    const indices = integersBetween(Math.max(low, server.first_index), Math.min(high, server.last_index));
    const cells = indices.filter((index) => server.log[index]).map((index) =>
      cellPart(index, server.log[index], context)
    );
    return markup`
      <div class="rl-ledger-row" role="row" data-about=${id} data-crashed=${server.crashed}
        data-changed=${this.#changed[id]}>
        ${rowHeading(this.#frame, id)}
        <div class="rl-slots" role="presentation">
          ${snapshotPart(server)}${progressMarkers(leader?.progress[id])}${cells}
        </div>
      </div>`;
  }

  /**
   * Ask the kernel for the whole text of the entry under the pointer if we have only its beginning.
   * @param {Element} target
   */
  #requestWholeText(target) {
    const { session } = this;
    const cell = cellAround(target);
    if (!cell || session.isReadOnly || !TRUNCATED.test(cell.element.title)) return;
    session.link.send({ do: "read", step: session.cursor, server: cell.server, index: cell.index });
  }

  // Scrolling

  get #needsScrolling() {
    const { needed, width, namesWidth } = this.#columns;
    return namesWidth + needed * width > this.width;
  }

  #onScroll() {
    this.#scrollLeft = this.#scroller.scrollLeft;
    if (this.#columns.count > ALL_DRAWN_UP_TO) this.#paint();
  }

  /** @param {number} index */
  #onIndexTyped(index) {
    if (index > 0) this.#centreOn(index);
  }

  /** @param {"commit_index" | "last_index"} field */
  #scrollToHighest(field) {
    const indices = Object.values(this.#frame.servers).map((server) => server[field]);
    this.#centreOn(Math.max(1, ...indices));
  }

  /** @param {number} index */
  #centreOn(index) {
    const { count, width, namesWidth } = this.#columns;
    const middleOfColumn = (Math.min(index, count) - 0.5) * width;
    this.#scrollTo(middleOfColumn - (this.width - namesWidth) / 2);
    this.#paint();
  }

  /**
   * Scroll as little as possible to show a column together with its two neighbours.
   * @param {number} index
   */
  #scrollIntoView(index) {
    const { width, namesWidth } = this.#columns;
    const columnStart = (index - 1) * width; // indices begin at 1
    const columnEnd = columnStart + width;
    const visibleWidth = this.width - namesWidth;
    // The scroll positions that put a neighbour at an edge
    const atLeftEdge = columnStart - width;
    const atRightEdge = columnEnd + width - visibleWidth;
    if (this.#scrollLeft > atLeftEdge) this.#scrollTo(atLeftEdge);
    else if (this.#scrollLeft < atRightEdge) this.#scrollTo(atRightEdge);
  }

  /** @param {number} left */
  #scrollTo(left) {
    this.#scrollLeft = Math.max(0, left);
    this.#scroller.scrollLeft = this.#scrollLeft;
  }
}

/**
 * Choose the width of the columns, and fill the tab with them even if the logs are short.
 * @param {Server[]} servers
 * @param {number} tabWidth
 * @returns {Columns}
 */
function columnsFor(servers, tabWidth) {
  // A leader needs one more column, for the markers of next_index.
  const lengths = servers.map(({ role, last_index }) => (role === "leader" ? last_index + 1 : last_index));
  const needed = Math.max(1, ...lengths);
  const idealWidth = clamp(widestText(servers) + CELL_PADDING, COLUMN_WIDTH.usual, COLUMN_WIDTH.largest);
  const smallestWidth = needed > FIT_WITHOUT_SCROLLING ? COLUMN_WIDTH.usual : COLUMN_WIDTH.smallest;
  const namesWidth = NAMES_WIDTH.wide + needed * idealWidth <= tabWidth ? NAMES_WIDTH.wide : NAMES_WIDTH.narrow;
  const room = tabWidth - namesWidth;
  const width = clamp(Math.floor(room / needed), smallestWidth, idealWidth);
  const count = Math.max(needed, Math.floor(room / width));
  return { needed, count, width, namesWidth };
}

/**
 * Return the end of the longest log that has changed on screen, or 0 if none has. Of the servers that are new on
 * screen, only the leader counts.
 * @param {Frame} previouslyShown
 * @param {Frame} frame
 */
function indexToShow(previouslyShown, frame) {
  let index = 0;
  for (const [id, server] of Object.entries(frame.servers)) {
    const old = previouslyShown.servers[id];
    const isOfInterest = old ? logWords(old, server) !== "" : id === leaderOf(frame);
    if (isOfInterest) index = Math.max(index, server.last_index);
  }
  return index;
}

/**
 * Describe a server's name, role, term and vote. Its membership replaces the vote if it is not a normal voter.
 * @param {Frame} frame
 * @param {string} id
 */
function rowHeading(frame, id) {
  const { servers } = frame;
  const { term, voted_for } = servers[id];
  const role = roleWords(frame, id);
  const vote = voted_for ? `voted ${shortName(servers, voted_for)}` : "no vote";
  const title = voted_for ? `voted for ${voted_for} in term ${term}` : `has not voted in term ${term}`;
  const detail = membershipWords(frame, id) || vote;
  return markup`
    <div class="rl-ledger-name" role="rowheader">
      <strong title=${id}>${shortName(servers, id)}</strong>
      <span class="rl-badge" data-role=${role}>${role}</span>
      <span class="rl-ledger-facts" title=${title}>
        <span class="rl-fact-term">term ${term}</span> · <span class="rl-fact-vote">${detail}</span>
      </span>
    </div>`;
}

/**
 * Describe what the leader knows about a log.
 * @param {Progress | undefined} progress
 */
function progressMarkers(progress) {
  const { next_index = 0, match_index = 0 } = progress ?? {};
  return markup`
    <span class="rl-next" title="next_index: the entry that the leader will send next" hidden=${!next_index}
      style="--rl-index:${next_index}">▲</span>
    <span class="rl-match" title="match_index: the last entry that the leader knows is stored here"
      hidden=${!match_index} style="--rl-index:${match_index}">●</span>`;
}

/**
 * Describe the compacted part of a log with the snapshot that replaces it. It is hidden if nothing is compacted.
 * @param {Server} server
 */
function snapshotPart(server) {
  const columns = server.first_index - 1;
  const snapshot = server.snapshot ?? { index: columns, term: 0, configuration: "" }; // term 0 has no colour
  const { index, term, configuration } = snapshot;
  const title = `compacted into a snapshot up to entry ${index} of term ${term}; members ${configuration}`;
  return markup`
    <div class="rl-compacted" title=${title} hidden=${columns === 0} style="--rl-index:1;--rl-span:${columns}"
      data-hue=${hueOf(term)}>${snapshotLabel(snapshot, columns)}</div>`;
}

/**
 * Say as much about a snapshot as fits into the columns that it covers.
 * @param {Snapshot} snapshot
 * @param {number} columns
 */
function snapshotLabel({ index, term, configuration }, columns) {
  if (columns <= 1) return `snap ${index}`;
  if (columns <= 3) return `snapshot ${index}, term ${term}`;
  return `snapshot ${index}, term ${term}, members ${shortConfiguration(configuration)}`;
}
