/** Draw when each pod prints, which duration it times, and whom the Lease in etcd names. */

import {
  ACCENT,
  ALARM,
  CARD,
  discPart,
  EDGE,
  HUE,
  INK,
  ON_HUE,
  PAPER,
  placedPart,
  roundedPath,
  shapePart,
  SOFT,
  strokePart,
  TINT,
} from "../../../../../view/static/art/pen.js";
import { SMALL_TICKET_PART } from "../../../../../view/static/art/props.js";
import { ARROW_TIP } from "../../../../../view/static/art/signs.js";
import { rubberStampPart } from "../../../../../view/static/art/stamp.js";
import { BOLD, textPart, textWidth } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { hueOfPodAt } from "../../../../../view/static/elections/hues.js";
import { DURATION_HEIGHT, HOLDER_HEIGHT, WORK_HEIGHT } from "./layout.js";
import { gapOf, STEPS } from "./stories.js";

/** @import { Layout } from "./layout.js" */
/** @import { Facts, Moment } from "./types.d.ts" */

const TICKET_DISTANCE = 40;
const CARD_WIDTH = 104;
const HOLDER_NAME_WIDTH = 140;
/** Until the first duration arrives, pod-a's bar shows this much time. */
const FIRST_SECONDS = 1;
const GAP_COLOUR = "color-mix(in srgb, var(--rl-accent) 16%, var(--rl-paper))";

export class Drawing {
  /**
   * @param {Facts} facts
   * @param {Moment} moment
   * @param {Layout} layout
   */
  constructor(facts, { run, durations }, layout) {
    this.facts = facts;
    this.run = run;
    this.layout = layout;
    this.showsRetry = durations >= STEPS.retryPeriod;
    this.showsDeadline = durations >= STEPS.renewDeadline;
    this.showsAll = durations >= STEPS.leaseDuration;
    this.triesAt = facts.retry_period + run.pause;
    this.printsUntil = [FIRST_SECONDS, this.triesAt][durations] ?? run.stops_at;
    this.size = layout.isNarrow ? 12 : 14;
  }

  /** @param {boolean} hasHandle */
  part(hasHandle) {
    const { width, height, leader, successor } = this.layout;
    return markup`
      <svg class="rl-art" viewBox="0 0 ${width} ${height}" height=${height} role="img" aria-label=${this.#inWords()}>
        <g>${[leader, successor].map((lane) => shapePart(roundedPath(lane, 12), "var(--rl-floor)", "none"))}</g>
        <g class="pic-gap">${this.showsAll && this.#gapPart()}</g>
        <g data-hue=${hueOfPodAt(0)}>
          ${this.#namePart(leader, "pod-a", ["old leader,", "cut off"])}${this.#leaderPart()}
        </g>
        <g data-hue=${hueOfPodAt(1)}>
          ${this.#namePart(successor, "pod-b", ["wants", "to lead"])}${this.showsAll && this.#successorPart()}
        </g>
        <g>${this.#etcdPart()}</g>
        <g>${this.#axisPart()}</g>
        <g class="pic-handle">${hasHandle && this.#handlePart()}</g>
      </svg>`;
  }

  #inWords() {
    const { facts, run } = this;
    return [
      "At 0 s, pod-a renews the Lease in etcd for the last time. Then it is cut off.",
      this.showsRetry && `It prints during RetryPeriod, ${facts.retry_period} s.`,
      run.pause > 0 && `Then it is paused for ${run.pause} s.`,
      this.showsDeadline && `It prints during RenewDeadline, ${facts.renew_deadline} s, until ${run.stops_at} s.`,
      this.showsAll && `pod-b reads the renewal at ${run.seen_at} s, and waits for LeaseDuration, ${run.lease} s.`,
      this.showsAll && `It takes the Lease at ${run.starts_at} s, and starts to print.`,
    ].filter(Boolean).join(" ");
  }

  /**
   * @param {Layout["leader"]} lane
   * @param {string} name
   * @param {string[]} lines
   */
  #namePart(lane, name, lines) {
    const x = lane.x + 8;
    if (this.layout.isNarrow) return textPart({ x, y: lane.nameY }, `${name}: ${lines.join(" ")}`, { weight: BOLD });
    const card = { x, y: lane.y + 12, width: CARD_WIDTH, height: lane.height - 24 };
    const middle = x + CARD_WIDTH / 2;
    return [
      shapePart(roundedPath(card, 10), CARD, "none"),
      shapePart(`M${x} ${card.y + 26}v-16q0 -10 10 -10h${CARD_WIDTH - 20}q10 0 10 10v16z`, HUE, "none"),
      strokePart(roundedPath(card, 10), EDGE),
      textPart({ x: middle, y: card.y + 19 }, name, { size: 15, weight: BOLD, colour: ON_HUE, anchor: "middle" }),
      lines.map((line, row) =>
        textPart({ x: middle, y: card.y + 48 + 18 * row }, line, { size: 14, anchor: "middle" })
      ),
    ];
  }

  #leaderPart() {
    const { run, triesAt, facts: { retry_period, renew_deadline } } = this;
    const { workY, durationY } = this.layout.leader;
    const isPaused = run.pause > 0;
    const deadlineNames = ["RenewDeadline: it tries to renew, then stops", "RenewDeadline"];
    return [
      isPaused && this.#workPart(0, retry_period, workY),
      this.#workPart(isPaused ? triesAt : 0, this.printsUntil, workY),
      this.showsRetry && this.#durationPart(0, retry_period, durationY, ["RetryPeriod", "Retry"]),
      isPaused && this.#durationPart(retry_period, run.pause, durationY, ["paused"], { plate: INK, ink: PAPER }),
      this.showsDeadline && this.#durationPart(triesAt, renew_deadline, durationY, deadlineNames),
    ];
  }

  #successorPart() {
    const { layout, size, run: { seen_at, lease, starts_at } } = this;
    const { workY, durationY } = layout.successor;
    const names = ["LeaseDuration: it sees no renewal, then may take over", "LeaseDuration"];
    const x = layout.x(seen_at);
    const words = layout.isNarrow ? "pod-b reads it" : "pod-b reads it a little later";
    const beforeItsWork = { x: layout.x(starts_at) - 8, y: workY + WORK_HEIGHT / 2 + 5 };
    return [
      arrowDownPart(x, layout.holderY + HOLDER_HEIGHT, durationY),
      textPart({ x: x + 10, y: durationY - 20 }, words, { size, colour: SOFT }),
      this.#durationPart(seen_at, lease, durationY, names),
      this.#workPart(starts_at, layout.seconds, workY),
      textPart(beforeItsWork, "at its next read →", { size, colour: SOFT, anchor: "end" }),
    ];
  }

  /** Describe whom the Lease names. */
  #etcdPart() {
    const { layout, size, run: { starts_at } } = this;
    const { holderY, left, isNarrow, leader } = layout;
    const nameStyle = { size, weight: BOLD, room: CARD_WIDTH + 6 };
    const words = isNarrow ? "Lease in etcd: pod-a" : "holder: pod-a";
    const knownUntil = Math.max(this.printsUntil, layout.seconds * HOLDER_NAME_WIDTH / (layout.right - left));
    return markup`
      ${!isNarrow && textPart({ x: leader.x + 6, y: holderY + 19 }, "Lease in etcd", nameStyle)}
      <g data-hue=${hueOfPodAt(0)}>
        ${this.#holderPart(0, this.showsAll ? starts_at : knownUntil, words)}
      </g>
      <g data-hue=${hueOfPodAt(1)}>${this.showsAll && this.#holderPart(starts_at, layout.seconds, "pod-b")}</g>
      ${arrowDownPart(left, leader.workY + WORK_HEIGHT, holderY)}
      ${textPart({ x: left + 10, y: holderY - 7 }, "last renewal", { size, weight: BOLD })}`;
  }

  /**
   * @param {number} from
   * @param {number} to
   * @param {string} words
   */
  #holderPart(from, to, words) {
    const { x, width } = this.layout.span(from, to);
    const y = this.layout.holderY;
    const bar = { x, y, width, height: HOLDER_HEIGHT };
    // Until the takeover is shown, the bar ends in a point, because the Lease goes on.
    const tip = HOLDER_HEIGHT / 2;
    const path = this.showsAll ? roundedPath(bar, 4) : `M${x} ${y}h${width}l${tip} ${tip}l${-tip} ${tip}H${x}z`;
    return [
      shapePart(path, TINT, HUE),
      textPart({ x: x + 8, y: y + 19 }, words, { size: this.size, room: width - 10 }),
    ];
  }

  /**
   * Describe a time in which a pod prints. The tickets are a pattern, and are not meant to be counted.
   * @param {number} from
   * @param {number} to
   * @param {number} y
   */
  #workPart(from, to, y) {
    const { x, width } = this.layout.span(from, to);
    const count = Math.max(1, Math.round(width / TICKET_DISTANCE));
    const scale = this.layout.isNarrow ? 1 : 1.5;
    const tickets = Array.from({ length: count }, (_, number) => {
      return placedPart({ x: x + (number + 0.5) * width / count, y: y + WORK_HEIGHT / 2, scale }, SMALL_TICKET_PART);
    });
    return [shapePart(roundedPath({ x, y, width, height: WORK_HEIGHT }, 6), HUE, "none"), tickets];
  }

  /**
   * @param {number} from
   * @param {number} seconds
   * @param {number} y
   * @param {string[]} names the first one that fits is shown
   */
  #durationPart(from, seconds, y, names, { plate, ink } = { plate: CARD, ink: INK }) {
    const { x, width, middle } = this.layout.span(from, from + seconds);
    const room = width - 5;
    /** @type {import("../../../../../view/static/art/text.js").TextStyle} */
    const style = { colour: ink, anchor: "middle", room };
    const nameSize = width < 100 ? 12 : this.size;
    const name = names.find((words) => 0.85 * textWidth(words, { size: nameSize }) <= room) ?? "";
    const amount = width < 26 ? String(seconds) : `${seconds} s`;
    return [
      shapePart(roundedPath({ x, y, width, height: DURATION_HEIGHT }, 6), plate, EDGE),
      textPart({ x: middle, y: y + 23 }, amount, { ...style, size: width < 40 ? 13 : 19, weight: BOLD }),
      textPart({ x: middle, y: y + 41 }, name, { ...style, size: nameSize }),
    ];
  }

  /** Describe the time between pod-a's stop and pod-b's start, in which either nobody prints or both do. */
  #gapPart() {
    const { layout, run } = this;
    const gap = gapOf(run);
    const { x, width, middle } = layout.span(...this.#gapEnds);
    const top = layout.leader.y;
    const bottom = layout.axisY + 5;
    const band = [
      shapePart(`M${x} ${top}h${width}V${bottom}H${x}z`, gap < 0 ? "var(--rl-burst)" : GAP_COLOUR, "none"),
      strokePart(`M${x} ${top}V${bottom}m${width} 0V${top}`, gap < 0 ? ALARM : ACCENT),
    ];
    const y = layout.successor.y - 14;
    if (gap < 0) {
      const centre = { x: Math.min(middle, layout.right - 4.5 * this.size), y: y - 5 };
      return [band, rubberStampPart(centre, "BOTH PRINT", { size: this.size + 2 })];
    }
    const style = { size: this.size + 1, weight: BOLD, colour: ACCENT };
    const short = `gap: ${gap} s`;
    const long = `${short}, nobody prints`;
    const words = textWidth(long, style) < width - 16 ? long : short;
    if (textWidth(words, style) < width - 4) {
      return [band, textPart({ x: middle, y }, words, { ...style, anchor: "middle" })];
    }
    const fitsOnTheRight = x + width + 6 + textWidth(short, style) < layout.right;
    if (fitsOnTheRight) return [band, textPart({ x: x + width + 6, y }, short, style)];
    return [band, textPart({ x: x - 6, y }, short, { ...style, anchor: "end" })];
  }

  /** @returns {[number, number]} */
  get #gapEnds() {
    const { stops_at, starts_at } = this.run;
    return [Math.min(stops_at, starts_at), Math.max(stops_at, starts_at)];
  }

  #axisPart() {
    const { layout } = this;
    /** @type {(time: number, anchor: "start" | "middle" | "end") => Value} */
    const timePart = (time, anchor) => {
      const place = { x: layout.x(time), y: layout.axisY + 21 };
      return textPart(place, `${time} s`, { size: this.size + 1, weight: BOLD, anchor });
    };
    if (!this.showsAll) return [timePart(0, "middle"), this.showsRetry && timePart(this.printsUntil, "middle")];
    const [first, second] = this.#gapEnds;
    const areClose = layout.span(first, second).width < 3.5 * this.size;
    return [
      timePart(0, "middle"),
      timePart(first, areClose ? "end" : "middle"),
      placedPart({ x: areClose ? 3 : 0, y: 0 }, timePart(second, areClose ? "start" : "middle")),
    ];
  }

  #handlePart() {
    const { layout, size } = this;
    return placedPart({ x: layout.x(this.triesAt), y: layout.handleY }, [
      strokePart(`M0 0V${layout.leader.durationY - layout.handleY}`, ACCENT, 4),
      discPart({ x: 0, y: 0 }, 15, ACCENT, PAPER),
      strokePart("M-4 -5l-5 5l5 5M4 -5l5 5l-5 5", PAPER),
      this.run.pause === 0 && textPart({ x: 21, y: 11 }, "drag to pause", { size, weight: BOLD, colour: ACCENT }),
    ]);
  }
}

/**
 * @param {number} x
 * @param {number} top
 * @param {number} bottom
 */
function arrowDownPart(x, top, bottom) {
  const y = bottom - 3;
  return [strokePart(`M${x} ${top}V${y}`, INK), placedPart({ x, y, turn: 90 }, strokePart(ARROW_TIP, INK))];
}
