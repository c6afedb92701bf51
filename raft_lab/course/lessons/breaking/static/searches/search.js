/** A search as piles of dots. If it has found a run, a lab below the piles plays it. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { FoundRun, headingPart } from "./found_run.js";
import { chartPart, keyOf, pileParts, scaleFor } from "./piles.js";
import { raviPart } from "./ravi.js";

/**
 * What `search_chart.py` sends.
 * @typedef {object} Search
 * @property {string} headline
 * @property {number[]} levels
 * @property {boolean} gave_up
 * @property {import("./found_run.js").Shot[]} film
 * @property {TapeState} tape
 */

const LABEL = "A search";
const PILE_ABOVE_LAB = { width: 48, height: 54 };
const PILE_ALONE = { width: 42, height: 200 };
/** With more piles than this, a chart may need a second row, so its piles are smaller. */
const MAX_LARGE_PILES = 17;
const SMALL_PILE = { width: 30, height: 120 };

/**
 * @param {HTMLElement} container
 * @param {Search} search
 */
function showWithRun(container, { headline, levels, film, tape }) {
  const scale = scaleFor(levels, PILE_ABOVE_LAB);
  const piles = pileParts(levels, scale, "found");
  return new FoundRun(container, LABEL, tape, (run) => {
    const beads = film.map((shot, step) => run.beadPart(shot, step));
    return markup`
      ${headingPart({ headline, reason: keyOf(scale, "state") })}
      <div class="rf-chart">
        ${piles.map((pile, step) => markup`<div class="rf-column">${pile}${beads[step]}</div>`)}
        ${beads.length > piles.length && sequelPart(beads.slice(piles.length))}
      </div>`;
  });
}

/**
 * Describe the steps that lead from the broken invariant to the harm.
 * @param {Value[]} beads
 */
function sequelPart(beads) {
  return markup`
    <div class="rf-column rf-sequel" style="--rf-steps:${beads.length}">
      <p>From there, a second search looks for a cheated customer.</p>
      <div class="rf-beads">${beads}</div>
    </div>`;
}

/**
 * @param {HTMLElement} container
 * @param {Search} search
 */
function showWithRavi(container, { headline, levels, gave_up: gaveUp }) {
  const frame = new WidgetFrame(container, { label: LABEL });
  const scale = scaleFor(levels, levels.length > MAX_LARGE_PILES ? SMALL_PILE : PILE_ALONE);
  showStrip(frame, { tag: LABEL, words: "*See how many states each step adds.*" });
  fill(frame.picture)`
    <div class="rf-with-ravi">
      ${chartPart(pileParts(levels, scale, gaveUp ? "gave up" : "finished"))}
      ${raviPart(gaveUp ? "So, no cheated customer?" : "I told you so!")}
    </div>`;
  frame.caption.show({ headline, reason: keyOf(scale, "state") });
  return frame;
}

/** @param {{model: Pick<Model, "get">, el: HTMLElement}} context */
function render({ model, el }) {
  /** @type {Search} */
  const search = model.get("data");
  const shown = search.film.length > 0 ? showWithRun(el, search) : showWithRavi(el, search);
  return () => shown.close();
}

export default { initialize, render };
