/** One lane for each server, which shows its role along the branch on screen. */

import { SOFT } from "../art/pen.js";
import { textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { shortName } from "../common/short_names.js";

// Lengths in pixels
const LANE_HEIGHT = 15;
const NAME_WIDTH = 56;
const KEY_WIDTH = 110;

/**
 * The roles that are drawn like another one.
 * @type {Record<string, string>}
 */
const LOOKS = { precandidate: "candidate", primary: "leader", backup: "follower", copy: "follower" };

/**
 * Describe the lanes, with a line at the step on screen. A gap in a lane means that its server was down.
 * @param {Session} session
 * @param {number} width
 */
export function lanesPart({ tape, cursor }, width) {
  const { servers } = tape.frame(tape.tip);
  const ids = Object.keys(servers);
  const lastDepth = Math.max(1, tape.branch.length - 1);
  /** @param {number} depth */
  const x = (depth) => (NAME_WIDTH + (depth / lastDepth) * (width - NAME_WIDTH - KEY_WIDTH)).toFixed(1);
  /** @type {Record<string, string>} */
  const paths = { leader: "", candidate: "", follower: "" };
  for (const [row, id] of ids.entries()) {
    for (const { value: role, from, to } of stretchesOf(rolesAlongBranch(tape, id))) {
      if (role in paths) paths[role] += `M${x(from)} ${laneY(row)}H${x(to)}`;
    }
  }
  const lanes = Object.entries(paths).map(([role, path], row) =>
    markup`
      <path class="rl-lane rl-lane-${role}" d=${path} />
      <path class="rl-lane-key rl-lane-key-${role}" d="M${width - KEY_WIDTH + 16} ${laneY(row)}h18" />
      ${textPart({ x: width - KEY_WIDTH + 40, y: laneY(row) + 4 }, role, { colour: SOFT })}`
  );
  const names = ids.map((id, row) =>
    textPart({ x: 0, y: laneY(row) + 4 }, shortName(servers, id), { colour: SOFT, room: NAME_WIDTH - 6 })
  );
  const height = LANE_HEIGHT * Math.max(ids.length, lanes.length);
  return markup`
    <svg class="rl-lanes" role="img" aria-label="The role of each server over time" width=${width} height=${height}>
      ${lanes}${names}<path class="rl-lanes-head" d="M${x(tape.depth(cursor))} 0V${height}" />
    </svg>`;
}

/**
 * Divide a branch into stretches with the same value. Each ends where the next one begins.
 * @template T
 * @param {T[]} values by depth
 */
export function stretchesOf(values) {
  const starts = [...values.keys()].filter((depth) => depth === 0 || values[depth] !== values[depth - 1]);
  const end = Math.max(1, values.length - 1); // a branch with a single step still has a length
  return starts.map((from, index) => ({ value: values[from], from, to: starts[index + 1] ?? end }));
}

/** @param {number} row */
function laneY(row) {
  return (row + 0.5) * LANE_HEIGHT;
}

/**
 * Return a server's role at each depth, or "" while it is down. Roles are read from the steps' changes, without
 * computing every frame.
 * @param {Tape} tape
 * @param {string} serverId
 */
function rolesAlongBranch(tape, serverId) {
  const server = { role: "", crashed: true }; // a server that has not started yet counts as down
  return tape.branch.map((id) => {
    const { role = server.role, crashed = server.crashed } = tape.changedServers(id)[serverId] ?? {};
    Object.assign(server, { role, crashed });
    return crashed ? "" : LOOKS[role] ?? role;
  });
}
