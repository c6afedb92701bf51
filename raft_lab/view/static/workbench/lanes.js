/** The run as one lane for each server, with its messages and the trail. Of a long run, it shows a part. */

import { ACCENT, discPart, HUE, INK, PAPER, roundedPath, shapePart, SOFT, strokePart, WIRE } from "../art/pen.js";
import { BOLD, textPart } from "../art/text.js";
import { fill, makeSvg, markup, setAttribute } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { pointerIn } from "../frame/zoom.js";

const MARGIN = { left: 44, right: 118, narrowRight: 16, top: 10 };
const NARROWEST_WITH_COUNT = 700;
const FEWEST_STEPS = 12;
const PIXELS_PER_STEP = 12;
const MOST_STEPS_FOR_A_TRAIL = 500;
/** @type {Record<string, number>} */
const THICKNESS = { leader: 10, crashed: 1 };

/** @param {Frame} frame */
function pitchOf({ servers }) {
  return Object.keys(servers).length > 3 ? 11 : 14;
}

/** @param {Frame} frame */
export function lanesHeight(frame) {
  return 2 * MARGIN.top + (Object.keys(frame.servers).length - 1) * pitchOf(frame);
}

export class Lanes {
  element = makeSvg("svg", { class: "rl-art rl-wb-lanes", width: "100%", role: "img" });
  #rings = makeSvg("g");
  /**
   * The steps that the lanes show.
   * @type {number[]}
   */
  #ids = [];
  #stepWidth = 1;

  /** @param {import("./bench.js").Bench} bench */
  constructor(bench) {
    this.bench = bench;
    this.element.addEventListener("click", (event) => {
      const place = Math.round((pointerIn(this.element, event).x - MARGIN.left) / this.#stepWidth);
      bench.session.visit(this.#ids[clamp(place, 0, this.#ids.length - 1)]);
    });
  }

  /** @param {number} width */
  update(width) {
    const { tape, cursor, frame } = this.bench.session;
    const hasCount = width >= NARROWEST_WITH_COUNT;
    const length = width - MARGIN.left - (hasCount ? MARGIN.right : MARGIN.narrowRight);
    const most = Math.floor(length / PIXELS_PER_STEP);
    this.#ids = this.#stepsToShow(most);
    this.#stepWidth = length / Math.max(tape.branch.length > most ? most : FEWEST_STEPS, this.#ids.length - 0.5);
    const height = lanesHeight(frame);
    const count = `step ${cursor} of ${tape.tip}`;
    const dots = this.#ids.filter((id) => tape.step(id).actor).map((id) => this.#pointOf(id));
    setAttribute(this.element, "height", height);
    setAttribute(this.element, "aria-label", `The run, at ${count}`);
    fill(this.element)`
      <g>${Object.keys(frame.servers).map((name) => this.#lanePart(name))}</g>
      <g>${this.#messagesPart()}</g>
      ${strokePart(dots.map(({ x, y }) => `M${x} ${y}h0`).join(""), INK, 4)}
      <g>${this.#samePart(height)}</g>
      ${strokePart(`M${this.#pointOf(cursor).x} 1V${height - 2}`, ACCENT, 2)}
      <g>${this.#trailPart()}</g>
      ${this.#rings}
      <g>${
      hasCount && textPart({ x: width - 10, y: height / 2 + 4 }, count, { colour: SOFT, anchor: "end", room: 104 })
    }</g>`;
    this.ring([]);
  }

  /** @param {number[]} ids the steps to which a click could lead */
  ring(ids) {
    const points = ids.filter((id) => this.#ids.includes(id)).map((id) => this.#pointOf(id));
    fill(this.#rings)`${points.map((point) => [discPart(point, 6, PAPER, ACCENT), discPart(point, 2.5, ACCENT)])}`;
  }

  /**
   * Return the steps of a part of the run. It moves by half its length at a time, and grows to hold a trail.
   * @param {number} most
   */
  #stepsToShow(most) {
    const { session: { tape, cursor }, trail } = this.bench;
    const depths = [cursor, ...this.#stepsOfTrail()].map((id) => tape.depth(id));
    const [earliest, latest] = [Math.min(...depths), Math.max(...depths)];
    const half = Math.ceil(most / 2);
    const start = tape.branch.length <= most ? 0 : Math.max(0, Math.floor(depths[0] / half - 0.75) * half);
    if (!trail || latest - earliest > MOST_STEPS_FOR_A_TRAIL) return tape.branch.slice(start, start + most);
    return tape.branch.slice(Math.min(start, earliest), Math.max(start + most, latest + 1));
  }

  /** Return the step at which the trail begins, and those of its answers. */
  #stepsOfTrail() {
    const { trail } = this.bench;
    return trail ? [trail.origin, ...trail.stops.map(({ hop }) => this.bench.stepOf(hop))] : [];
  }

  /** @param {string} name */
  #yOf(name) {
    const { frame } = this.bench.session;
    const place = Object.keys(frame.servers).indexOf(name);
    return place < 0 ? lanesHeight(frame) / 2 : MARGIN.top + place * pitchOf(frame);
  }

  /**
   * Return where a step is. One that is not shown is at the nearer end.
   * @param {number} id
   */
  #pointOf(id) {
    const { tape } = this.bench.session;
    const place = clamp(tape.depth(id) - tape.depth(this.#ids[0]), 0, this.#ids.length - 1);
    return {
      x: Math.round(MARGIN.left + place * this.#stepWidth),
      y: this.#yOf(tape.has(id) ? tape.step(id).actor : ""),
    };
  }

  /** @param {string} name */
  #lanePart(name) {
    const y = this.#yOf(name);
    /** @type {{from: number, hue: string, thickness: number}[]} */
    const periods = [];
    for (const [from, id] of this.#ids.entries()) {
      const server = this.bench.session.tape.frame(id).servers[name];
      const hue = !server || server.crashed ? "none" : String(hueOf(server.term));
      const thickness = server ? THICKNESS[server.crashed ? "crashed" : server.role] ?? 4 : 0;
      if (periods.at(-1)?.hue !== hue || periods.at(-1)?.thickness !== thickness) {
        periods.push({ from, hue, thickness });
      }
    }
    const bars = periods.map(({ from, hue, thickness }, place) => {
      const width = ((periods[place + 1]?.from ?? this.#ids.length - 0.5) - from) * this.#stepWidth;
      const x = MARGIN.left + from * this.#stepWidth;
      return markup`<rect data-hue=${hue} fill=${HUE} x=${x} y=${
        y - thickness / 2
      } width=${width} height=${thickness} />`;
    });
    return markup`<g>${textPart({ x: 14, y: y + 4 }, name, { colour: SOFT, room: 26 })}${bars}</g>`;
  }

  #messagesPart() {
    const { tape, cursor } = this.bench.session;
    /** @type {Map<string, number>} */
    const sentAt = new Map();
    /** @type {Map<number, string>} */
    const paths = new Map();
    for (const id of this.#ids) {
      const { verb, message } = tape.step(id);
      const sending = sentAt.get(message);
      if (verb === "deliver" && sending !== undefined) {
        const [from, to] = [this.#pointOf(sending), this.#pointOf(id)];
        paths.set(id, `M${from.x} ${from.y}L${to.x} ${to.y}`);
      }
      const before = tape.frameBefore(id)?.messages;
      for (const key in tape.frame(id).messages) if (before && !before[key]) sentAt.set(key, id);
    }
    return [strokePart([...paths.values()].join(""), WIRE, 0.7), strokePart(paths.get(cursor) ?? "", INK, 1.8)];
  }

  /**
   * After an edit, veil the steps that it has not changed.
   * @param {number} height
   */
  #samePart(height) {
    const { edit } = this.bench;
    if (!edit || edit.now < 2) return undefined;
    const width = this.#pointOf(edit.now).x - this.#stepWidth / 2 - MARGIN.left;
    const words = edit.now > 2 ? `The first ${edit.now - 1} steps are the same as before` : "";
    const centre = { x: MARGIN.left + width / 2, y: height / 2 + 4 };
    return markup`
      <rect x=${MARGIN.left - 2} width=${width + 2} height=${height} fill=${PAPER} opacity="0.8" />
      ${width > 250 && textPart(centre, words, { size: 13, weight: BOLD, anchor: "middle" })}`;
  }

  #trailPart() {
    const points = this.#stepsOfTrail().map((id) => this.#pointOf(id));
    if (!points.length) return undefined;
    const [origin, ...stops] = points;
    const path = stops.map((to, place) => {
      const from = points[place];
      const bulge = from.y !== to.y || from.x === to.x ? 0 : from.y > MARGIN.top ? -20 : 20;
      return `M${from.x} ${from.y}Q${(from.x + to.x) / 2} ${(from.y + to.y) / 2 + bulge} ${to.x} ${to.y}`;
    }).join("");
    const badges = stops.map(({ x, y }) => {
      const words = stops.flatMap((other, place) => (other.x === x && other.y === y ? place + 1 : [])).join(",");
      const width = 10 + words.length * 6.5;
      return [
        shapePart(roundedPath({ x: x - width / 2, y: y - 8.5, width, height: 17 }, 8.5), ACCENT, PAPER, 1.5),
        textPart({ x, y: y + 4.3 }, words, { weight: BOLD, colour: PAPER, anchor: "middle" }),
      ];
    });
    return [strokePart(path, PAPER, 5), strokePart(path, ACCENT, 2.2), discPart(origin, 4.5, ACCENT, PAPER), badges];
  }
}
