/** A small picture of the cluster at a step, for the preview in the tree of branches. */

import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { clockText } from "../common/words.js";
import { rolesLine } from "../run/cluster.js";

// Lengths in pixels
const SIZE = 132;
const RING_RADIUS = 46;
const SERVER_RADIUS = 13;

/**
 * Describe each server's role and term at a step, with the step's explanation.
 * @param {Tape} tape
 * @param {number} stepId
 */
export function miniaturePart(tape, stepId) {
  const frame = tape.frame(stepId);
  const ids = Object.keys(frame.servers);
  const positions = new Map(ids.map((id, index) => [id, positionOnRing(index, ids.length)]));
  const cutLines = Object.keys(frame.cuts).map((link) => {
    const [src, dst] = link.split(">");
    return `M${positions.get(src)}L${positions.get(dst)}`;
  });
  const servers = ids.map((id) => serverPart(id, frame.servers[id], positions.get(id)));
  return markup`
    <div class="rl-miniature">
      <svg viewBox="0 0 ${SIZE} ${SIZE}" width=${SIZE} height=${SIZE} class="rl-mini" aria-hidden="true">
        <path d=${cutLines.join("")} class="rl-mini-cut" />${servers}
      </svg>
      <div>
        <strong>Step ${stepId} · ${clockText(frame.time_us)}</strong>
        <p>${tape.step(stepId).sentence}</p>
        <p class="rl-quiet">${rolesLine(frame)}</p>
      </div>
    </div>`;
}

/**
 * Return a server's position as "x y". The first is at the top, and the others follow clockwise.
 * @param {number} index
 * @param {number} count
 */
function positionOnRing(index, count) {
  const angle = (2 * Math.PI * index) / count - Math.PI / 2;
  const x = SIZE / 2 + RING_RADIUS * Math.cos(angle);
  const y = SIZE / 2 + RING_RADIUS * Math.sin(angle);
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

/**
 * @param {string} id
 * @param {Server} server
 * @param {string | undefined} position
 */
function serverPart(id, { term, crashed, role }, position) {
  return markup`
    <g class="rl-mini-node" transform="translate(${position})"
      data-hue=${hueOf(term)} data-crashed="${crashed}" data-role=${role}>
      <circle class="rl-mini-shape" r=${SERVER_RADIUS} />
      <text y="1" class="rl-mini-name">${id}</text>
      <text y="10" class="rl-mini-term">t${term}</text>
    </g>`;
}
