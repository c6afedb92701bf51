/**
 * What the band leaves out: the whole explanation of a step, its rule with the section of the paper, its Python code,
 * and what changed. The desk has a quiet note with the code of the user's own step. "More" shows all.
 */

import { fill, make, markup, setVisible } from "../common/dom.js";
import { withNames } from "../common/short_names.js";
import { changesLine } from "../run/changes.js";

export class Sentence {
  element = make("section", { class: "rl-explanation", tabindex: "0", "aria-label": "The step in full" });
  /** The quiet note on the desk. */
  footnote = make("div", { class: "rl-footnote" });

  /**
   * @param {Parts} parts
   * @param {import("./cluster_controls.js").ClusterControls} controls
   */
  constructor(parts, controls) {
    this.controls = controls;
    this.parts = parts;
  }

  /**
   * @param {Step} step
   * @param {Changes | undefined} changes what the step changed
   */
  update(step, changes) {
    const isInFull = this.parts.has("explanation");
    const rule = [step.rule, step.section].filter(Boolean).join(" ");
    const showsCode = isInFull ? step.chosen : this.controls.hasMade(step);
    const code = showsCode && codeLinePart(step.code);
    setVisible(this.element, isInFull);
    fill(this.footnote)`${!isInFull && code}`;
    if (!isInFull) return fill(this.element)``;
    const { servers } = this.controls.session.frame;
    fill(this.element)`
      <div>
        <p class="rl-sentence">${withNames(servers, step.sentence) || "This is how the cluster starts."}</p>
        <p class="rl-changes">${changes && changesLine(changes)}</p>
      </div>
      <div><p class="rl-rule">${rule}</p>${code}</div>`;
  }
}

/**
 * Describe the first line of a step's code. The tooltip has all of it.
 * @param {string} code
 */
function codeLinePart(code) {
  const [firstLine, ...otherLines] = code.split("\n");
  const argumentsStart = firstLine.indexOf("(") + 1;
  const call = firstLine.slice(0, argumentsStart);
  const rest = firstLine.slice(argumentsStart) + (otherLines.length > 0 ? " …" : "");
  return markup`<code class="rl-line" title=${code}>${call}<span class="rl-line-arguments">${rest}</span></code>`;
}
