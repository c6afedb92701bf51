/**
 * The tab "Space-time": a lane for each server, steps from left to right, and an arrow for each message. Only the
 * visible part is drawn.
 */

import { create, fill, make, markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { clockText } from "../common/words.js";
import { pointerIn } from "../frame/zoom.js";
import { NO_STEP } from "../run/tape.js";
import { Causality, NOT_YET } from "./causality.js";
import { arrowPart, AXIS_HEIGHT, BAR_ROW_HEIGHT, barPart, spotPart, STEP_WIDTH } from "./spacetime_parts.js";

// Lengths in pixels
const ROUTINE_STEP_WIDTH = 5; // while heartbeats are hidden, their steps are squeezed
/** A short run gets wider steps. There are only a few widths, so that the diagram seldom changes its scale. */
const STEP_WIDTHS = [6, 4, 2, 1].map((factor) => factor * STEP_WIDTH);
const LANE_HEIGHT = { usual: 43, smallest: 28 };
const TIMES_HEIGHT = 16;
const NAMES_WIDTH = 60;
const ROOM_FOR_LAST_LABEL = 100;
const SMALLEST_GAP_BETWEEN_TIMES = 80;
/** The diagram is divided into blocks of this width. It is drawn again whenever it has scrolled on by a block. */
const BLOCK_WIDTH = 350;
/**
 * The height of the line in a lane, by role.
 * @type {Record<string, number>}
 */
const ROLE_HEIGHTS = { leader: 14, crashed: 1 };
const USUAL_ROLE_HEIGHT = 7;

/** How many blocks are drawn beyond each edge. */
const SPARE_BLOCKS = 2;
/** How many steps "Last few" highlights. */
const RECENT_STEPS = 8;
const STEPS_PER_TIME_LABEL = 4;
/** When the diagram scrolls to the current step, it puts the step at this fraction of its width. */
const CURSOR_POSITION = 0.72;

/** @typedef {"all" | "recent" | "causes"} HighlightMode */
/**
 * The first and the last depth that are drawn.
 * @typedef {{low: number, high: number}} DepthRange
 */

/** @type {{mode: HighlightMode, label: string, hint: string}[]} */
const MODES = [
  { mode: "all", label: "All", hint: "Show all steps in the same way." },
  { mode: "recent", label: "Last few", hint: "Highlight the last few steps before this one." },
  { mode: "causes", label: "This step", hint: "Highlight only the causes and effects of this step." },
];

/** @implements {View} */
export class SpaceTime {
  /** @type {HTMLElement} */
  #scroller = create`
    <div class="rl-st-scroll" tabindex="0" role="group"
      aria-label="Space-time diagram; the arrow keys go from step to step" scroll=${() => this.#onScroll()} />`;
  element = make("div", { class: "rl-st-box" }, this.#scroller);
  tools = make("div", { class: "rl-st-tools" });
  width = 600;

  #causality = new Causality();
  /** @type {HighlightMode} */
  #mode = "all";
  #showsHeartbeats = false;
  /** The block at the left edge when the diagram was last drawn. */
  #drawnBlock = 0;
  /**
   * The x of each step by depth, and then that of the right end.
   * @type {number[]}
   */
  #stepXs = [0];
  /**
   * The y of each server's lane.
   * @type {Map<string, number>}
   */
  #laneYs = new Map();
  #stepWidth = STEP_WIDTH;
  #lanesTop = AXIS_HEIGHT;
  #laneHeight = LANE_HEIGHT.usual;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  update() {
    const { tape } = this.session;
    if (!this.#causality.matches(tape)) this.#causality = new Causality();
    this.#causality.extend(tape);
    this.#placeSteps();
    this.#placeLanes();
    this.#paintDiagram();
    this.#scrollToCursor();
    this.#paintTools();
  }

  // Positions

  get #cursorDepth() {
    return this.session.tape.depth(this.session.cursor);
  }

  /** @param {DiagramEvent} event */
  #isShown(event) {
    return this.#showsHeartbeats || !event.isRoutine;
  }

  #placeSteps() {
    const { events } = this.#causality;
    const shownCount = events.filter((event) => this.#isShown(event)).length;
    const room = this.width - NAMES_WIDTH - ROOM_FOR_LAST_LABEL - (events.length - shownCount) * ROUTINE_STEP_WIDTH;
    this.#stepWidth = STEP_WIDTHS.find((width) => STEP_WIDTH / 2 + shownCount * width <= room) ?? STEP_WIDTH;
    let x = STEP_WIDTH / 2;
    this.#stepXs = [x];
    for (const event of events) {
      x += this.#isShown(event) ? this.#stepWidth : ROUTINE_STEP_WIDTH;
      this.#stepXs.push(x);
    }
  }

  /**
   * Place the lanes below the clients' requests. They shrink to make room for those, so that the tab stays as high as
   * the logs.
   */
  #placeLanes() {
    const { lanes, operations } = this.#causality;
    const clientRows = Math.max(0, ...operations.map(({ row }) => row + 1));
    const clientsHeight = clientRows ? clientRows * BAR_ROW_HEIGHT + 6 : 0;
    this.#lanesTop = AXIS_HEIGHT + clientsHeight;
    this.#laneHeight = Math.max(LANE_HEIGHT.smallest, LANE_HEIGHT.usual - clientsHeight / Math.max(1, lanes.size));
    this.#laneYs = new Map([...lanes.keys()].map((id, row) => [id, this.#lanesTop + (row + 0.5) * this.#laneHeight]));
  }

  /** @param {number} depth */
  #x(depth) {
    return this.#stepXs[depth] ?? this.#stepXs.at(-1) ?? 0;
  }

  /**
   * Return the depth of the first step at or after an x, or that of the last step.
   * @param {number} x
   */
  #depthAt(x) {
    const lastDepth = Math.max(0, this.#causality.events.length - 1);
    const depth = this.#stepXs.findIndex((stepX) => stepX >= x);
    return depth < 0 ? lastDepth : Math.min(depth, lastDepth);
  }

  /**
   * Return the steps that are visible or nearly so.
   * @returns {DepthRange}
   */
  #rangeToDraw() {
    const left = (this.#drawnBlock - SPARE_BLOCKS) * BLOCK_WIDTH;
    const right = (this.#drawnBlock + 1 + SPARE_BLOCKS) * BLOCK_WIDTH + this.width;
    return { low: Math.max(0, this.#depthAt(left) - 1), high: this.#depthAt(right) };
  }

  /** @returns {DiagramLayout} */
  #layout() {
    return {
      x: (depth) => this.#x(depth),
      lanes: this.#laneYs,
      bottom: this.#lanesTop + this.#laneYs.size * this.#laneHeight,
      scrollLeft: this.#scroller.scrollLeft,
      cursorDepth: this.#cursorDepth,
      lastDepth: this.#causality.events.length - 1,
      highlighted: this.#highlightedDepths(),
    };
  }

  /** @returns {Set<number> | null} null if all steps look the same */
  #highlightedDepths() {
    if (this.#mode === "all") return null;
    if (this.#mode === "causes") return this.#causality.causesAndEffects(this.#cursorDepth);
    const shownSoFar = this.#causality.events.slice(0, this.#cursorDepth + 1).filter((event) => this.#isShown(event));
    return new Set(shownSoFar.slice(-RECENT_STEPS).map(({ depth }) => depth));
  }

  // Painting

  #paintDiagram() {
    const { events, operations, arrows } = this.#causality;
    const layout = this.#layout();
    this.#drawnBlock = Math.floor(layout.scrollLeft / BLOCK_WIDTH);
    const range = this.#rangeToDraw();
    const width = Math.max(this.#x(events.length) + ROOM_FOR_LAST_LABEL, this.width - NAMES_WIDTH);

    const shownEvents = events.slice(range.low, range.high + 1).filter((event) => this.#isShown(event));
    const shownOperations = operations.filter((operation) => touches(operation, range));
    const shownArrows = [...arrows.values()]
      .filter((arrow) => touches(arrow, range))
      .filter((arrow) => this.#showsHeartbeats || !arrow.isHeartbeat);
    fill(this.#scroller)`
      <div class="rl-st-names" aria-hidden="true">${this.#laneNames()}</div>
      <svg class="rl-st rl-art" role="img" aria-label="${events.length} steps on ${this.#laneYs.size} lanes" width=${width}
        height=${layout.bottom} click=${(event) => this.#onClick(event)}>
        <rect class="rl-st-now" x=${this.#x(this.#cursorDepth) - STEP_WIDTH / 2} y=${TIMES_HEIGHT}
          width=${STEP_WIDTH} height=${layout.bottom - TIMES_HEIGHT - 1} />
        <g>${this.#timeLabels(range)}</g>
        <g>${[...this.#laneYs].map(([id, y]) => this.#lanePart(id, y, range))}</g>
        <g>${shownOperations.map((operation) => barPart(operation, layout))}</g>
        <g>${shownArrows.map((arrow) => arrowPart(arrow, layout))}</g>
        <g>${shownEvents.map((event) => spotPart(event, layout, this.session.tape))}</g>
      </svg>`;
  }

  #laneNames() {
    const { servers } = this.session.frame;
    /** @param {number} y */
    const centredAt = (y) => `top:${y - 9}px`;
    const hasClients = this.#lanesTop > AXIS_HEIGHT;
    const clientsY = (AXIS_HEIGHT + this.#lanesTop) / 2;
    const clients = markup`<div title="clients" data-long="true" style=${centredAt(clientsY)}>clients</div>`;
    const names = [...this.#laneYs].map(([id, y]) => {
      const name = shortName(servers, id);
      return markup`<div title=${id} data-about=${id} data-long=${name.length > 4} style=${centredAt(y)}>${name}</div>`;
    });
    return markup`${hasClients && clients}${names}`;
  }

  /**
   * Describe a server's roles and terms along its lane.
   * @param {string} id
   * @param {number} y
   * @param {DepthRange} range
   */
  #lanePart(id, y, range) {
    const periods = this.#causality.lanes.get(id) ?? [];
    return periods.map(({ from, role, term }, index) => {
      const to = periods[index + 1]?.from ?? this.#causality.events.length;
      if (!touches({ from, to }, range)) return null;
      const x = from === 0 ? 0 : this.#x(from);
      const width = Math.max(1, this.#x(to) - x);
      const height = ROLE_HEIGHTS[role] ?? USUAL_ROLE_HEIGHT;
      return markup`
        <rect class="rl-st-stretch" data-hue=${hueOf(term)} data-role=${role}
          x=${x.toFixed(1)} y=${y - height / 2} width=${width.toFixed(1)} height=${height}>
          <title>${id}: ${role}, term ${term}</title>
        </rect>`;
    });
  }

  /**
   * Describe the cluster's time above some of the steps: where there is room, and only if the time has changed.
   * @param {DepthRange} range
   */
  #timeLabels({ low, high }) {
    const { tape } = this.session;
    const labels = [];
    let previous = { x: -Infinity, timeUs: -1 };
    for (let depth = low; depth <= high; depth += 1) {
      if (this.#stepWidth === STEP_WIDTH && depth % STEPS_PER_TIME_LABEL !== 0) continue;
      const x = this.#x(depth);
      const hasRoom = x - previous.x >= SMALLEST_GAP_BETWEEN_TIMES;
      if (!hasRoom) continue;
      const timeUs = tape.frame(tape.branch[depth] ?? 0).time_us;
      if (timeUs === previous.timeUs) continue;
      labels.push(markup`<text class="rl-st-time" x=${Math.max(26, x).toFixed(1)} y="12">${clockText(timeUs)}</text>`);
      previous = { x, timeUs };
    }
    return labels;
  }

  #paintTools() {
    const buttons = MODES.map(({ mode, label, hint }) => {
      const choose = () => {
        this.#mode = mode;
        this.update();
      };
      return markup`
        <button class="rl-mode" title=${hint} aria-pressed="${mode === this.#mode}" click=${choose}>${label}</button>`;
    });
    /** @param {any} event */
    const toggleHeartbeats = (event) => {
      this.#showsHeartbeats = event.target.checked;
      this.update();
    };
    fill(this.tools)`
      <div class="rl-st-modes" role="group" aria-label="What to highlight">${buttons}</div>
      <label class="rl-st-beats"><input type="checkbox" change=${toggleHeartbeats} />heartbeats</label>`;
  }

  // Scrolling and clicking

  /** Scroll if the current step is not visible, or is close to an edge. */
  #scrollToCursor() {
    const x = this.#x(this.#cursorDepth);
    const visibleWidth = this.width - NAMES_WIDTH;
    const left = this.#scroller.scrollLeft;
    const isWellVisible = x >= left + 2 * STEP_WIDTH && x <= left + visibleWidth - 3 * STEP_WIDTH;
    if (!isWellVisible) this.#scroller.scrollLeft = Math.max(0, x - visibleWidth * CURSOR_POSITION);
  }

  #onScroll() {
    if (Math.floor(this.#scroller.scrollLeft / BLOCK_WIDTH) !== this.#drawnBlock) this.#paintDiagram();
  }

  /**
   * Go to the step that was clicked.
   * @param {MouseEvent} event
   */
  #onClick(event) {
    this.session.visit(this.session.tape.branch[this.#clickedDepth(event)] ?? NO_STEP);
  }

  /**
   * Return the depth at the position of a click. For a click on a message, return that of its arrival or, if it is
   * still in flight, of its sending.
   * @param {any} event
   */
  #clickedDepth(event) {
    const messageId = event.target.closest("[data-arrow]")?.getAttribute("data-arrow");
    const arrow = this.#causality.arrows.get(messageId);
    if (arrow) return arrow.to === NOT_YET ? arrow.from : arrow.to;
    const x = pointerIn(event.currentTarget, event).x;
    return this.#depthAt(x - this.#stepWidth / 2);
  }
}

/**
 * Does something that lasts from one depth to another reach into a range?
 * @param {{from: number, to: number}} span
 * @param {DepthRange} range
 */
function touches({ from, to }, { low, high }) {
  return from <= high && (to === NOT_YET || to >= low);
}
