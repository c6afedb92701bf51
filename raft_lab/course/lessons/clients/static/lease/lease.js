/** A leader's lease and its followers' promise on one time axis. Time 0 is when the leader sends its heartbeat. */

import { facePart } from "../../../../../view/static/art/people.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { MESSAGE_MS, timingOf } from "./timing.js";

const AXIS_MS = 380;
const TICK_MS = 50;
/** No number is written this close to the end of the axis, where it might be cut off. */
const END_MARGIN_MS = 20;
/** A lease needs this many pixels to have its name inside. */
const NAME_WIDTH = 84;

/** @typedef {"late" | "slow" | "ahead"} Fault */
/** @type {{fault: Fault, label: string, unit: string, most: number, step: number}[]} */
const SLIDERS = [
  { fault: "late", label: "The replies are late by", unit: " ms", most: 150, step: 5 },
  { fault: "slow", label: "S1’s clock runs slow by", unit: "%", most: 55, step: 1 },
  { fault: "ahead", label: "S1’s clock is set ahead by", unit: " ms", most: 500, step: 10 },
];

class LeasePicture {
  faults = { late: 0, slow: 0, ahead: 0 };
  /** @type {Fault | null} */
  lastMoved = null;

  /**
   * @param {HTMLElement} container
   * @param {import("./timing.js").Durations} durations
   * @param {Model} model
   */
  constructor(container, durations, model) {
    this.model = model;
    Object.assign(this.faults, recall(model, "faults"));
    this.lastMoved = recall(model, "last_moved") ?? null;
    this.durations = durations;
    this.frame = new WidgetFrame(container, { label: "A leader’s lease", onRoom: () => this.#paint() });
  }

  get #timing() {
    return timingOf(this.durations, this.faults);
  }

  #paint() {
    const { frame } = this;
    const { speed, beginMs, endMs, promiseEndMs, saleMs, exists, isUnsafe, isStale } = this.#timing;
    showStrip(frame, { tag: "Make it happen", words: "*Make S1 call seat 14 free after Ben has bought it.*" });
    fill(frame.picture)`
      <div class="pic-faults">${SLIDERS.map((slider) => this.#sliderPart(slider))}</div>
      <div class="pic-lease">
        <div class="pic-lanes" role="img" aria-label=${this.#spokenLanes()}>
          ${isUnsafe && spanPart("pic-overlap", Math.max(beginMs, promiseEndMs), endMs, "")}
          ${rulerPart("S1’s clock, in ms", speed, this.faults.ahead)}
          <div class="pic-lane">
            ${exists && leasePart(beginMs, endMs, frame.room.width)}
            ${exists && customerPart("Noor", isStale ? "shocked" : "happy", endMs, "Noor hears “free”")}
          </div>
          <div class="pic-lane">
            ${spanPart("pic-span", MESSAGE_MS, promiseEndMs, "S2 and S3 promise not to vote")}
            ${spanPart("pic-span pic-open", promiseEndMs, saleMs, "elect, sell")}
            ${customerPart("Ben", "happy", saleMs, "Ben gets seat 14 from a new leader")}
          </div>
          ${rulerPart("Real time since S1’s heartbeat, in ms", 1, 0)}
        </div>
      </div>`;
    frame.caption.show(this.#caption());
    frame.showDisaster(isStale);
  }

  /** @param {(typeof SLIDERS)[number]} slider */
  #sliderPart({ fault, label, unit, most, step }) {
    /** @param {Event} event */
    const move = ({ target }) => {
      this.faults[fault] = /** @type {HTMLInputElement} */ (target).valueAsNumber;
      this.lastMoved = fault;
      remember(this.model, {
        faults: { ...this.faults },
        last_moved: fault,
        is_solved: this.#timing.isStale,
      });
      this.#paint();
    };
    const amount = `${this.faults[fault]}${unit}`;
    return markup`
      <div>
        <p>${label} <b>${amount}</b></p>
        <div class="pic-slider">
          <input type="range" min="0" max=${most} step=${step} value=${this.faults[fault]} aria-label=${label}
            aria-valuetext=${amount} input=${move}/>
        </div>
      </div>`;
  }

  /** Tell screen readers where the bars and the customers are. */
  #spokenLanes() {
    const { beginMs, endMs, promiseEndMs, saleMs, exists } = this.#timing;
    const { ahead } = this.faults;
    const lease = `S1’s lease lasts from ${beginMs} to ${Number(endMs.toFixed(1))} ms. ` +
      `At its end, S1’s clock shows ${ahead + this.durations.lease_ms} ms, and Noor hears “free”.`;
    return [
      `Real time counts from S1’s heartbeat, when S1’s clock shows ${ahead} ms.`,
      exists ? lease : "S1 has no lease.",
      `S2 and S3 promise not to vote from ${MESSAGE_MS} to ${promiseEndMs} ms.`,
      `Then they elect a new leader, and Ben gets seat 14 at ${saleMs} ms.`,
    ].join(" ");
  }

  #caption() {
    const { endMs, exists, isUnsafe, isStale } = this.#timing;
    const stretched = `S1 counts ${this.durations.lease_ms} ms while ${Math.round(endMs)} ms really pass.`;
    if (isStale) {
      const reason = `${stretched} It still trusts its lease when Ben has his ticket.`;
      return { headline: "A stale read: a slow clock breaks the lease.", reason };
    }
    if (isUnsafe) {
      return { headline: "The lease outlasts the promise.", reason: `${stretched} A rival could already be elected.` };
    }
    if (!exists) {
      return { headline: "Still safe: S1 gets no lease.", reason: "The lease is over before the replies arrive." };
    }
    if (this.lastMoved === null || this.faults[this.lastMoved] === 0) {
      const reason = "Noor asks at the last moment of the lease. Ben buys as early as he can.";
      return { headline: "Safe: the lease ends before the promise does.", reason };
    }
    const reasons = {
      late: "The lease counts from when S1 sent the heartbeat. Late replies only leave S1 less of it.",
      slow: `${stretched} The lease is shorter than the promise to allow for a small error like this.`,
      ahead: "S1 only measures how much time has passed. A clock that is set ahead measures that correctly.",
    };
    return { headline: "Still safe.", reason: reasons[this.lastMoved] };
  }
}

/** @param {number} ms */
function shareOf(ms) {
  return `${((100 * ms) / AXIS_MS).toFixed(2)}%`;
}

/**
 * Describe a stretch of real time.
 * @param {string} classes
 * @param {number} beginMs
 * @param {number} endMs
 * @param {string} words
 */
function spanPart(classes, beginMs, endMs, words) {
  const place = `left: ${shareOf(beginMs)}; width: ${shareOf(endMs - beginMs)}`;
  return markup`<div class=${classes} style=${place}>${words}</div>`;
}

/**
 * Describe the lease. If it is short, its name is in front of it.
 * @param {number} beginMs
 * @param {number} endMs
 * @param {number} width of the picture
 */
function leasePart(beginMs, endMs, width) {
  const name = "S1’s lease";
  const isShort = (endMs - beginMs) / AXIS_MS * width < NAME_WIDTH;
  return [
    isShort && spanPart("pic-span pic-name", 0, beginMs, name),
    spanPart("pic-span pic-held", beginMs, endMs, isShort ? "" : name),
  ];
}

/**
 * Describe a customer who gets a reply at a moment of real time.
 * @param {string} name
 * @param {import("../../../../../view/static/art/people.js").Mood} mood
 * @param {number} ms
 * @param {string} words
 */
function customerPart(name, mood, ms, words) {
  return markup`
    <div class="pic-customer" style=${`left: ${shareOf(ms)}`}>
      <svg viewBox="-45 -50 90 90" aria-hidden="true">${facePart(name, mood)}</svg>
      <b>${words}</b>
    </div>`;
}

/**
 * Describe what a clock shows as real time passes.
 * @param {string} title
 * @param {number} speed 1 for a correct clock
 * @param {number} aheadMs
 */
function rulerPart(title, speed, aheadMs) {
  const count = Math.ceil(((AXIS_MS - END_MARGIN_MS) * speed) / TICK_MS);
  const ticks = Array.from({ length: count }, (_, number) => {
    const ms = number * TICK_MS;
    return markup`<span style=${`left: ${shareOf(ms / speed)}`}>${aheadMs + ms}</span>`;
  });
  return markup`<div class="pic-ruler"><b>${title}</b><div aria-hidden="true">${ticks}</div></div>`;
}

export default { initialize, render: rendererOf(LeasePicture) };
