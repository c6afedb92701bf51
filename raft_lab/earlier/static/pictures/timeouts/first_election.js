/** Term 1 of one run, close up: when each stopwatch runs out, and whether a request for its vote arrives earlier. */

import { STOPWATCH_PART } from "../../../../view/static/art/hats.js";
import { discPart, HUE, INK, PEN, placedPart, shapePart, SOFT, strokePart } from "../../../../view/static/art/pen.js";
import { CROWN, ORIGIN } from "../../../../view/static/art/signs.js";
import { BOLD, textPart } from "../../../../view/static/art/text.js";
import { markup } from "../../../../view/static/common/dom.js";
import { AXIS_HEIGHT } from "./layout.js";
import { TimeAxis } from "./time_axis.js";

/** @typedef {import("./timeout_runs.js").Run} Run */
/** @typedef {import("./timeout_runs.js").Vote} Vote */

/** The axis goes on after the longest timeout, so that the narrowest ranges look narrow. */
const EXTRA_MS = 10;
/** The axis begins before the shortest timeout, by this fraction of the rest. */
const LEAD_IN = 0.1;

/** What the marks in the lanes mean. */
export const LEGEND_PART = markup`
  ${keyPart(stopwatchPart(true), "runs out: a candidate")}
  ${keyPart(discPart(ORIGIN, 4.5, HUE, PEN), "a request arrives first")}
  ${keyPart(stopwatchPart(false), "would have run out")}`;

/**
 * @param {Content[]} mark
 * @param {string} words
 */
function keyPart(mark, words) {
  return markup`
    <span class="pic-key">
      <svg class="rl-art" width="18" height="18" viewBox="-9 -10 18 18" data-hue="0" aria-hidden="true">${mark}</svg>
      ${words}
    </span>`;
}

/** @param {boolean} hasRunOut */
function stopwatchPart(hasRunOut) {
  return markup`<g class="pic-stopwatch" data-ran-out=${hasRunOut}>${STOPWATCH_PART}</g>`;
}

/**
 * Describe one lane for each server.
 * @param {Run} run
 * @param {number} shortestMs the shortest election timeout
 * @param {import("./layout.js").ChartRoom} room
 */
export function firstElectionPart(run, shortestMs, room) {
  const toMs = run.longest_ms + EXTRA_MS;
  const axis = new TimeAxis({ fromMs: Math.max(0, shortestMs - LEAD_IN * (toMs - shortestMs)), toMs }, room);
  const bottom = room.height;
  const middles = run.votes.map((_, lane) => (lane + 0.5) * room.height / run.votes.length);
  const rangeWidth = Math.max(1.5, axis.x(run.longest_ms) - axis.x(shortestMs));
  const lanes = run.votes.map((vote, lane) => placedPart({ x: 0, y: middles[lane] }, lanePart(vote, run, axis)));
  const spoken = run.votes.map((vote) => `${vote[0]}: timeout ${vote[1]} ms, ${outcomeOf(vote, run)}.`).join(" ");
  return markup`
    <svg class="rl-art pic-first-election" width=${room.width} height=${bottom + AXIS_HEIGHT} data-hue="0" role="img"
      aria-label=${spoken}>
      <rect x=${axis.x(shortestMs)} width=${rangeWidth} height=${bottom} fill="var(--rl-floor)" />
      ${axis.describe(bottom)}
      <g>${run.votes.map((_, lane) => requestPart(lane, middles, run, axis))}</g>
      <g>${lanes}</g>
    </svg>`;
}

/**
 * Say what a server did in term 1.
 * @param {Vote} vote
 * @param {Run} run
 */
function outcomeOf([server, , votedFor], run) {
  if (votedFor !== server) return `voted for ${votedFor}`;
  const votes = run.votes.filter(([, , candidate]) => candidate === server).length;
  return votes === 1 ? "1 vote" : `${votes} votes`;
}

/**
 * Describe a server's lane around y = 0. Its stopwatch is faint if a request reset it before it ran out.
 * @param {Vote} vote
 * @param {Run} run
 * @param {TimeAxis} axis
 */
function lanePart(vote, run, axis) {
  const [server, timeoutMs, votedFor, votedAtMs] = vote;
  const isCandidate = votedFor === server;
  const hasWon = run.terms_ms.length === 1 && run.leader === server;
  const votedX = axis.x(votedAtMs);
  const outcomeStyle = { weight: isCandidate ? BOLD : 400, colour: isCandidate ? INK : SOFT, room: 84 };
  return markup`
    ${textPart({ x: axis.left - 8, y: 4.5 }, server, { size: 13, weight: BOLD, anchor: "end" })}
    ${strokePart(`M${axis.left} 0H${votedX}`, "var(--rl-wire)", 2.5)}
    <path d="M${votedX} 0H${axis.x(timeoutMs)}" stroke=${SOFT} stroke-width="1.5" stroke-dasharray="1 5" />
    ${placedPart({ x: axis.x(timeoutMs), y: 0, scale: 1.15 }, stopwatchPart(isCandidate))}
    <g>${!isCandidate && discPart({ x: votedX, y: 0 }, 4.5, HUE, PEN)}</g>
    ${textPart({ x: axis.right + 10, y: 4.5 }, outcomeOf(vote, run), outcomeStyle)}
    <g>${hasWon && placedPart({ x: axis.right + 78, y: 0, scale: 0.8 }, shapePart(CROWN, INK, "none"))}</g>`;
}

/**
 * Describe the way of the request that won a server's vote, unless it voted for itself.
 * @param {number} lane
 * @param {number[]} middles the y of each lane
 * @param {Run} run
 * @param {TimeAxis} axis
 */
function requestPart(lane, middles, { votes }, axis) {
  const [server, , votedFor, votedAtMs] = votes[lane];
  if (votedFor === server) return null;
  const candidateLane = votes.findIndex(([name]) => name === votedFor);
  const [, sentAtMs] = votes[candidateLane];
  return strokePart(`M${axis.x(sentAtMs)} ${middles[candidateLane]}L${axis.x(votedAtMs)} ${middles[lane]}`, HUE, 2);
}
