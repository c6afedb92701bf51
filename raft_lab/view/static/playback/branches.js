/**
 * The tree of branches: a track for each, joined to the one that it left. Steps with the same depth are above each
 * other. Pointing at a step, or reaching it with the arrow keys, says what happened there.
 */

import { fill, make, markup } from "../common/dom.js";
import { consume, horizontalDirection } from "../common/keyboard.js";
import { clamp } from "../common/numbers.js";
import { shortened } from "../common/words.js";
import { pointerIn } from "../frame/zoom.js";
import { NO_STEP } from "../run/tape.js";
import { stepSummary } from "./scrubber.js";

// Lengths in pixels
const ROW_HEIGHT = 24;
const LEFT_MARGIN = 12;
const VERTICAL_MARGIN = 14;
const ROOM_FOR_NAMES = 170;
const CORNER_RADIUS = 6;
const PREVIEW_WIDTH = 330; // as in playback.css

const MAX_NAME_LENGTH = 20;

/**
 * A branch in the tree.
 * @typedef {object} Track
 * @property {number} tip its last step
 * @property {number} fork the step at which it left an older branch, or NO_STEP for the first branch
 * @property {number} row
 * @property {number[]} steps the steps that no older branch has, by depth
 */

export class Branches {
  element = make("div", { class: "rl-tree" });
  width = 600;
  /** @type {Track[]} */
  #tracks = [];
  #maxDepth = 1;
  /**
   * The descriptions of the tracks, which change only with the branches.
   * @type {Content[][]}
   */
  #trackParts = [];
  /** Everything that those descriptions depend on, as a text. */
  #cacheKey = "";
  /** The step under the pointer or with the focus. */
  #previewed = NO_STEP;

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  update() {
    const { tape, cursor } = this.session;
    this.#refreshTracks();
    const height = rowY(this.#tracks.length - 1) + VERTICAL_MARGIN;
    const head = this.#positionOf(cursor);
    const spot = this.#positionOf(this.#previewed);
    const hasPreview = tape.has(this.#previewed);
    const previewLeft = clamp(spot.x - PREVIEW_WIDTH / 2, 0, this.width - PREVIEW_WIDTH);
    fill(this.element)`
      <div class="rl-tree-scroll">
        <svg class="rl-tree-picture" role="group" aria-label="Branches" viewBox="0 0 ${this.width} ${height}"
          height=${height} pointerleave=${() => this.#preview(NO_STEP)}>
          <g>${this.#trackParts}</g>
          <circle r="5" class="rl-tree-spot" cx=${spot.x} cy=${spot.y} hidden=${!hasPreview} />
          <circle r="5.5" class="rl-tree-head" cx=${head.x} cy=${head.y} />
        </svg>
      </div>
      <div class="rl-tree-tip" role="status" hidden=${!hasPreview} style="left:${previewLeft}px">
        ${hasPreview && stepSummary(tape.step(this.#previewed), tape.frame(this.#previewed))}
      </div>`;
  }

  /** Describe the tracks again if the branches, their names or the width have changed. */
  #refreshTracks() {
    const { tape, names } = this.session;
    const cacheKey = `${this.width} ${tape.first} ${tape.size} ${tape.tip} ${JSON.stringify(names)}`;
    if (cacheKey === this.#cacheKey) return;
    this.#cacheKey = cacheKey;
    this.#tracks = tracksOf(tape);
    this.#maxDepth = Math.max(1, ...this.#tracks.map(({ tip }) => tape.depth(tip)));
    this.#trackParts = this.#tracks.map((track) => this.#trackPart(track));
  }

  /**
   * @param {number} stepId
   * @returns {Point}
   */
  #positionOf(stepId) {
    const row = this.#tracks.find(({ steps }) => steps.includes(stepId))?.row ?? 0;
    return { x: this.#x(this.session.tape.depth(stepId)), y: rowY(row) };
  }

  /** @param {number} depth */
  #x(depth) {
    return LEFT_MARGIN + (depth / this.#maxDepth) * (this.width - LEFT_MARGIN - ROOM_FOR_NAMES);
  }

  /** @param {Track} track */
  #trackPart(track) {
    const { session } = this;
    const { tape } = session;
    const { tip, fork, row, steps } = track;
    const end = { x: this.#x(tape.depth(tip)), y: rowY(row) };
    const start = fork === NO_STEP ? { x: this.#x(0), y: end.y } : this.#positionOf(fork);
    const isOnScreen = tape.tip === tip;
    const isBroken = steps.some((id) => tape.step(id).marks.includes("violation"));
    const name = branchName(session, tip);

    const facts = [name, `up to step ${tip}`];
    if (fork !== NO_STEP) facts.push(`branched off at step ${fork}`);
    if (isBroken) facts.push("breaks an invariant");
    return markup`
      <g class="rl-track-of" tabindex="0" role="button" data-on=${isOnScreen} data-broken=${isBroken}
        aria-current=${isOnScreen} aria-label="${facts.join(", ")}: ${tape.step(tip).sentence}"
        focus=${() => this.#preview(tip)} blur=${() => this.#preview(NO_STEP)}
        pointermove=${(event) => this.#preview(this.#stepUnderPointer(track, event))}
        click=${(event) => session.visit(this.#stepUnderPointer(track, event))}
        keydown=${(event) => this.#onKey(event, tip)}>
        <path class="rl-tree-line" d=${trackLine(start, end)} />
        <circle class="rl-tree-dot" r="3.5" cx=${end.x} cy=${end.y} />
        <text class="rl-tree-name" x=${end.x + 9} y=${end.y + 4}>
          ${isBroken && "✗ "}${shortened(name, MAX_NAME_LENGTH)}
        </text>
        <path class="rl-tree-hit" d="M${start.x} ${end.y}H${this.width}" />
      </g>`;
  }

  /**
   * @param {Track} track
   * @param {any} event a pointer event on that track
   */
  #stepUnderPointer({ steps, tip }, event) {
    const { tape } = this.session;
    const x = pointerIn(event.currentTarget.ownerSVGElement, event).x;
    return steps.find((id) => this.#x(tape.depth(id) + 0.5) >= x) ?? tip; // a step reaches halfway to the next one
  }

  /**
   * Move along a branch or to another one with the arrow keys, and go to a step with Enter.
   * @param {any} event
   * @param {number} tip
   */
  #onKey(event, tip) {
    const { tape } = this.session;
    const direction = horizontalDirection(event);
    if (direction) {
      const neighbour = tape.path(tip)[tape.depth(this.#previewed) + direction];
      this.#preview(neighbour ?? this.#previewed);
    } else if (event.key === "Enter") {
      this.session.visit(this.#previewed);
    } else if (event.key === "ArrowDown") {
      event.currentTarget.nextElementSibling?.focus();
    } else if (event.key === "ArrowUp") {
      event.currentTarget.previousElementSibling?.focus();
    } else {
      return;
    }
    consume(event);
  }

  /**
   * Describe a step above the tree. NO_STEP hides the description.
   * @param {number} stepId
   */
  #preview(stepId) {
    if (stepId === this.#previewed) return;
    this.#previewed = stepId;
    this.update();
  }
}

/**
 * Return a branch's name: the name that the user gave to its latest named step, or else the action with which the
 * branch begins.
 * @param {Session} session
 * @param {number} tip
 */
export function branchName({ tape, names }, tip) {
  for (let id = tip; id !== NO_STEP; id = tape.step(id).parent) {
    if (names[id]) return names[id];
    const beginsBranch = tape.siblings(id)[0] !== id; // the oldest child continues the older branch
    if (beginsBranch) return actionName(tape.step(id));
  }
  return "first run";
}

/** @param {Step} step */
function actionName({ code, timed }) {
  if (timed || !code) return "as scheduled";
  return code.replace(/^cluster\./, "");
}

/**
 * Return all branches, the oldest first. Each begins where it left an older one.
 * @param {Tape} tape
 * @returns {Track[]}
 */
function tracksOf(tape) {
  const onOlderTracks = new Set();
  return tape.tips().map((tip, row) => {
    const steps = tape.path(tip).filter((id) => !onOlderTracks.has(id));
    for (const id of steps) onOlderTracks.add(id);
    return { tip, fork: tape.step(steps[0]).parent, row, steps };
  });
}

/** @param {number} row */
function rowY(row) {
  return VERTICAL_MARGIN + row * ROW_HEIGHT;
}

/**
 * Return the SVG path of a track. If it starts in another row, it goes down and around a corner first.
 * @param {Point} start
 * @param {Point} end
 */
function trackLine(start, end) {
  if (start.y === end.y) return `M${start.x} ${start.y}H${end.x}`;
  const r = CORNER_RADIUS;
  return `M${start.x} ${start.y}V${end.y - r}q0 ${r} ${r} ${r}H${end.x}`;
}
