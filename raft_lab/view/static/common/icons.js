/** Icons of 16 x 16 pixels in the colour of the surrounding text, and the shapes of messages. */

import { markup } from "./dom.js";

/**
 * The SVG path of each icon.
 * @type {Record<string, string>}
 */
const ICON_STROKES = {
  start: "M4 3v10M13 3.5 6.5 8l6.5 4.5z",
  back: "M10.5 3.5 4.5 8l6 4.5z",
  forward: "M5.5 3.5l6 4.5-6 4.5z",
  end: "M12 3v10M3 3.5 9.5 8 3 12.5z",
  play: "M4.5 2.8 13 8l-8.5 5.2z",
  pause: "M5 3v10M11 3v10",
  drop: "M4 4l8 8M12 4l-8 8",
  duplicate: "M3 3h7v7H3zM6 12.8h7V6",
  hold: "M5.5 4v8M10.5 4v8",
  release: "M5 3.5 12 8l-7 4.5z",
  more: "M5 6l3 3 3-3",
  clock: "M8 2a6 6 0 1 0 0 12 6 6 0 1 0 0 -12zM8 4.8V8l2.4 1.6",
  tree: "M2.5 8h4M6.5 8c2 0 1.5-4.5 4-4.5H13.5M6.5 8c2 0 1.5 4.5 4 4.5H13.5",
  copy: "M3 3h7v7H3zM6 12.8h7V6",
  left: "M9.5 4 5.5 8l4 4",
  right: "M6.5 4l4 4-4 4",
};

const FILLED_ICONS = new Set(["play", "start", "back", "forward", "end", "release"]);

/** A leader's crown, drawn around (0, 0). */
export const CROWN = "M-10 6 -11.5 -5 -5.5 -0.5 0 -7.5 5.5 -0.5 11.5 -5 10 6z";

/** The outlines of messages, drawn around (0, 0). */
const OUTLINES = {
  diamond: "M0 -10.5 10.5 0 0 10.5 -10.5 0z",
  sheet: "M-8 -10h10.5l5.5 5.5v14.5h-16z",
  circle: "M-8.5 0a8.5 8.5 0 1 0 17 0a8.5 8.5 0 1 0 -17 0z",
  square: "M-8 -8h16v16h-16z",
  hexagon: "M-5 -9h10l5 9 -5 9h-10l-5 -9z",
};

/** The signs inside the outlines. */
const SIGNS = {
  tick: "M-4 0.5 -1.2 3.2 4.2 -3",
  cross: "M-3.2 -3.2 3.2 3.2M3.2 -3.2 -3.2 3.2",
  lines: "M-4.5 -3h7M-4.5 1h9M-4.5 5h9",
  arrowUp: "M0 5V-5M-4 -1 0 -5 4 -1",
  questionMark: "M-2.8 -2.4a2.8 2.8 0 1 1 4 2.5Q0 0.8 0 2M0 4.6v0.6",
  pulse: "M-5.5 0h2.5l1.5 -4 2.5 7 1.5 -3h3",
};

/**
 * Each icon is described only once, so that `fill` sees at once that it has not changed.
 * @type {Record<string, Content[]>}
 */
const describedIcons = {};

/**
 * Describe an icon for `fill`.
 * @param {string} name
 */
export function iconPart(name) {
  const className = FILLED_ICONS.has(name) ? "rl-icon rl-icon-filled" : "rl-icon";
  describedIcons[name] ??= markup`
    <svg viewBox="0 0 16 16" class=${className} aria-hidden="true"><path d=${ICON_STROKES[name]} /></svg>`;
  return describedIcons[name];
}

/**
 * Return the outline of a message. Votes are diamonds like candidates, appends are squares like entries, and the
 * leader's other messages are hexagons like the leader.
 * @param {MessageLook} message
 */
export function messageOutline({ kind, heartbeat }) {
  if (kind.includes("Vote")) return OUTLINES.diamond;
  if (kind.includes("Snapshot")) return OUTLINES.sheet;
  if (heartbeat) return OUTLINES.circle;
  if (kind.includes("AppendEntries")) return OUTLINES.square;
  return OUTLINES.hexagon;
}

/**
 * Return the sign inside the outline of a message, or "" if it has none.
 * @param {MessageLook} message
 */
export function messageSign({ kind, reply, ok, heartbeat }) {
  if (reply) return ok ? SIGNS.tick : SIGNS.cross;
  if (kind === "InstallSnapshot") return SIGNS.lines;
  if (kind === "TimeoutNow") return SIGNS.arrowUp;
  if (kind === "ReadIndex") return SIGNS.questionMark;
  return heartbeat ? SIGNS.pulse : "";
}

/**
 * Describe the outline and the sign of a message, for a place inside a larger SVG.
 * @param {MessageLook} message
 */
export function messageShapePart(message) {
  return markup`
    <path class="rl-outline ${message.reply ? "rl-reply" : "rl-request"}" d=${messageOutline(message)} />
    <path class="rl-message-mark" d=${messageSign(message)} />`;
}

/**
 * Describe a small picture of a message, for lists and legends.
 * @param {MessageLook} message
 * @param {string} hue
 */
export function messagePart(message, hue) {
  return markup`
    <svg viewBox="-12 -12 24 24" class="rl-message-picture" data-hue=${hue} data-kind=${message.kind} aria-hidden="true">
      <path d=${messageOutline(message)} class=${message.reply ? "rl-reply" : "rl-request"} />
      <path d=${messageSign(message)} class="rl-message-mark" />
    </svg>`;
}
