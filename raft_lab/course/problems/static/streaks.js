/** The strip that shows how far the reader is with each kind of question: in traps, or in answers in a row. */

import { markup } from "../../../view/static/common/dom.js";
import { trapDots } from "../../../view/static/frame/progress.js";

/** @typedef {import("./turns.js").Kind} Kind */

/**
 * Describe the strip. If there are several kinds, each is a button that asks for only that kind.
 * @param {{kinds: Kind[], goal: number}} data
 * @param {{current: string, only: string}} names of the kind on screen, and of the one that the reader has chosen
 * @param {(kind: Kind) => void} onPress
 */
export function streaksPart({ kinds, goal }, { current, only }, onPress) {
  const items = kinds.map((kind) => {
    const content = markup`<span>${kind.title}</span> ${dotsPart(kind, goal)}`;
    if (kinds.length === 1) return markup`<p class="pr-kind" aria-current="true">${content}</p>`;
    const isChosen = kind.name === only;
    return markup`
      <button class="pr-kind" aria-current=${kind.name === current} aria-pressed="${isChosen}"
        title=${isChosen ? "Mix the kinds again" : "Ask only this kind"} click=${() =>
      onPress(kind)}>${content}</button>`;
  });
  return markup`<div class="pr-kinds" role="group" aria-label="Kinds of questions">${items}</div>`;
}

/**
 * Return a sentence about how far the reader is.
 * @param {{kinds: Kind[], goal: number, earns_ticks: boolean}} data
 * @param {Kind} kind the one on screen
 */
export function streakInWords({ kinds, goal, earns_ticks }, { streak, owed, is_finished, has_just_finished }) {
  if (!is_finished && owed.length) return trapsInWords(owed);
  if (!is_finished && streak === 0) return `Get ${goal} in a row to finish this kind.`;
  if (!is_finished) return `${streak} right so far, and ${goal - streak} to go.`;
  if (streak > goal && !has_just_finished) return `${streak} in a row!`;
  if (kinds.length > 1 && kinds.every((kind) => kind.is_finished)) {
    return `You have finished all ${kinds.length} kinds!`;
  }
  return earns_ticks ? "You have earned the tick for this kind." : "You have finished this kind.";
}

/**
 * Return a sentence that explains why a right answer may not fill a dot, or "".
 * @param {Kind} kind
 */
export function missesInWords({ owed, is_finished }) {
  return !is_finished && owed.some((count) => count > 1) ? "A missed trap comes back twice." : "";
}

/** @param {number[]} owed */
function trapsInWords(owed) {
  if (owed.every((count) => count === 1)) return `Pass ${owed.length} traps to finish this kind.`;
  return `${passedInWords(owed)}, and ${owed.length - countPassed(owed)} to go.`;
}

/** @param {number[]} owed */
function countPassed(owed) {
  return owed.filter((count) => count === 0).length;
}

/** @param {number[]} owed */
function passedInWords(owed) {
  return `${countPassed(owed)} of ${owed.length} traps passed`;
}

/**
 * @param {Kind} kind
 * @param {number} goal
 */
function dotsPart({ streak, owed, half_passed, is_finished }, goal) {
  const [done, all] = owed.length ? [countPassed(owed), owed.length] : [streak, goal];
  const dots = trapDots(all, is_finished ? all : done, half_passed);
  const progress = owed.length ? passedInWords(owed) : `${streak} of ${goal} in a row`;
  const half = half_passed ? `, and ${half_passed} half passed` : "";
  const label = is_finished ? "finished" : progress + half;
  return markup`<span class="pr-dots" role="img" aria-label=${label} data-finished=${is_finished}>${dots}</span>`;
}
