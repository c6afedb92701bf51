/** A slider for the range of election timeouts. It shows runs that were recorded for each of its positions. */

import { fill, markup } from "../common/dom.js";
import { hasCells } from "../common/notices.js";
import { initialize } from "../common/saved_widget.js";
import { firstElectionPart, LEGEND_PART } from "./first_election.js";
import { captionPart, showInFrame } from "./frame.js";
import { endingOf, runsPart } from "./timeout_runs.js";

/** @typedef {import("./timeout_runs.js").Run} Run */

/** The room beside the charts' axes, for names and for outcomes. */
const LEFT_MARGIN = 44;
const RIGHT_MARGIN = 108;

class TimeoutSlider {
  #redraw = () => {};

  /**
   * @param {Run[]} allRuns
   * @param {number} longestMs at the slider's first position
   */
  constructor(allRuns, longestMs) {
    this.allRuns = allRuns;
    this.positionsMs = [...new Set(allRuns.map((run) => run.longest_ms))];
    this.shortestMs = this.positionsMs[0];
    this.longestMs = longestMs;
    this.seed = allRuns[0].seed;
  }

  /**
   * @param {HTMLElement} frame
   * @param {number} width
   */
  draw(frame, width) {
    this.#redraw = () => this.draw(frame, width);
    const runs = this.allRuns.filter((run) => run.longest_ms === this.longestMs);
    const chosen = runs.find((run) => run.seed === this.seed) ?? runs[0];
    const choose = (/** @type {Run} */ run) => {
      this.seed = run.seed;
      this.#redraw();
    };
    const room = { width, left: LEFT_MARGIN, right: width - RIGHT_MARGIN };
    fill(frame)`
      ${this.#sliderPart()}
      <p class="rx-chart-title">
        <b>The first election of run ${chosen.seed}</b>${LEGEND_PART}
      </p>
      ${firstElectionPart(chosen, this.shortestMs, room)}
      <p class="rx-chart-title">
        <b>All ${runs.length} runs</b>
        <span>Each coloured dash is a term, and a dot is a leader. Click a run to see it above.</span>
      </p>
      ${runsPart(runs, { chosen, choose }, room)}
      <div class="rx-band">
        ${captionPart(summaryOf(runs))}
        <p class="rx-replay">
          <span>Run ${chosen.seed}: ${endingOf(chosen)}.</span>
          <span hidden=${!hasCells()}>
            In a new cell: <code>election.replay(${this.longestMs}, seed=${chosen.seed})</code>
          </span>
        </p>
      </div>`;
  }

  #sliderPart() {
    const isFixed = this.shortestMs === this.longestMs;
    const range = isFixed ? `exactly ${this.shortestMs} ms` : `${this.shortestMs} to ${this.longestMs} ms`;
    /** @param {Event} event */
    const move = ({ target }) => {
      this.longestMs = this.positionsMs[/** @type {HTMLInputElement} */ (target).valueAsNumber];
      this.#redraw();
    };
    return markup`
      <div class="rx-head">
        <p class="rx-task rx-range"><span>Election timeouts</span>${range}</p>
        <div class="rx-slider">
          <span>narrow</span>
          <input type="range" min="0" max=${this.positionsMs.length - 1} aria-label="Range of election timeouts"
            value="${this.positionsMs.indexOf(this.longestMs)}" aria-valuetext=${range} input=${move} />
          <span>wide</span>
        </div>
      </div>`;
  }
}

/**
 * Sum up some runs. One without a leader counts as slower than all others.
 * @param {Run[]} runs
 */
function summaryOf(runs) {
  const timesMs = runs.flatMap((run) => run.led_ms ?? []).sort((a, b) => a - b);
  const atFirstTry = runs.filter((run) => run.leader && run.terms_ms.length === 1).length;
  const headline = `${atFirstTry} of ${runs.length} runs elect a leader in term 1.`;
  const failures = runs.length - timesMs.length;
  if (failures > 0) {
    return { headline, reason: `After two seconds, ${failures} of ${runs.length} still had no leader.` };
  }
  const halfMs = Math.ceil(timesMs[Math.ceil(runs.length / 2) - 1]);
  const slowestMs = Math.ceil(timesMs[runs.length - 1]);
  return { headline, reason: `Half have a leader within ${halfMs} ms, and all within ${slowestMs} ms.` };
}

/**
 * Show the slider. Web pages show it too, so it needs only `model.get`.
 * @param {{model: Pick<Model, "get">, el: HTMLElement}} context
 */
function render({ model, el }) {
  const slider = new TimeoutSlider(model.get("runs"), model.get("opens_at_ms"));
  return showInFrame(el, "Election timeouts", (frame, width) => slider.draw(frame, width));
}

export default { initialize, render };
