/**
 * The scrubber: the branch on screen as a track with marks, and a thin lane per server that shows its role. All marks
 * of one kind are a single SVG path, so that long runs stay fast.
 */

import { fill, make, markup, setText } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { clockText } from "../common/words.js";
import { rolesLine } from "../run/cluster.js";
import { NO_STEP } from "../run/tape.js";

/**
 * The name of each mark, and its SVG path at a position on the track.
 * @type {Record<string, {name: string, shape: (x: number) => string}>}
 */
const TRACK_MARKS = {
  commit: { name: "commit", shape: (x) => `M${x} 21v5` },
  election: { name: "election starts", shape: (x) => `M${x} 2l4 4 -4 4 -4 -4z` },
  leader: { name: "leader elected", shape: (x) => `M${x - 5.5} 10v-7.5l3.2 3 2.3 -4 2.3 4 3.2 -3v7.5z` },
  crash: { name: "crash", shape: (x) => `M${x - 3.5} 2.5l7 7M${x + 3.5} 2.5l-7 7` },
  violation: { name: "an invariant is broken", shape: (x) => `M${x} 0l5.5 10h-11z` },
};

// Lengths in pixels
const MARGIN = 8;
const FIRST_LANE_Y = 31;
const LANE_HEIGHT = 4;
const MARK_SLOT = 2; // consecutive marks of one kind in the same slot are drawn only once
const ROOM_FOR_TERM = { withWord: 44, numberOnly: 12 };

/**
 * The pieces of SVG paths, by the name of the mark or role that they draw.
 * @typedef {Record<string, string[]>} PathsByName
 */

export class Scrubber {
  element = make("div", { class: "rl-scrubber" });
  width = 600;
  #tooltip = make("div", { class: "rl-track-tip", "aria-hidden": "true" });
  /**
   * The description of the track, which changes only with the branch.
   * @type {Content[]}
   */
  #track = [];
  /** Everything that this description depends on, as a text. */
  #cacheKey = "";

  /**
   * @param {Session} session
   * @param {Parts} parts
   */
  constructor(session, parts) {
    this.session = session;
    this.parts = parts;
    this.element.addEventListener("pointermove", (event) => this.#showTooltip(event));
  }

  update() {
    const { tape, cursor, step, frame } = this.session;
    const serversWithLanes = this.parts.showsAll ? Object.keys(tape.frame(tape.tip).servers) : [];
    const cacheKey = `${this.width} ${this.#lastDepth} ${tape.tip} ${tape.size} ${serversWithLanes}`;
    if (cacheKey !== this.#cacheKey) {
      this.#cacheKey = cacheKey;
      this.#track = this.#trackPart(serversWithLanes);
    }
    const depth = tape.depth(cursor);
    const height = FIRST_LANE_Y - 1 + LANE_HEIGHT * serversWithLanes.length;
    this.element.style.height = `${height}px`;
    fill(this.element)`
      <svg class="rl-track" aria-hidden="true" viewBox="0 0 ${this.width} ${height}">
        <g>${this.#track}</g>
        <path class="rl-track-head" transform="translate(${this.#x(depth).toFixed(1)} 0)"
          d="M0 0V${height}M-4.5 28h9l-4.5 -6z" />
      </svg>
      <input type="range" min="0" max=${this.#lastDepth} step="1" value=${depth} aria-label="Step on this branch"
        aria-valuetext="step ${cursor}, ${clockText(frame.time_us)}: ${step.sentence}"
        input=${(event) => this.#visitDepth(Number(event.target.value))} />
      ${this.#tooltip}`;
  }

  get #lastDepth() {
    return this.session.tape.branch.length - 1;
  }

  /** @param {number} depth */
  #visitDepth(depth) {
    this.session.visit(this.session.tape.branch[depth] ?? NO_STEP);
  }

  /** @param {number} depth */
  #x(depth) {
    return MARGIN + (depth / Math.max(1, this.#lastDepth)) * (this.width - 2 * MARGIN);
  }

  /** @param {string[]} serversWithLanes */
  #trackPart(serversWithLanes) {
    return markup`
      <g class="rl-track-bands">${this.#termBands()}</g>
      ${pathParts("rl-lane", this.#lanePaths(serversWithLanes))}
      <path class="rl-track-forks" d=${this.#forkPath()} />
      ${pathParts("rl-mark", this.#markPaths())}`;
  }

  /** Describe a coloured band for each value of the highest term. */
  #termBands() {
    return stretchesOf(highestTerms(this.session.tape)).map(({ value: term, from, to }) => {
      const x = this.#x(from);
      const width = Math.max(1, this.#x(to) - x);
      return markup`
        <rect x=${x} y="11.5" width=${width} height="9.5" class="rl-track-band" data-hue=${hueOf(term)} />
        <text x=${x + 4} y="19.4" class="rl-track-term">${termLabel(term, width)}</text>`;
    });
  }

  /**
   * Return the lines in the servers' lanes, by role.
   * @param {string[]} servers
   */
  #lanePaths(servers) {
    /** @type {PathsByName} */
    const paths = {};
    for (const [row, id] of servers.entries()) {
      const y = FIRST_LANE_Y + LANE_HEIGHT * row;
      for (const { value: role, from, to } of stretchesOf(rolesAlongBranch(this.session.tape, id))) {
        if (!role) continue;
        paths[role] ??= [];
        paths[role].push(`M${this.#x(from).toFixed(1)} ${y}H${this.#x(to).toFixed(1)}`);
      }
    }
    return paths;
  }

  /** Return an SVG path with a tick wherever another branch leaves this one. */
  #forkPath() {
    const { tape } = this.session;
    const stepsAfterForks = tape.branch.filter((id) => tape.siblings(id).length > 1);
    const forks = stepsAfterForks.map((id) => tape.step(id).parent);
    return forks.map((id) => `M${this.#x(tape.depth(id)).toFixed(1)} 21v6`).join("");
  }

  /** Return the shapes of the marks, by kind. */
  #markPaths() {
    const { tape } = this.session;
    /** @type {PathsByName} */
    const paths = {};
    let previous = { mark: "", slot: 0 };
    for (const [depth, id] of tape.branch.entries()) {
      const x = Math.round(this.#x(depth) * 10) / 10;
      const slot = Math.round(x / MARK_SLOT);
      for (const mark of tape.step(id).marks) {
        const wouldCoverPrevious = mark === previous.mark && slot === previous.slot;
        if (!TRACK_MARKS[mark] || wouldCoverPrevious) continue;
        previous = { mark, slot };
        paths[mark] ??= [];
        paths[mark].push(TRACK_MARKS[mark].shape(x));
      }
    }
    return paths;
  }

  /**
   * Say what happened at the step under the pointer.
   * @param {PointerEvent} event
   */
  #showTooltip(event) {
    const { tape } = this.session;
    const box = this.element.getBoundingClientRect();
    const x = event.clientX - box.left;
    const fraction = (x - MARGIN) / Math.max(1, box.width - 2 * MARGIN);
    const id = tape.branch[clamp(Math.round(fraction * this.#lastDepth), 0, this.#lastDepth)];
    if (id === undefined) return;
    setText(this.#tooltip, stepSummary(tape, id));
    const width = this.#tooltip.offsetWidth;
    const centred = Math.max(0, x - width / 2);
    this.#tooltip.style.left = `${Math.min(centred, box.width - width)}px`;
  }
}

/**
 * Describe one <path> for each name.
 * @param {string} className
 * @param {PathsByName} paths
 */
function pathParts(className, paths) {
  return Object.entries(paths).map(([name, pieces]) =>
    markup`<path class="${className} ${className}-${name}" d=${pieces.join("")} />`
  );
}

/**
 * Return the highest term at each depth. Frames are computed only for steps that begin a new term.
 * @param {Tape} tape
 */
function highestTerms(tape) {
  let highest = 0;
  return tape.branch.map((id, depth) => {
    if (depth === 0 || tape.step(id).marks.includes("term")) {
      highest = Math.max(0, ...Object.values(tape.frame(id).servers).map(({ term }) => term));
    }
    return highest;
  });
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
    Object.assign(server, tape.changedServers(id)[serverId]);
    if (server.crashed) return "";
    return server.role === "precandidate" ? "candidate" : server.role;
  });
}

/**
 * Divide a branch into stretches with the same value. Each ends where the next one begins.
 * @template T
 * @param {T[]} values by depth
 */
function stretchesOf(values) {
  const starts = [...values.keys()].filter((depth) => depth === 0 || values[depth] !== values[depth - 1]);
  const end = Math.max(1, values.length - 1); // a branch with a single step still fills the track
  return starts.map((from, index) => ({ value: values[from], from, to: starts[index + 1] ?? end }));
}

/**
 * Return as much of "term 3" as fits into a band.
 * @param {number} term
 * @param {number} width
 */
function termLabel(term, width) {
  if (width > ROOM_FOR_TERM.withWord) return `term ${term}`;
  return width > ROOM_FOR_TERM.numberOnly ? String(term) : "";
}

/**
 * Describe a step in one line: its number and marks, its explanation, and the roles after it.
 * @param {Tape} tape
 * @param {number} id
 */
function stepSummary(tape, id) {
  const { marks, sentence } = tape.step(id);
  const markNames = marks.map((mark) => TRACK_MARKS[mark]?.name).filter(Boolean);
  const heading = markNames.length ? `Step ${id} (${markNames.join(", ")})` : `Step ${id}`;
  const roles = rolesLine(tape.frame(id));
  return roles ? `${heading} · ${sentence} · ${roles}` : `${heading} · ${sentence}`;
}

/**
 * Return a picture of each mark, and what it means.
 * @returns {LegendItem[]}
 */
export function scrubberLegend() {
  /** @type {LegendItem[]} */
  const marks = Object.entries(TRACK_MARKS).map(([mark, { name, shape }]) => {
    const viewBox = mark === "commit" ? "0 15 16 16" : "0 -1 16 16"; // commits are drawn below the track
    const picture = markup`
      <svg viewBox=${viewBox} class="rl-legend-mark" aria-hidden="true">
        <path class="rl-mark rl-mark-${mark}" d=${shape(8)} />
      </svg>`;
    return [picture, name];
  });
  const lanes = markup`
    <svg viewBox="0 0 40 16" class="rl-legend-mark rl-legend-lanes" aria-hidden="true">
      <path class="rl-lane rl-lane-follower" d="M0 8H13" />
      <path class="rl-lane rl-lane-candidate" d="M14 8H26" />
      <path class="rl-lane rl-lane-leader" d="M27 8H40" />
    </svg>`;
  return [...marks, [lanes, "one lane per server: follower, candidate, leader; a gap means that it was down"]];
}
