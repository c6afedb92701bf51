/** Random runs as tiles that appear while the kernel makes them. Then a lab plays the run that went wrong, shortened. */

import { fill, markup } from "../../../../../view/static/common/dom.js";
import { listenTo } from "../../../../../view/static/common/model.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { FoundRun, headingPart } from "./found_run.js";
import { raviPart } from "./ravi.js";

/**
 * What `FuzzChart` sends.
 * @typedef {object} Campaign
 * @property {number} runs
 * @property {boolean} is_over
 * @property {number} actions
 * @property {import("./found_run.js").Shot[]} film
 * @property {TapeState} tape
 */

const LABEL = "Random runs";
const KEY = "Each tile is one run with random faults. A tick means that the invariant held.";
/** Of a longer campaign, only the latest runs are drawn. */
const MAX_TILES = { alone: 400, aboveLab: 162 };

/**
 * @param {number} count
 * @param {boolean} hasFailed whether the last run went wrong
 */
function tilesPart(count, hasFailed) {
  const passed = Array.from({ length: hasFailed ? count - 1 : count }, () => markup`<i>✓</i>`);
  return markup`
    <div class="rf-tiles" aria-hidden="true">${passed}${hasFailed && markup`<i class="rf-failed">✗</i>`}</div>`;
}

/**
 * Describe the tiles, and the long run as a comb with a tooth for each step, above the steps of the short one.
 * @param {Campaign} campaign
 * @param {FoundRun} run
 */
function stripPart({ runs, actions, film }, run) {
  const headline = `Random run ${runs} ${film.at(-1)?.harm ? "sells a seat twice" : "goes wrong"}.`;
  const teeth = Array.from({ length: actions }, (_, tooth) => `M${tooth + 0.5} 0v1`);
  return markup`
    <div class="rf-one-line">${headingPart({ headline, reason: KEY })}</div>
    ${tilesPart(Math.min(runs, MAX_TILES.aboveLab), true)}
    <div class="rf-shortening">
      <p>It took <b>${actions}</b> random steps:</p>
      <svg viewBox="0 0 ${actions} 1" preserveAspectRatio="none" aria-hidden="true"><path d=${teeth.join("")} /></svg>
      <p>Shortened to <b>${film.length - 1}</b>:</p>
      <div class="rf-beads">${film.map((shot, step) => run.beadPart(shot, step))}</div>
    </div>`;
}

/**
 * Show the runs so far, none of which has gone wrong.
 * @param {WidgetFrame} frame
 * @param {Campaign} campaign
 */
function showProgress(frame, { runs, is_over: isOver }) {
  const headline = isOver ? `None of ${runs} random runs went wrong.` : `Trying random run ${runs + 1} …`;
  const tiles = tilesPart(Math.min(runs, MAX_TILES.alone), false);
  showStrip(frame, { tag: LABEL, words: "*Look for a run that goes wrong.*" });
  fill(frame.picture)`<div class="rf-with-ravi">${tiles}${raviPart("So far, so good.")}</div>`;
  frame.caption.show({ headline, reason: KEY, isFleeting: !isOver });
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  /** @type {WidgetFrame | FoundRun} */
  let shown = new WidgetFrame(el, { label: LABEL });
  const update = () => {
    if (shown instanceof FoundRun) return;
    /** @type {Campaign} */
    const campaign = model.get("data");
    if (campaign.film.length === 0) return showProgress(shown, campaign);
    shown.close();
    shown = new FoundRun(el, LABEL, campaign.tape, (run) => stripPart(campaign, run));
  };
  const stopListening = listenTo(model, { "change:data": update });
  update();
  return () => {
    stopListening();
    shown.close();
  };
}

export default { initialize, render };
