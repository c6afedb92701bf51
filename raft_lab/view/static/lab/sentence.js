/** The explanation of the current step, with the rule, its section in the paper, the Python code, and what changed. */

import { fill, make, markup, setAttribute } from "../common/dom.js";
import { withNames } from "../common/short_names.js";
import { changesLine } from "../run/changes.js";

export class Sentence {
  element = make("header", { class: "rl-words" });
  #explanation = make("div", { class: "rl-said" });
  #changes = make("p", { class: "rl-changes" });
  #notice = make("div");
  #lastWidth = 0;

  /**
   * @param {Session} session
   * @param {Changes | undefined} changes what the step changed
   */
  update({ step, title, frame, playing, speed }, changes) {
    const isTooFastToReadAloud = playing && speed > 1;
    fill(this.#explanation)`
      <div class="rl-live" aria-live=${isTooFastToReadAloud ? "off" : "polite"} aria-atomic="true">
        <p class="rl-sentence">${withNames(step.sentence) || "This is how the cluster starts."}</p>
        <div class="rl-beneath">
          <p class="rl-rule">${[step.rule, step.section].filter(Boolean).join(" ")}</p>
          ${step.chosen && codeLinePart(step.code)}
        </div>
      </div>`;
    fill(this.#changes)`${changes && changesLine(changes)}`;
    setAttribute(this.#changes, "title", this.#changes.textContent); // the line may be too long for its place
    fill(this.element)`
      <div class="rl-head">
        <span class="rl-title">${title}</span>
        ${frame.modified && markup`<span class="rl-modified">modified Raft: ${frame.modified}</span>`}
      </div>
      ${this.#explanation}${this.#changes}${this.#notice}`;
    this.#keepHeight();
  }

  /**
   * Show a refusal as an alert, and any other notice quietly.
   * @param {Notice} notice
   */
  showNotice({ kind, text }) {
    const isRefusal = kind === "refused";
    fill(this.#notice)`
      <div class="rl-alert" role="alert">${isRefusal && text}</div>
      <p class="rl-silent" role="status">${!isRefusal && text}</p>`;
  }

  /** Keep the height of the highest explanation at this width, so that what is below does not jump back. */
  #keepHeight() {
    const { style, offsetWidth } = this.#explanation;
    if (offsetWidth !== this.#lastWidth) style.minHeight = "";
    this.#lastWidth = offsetWidth;
    style.minHeight = `${this.#explanation.offsetHeight}px`;
  }
}

/**
 * Describe the first line of a step's code. The tooltip has all of it.
 * @param {string} code
 */
function codeLinePart(code) {
  const [firstLine, ...otherLines] = code.split("\n");
  return markup`<code class="rl-line" title=${code}>${firstLine}${otherLines.length > 0 && " …"}</code>`;
}
