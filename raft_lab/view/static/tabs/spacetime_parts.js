/**
 * The parts of the space-time diagram: spots for events at servers, arrows for messages, and bars for client requests.
 */

import { markup } from "../common/dom.js";
import { clamp, degrees, translation } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { CROWN } from "../art/signs.js";
import { tokenPart } from "../art/tokens.js";
import { NOT_YET } from "./causality.js";

// Lengths in pixels
export const STEP_WIDTH = 27;
export const AXIS_HEIGHT = 18;
export const BAR_ROW_HEIGHT = 19;
const LETTER_WIDTH = 7.2;
const GAP_AT_ARROWHEAD = 4;

/** How much of the way to its receiver's lane an arrow covers if its message has not arrived. */
const UNFINISHED_FRACTION = 0.62;
/** Where the symbol of a message is on its arrow. */
const SYMBOL_FRACTION = 0.42;
const TOKEN_SCALE = 0.56;

/**
 * The shapes of events at servers, by verb.
 * @type {Record<string, string>}
 */
const SPOT_SHAPES = {
  deliver: "M-3.4 0a3.4 3.4 0 1 0 6.8 0a3.4 3.4 0 1 0 -6.8 0z",
  timeout: "M0 -6.5 6.5 0 0 6.5 -6.5 0z",
  crash: "M-5 -5 5 5M5 -5 -5 5",
  restart: "M-5 0a5 5 0 1 0 10 0a5 5 0 1 0 -10 0zM-5 0h10",
  propose: "M-4 -4h8v8h-8z",
  read: "M-4 -4h8v8h-8z",
};
const SMALL_RING = "M-2.8 0a2.8 2.8 0 1 0 5.6 0a2.8 2.8 0 1 0 -5.6 0z"; // for all other events
const ARROWHEAD = "M-8 -3.6 0 0 -8 3.6z";
const CROSS = "M-4.5 -4.5 4.5 4.5M4.5 -4.5 -4.5 4.5";
const DIAMOND = "M0 -5.5 4.5 0 0 5.5 -4.5 0z";

// Events

/**
 * Describe a step: as a spot on its server's lane or, if it concerns the whole cluster, as a line across all lanes.
 * @param {DiagramEvent} event
 * @param {DiagramLayout} layout
 * @param {Tape} tape
 */
export function spotPart(event, layout, tape) {
  const { id, depth, server, verb, marks } = event;
  const laneY = layout.lanes.get(server);
  const top = AXIS_HEIGHT - 4;
  const figure = figureOf(event, layout);
  const isBroken = marks.includes("violation");
  const isDimmed = layout.highlighted !== null && !layout.highlighted.has(depth);
  const classes = ["rl-st-spot", isDimmed && "rl-st-dim", depth > layout.cursorDepth && "rl-st-later"];
  return markup`
    <g class=${classes} transform="translate(${layout.x(depth).toFixed(1)} ${laneY ?? top})"
      data-verb=${verb} data-about=${server || null} data-depth=${depth}>
      <title>Step ${id}: ${tape.step(id).sentence}</title>
      <path class="rl-st-rule" d=${figure === "line" && `M0 0V${layout.bottom - AXIS_HEIGHT + 4}`} />
      <path class="rl-st-dot" d=${figure === "spot" && (SPOT_SHAPES[verb] ?? SMALL_RING)} />
      <path class="rl-st-crown" d=${marks.includes("leader") && CROWN} transform="translate(0 -14) scale(0.55)" />
      <text class=${["rl-st-tick", isBroken && "rl-st-broken"]} y="19">
        ${isBroken ? "✗ broken" : commitLabel(event, tape.frame(id))}
      </text>
    </g>`;
}

/**
 * Choose how a step is drawn.
 * @param {DiagramEvent} event
 * @param {DiagramLayout} layout
 * @returns {"spot" | "line" | "nothing"}
 */
function figureOf({ server, verb }, { lanes }) {
  if (verb === "drop") return "nothing"; // the cross at the end of its arrow already shows it
  if (lanes.has(server)) return "spot";
  return verb === "start" ? "nothing" : "line";
}

/**
 * Return "✓ 3" if a step raised a commit index to 3, and "" if it raised none.
 * @param {DiagramEvent} event
 * @param {Frame} frame the state after it
 */
function commitLabel({ committers }, frame) {
  if (!committers.length) return "";
  return `✓ ${Math.max(...committers.map((id) => frame.servers[id].commit_index))}`;
}

// Messages

/**
 * @param {Arrow} arrow
 * @param {DiagramLayout} layout
 */
export function arrowPart(arrow, layout) {
  const geometry = arrowGeometry(arrow, layout);
  if (!geometry) return null;
  const { start, end, symbol, angle } = geometry;
  const { id, message, isLost } = arrow;
  return markup`
    <g class=${arrowClasses(arrow, layout)} data-arrow=${id} data-about=${id} data-hue=${hueOf(message.term)}
      data-kind=${message.kind}>
      <title>${arrowTitle(arrow)}</title>
      <path class="rl-st-line" d="M${start.x.toFixed(1)} ${start.y}L${end.x.toFixed(1)} ${end.y.toFixed(1)}" />
      <path class="rl-st-head" d=${isLost ? CROSS : ARROWHEAD}
        transform="${translation(end)} rotate(${angle.toFixed(1)})" />
      <g transform="${translation(symbol)} scale(${TOKEN_SCALE})">${wordlessTokenPart(message)}</g>
      <text class="rl-st-label" x=${(symbol.x + 11).toFixed(1)} y=${(symbol.y + 4).toFixed(1)}>${message.label}</text>
    </g>`;
}

/**
 * Describe a message's token without the verb of its command, which would be too small to read.
 * @param {Message} message
 */
function wordlessTokenPart(message) {
  return tokenPart(message.cargo?.main.customer ? message : { ...message, cargo: undefined });
}

/**
 * Return where an arrow starts and ends, where its symbol is, and how its head is turned. Return undefined if a server
 * has no lane.
 * @param {Arrow} arrow
 * @param {DiagramLayout} layout
 */
function arrowGeometry(arrow, layout) {
  const senderY = layout.lanes.get(arrow.message.src);
  const receiverY = layout.lanes.get(arrow.message.dst);
  if (senderY === undefined || receiverY === undefined) return undefined;

  const hasArrived = arrow.to !== NOT_YET && !arrow.isLost;
  const start = { x: layout.x(arrow.from), y: senderY };
  const dx = endX(arrow, layout) - start.x;
  const dy = (receiverY - senderY) * (hasArrived ? 1 : UNFINISHED_FRACTION);
  /** @param {number} fraction */
  const pointAt = (fraction) => ({ x: start.x + dx * fraction, y: start.y + dy * fraction });

  const length = Math.hypot(dx, dy) || 1;
  const gap = hasArrived ? GAP_AT_ARROWHEAD : 0;
  const angle = arrow.isLost ? 0 : degrees(Math.atan2(dy, dx));
  return { start, end: pointAt(1 - gap / length), symbol: pointAt(SYMBOL_FRACTION), angle };
}

/**
 * Return the x at which an arrow or a bar ends. If it has no end yet, it reaches a little beyond the last step.
 * @param {Arrow | Operation} span
 * @param {DiagramLayout} layout
 */
function endX({ to }, layout) {
  return to === NOT_YET ? layout.x(layout.lastDepth) + STEP_WIDTH * 0.8 : layout.x(to);
}

/**
 * Return the classes of an arrow. If some steps are highlighted, the arrows that are not in focus are dimmed.
 * @param {Arrow} arrow
 * @param {DiagramLayout} layout
 */
function arrowClasses(arrow, layout) {
  const { from, to, isLost } = arrow;
  const { cursorDepth, highlighted } = layout;
  const isInFlight = to === NOT_YET;
  const showsLabel = isInFocus(arrow, layout);
  const isDimmed = highlighted !== null && !showsLabel;
  return [
    "rl-st-arrow",
    isDimmed && "rl-st-dim",
    from > cursorDepth && "rl-st-later",
    (isInFlight || to > cursorDepth) && "rl-st-flying",
    isLost && "rl-st-lost",
    showsLabel && "rl-st-speaks",
  ];
}

/**
 * Does an arrow run between highlighted steps or, if all steps look the same, start or end at the step on screen?
 * @param {Arrow} arrow
 * @param {DiagramLayout} layout
 */
function isInFocus({ from, to }, { cursorDepth, highlighted }) {
  if (highlighted === null) return from === cursorDepth || to === cursorDepth;
  if (to === NOT_YET) return highlighted.has(from);
  return highlighted.has(from) && highlighted.has(to);
}

/** @param {Arrow} arrow */
function arrowTitle({ message, to, isLost }) {
  const title = `${message.src} → ${message.dst}: ${message.text}`;
  if (isLost) return `${title} (lost)`;
  return to === NOT_YET ? `${title} (in flight)` : title;
}

// Client requests

/**
 * Describe a client's request as a bar from the request to its answer, with a diamond where it takes effect.
 * @param {Operation} operation
 * @param {DiagramLayout} layout
 */
export function barPart(operation, layout) {
  const { from, to, effectAt, outcome, row } = operation;
  const x = layout.x(from);
  const y = AXIS_HEIGHT + row * BAR_ROW_HEIGHT + 2;
  const width = Math.max(9, endX(operation, layout) - x);
  const indent = clamp(layout.scrollLeft - x, 0, width - 40); // keeps the text visible while the diagram scrolls
  const hasEffect = effectAt !== NOT_YET;
  const diamondX = layout.x(hasEffect ? effectAt : 0); // without an effect, the diamond has no shape and is not seen
  const classes = [
    "rl-st-bar",
    to === NOT_YET && "rl-st-open",
    (outcome === "rejected" || outcome === "lost") && "rl-st-failed",
    from > layout.cursorDepth && "rl-st-later",
  ];
  return markup`
    <g class=${classes}>
      <title>${barTitle(operation)}</title>
      <rect height="16" rx="5" x=${x.toFixed(1)} y=${y} width=${width.toFixed(1)} />
      <text x=${(x + indent + 5).toFixed(1)} y=${y + 12.3}>${barText(operation, width - indent - 8)}</text>
      <path class="rl-st-point" d=${hasEffect && DIAMOND}
        transform="translate(${diamondX.toFixed(1)} ${y + 8})" />
    </g>`;
}

/** @param {Operation} operation */
function barTitle({ words, server, outcome, index, effectAt }) {
  let title = `${words} at ${server}: ${outcome || "no answer yet"}`;
  if (index) title += `, entry ${index}`;
  if (effectAt !== NOT_YET) title += "; ◆ where it takes effect";
  return title;
}

/**
 * Return as much of a request as fits into its bar.
 * @param {Operation} operation
 * @param {number} width
 */
function barText({ words, outcome }, width) {
  if (outcome === "rejected") return "✗";
  const maxLength = Math.floor(width / LETTER_WIDTH);
  return words.length > maxLength ? words.slice(0, Math.max(0, maxLength - 1)) : words;
}
