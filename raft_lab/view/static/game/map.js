/** The map of all levels, with the player's best results. */

import { markup } from "../common/dom.js";
import { counted } from "../common/words.js";

/**
 * @param {LevelOnMap[]} levels
 * @param {import("./memory.js").Memory} memory
 * @param {(level: number) => void} open
 */
export function mapPart(levels, memory, open) {
  const next = levels.find(({ number }) => memory.bestOf(number) === undefined);
  /** @type {(title: string, about: string, isForVisitors: boolean) => Content[]} */
  const sectionPart = (title, about, isForVisitors) => {
    const own = levels.filter(({ is_for_visitors }) => is_for_visitors === isForVisitors);
    const done = own.filter(({ number }) => memory.bestOf(number) !== undefined);
    const tiles = own.map((level) => tilePart(level, memory.bestOf(level.number), level === next, open));
    return markup`
      <p class="rl-game-section"><b>${title}</b> ${about} <span>${done.length} of ${own.length} done</span></p>
      <div class="rl-game-tiles" role="group" aria-label=${title}>${tiles}</div>`;
  };
  return markup`
    <p class="rl-game-pitch">
      A few servers sell tickets together. In most levels, they lack one rule of the algorithm Raft. You control the network
      and the timers, and you must cheat a customer. Par is the fewest moves that can do it.
    </p>
    ${sectionPart("For everyone", "You need to know nothing about Raft.", true)}
    ${sectionPart("For students", "These use the terms of the lessons. Lesson 12 adds “Safe or not?”.", false)}`;
}

/**
 * @param {LevelOnMap} level
 * @param {number | undefined} best
 * @param {boolean} isNext
 * @param {(level: number) => void} open
 */
function tilePart({ number, title, par }, best, isNext, open) {
  return markup`
    <button class="rl-game-tile" data-level=${number} data-done=${best !== undefined} data-next=${isNext} click=${() =>
    open(number)}>
      <span class="rl-game-number">${number}</span>
      <span><b>${title}</b> <small>${resultWords(par, best)}</small></span>
    </button>`;
}

/**
 * @param {number | null} par
 * @param {number | undefined} best
 */
function resultWords(par, best) {
  if (par === null) return best === undefined ? "cannot be won" : "✓ Raft has won";
  if (best === undefined) return `par ${par}`;
  return best === par ? `★ won at par, in ${counted(best, "move")}` : `✓ won in ${counted(best, "move")}, par ${par}`;
}
