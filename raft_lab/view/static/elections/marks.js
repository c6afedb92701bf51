/**
 * The marks on the timeline for single events, their labels, and their legend.
 *
 * A mark's `lane` is its row, `what` is its kind, and `short` is its label. An attempt to write the record also has a
 * `way`: the list of places that the request reached. A click on such a mark shows the request in slow motion.
 */

import { CROWN } from "../art/signs.js";
import { markup } from "../common/dom.js";
import { clamp, US_PER_SECOND } from "../common/numbers.js";
import { secondsText } from "../common/words.js";
import { podHue } from "./hues.js";
import { ROW_GAP } from "./layout.js";

/**
 * The shapes: a tick for a request that changed nothing, a bar for a renewal, a crown for a new holder, a cross for a
 * refusal.
 * @type {Record<string, string>}
 */
const SHAPES = {
  get: "M0 -2V2",
  saw: "M0 -3 3.5 3 -3.5 3z",
  update: "M0 -5V5",
  take: CROWN,
  other: "M-6 -5H6L0 5z",
  refused: "M-3 -3 3 3M3 -3 -3 3",
  lost: "M-3 -3 3 3",
  accepted: "M-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0z",
  rejected: "M-4 -4 4 4M4 -4 -4 4",
  crash: "M-4 -4 4 4M4 -4 -4 4",
};
/** The requests that leave the record as it is. They have a line of their own at the API server. */
const WITHOUT_EFFECT = ["get", "refused", "lost"];

// Lengths in pixels
/** From the top of the API server's row: the names of the writers, the changes, and the other requests. */
const API_LINE_Y = { names: 12, changes: 23, withoutEffect: 35 };
const LETTER_WIDTH = 7.4;
const GAP_BETWEEN_NAMES = 5;
const GAP_TO_REFUSALS = 10;
/** A leader writes once a second. If a second is narrower than this, the marks shrink so that they do not merge. */
const SECOND_FOR_FULL_SIZE = 10;

const SMALLEST_SIZE = 0.4;

/** What the bars mean, by kind. */
const BAR_MEANINGS = {
  named: "The record names the pod. The name stays until a client writes another.",
  believes: "The pod believes that it leads.",
  works: "The pod works.",
};
/** What the marks mean, by kind. */
const MARK_MEANINGS = {
  accepted: {
    name: "a write by the leader",
    meaning: "the leader works: it writes to a resource that no other pod should write to",
  },
  rejected: {
    name: "refused by the fence",
    meaning: "the resource refuses the write: its token is older than the newest one so far",
  },
  saw: { name: "sees a change", meaning: "a waiting pod reads a record that has changed, and begins its wait again" },
  get: { name: "reads", meaning: "a request that only reads the record" },
  update: { name: "renews", meaning: "the leader writes a new renewTime, so the record changes" },
  take: { name: "takes the lease", meaning: "the record now names another holder" },
  other: {
    name: "another client writes",
    meaning: "a client that is not one of the pods, such as kubectl, writes to the record",
  },
  refused: {
    name: "refused",
    meaning: "the API server refuses a request, with 409 if the record has changed since the pod read it",
  },
  lost: { name: "lost", meaning: "a request that does not get through, or gets no answer" },
};

export class Marks {
  /**
   * The descriptions of all marks that have been visible. Each is placed relative to time 0, so it stays valid while
   * the timeline scrolls.
   * @type {Map<Mark, Content[]>}
   */
  #described = new Map();
  /** The zoom for which those descriptions were made. */
  #pixelsPerUs = 0;
  /** The places of the rows for which they were made. */
  #rowPlaces = "";

  /** @param {(mark: Mark) => void} onRequestClicked called for a click on an attempt to write the record */
  constructor(onRequestClicked) {
    this.onRequestClicked = onRequestClicked;
  }

  /**
   * Describe the marks and their labels.
   * @param {ElectionHistory} history
   * @param {number} untilUs
   * @param {Scale} scale
   */
  describe(history, untilUs, scale) {
    const { picture } = history;
    const pixelsPerUs = scale.width / scale.windowUs;
    const rowPlaces = [...scale.rows.values()].map(({ y, height }) => y + height).join();
    if (pixelsPerUs !== this.#pixelsPerUs || rowPlaces !== this.#rowPlaces) this.#described.clear();
    this.#rowPlaces = rowPlaces;
    this.#pixelsPerUs = pixelsPerUs;

    const visible = picture.marks.filter(({ at, lane, what }) =>
      scale.fromUs <= at && at <= untilUs && scale.rows.has(what === "saw" ? "api" : lane)
    );
    for (const mark of visible) {
      if (this.#described.has(mark)) continue;
      const uniqueKey = this.#described.size;
      this.#described.set(mark, this.#markPart(mark, uniqueKey, podHue(mark.pod, history), scale));
    }
    // A crown is drawn last, since the first renewal follows it closely.
    const inLayers = visible.toSorted((a, b) => Number(a.what === "take") - Number(b.what === "take"));
    const refusals = picture.pods.map((pod) => refusalLabel(visible.filter((mark) => mark.pod === pod), scale));
    return markup`
      <g transform="translate(${scale.x(0)} 0)">${inLayers.map((mark) => this.#described.get(mark))}</g>
      <g>${writerLabels(visible, scale)}${refusals}</g>`;
  }

  /**
   * @param {Mark} mark
   * @param {number} key
   * @param {string} hue
   * @param {Scale} scale
   */
  #markPart(mark, key, hue, scale) {
    const { at, lane, what, pod, text } = mark;
    const isAttempt = mark.way !== null;
    const fittingSize = clamp(this.#pixelsPerUs * (US_PER_SECOND / SECOND_FOR_FULL_SIZE), SMALLEST_SIZE, 1);
    const size = lane === "api" ? 1 : fittingSize; // only the marks in the other rows shrink
    /** @param {Event} event */
    const follow = (event) => {
      event.stopPropagation(); // the timeline would go to this time
      this.onRequestClicked(mark);
    };
    return markup`
      <g class="re-mark" key=${key} data-what=${what} data-pod=${pod} data-hue=${hue} data-way=${isAttempt}
        transform="translate(${at * this.#pixelsPerUs} ${markY(mark, scale)}) scale(${size})"
        pointerdown=${isAttempt && follow}>
        <title>${secondsText(at)}: ${text}</title><path d=${SHAPES[what] ?? SHAPES.update} />
      </g>`;
  }
}

/**
 * @param {Mark} mark
 * @param {Scale} scale
 */
function markY({ lane, what }, scale) {
  if (what === "saw") return scale.row("api").y + API_LINE_Y.withoutEffect; // on the read that showed the change
  const { y, height } = scale.row(lane);
  if (lane === "raft") return y + (height - ROW_GAP) / 2;
  if (lane === "api") return y + (WITHOUT_EFFECT.includes(what) ? API_LINE_Y.withoutEffect : API_LINE_Y.changes);
  return y + scale.podRow.writesY;
}

/**
 * @param {Mark} mark
 * @param {Point} position
 * @param {"start" | "middle" | "end"} anchor
 */
function labelPart({ what, short }, { x, y }, anchor) {
  return markup`<text class="re-mark-text" x=${x} y=${y} text-anchor=${anchor} data-what=${what}>${short}</text>`;
}

/**
 * Name the writers of the record, from left to right. Leave out a name that would cover the one before it.
 * @param {Mark[]} marks
 * @param {Scale} scale
 */
function writerLabels(marks, scale) {
  const y = scale.row("api").y + API_LINE_Y.names;
  const labels = [];
  let firstFreeX = -Infinity;
  for (const mark of marks.filter(({ short, lane }) => short && lane === "api")) {
    const halfWidth = (mark.short.length * LETTER_WIDTH) / 2;
    const x = clamp(scale.x(mark.at), halfWidth, scale.width - halfWidth);
    if (x - halfWidth < firstFreeX) continue;
    labels.push(labelPart(mark, { x, y }, "middle"));
    firstFreeX = x + halfWidth + GAP_BETWEEN_NAMES;
  }
  return labels;
}

/**
 * Say why a pod's writes were refused: to the right of them if there is room, or else to the left, or else not at all.
 * @param {Mark[]} marks those of the pod
 * @param {Scale} scale
 */
function refusalLabel(marks, scale) {
  const first = marks.find(({ what }) => what === "rejected");
  const last = marks.findLast(({ what }) => what === "rejected");
  if (!first || !last) return null;
  const width = last.short.length * LETTER_WIDTH;
  const y = markY(last, scale) + 4;

  const right = scale.x(last.at) + GAP_TO_REFUSALS;
  if (right + width < scale.width) return labelPart(last, { x: right, y }, "start");

  const left = scale.x(first.at) - GAP_TO_REFUSALS;
  const wouldCoverWrites = marks.some(({ at, what }) =>
    what === "accepted" && at < first.at && scale.x(at) > left - width
  );
  if (left > width && !wouldCoverWrites) return labelPart(last, { x: left, y }, "end");
  return null;
}

/**
 * Explain the bars and the marks, in the colour of the first pod.
 * @param {ElectionHistory} history
 */
export function marksLegend(history) {
  const hue = podHue(history.picture.pods[0] ?? "", history);
  const bars = Object.entries(BAR_MEANINGS).map(([what, meaning]) => legendItem(what, meaning));
  const marks = Object.entries(MARK_MEANINGS).map(([what, { name, meaning }]) =>
    legendItem(what, markup`<b>${name}</b>: ${meaning}`)
  );
  return markup`<ul class="re-legend" aria-label="What the marks mean" data-hue=${hue}>${bars}${marks}</ul>`;
}

/**
 * Describe a sample of a bar or a mark, with words beside it.
 * @param {string} what its kind
 * @param {string | Content[]} words
 */
export function legendItem(what, words) {
  const sample = what in BAR_MEANINGS
    ? markup`<g class="re-bar" data-what=${what}><rect x="-10" y="-5" width="20" height="10" rx="4" /></g>`
    : markup`<g class="re-mark" data-what=${what}><path d=${SHAPES[what]} /></g>`;
  return markup`
    <li>
      <svg viewBox="-12 -10 24 20" width="24" height="20" class="re-legend-mark" aria-hidden="true">${sample}</svg>
      <span>${words}</span>
    </li>`;
}
