/** All runs with one range of timeouts. Each is a row of terms that ends with a leader, or with none. */

import { discPart, HUE, INK, PEN, placedPart, SOFT, strokePart } from "../../../../view/static/art/pen.js";
import { CROSS } from "../../../../view/static/art/signs.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { horizontalDirection, verticalDirection } from "../../../../view/static/common/keyboard.js";
import { wrappingAt } from "../../../../view/static/common/numbers.js";
import { hueOf } from "../../../../view/static/common/theme.js";
import { AXIS_HEIGHT } from "./layout.js";
import { TimeAxis } from "./time_axis.js";

/** @typedef {[server: string, timeoutMs: number, votedFor: string, votedAtMs: number]} Vote */
/**
 * A run, as earlier/timeouts.py records it.
 * @typedef {object} Run
 * @property {number} longest_ms the longest election timeout
 * @property {number} seed
 * @property {string | null} leader
 * @property {number | null} led_ms when the leader was elected, or null if there was none in time
 * @property {number[]} terms_ms when each term began
 * @property {Vote[]} votes each server's first timeout, and its vote in term 1
 */

const LIMIT_MS = 2000;

/**
 * Say how a run ended.
 * @param {Run} run
 */
export function endingOf({ leader, led_ms, terms_ms }) {
  if (led_ms === null) return `no leader after ${terms_ms.length} terms`;
  return `${leader} wins term ${terms_ms.length} after ${Math.round(led_ms)} ms`;
}

/**
 * Sum up some runs. One without a leader counts as slower than all others.
 * @param {Run[]} runs
 */
export function summaryOf(runs) {
  const timesMs = runs.flatMap((run) => run.led_ms ?? []).sort((a, b) => a - b);
  const atFirstTry = runs.filter((run) => run.leader && run.terms_ms.length === 1).length;
  const headline = `${atFirstTry} of ${runs.length} runs elect a leader in term 1.`;
  const failures = runs.length - timesMs.length;
  if (failures > 0) {
    return { headline, reason: `After two seconds, ${failures} of ${runs.length} still had no leader.` };
  }
  const halfMs = Math.ceil(timesMs[Math.ceil(runs.length / 2) - 1]);
  const slowestMs = Math.ceil(timesMs[runs.length - 1]);
  return { headline, reason: `Half have a leader within ${halfMs} ms, and all within ${slowestMs} ms.` };
}

/**
 * Describe the runs as a group of radio buttons.
 * @param {Run[]} runs
 * @param {{chosen: Run, choose: (run: Run) => void}} choice
 * @param {import("./layout.js").ChartRoom} room
 */
export function runsPart(runs, { chosen, choose }, room) {
  const axis = new TimeAxis({ fromMs: 0, toMs: LIMIT_MS }, room);
  const bottom = room.height;
  const rowHeight = room.height / runs.length;
  const rowWidth = axis.right - axis.left + 22;
  /** @param {KeyboardEvent} event */
  const chooseNeighbour = (event) => {
    const direction = verticalDirection(event) || horizontalDirection(event);
    if (!direction) return;
    event.preventDefault();
    const chart = /** @type {Element} */ (event.currentTarget);
    choose(wrappingAt(runs, runs.indexOf(chosen) + direction));
    /** @type {SVGElement} */ (chart.querySelector("[aria-checked=true]")).focus();
  };
  const rows = runs.map((run, row) =>
    markup`
      <g class="pic-run" role="radio" aria-checked="${run === chosen}" tabindex=${run === chosen ? "0" : "-1"}
        aria-label="Run ${run.seed}: ${endingOf(run)}" transform="translate(0 ${(row + 0.5) * rowHeight})"
        click=${() => choose(run)}>
        <title>Run ${run.seed}: ${endingOf(run)}</title>
        <rect x=${axis.left - 5} y=${-rowHeight / 2} width=${rowWidth} height=${rowHeight} rx="5" />
        <g>${termsPart(run, axis)}</g>
        <g>${endPart(run, axis)}</g>
      </g>`
  );
  const labelY = (runs.indexOf(chosen) + 0.5) * rowHeight + 4;
  return markup`
    <svg class="rl-art" width=${room.width} height=${bottom + AXIS_HEIGHT} role="radiogroup" aria-label="Runs"
      keydown=${chooseNeighbour}>
      ${axis.describe(bottom)}
      <g aria-hidden="true">
        ${textPart({ x: axis.left - 9, y: labelY }, String(chosen.seed), { weight: BOLD, anchor: "end" })}
        ${failuresPart(runs, axis.right + 24, bottom / 2)}
      </g>
      <g>${rows}</g>
    </svg>`;
}

/**
 * Describe the wait for the first timeout, and then a dash for each term, in that term's colour.
 * @param {Run} run
 * @param {TimeAxis} axis
 */
function termsPart({ terms_ms, led_ms }, axis) {
  const starts = [0, ...terms_ms];
  return starts.map((startMs, term) => {
    const left = axis.x(startMs) + (term > 0 ? 2 : 0);
    const right = Math.max(left, axis.x(starts[term + 1] ?? led_ms ?? LIMIT_MS) - 2);
    return markup`<path data-hue=${hueOf(term)} d="M${left} 0H${right}" stroke=${HUE} stroke-width="2" />`;
  });
}

/**
 * @param {Run} run
 * @param {TimeAxis} axis
 */
function endPart({ terms_ms, led_ms }, axis) {
  if (led_ms === null) return placedPart({ x: axis.right + 9, y: 0, scale: 0.9 }, strokePart(CROSS, INK, 2));
  return markup`<g data-hue=${hueOf(terms_ms.length)}>${discPart({ x: axis.x(led_ms), y: 0 }, 4.2, HUE, PEN)}</g>`;
}

/**
 * Describe how many runs had no leader in time.
 * @param {Run[]} runs
 * @param {number} x
 * @param {number} y
 */
function failuresPart(runs, x, y) {
  const count = runs.filter((run) => run.led_ms === null).length;
  const colour = count ? INK : SOFT;
  return markup`
    ${textPart({ x, y: y - 8 }, String(count), { size: 26, weight: BOLD, colour })}
    ${textPart({ x, y: y + 9 }, "without", { colour })}
    ${textPart({ x, y: y + 24 }, "a leader", { colour })}`;
}
