/** A run that a search has found. A lab plays it, below a strip in which the reader can choose its steps. */

import { fill, make, markup } from "../../../../../view/static/common/dom.js";
import { recordedLabModel } from "../../../../../view/static/frame/recorded_model.js";
import { Lab } from "../../../../../view/static/lab/lab.js";

/**
 * What a strip knows about a step, from `course/lessons/breaking/pictures/film.py`.
 * @typedef {object} Shot
 * @property {string} headline
 * @property {string} harm who has a ticket for the same seat, or ""
 * @property {string} [rule] the rule of Raft that this step is the first to break
 */

export class FoundRun {
  #strip = make("div", { class: "rf-strip" });
  #stripPart;

  /**
   * @param {HTMLElement} container
   * @param {string} label what screen readers call the widget
   * @param {TapeState} tape
   * @param {(run: FoundRun) => Value} stripPart describes the strip, again for each step
   * @param {{hasOwnButton?: boolean}} [options] whether the caller shows the instruction and the main button
   */
  constructor(container, label, tape, stripPart, options = {}) {
    this.#stripPart = stripPart;
    this.lab = new Lab(recordedLabModel(tape, { show: ["large-logs", "votes"], ...options }), container, { label });
    this.lab.widgetFrame.head.append(this.#strip);
    this.session = this.lab.session;
    this.session.listen((news) => {
      if (news === "cursor" || news === "steps") this.paintStrip();
    });
  }

  paintStrip() {
    fill(this.#strip)`${this.#stripPart(this)}`;
  }

  /**
   * Describe the button that shows a step. Side by side, these look like beads on a string.
   * @param {Shot} shot
   * @param {number} step
   */
  beadPart({ headline, harm, rule }, step) {
    return markup`
      <div class="rf-bead" data-harm=${Boolean(harm)}>
        <button aria-pressed="${step === this.session.cursor}" aria-label="Step ${step}: ${headline}" title=${headline}
          click=${() => this.session.visit(step)}>${step}</button>
        ${rule && markup`<span class="rf-flag">▲ <span>the patch acts here</span></span>`}
      </div>`;
  }

  close() {
    this.lab.close();
  }
}

/**
 * Describe the words at the top of a strip.
 * @param {{headline: Value, reason: Value}} words
 */
export function headingPart({ headline, reason }) {
  return markup`<p class="rf-heading">${headline}</p><p class="rf-key">${reason}</p>`;
}
