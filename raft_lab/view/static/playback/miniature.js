/** A small picture of the cluster at a step, for the preview in the tree of branches. */

import { markup } from "../common/dom.js";
import { shortName, withNames } from "../common/short_names.js";
import { hueOf } from "../common/theme.js";
import { clockText, counted } from "../common/words.js";
import { roleWords } from "../run/cluster.js";

/**
 * Describe a small card for each server at a step, with the step's explanation.
 * @param {Tape} tape
 * @param {number} stepId
 */
export function miniaturePart(tape, stepId) {
  const frame = tape.frame(stepId);
  const cutLinks = new Set(Object.keys(frame.cuts).map((link) => link.split(">").sort().join(">")));
  const facts = [`Step ${stepId}`, clockText(frame.time_us)];
  if (cutLinks.size) facts.push(`${counted(cutLinks.size, "link")} cut`);
  return markup`
    <div class="rl-miniature">
      <strong>${facts.join(" · ")}</strong>
      <p>${withNames(tape.frame(stepId).servers, tape.step(stepId).sentence)}</p>
      <div class="rl-mini">${Object.keys(frame.servers).map((id) => cardPart(frame, id))}</div>
    </div>`;
}

/**
 * @param {Frame} frame
 * @param {string} id
 */
function cardPart(frame, id) {
  const { term, crashed, role } = frame.servers[id];
  return markup`
    <div class="rl-mini-card" data-hue=${hueOf(term)} data-crashed="${crashed}" data-role=${role}>
      <div class="rl-mini-head"><b>${shortName(frame.servers, id)}</b><span>${term > 0 && `term ${term}`}</span></div>
      ${roleWords(frame, id)}
    </div>`;
}
