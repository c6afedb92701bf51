/**
 * A handle that chooses among runs, and the switch of a rule. The reader first looks for the harm, and then turns the
 * rule on. Each position that was tried leaves a sign on the rail. A picture that uses this imports handle.css.
 */

import {
  ACCENT,
  ALARM,
  CARD,
  discPart,
  INK,
  PAPER,
  placedPart,
  shapePart,
  SOFT,
  strokePart,
} from "../../../view/static/art/pen.js";
import { ORIGIN } from "../../../view/static/art/signs.js";
import { markup } from "../../../view/static/common/dom.js";
import { recall, remember } from "../../../view/static/common/memory.js";
import { showStrip } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";
import { drawnSliderPart } from "./drawn_slider.js";

/**
 * @typedef {"harm" | "calm" | "stuck" | "saved"} Tone
 * @typedef {{handle: string, ending: {tone: Tone, headline: string, reason: string}}} Outcome
 * @typedef {{left: number, right: number, y: number}} Rail the places of the first and the last position
 */

/**
 * As `Scene` in course/pictures/lanes/scene.py. With only one side, there is no switch.
 * @template {Outcome} Run
 * @typedef {object} Challenge
 * @property {string} title
 * @property {{label: string, task: string, runs: Run[]}[]} sides
 * @property {number} start
 * @property {string} invitation
 * @property {Tone} goal
 */

export const KNOB_RADIUS = 17;
const TOUCH_SIZE = 44;

/** The signs differ in shape, so that they need no colour. */
const SIGNS = {
  harm: strokePart("M-3.6 -3.6 3.6 3.6M3.6 -3.6 -3.6 3.6", "var(--rl-alarm-ink)", 3.2),
  saved: strokePart("M-4.4 .4 -1.3 3.8 4.4 -3.8", ACCENT, 3),
  stuck: shapePart("M-3.5 -3.5h7v7h-7z", INK, "none"),
  calm: discPart(ORIGIN, 3.2, CARD, SOFT),
};

/** @template {Outcome} Run */
export class Handle {
  /**
   * @param {Challenge<Run>} challenge
   * @param {Model} model
   * @param {() => void} onChange
   */
  constructor(challenge, model, onChange) {
    this.challenge = challenge;
    this.model = model;
    this.onChange = onChange;
    const saved = recall(model, "handle");
    const isUsable = challenge.sides[saved?.side]?.runs[saved.position];
    /** @type {{side: number, position: number, tried: number[][]}} */
    this.place = isUsable ? saved : this.#start;
  }

  get #start() {
    const { start, sides } = this.challenge;
    return { side: 0, position: start, tried: sides.map((_, side) => side ? [] : [start]) };
  }

  get runs() {
    return this.challenge.sides[this.place.side].runs;
  }

  get run() {
    return this.runs[this.place.position];
  }

  /** The position in the middle of those that reach the goal without the rule. */
  get answer() {
    const wins = [...this.challenge.sides[0].runs.keys()].filter((position) => this.#isWin(position));
    return wins[Math.floor((wins.length - 1) / 2)];
  }

  /** A presenter's remote shows the start, the harm, and then the same position with the rule. */
  get remote() {
    const { start, sides } = this.challenge;
    const forward = () => {
      const { side, position } = this.place;
      if (side === 0 && !this.#isWin(position)) return this.moveTo(this.answer);
      return side + 1 < sides.length && this.moveTo(position, side + 1);
    };
    const back = () => {
      const { side, position } = this.place;
      return side > 0 ? this.moveTo(position, side - 1) : position !== start && this.moveTo(start);
    };
    return { forward, back };
  }

  /** @param {number} position */
  #isWin(position) {
    return this.challenge.sides[0].runs[position]?.ending.tone === this.challenge.goal;
  }

  /**
   * @param {number} position
   * @param {number} [side]
   * @param {Iterable<number>} [passed] further positions that count as tried
   */
  moveTo(position, side = this.place.side, passed = []) {
    this.#goTo(this.#placeAt(position, side, passed));
    return true;
  }

  /**
   * @param {number} position
   * @param {number} side
   * @param {Iterable<number>} passed
   */
  #placeAt(position, side, passed = []) {
    const tried = this.place.tried.with(side, [...new Set([...this.place.tried[side], ...passed, position])]);
    return { side, position, tried };
  }

  /** @param {Handle<Run>["place"]} place */
  #goTo(place) {
    this.place = place;
    this.#remember();
    this.onChange();
  }

  #remember() {
    const isSolved = this.#hasWon || Boolean(recall(this.model, "is_solved"));
    remember(this.model, { handle: this.place, is_solved: isSolved });
  }

  get #hasWon() {
    return this.place.tried[0].some((position) => this.#isWin(position));
  }

  /**
   * Show the task, the switch, the caption and the ways.
   * @param {import("../../../view/static/frame/frame.js").WidgetFrame} frame
   * @param {() => unknown} [back] returns to what came before the handle
   */
  showIn(frame, back) {
    const { title, sides, invitation } = this.challenge;
    const { side, position, tried } = this.place;
    const hasSwitch = tried[1]?.length > 0;
    const turnOn = () => this.moveTo(this.#isWin(position) ? position : this.answer, 1);
    const hadFocus = frame.strip.matches(":focus-within");
    showStrip(frame, {
      tag: title,
      words: sides[side].task,
      controls: hasSwitch && this.#switchPart(),
      main: this.#hasWon && !hasSwitch && sides.length > 1 && { label: invitation, press: turnOn },
    });
    // The main button has gone, and the handle is what the reader needs next.
    if (hadFocus && !frame.strip.matches(":focus-within")) {
      frame.picture.querySelector("input")?.focus({ preventScroll: true });
    }
    showWays(frame, {
      back,
      more: [
        { label: "Show the answer", press: () => this.moveTo(this.answer, 0) },
        { label: "Try every position", press: () => this.moveTo(position, side, this.runs.keys()) },
        { label: "Start again", press: () => this.#goTo(this.#start) },
      ],
    });
    const { tone, headline, reason } = this.run.ending;
    frame.caption.show({ headline, reason });
    frame.showDisaster(tone === "harm");
  }

  #switchPart() {
    const buttons = this.challenge.sides.map(({ label }, side) => {
      const choose = () => this.moveTo(this.place.position, side);
      return markup`<button aria-pressed=${String(side === this.place.side)} click=${choose}>${label}</button>`;
    });
    return markup`<div class="pic-switch" role="group" aria-label="The rule">${buttons}</div>`;
  }

  /**
   * Describe the rail, its signs and the knob, inside an SVG.
   * @param {Rail} rail
   */
  railPart({ left, right, y }) {
    const { runs, place } = this;
    const step = (right - left) / (runs.length - 1);
    const signs = place.tried[place.side].filter((position) => position in runs).map((position) => {
      const { tone } = runs[position].ending;
      const sign = placedPart({ x: left + position * step, y, scale: Math.min(1, step / 11) }, SIGNS[tone]);
      return markup`<g class="pic-tried" data-tone=${tone}>${sign}</g>`;
    });
    const ring = this.run.ending.tone === "harm" ? ALARM : PAPER;
    return markup`
      ${strokePart(`M${left} ${y}H${right}`, "var(--rl-lip)", 18)}
      ${strokePart(`M${left} ${y}H${right}`, "var(--rl-floor)", 15)}
      <g>${signs}</g>
      <g class="pic-handle" transform="translate(${left + place.position * step} ${y})">
        <circle r=${KNOB_RADIUS} fill=${ACCENT} stroke=${ring} stroke-width="3" />
        ${strokePart("M-4 -5 -9 0 -4 5M4 -5 9 0 4 5", PAPER, 2.4)}
      </g>`;
  }

  /**
   * Describe the real slider, which lies on the rail. It belongs beside the SVG, in an element "pic-dragged".
   * @param {Rail} rail
   */
  sliderPart({ left, right, y }) {
    const { runs, run, place, challenge } = this;
    const slider = drawnSliderPart({
      label: challenge.sides[place.side].task.replaceAll("*", ""),
      track: { x: left, y: y - TOUCH_SIZE / 2, width: right - left, height: TOUCH_SIZE },
      handleWidth: TOUCH_SIZE,
      max: runs.length - 1,
      value: place.position,
      valueText: `${run.handle}, position ${place.position + 1} of ${runs.length}`,
      onDrag: (position) => {
        this.place = this.#placeAt(position, this.place.side);
        this.onChange();
      },
    });
    // Remembering sends a message to the kernel, and may save the notebook. So it waits until the reader lets go.
    return markup`<div change=${() => this.#remember()}>${slider}</div>`;
  }
}
