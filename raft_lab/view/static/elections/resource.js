/** The resource that only the leading pod should write to, and the stamp for when several pods work at once. */

import { placedPart, strokePart } from "../art/pen.js";
import { CROSS, TICK } from "../art/signs.js";
import { markup } from "../common/dom.js";
import { secondsText } from "../common/words.js";
import { podHue } from "./hues.js";

const WRITES_SHOWN = 3;

/**
 * Describe the resource as a terminal that lists the latest writes.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function resourcePart(history, timeUs) {
  const writes = history.writesUpTo(timeUs).slice(-WRITES_SHOWN);
  const workers = history.podsWith("works", timeUs);
  return markup`
    <div class="re-outside">
      <section class="re-resource" data-at="resource" aria-label="The resource">
        <strong>resource</strong>
        <ol>${writes.length ? writes.map((write) => writeItem(write, history)) : markup`<li>no writes yet</li>`}</ol>
      </section>
      ${workers.length > 1 && stampPart(workers.length)}
    </div>`;
}

/**
 * @param {Mark} write
 * @param {ElectionHistory} history
 */
function writeItem({ at, pod, what, text }, history) {
  const isAccepted = what === "accepted";
  const sign = placedPart({ x: 7, y: 7, scale: 1.25 }, strokePart(isAccepted ? TICK : CROSS, "currentColor", 1.7));
  return markup`
    <li title=${text} data-what=${what}>
      <span class="re-write-time">${secondsText(at)}</span>
      <span class="re-writer" data-hue=${podHue(pod, history)}>${pod}</span>
      <svg class="rl-art" width="14" height="14" role="img" aria-label=${isAccepted ? "accepted" : "refused"}>
        ${sign}
      </svg>
    </li>`;
}

/** @param {number} workerCount */
function stampPart(workerCount) {
  const count = `${workerCount} PODS`;
  return markup`<div class="re-stamp"><span>${count}</span> <span>AT WORK</span></div>`;
}
