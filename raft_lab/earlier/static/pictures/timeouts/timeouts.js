/** A slider for the range of election timeouts. It shows runs that were recorded for each of its positions. */

import { fill, markup } from "../../../../view/static/common/dom.js";
import { hasCells } from "../../../../view/static/common/notices.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { rendererOf, taskPart } from "../../../../view/static/pictures/picture.js";
import { firstElectionPart, LEGEND_PART } from "./first_election.js";
import { chartRoomsIn } from "./layout.js";
import { endingOf, runsPart, summaryOf } from "./timeout_runs.js";

/** @typedef {import("./timeout_runs.js").Run} Run */

class TimeoutSlider {
  /**
   * @param {HTMLElement} container
   * @param {{runs: Run[], opens_at_ms: number}} data all runs, and the longest timeout at the slider's first position
   */
  constructor(container, { runs, opens_at_ms }) {
    this.allRuns = runs;
    this.positionsMs = [...new Set(runs.map((run) => run.longest_ms))];
    this.shortestMs = this.positionsMs[0];
    this.longestMs = opens_at_ms;
    this.seed = runs[0].seed;
    this.frame = new WidgetFrame(container, {
      label: "Election timeouts",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#slideTo(this.#position - 1), forward: () => this.#slideTo(this.#position + 1) },
    });
  }

  get #position() {
    return this.positionsMs.indexOf(this.longestMs);
  }

  /**
   * @param {number} position
   * @returns {boolean} whether the slider has this position
   */
  #slideTo(position) {
    if (!(position in this.positionsMs)) return false;
    this.longestMs = this.positionsMs[position];
    this.#paint();
    return true;
  }

  #paint() {
    const { frame } = this;
    const runs = this.allRuns.filter((run) => run.longest_ms === this.longestMs);
    const chosen = runs.find((run) => run.seed === this.seed) ?? runs[0];
    const choose = (/** @type {Run} */ run) => {
      this.seed = run.seed;
      this.#paint();
    };
    const { closeUp, overview } = chartRoomsIn(frame.room);
    fill(frame.head)`${this.#sliderPart()}`;
    fill(frame.picture)`
      <div class="pic-charts" style="--close-up: ${closeUp.width}px">
        <p class="pic-chart-title"><b>The first election of run ${chosen.seed}</b>${LEGEND_PART}</p>
        ${firstElectionPart(chosen, this.shortestMs, closeUp)}
        <p class="pic-chart-title">
          <b>All ${runs.length} runs</b>
          <span>Each coloured dash is a term, and a dot is a leader.</span>
          <span>Click a run to see its first election.</span>
        </p>
        ${runsPart(runs, { chosen, choose }, overview)}
      </div>`;
    fill(frame.buttons)`
      <p class="pic-replay">
        <span>Run ${chosen.seed}: ${endingOf(chosen)}.</span>
        <span hidden=${!hasCells()}>
          In a new cell: <code>election.replay(${this.longestMs}, seed=${chosen.seed})</code>
        </span>
      </p>`;
    frame.caption.show(summaryOf(runs));
  }

  #sliderPart() {
    const isFixed = this.shortestMs === this.longestMs;
    const range = isFixed ? `exactly ${this.shortestMs} ms` : `${this.shortestMs} to ${this.longestMs} ms`;
    /** @param {Event} event */
    const move = ({ target }) => this.#slideTo(/** @type {HTMLInputElement} */ (target).valueAsNumber);
    const slider = markup`
      <div class="pic-slider">
        <span>narrow</span>
        <input type="range" min="0" max=${this.positionsMs.length - 1} aria-label="Range of election timeouts"
          value="${this.#position}" aria-valuetext=${range} input=${move} />
        <span>wide</span>
      </div>`;
    return taskPart("Election timeouts", range, slider);
  }
}

export default { initialize, render: rendererOf(TimeoutSlider) };
