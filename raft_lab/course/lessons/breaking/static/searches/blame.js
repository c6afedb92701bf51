/** A puzzle: a run ends with a seat that is sold twice. Find the step in which a server breaks a rule of Raft. */

import { markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { FoundRun } from "./found_run.js";

/** @typedef {import("./found_run.js").Shot} Shot */

class Inquiry {
  #bug = 0;
  /** @type {Set<number>} */
  #blamed = new Set();

  /**
   * @param {HTMLElement} container
   * @param {{films: Shot[][], tapes: TapeState[]}} bugs
   */
  constructor(container, { films, tapes }) {
    this.films = films;
    this.tapes = tapes;
    /** @type {FoundRun} */
    this.run = new FoundRun(container, "Find the step with the bug", tapes[0], (run) => this.#stepsPart(run), {
      hasOwnButton: true,
    });
  }

  get #film() {
    return this.films[this.#bug];
  }

  get #step() {
    return this.run.session.cursor;
  }

  get #guiltyStep() {
    return this.#film.findIndex((shot) => shot.rule);
  }

  get #isSolved() {
    return this.#blamed.has(this.#guiltyStep);
  }

  #blame() {
    this.#blamed.add(this.#step);
    this.run.session.pause();
    this.run.paintStrip();
  }

  /** @param {number} bug */
  #open(bug) {
    this.#bug = bug;
    this.#blamed.clear();
    this.run.session.pause();
    this.run.session.reopen({ ...this.tapes[bug] });
  }

  /** @param {FoundRun} run */
  #stepsPart(run) {
    showStrip(run.lab.widgetFrame, {
      tag: `Bug ${this.#bug + 1} of ${this.films.length}`,
      words: "*In which step does a server break a rule of Raft?* Choose one.",
      main: this.#mainMove(),
    });
    return markup`
      <p class="rf-key" role="status">${this.#verdictPart()}</p>
      <div class="rf-suspects">${this.#film.map((shot, step) => this.#suspectPart(shot, step))}</div>`;
  }

  /**
   * @param {Shot} shot
   * @param {number} step
   */
  #suspectPart({ headline, rule }, step) {
    const verdict = this.#blamed.has(step) && (rule ? "guilty" : "innocent");
    const words = step === 0 ? "The start" : headline;
    const label = verdict ? `Step ${step}, ${verdict}: ${words}` : `Step ${step}: ${words}`;
    return markup`
      <button aria-label=${label} aria-pressed="${step === this.#step}" data-verdict=${verdict}
          click=${() => this.run.session.visit(step)}>
        <b>${step}</b><span>${words}</span>${verdict && markup`<i>${rule ? "✗" : "✓"}</i>`}
      </button>`;
  }

  #verdictPart() {
    if (this.#isSolved) {
      const { rule } = this.#film[this.#guiltyStep];
      return markup`<b>Caught! Ravi’s bug is in step ${this.#guiltyStep}.</b> It breaks this rule: ${rule}`;
    }
    if (!this.#blamed.has(this.#step)) return "The picture shows the logs after the chosen step.";
    const clue = this.#step < this.#guiltyStep ? "Nothing has gone wrong yet." : "The mistake has already happened.";
    return markup`<b>In step ${this.#step}, a correct server would do the same.</b> ${clue}`;
  }

  #mainMove() {
    const next = this.#bug + 1;
    if (this.#isSolved && next === this.films.length) return startAgain(() => this.#open(0));
    if (this.#isSolved) return { label: "Next bug", press: () => this.#open(next) };
    const isOff = this.#step === 0 || this.#blamed.has(this.#step);
    return { label: `Blame step ${this.#step}`, press: () => this.#blame(), isOff };
  }
}

/** @param {{model: Pick<Model, "get">, el: HTMLElement}} context */
function render({ model, el }) {
  const inquiry = new Inquiry(el, model.get("data"));
  return () => inquiry.run.close();
}

export default { initialize, render };
