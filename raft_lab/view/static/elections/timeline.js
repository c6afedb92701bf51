/** The timeline: a row for each pod, and below them rows for the API server and for the leaders of etcd's servers. */

import { create, fill, followWidth, make, markup, setAttribute } from "../common/dom.js";
import { clamp, integersBetween, US_PER_SECOND } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { secondsText } from "../common/words.js";
import { pointerIn } from "../frame/zoom.js";
import { podHue } from "./hues.js";
import { centredBaseline, ROW_GAP, rowNameOf, Scale, textThatFits } from "./layout.js";
import { legendItem, Marks } from "./marks.js";
import { overlapBars, overlapFlags, overlapFrame } from "./overlaps.js";
import { describeStatus } from "./status.js";

/** @typedef {import("./layout.js").TimelineLook} TimelineLook */

const SHORTEST_WINDOW_US = 20 * US_PER_SECOND;
/** The fraction of the width that shows the past. The rest stays free. */
const PAST_FRACTION = 0.94;
/** The kinds of bars, in the order in which they are drawn over each other. */
const BAR_ORDER = ["paused", "down", "named", "believes", "works", "leads", "cut"];
/**
 * The names of the rows that are not pods.
 * @type {Record<string, string>}
 */
const ROW_NAMES = { api: "API server", raft: "Raft" };
/** The names of the lines in a pod's row, by the kind of their bars or marks. */
const LINE_NAMES = {
  brief: { named: "holder", works: "works", accepted: "tickets" },
  whole: { named: "holder", believes: "believes", works: "works", accepted: "writes" },
};
/** The grid uses the first of these distances that leaves enough room for its labels. */
const GRID_SECONDS = [1, 2, 5, 10, 20];
const WIDEST_GRID_SECONDS = 60;

// Lengths in pixels
const TIME_LABELS_Y = 12;
const ROOM_FOR_TIME_LABEL = 52;

export class Timeline {
  element = make("div", { class: "re-timeline" });
  /** @type {HTMLElement} */
  #chart = create`<div class="re-chart" role="slider" tabindex="0" aria-label="Look back" aria-valuemin="0" />`;
  #width = 600;

  /**
   * @param {{onSeek: (timeUs: number) => void, onRequestClicked: (mark: Mark) => void, onResize: () => void}} handlers
   */
  constructor({ onSeek, onRequestClicked, onResize }) {
    this.onSeek = onSeek;
    this.marks = new Marks(onRequestClicked);
    this.close = followWidth(this.#chart, (width) => {
      if (Math.round(width) === this.#width) return;
      this.#width = Math.round(width);
      onResize();
    });
  }

  /**
   * @param {ElectionHistory} history
   * @param {number} shownUs the time up to which to draw
   * @param {number} longestWindowUs how much time is visible at most
   * @param {TimelineLook} look
   */
  update(history, shownUs, longestWindowUs, look) {
    const windowUs = clamp(history.nowUs / PAST_FRACTION, SHORTEST_WINDOW_US, longestWindowUs);
    const fromUs = Math.max(0, Math.min(shownUs, history.nowUs) - windowUs * PAST_FRACTION);
    const scale = new Scale(history.picture.pods, fromUs, windowUs, this.#width, look);
    fill(this.element)`${headingsPart(history, shownUs, scale, look)}${this.#chart}`;
    this.#paintChart(history, shownUs, scale, look);

    setAttribute(this.#chart, "aria-valuemax", Math.round(history.nowUs / US_PER_SECOND));
    setAttribute(this.#chart, "aria-valuenow", Math.round(shownUs / US_PER_SECOND));
    const { headline, reason } = describeStatus(history, shownUs);
    setAttribute(this.#chart, "aria-valuetext", `${secondsText(shownUs)}. ${headline} ${reason}`.trim());
  }

  /**
   * @param {ElectionHistory} history
   * @param {number} shownUs
   * @param {Scale} scale
   * @param {TimelineLook} look
   */
  #paintChart(history, shownUs, scale, { isBrief }) {
    /** @param {{what: string}} item */
    const hasLine = ({ what }) => !isBrief || what !== "believes";
    const overlaps = visibleOverlaps(history, shownUs, scale).filter(hasLine);
    const spans = visibleSpans(history, shownUs, scale).filter(hasLine);
    const doubleWork = overlaps.filter(({ what }) => what === "works");
    const floors = [...scale.rows.values()].map(({ y, height }) =>
      markup`<rect class="re-row" x="-10" y=${y} width=${scale.width + 10} height=${height - ROW_GAP} rx="10" />`
    );
    /** @param {PointerEvent} event */
    const seek = (event) => this.#seek(event, scale);
    const chartHeight = scale.height + 2;
    fill(this.#chart)`
      <svg class="re-lanes" aria-hidden="true" viewBox="0 0 ${scale.width} ${chartHeight}" height=${chartHeight}
        pointerdown=${seek} pointermove=${seek}>
        <g>${floors}</g>
        <g>${gridPart(scale)}</g>
        <g>${overlaps.map((overlap) => overlapFrame(overlap, scale))}</g>
        <g>${spans.map((span) => barPart(span, doubleWork, scale, history))}</g>
        <g>${doubleWork.map((overlap) => overlapBars(overlap, scale, history))}</g>
        <path class="re-now" d="M${scale.x(shownUs)} ${TIME_LABELS_Y + 8}V${scale.height - 2}" />
        ${this.marks.describe(history, shownUs, scale)}
        <g>${overlapFlags(overlaps, scale)}</g>
      </svg>`;
  }

  /**
   * Go to the time under the pointer while a button is down.
   * @param {PointerEvent} event
   * @param {Scale} scale
   */
  #seek(event, scale) {
    const chart = /** @type {Element} */ (event.currentTarget);
    if (event.type === "pointerdown") chart.setPointerCapture(event.pointerId); // so that dragging works outside, too
    if (event.buttons) this.onSeek(scale.timeAt(pointerIn(chart, event).x));
  }
}

/**
 * Return the pods of a shop that have only waited so far.
 * @param {ElectionHistory} history
 * @param {number} shownUs
 */
function idlePods(history, shownUs) {
  const { pods, sells_tickets } = history.picture;
  if (!sells_tickets) return [];
  const busy = new Set(history.spans.filter(({ from }) => from <= shownUs).map(({ lane }) => lane));
  return pods.filter((pod) => history.hasStarted(pod, shownUs) && !busy.has(pod));
}

/**
 * @param {Span & {to: number}} span
 * @param {Overlap[]} doubleWork the times at which several pods work
 * @param {Scale} scale
 * @param {ElectionHistory} history
 */
function barPart(span, doubleWork, scale, history) {
  const { lane, what, text, term } = span;
  const bar = scale.bar(span);
  const covering = doubleWork.filter((overlap) => overlap.what === what && overlap.lanes.includes(lane));
  const free = firstUncoveredPart(bar, covering, scale);
  return markup`
    <g class="re-bar" data-what=${what} data-hue=${what === "leads" ? hueOf(term) : podHue(lane, history)}>
      <rect rx="4" x=${bar.left} y=${bar.y} width=${bar.width} height=${bar.height} />
      <text class="re-bar-text" x=${free.left + 5} y=${baselineOf(what, bar, scale)}>
        ${textThatFits(text, free.left, free.right)}
      </text>
    </g>`;
}

/**
 * Return the overlaps in the window, cut off at the time on screen.
 * @param {ElectionHistory} history
 * @param {number} shownUs
 * @param {Scale} scale
 */
function visibleOverlaps(history, shownUs, scale) {
  return history.overlaps
    .filter(({ from, to }) => from < shownUs && to > scale.fromUs)
    .map((overlap) => ({ ...overlap, to: Math.min(overlap.to, shownUs) }));
}

/**
 * Return the spans in the window, cut off at the time on screen, in the order in which to draw them.
 * @param {ElectionHistory} history
 * @param {number} shownUs
 * @param {Scale} scale
 */
function visibleSpans(history, shownUs, scale) {
  return history.spans
    .filter(({ from, to }) => from < shownUs && (to ?? shownUs) >= scale.fromUs)
    .filter((span) => scale.rows.has(rowNameOf(span)))
    .map((span) => ({ ...span, to: Math.min(span.to ?? shownUs, shownUs) }))
    .sort((a, b) => BAR_ORDER.indexOf(a.what) - BAR_ORDER.indexOf(b.what));
}

/**
 * Describe the names of the rows and of their lines. A low timeline names the lines only once, above the rows.
 * @param {ElectionHistory} history
 * @param {number} shownUs
 * @param {Scale} scale
 * @param {TimelineLook} look
 */
function headingsPart(history, shownUs, scale, { isBrief, isLow }) {
  const lineNames = isBrief ? LINE_NAMES.brief : LINE_NAMES.whole;
  const idle = idlePods(history, shownUs);
  const headings = [...scale.rows].map(([lane, { height }]) => {
    const isPod = !(lane in ROW_NAMES);
    const names = idle.includes(lane) ? ["waits"] : Object.values(lineNames);
    return markup`
      <div class="re-head" style="height:${height - ROW_GAP}px; margin-bottom:${ROW_GAP}px">
        <strong class="re-name" data-hue=${isPod && podHue(lane, history)}>${isPod ? lane : ROW_NAMES[lane]}</strong>
        <span class="re-lines">${isPod && !isLow && names.map((name) => markup`<span>${name}</span>`)}</span>
      </div>`;
  });
  const samples = isLow && Object.entries(lineNames).map(([what, name]) => legendItem(what, name));
  const hue = podHue(history.picture.pods[0] ?? "", history);
  return markup`<div class="re-heads"><ul class="re-line-key" data-hue=${hue}>${samples}</ul>${headings}</div>`;
}

/**
 * Describe the grid with its times.
 * @param {Scale} scale
 */
function gridPart(scale) {
  const fitting = GRID_SECONDS.find((seconds) => scale.x(seconds * US_PER_SECOND) - scale.x(0) > ROOM_FOR_TIME_LABEL);
  const gapSeconds = fitting ?? WIDEST_GRID_SECONDS;
  const gapUs = gapSeconds * US_PER_SECOND;
  const firstLine = Math.ceil(scale.fromUs / gapUs);
  const lastLine = Math.floor((scale.fromUs + scale.windowUs) / gapUs);
  return integersBetween(firstLine, lastLine).map((line) => {
    const x = scale.x(line * gapUs);
    return markup`
      <line class="re-grid" x1=${x} x2=${x} y1=${TIME_LABELS_Y + 4} y2=${scale.height} />
      <text class="re-time" x=${clamp(x, 11, scale.width - 18)} y=${TIME_LABELS_Y}>${line * gapSeconds} s</text>`;
  });
}

/**
 * Return the y of the text in a bar. A bar that covers a whole row has it at the top, or in the line "works" if the pod
 * cannot work.
 * @param {string} what
 * @param {Row} bar
 * @param {Scale} scale
 */
function baselineOf(what, bar, { podRow }) {
  if (what === "cut") return bar.y + 11;
  if (what === "paused" || what === "down") return bar.y + centredBaseline(podRow.bars.works);
  return centredBaseline(bar);
}

/**
 * Return the first visible part of a bar that no vermilion bar covers. Its text goes there.
 * @param {{left: number, right: number}} bar
 * @param {Overlap[]} overlaps by time
 * @param {Scale} scale
 */
function firstUncoveredPart(bar, overlaps, scale) {
  let left = Math.max(0, bar.left);
  for (const { from, to } of overlaps) {
    const covered = { left: scale.x(from), right: scale.x(to) };
    const missesRestOfBar = covered.right <= left || covered.left >= bar.right;
    if (missesRestOfBar) continue;
    const leavesGapBefore = covered.left > left + 1; // a single pixel does not count as a gap
    if (leavesGapBefore) return { left, right: covered.left };
    left = covered.right;
  }
  return { left, right: bar.right };
}
