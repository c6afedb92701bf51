/**
 * The timeline, along which users can drag. It shows only the past: terms as bands, with marks above them. The future
 * is a plain line, so that it gives nothing away.
 */

import { ON_HUE } from "../art/pen.js";
import { MEDIUM, textPart, textWidth } from "../art/text.js";
import { fill, make, markup, setText } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { withNames } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { clockText } from "../common/words.js";
import { pointerIn } from "../frame/zoom.js";
import { NO_STEP } from "../run/tape.js";
import { marksPart, SIGNS, signsLegend } from "./timeline_marks.js";

// Lengths in pixels
const HEIGHT = 40;
const MARGIN = 6;
const BAND = { y: 21, height: 16, gap: 1.5, padding: 6, baseline: 33.2, narrowestLatest: 24 };
const HEAD = { y: 18, width: 6, height: 22, gap: 5 };

/** While a run can go on, the timeline has room for at least this many steps. */
const SHORTEST_SPAN = 6;
const TERM_STYLE = { weight: MEDIUM, colour: ON_HUE };

export class Scrubber {
  element = make("div", { class: "rl-scrubber" });
  width = 372;
  #tooltip = make("div", { class: "rl-track-tip", "aria-hidden": "true" });
  /** Everything that the picture depends on, except for the step itself, as a text. */
  #shownKey = "";
  /** @type {Step | undefined} */
  #shownStep;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
    this.element.addEventListener("pointermove", (event) => this.#showTooltip(event));
  }

  update() {
    const { tape, cursor, step, frame, guide } = this.session;
    const key = JSON.stringify([this.width, this.#span, this.#lastDepth, tape.first, guide.flags]);
    if (key === this.#shownKey && step === this.#shownStep) return;
    this.#shownKey = key;
    this.#shownStep = step;

    const depth = tape.depth(cursor);
    const past = tape.branch.slice(0, depth + 1);
    const headX = this.#x(depth);
    const futureX = Math.min(headX + HEAD.gap, this.width);
    fill(this.element)`
      <svg class="rl-art rl-track" aria-hidden="true" width=${this.width} height=${HEIGHT}>
        <rect class="rl-track-future" x=${futureX} y="27.5" width=${this.width - futureX} height="3" rx="1.5" />
        <g>${this.#termBands(past, headX - HEAD.gap)}</g>
        <g>${marksPart(this.#happenings(past), this.#flags(past), this.width)}</g>
        <rect class="rl-track-head" x=${headX - HEAD.width / 2} y=${HEAD.y} width=${HEAD.width} height=${HEAD.height}
          rx="3" />
      </svg>
      <input type="range" min="0" max=${this.#lastDepth} step="1" value=${depth} aria-label="Step on this branch"
        style="width:${this.#x(this.#lastDepth) + MARGIN}px" aria-valuetext="step ${cursor}, ${
      clockText(frame.time_us)
    }"
        input=${(event) => this.session.visit(tape.branch[Number(event.target.value)] ?? NO_STEP)} />
      ${this.#tooltip}`;
  }

  get #lastDepth() {
    return this.session.tape.branch.length - 1;
  }

  /** How many steps the whole width stands for. */
  get #span() {
    return Math.max(this.#lastDepth, this.session.isReadOnly ? 1 : SHORTEST_SPAN);
  }

  /** @param {number} depth */
  #x(depth) {
    return MARGIN + (depth / this.#span) * (this.width - 2 * MARGIN);
  }

  /**
   * Describe a coloured band for each value of the highest term.
   * @param {number[]} past
   * @param {number} endX
   */
  #termBands(past, endX) {
    const stretches = stretchesOf(highestTerms(this.session.tape, past));
    const starts = stretches.map(({ from }) => (from === 0 ? 0 : this.#x(from)));
    // The present term has room for its number from its first step on.
    const latestX = clamp(endX - BAND.narrowestLatest, 0, starts[starts.length - 1]);
    return stretches.map(({ value: term, to }, position) => {
      const isLatest = position === stretches.length - 1;
      const x = isLatest ? latestX : starts[position];
      const width = (isLatest ? endX : Math.min(this.#x(to), latestX) - BAND.gap) - x;
      if (width < BAND.gap) return null;
      return markup`
        <g class="rl-track-term" data-hue=${hueOf(term)}>
          <rect x=${x} y=${BAND.y} width=${width} height=${BAND.height} rx="4" />
          ${termLabelPart(term, x, width)}
        </g>`;
    });
  }

  /**
   * Return the marks that have a sign. A promise that breaks at the step on screen needs none: the whole band says so.
   * @param {number[]} past
   */
  #happenings(past) {
    const { tape, cursor } = this.session;
    const happenings = [];
    for (const [depth, id] of past.entries()) {
      const { marks, customer = "" } = tape.step(id);
      for (const kind of marks) {
        if (!SIGNS[kind] || (kind === "violation" && id === cursor)) continue;
        // Signs of the same step keep the order of its marks, so that an order comes before its ticket.
        happenings.push({ kind, customer, x: this.#x(depth) + marks.indexOf(kind) / 100 });
      }
    }
    return happenings;
  }

  /** @param {number[]} past */
  #flags(past) {
    const { tape, guide } = this.session;
    const passed = guide.flags.filter(({ step }) => past[tape.depth(step)] === step);
    return passed.map(({ step, words, isDecisive }) => ({ words, isDecisive, x: this.#x(tape.depth(step)) }));
  }

  /**
   * Say what happened at the step under the pointer, if it is in the past.
   * @param {PointerEvent} event
   */
  #showTooltip(event) {
    const { tape, cursor } = this.session;
    const x = pointerIn(this.element, event).x;
    const depth = Math.max(0, Math.round(this.#span * (x - MARGIN) / (this.width - 2 * MARGIN)));
    setText(
      this.#tooltip,
      depth <= tape.depth(cursor) ? stepSummary(tape.step(tape.branch[depth]), this.session.frame) : "",
    );
    const width = this.#tooltip.offsetWidth;
    this.#tooltip.style.left = `${clamp(x - width / 2, 0, this.width - width)}px`;
  }
}

/**
 * Divide a branch into stretches with the same value. Each ends where the next one begins.
 * @template T
 * @param {T[]} values by depth
 */
function stretchesOf(values) {
  const starts = [...values.keys()].filter((depth) => depth === 0 || values[depth] !== values[depth - 1]);
  const end = Math.max(1, values.length - 1); // a branch with a single step still has a length
  return starts.map((from, index) => ({ value: values[from], from, to: starts[index + 1] ?? end }));
}

/**
 * Return the highest term at each of these steps. Frames are computed only for steps that begin a new term.
 * @param {Tape} tape
 * @param {number[]} stepIds
 */
function highestTerms(tape, stepIds) {
  let highest = 0;
  return stepIds.map((id, depth) => {
    if (depth === 0 || tape.step(id).marks.includes("term")) {
      highest = Math.max(0, ...Object.values(tape.frame(id).servers).map(({ term }) => term));
    }
    return highest;
  });
}

/**
 * Describe as much of "term 3" as fits into a band. The time before the first term has no label.
 * @param {number} term
 * @param {number} x
 * @param {number} width
 */
function termLabelPart(term, x, width) {
  const label = [`term ${term}`, String(term)].find((text) => textWidth(text, TERM_STYLE) + BAND.padding <= width);
  if (term === 0 || !label) return null;
  const indent = Math.min(BAND.padding, (width - textWidth(label, TERM_STYLE)) / 2);
  return textPart({ x: x + indent, y: BAND.baseline }, label, TERM_STYLE);
}

/**
 * @param {Step} step
 * @param {Frame} frame any of the run, for the names of the servers
 */
export function stepSummary({ id, headline, sentence }, { servers }) {
  return `Step ${id}: ${withNames(servers, headline || sentence) || "the start"}`;
}

/** Return a picture of each mark on the timeline, and what it means. */
export function scrubberLegend() {
  return signsLegend();
}
