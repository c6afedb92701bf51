/**
 * The words in the band: one headline and one reason, below a quiet line with a title. The band's height is
 * fixed, so that nothing moves from step to step. Long texts get smaller type instead.
 */

import { BOLD, linesOf } from "../art/text.js";
import { popoverPart, withTermChips } from "../common/controls.js";
import { fill, make, markup, setAttribute, setData } from "../common/dom.js";

/** The sizes of type in pixels, the largest first. Only a disaster may use the first. */
const TYPE_SIZES = [
  { headline: 27, reason: 14 },
  { headline: 21, reason: 14 },
  { headline: 19, reason: 14 },
  { headline: 17, reason: 13 },
  { headline: 15, reason: 12.5 },
  { headline: 14, reason: 12 },
];
/** With smaller type than this, a headline is not loud. */
const SMALLEST_LOUD_TYPE = TYPE_SIZES[2];
// As in frame.css
const LINE_HEIGHTS = { headline: 1.2, reason: 1.35 };
const QUIET_LINE_HEIGHT = 19;
const LONGEST_PLAIN_BADGE = 56; // characters, which about fit on a phone
const GAP = 3;
const PADDING = 4;
const REMARK_INDENT = 10;
/** Added to "term" when a reason is measured, because a chip is wider than its words, and never breaks. */
const CHIP_PADDING = "nn\u00a0";

/**
 * A paragraph below the reason. A hint has the accent's colour, and a result and a warning are bold.
 * @typedef {{kind: "plain" | "hint" | "result" | "warning" | "address", text: string}} Remark
 */

/**
 * @typedef {object} CaptionTexts
 * @property {string} headline
 * @property {string} [reason]
 * @property {Remark[]} [remarks]
 * @property {string} [note] the quiet line above the headline, such as a title
 * @property {Value} [badges] what follows the note in its line
 * @property {boolean} [isLoud] whether the headline announces a disaster
 * @property {boolean} [isFleeting] whether the texts change too fast to be read aloud
 */

export class Caption {
  element = make("div", { class: "rl-caption" });
  #room = { width: 650, height: 84 };
  /** @type {CaptionTexts | undefined} */
  #texts;
  #observer = new ResizeObserver(([{ contentRect }]) => {
    if (!contentRect.width) return;
    this.#room = contentRect;
    this.#paint();
  });

  constructor() {
    this.#observer.observe(this.element, { box: "border-box" });
  }

  close() {
    this.#observer.disconnect();
  }

  /** @param {CaptionTexts} texts */
  show(texts) {
    this.#texts = texts;
    this.#paint();
  }

  #paint() {
    const texts = this.#texts;
    if (!texts) return;
    const { headline, reason = "", remarks = [], note = "", badges, isLoud, isFleeting } = texts;
    const hasQuietLine = Boolean(note || badges);
    const sizes = isLoud ? TYPE_SIZES : TYPE_SIZES.slice(1);
    const fitting = sizes.find((size) => heightOf(texts, size, this.#room.width) <= this.#room.height);
    const size = fitting ?? sizes[sizes.length - 1];
    setData(this.element, { crowded: !fitting });
    setAttribute(this.element, "tabindex", fitting ? null : 0); // at worst, the caption scrolls, also with the keyboard
    const paragraphs = remarks.map(({ kind, text }) => {
      return markup`<p class="rl-caption-remark" data-kind=${kind} style="font-size:${size.reason}px">${text}</p>`;
    });
    fill(this.element)`
      <div class="rl-words">
        <p class="rl-quiet-line" hidden=${!hasQuietLine}>
          <span class="rl-title" title=${note}>${note}</span>
          ${badges}
        </p>
        <div aria-live=${isFleeting ? "off" : "polite"} aria-atomic="true">
          <p class="rl-headline" style="font-size:${size.headline}px">${headline}</p>
          <p class="rl-caption-reason" style="font-size:${size.reason}px">${withTermChips(reason)}</p>
          ${paragraphs}
        </div>
      </div>`;
  }
}

/**
 * Describe a badge of the quiet line. If its words are too many, it is a button that shows them all.
 * @param {"rl-modified" | "rl-relative"} kind
 * @param {string} words
 */
export function badgePart(kind, words) {
  if (words.length <= LONGEST_PLAIN_BADGE) return markup`<span class=${kind} title=${words}>${words}</span>`;
  const beginning = words.slice(0, words.lastIndexOf(" ", LONGEST_PLAIN_BADGE));
  return popoverPart(kind, `${beginning} …`, words, words);
}

/**
 * Return the height that a caption needs at least, for a widget whose band makes room for long texts.
 * @param {CaptionTexts} texts
 * @param {number} width
 */
export function leastCaptionHeight(texts, width) {
  const size = texts.isLoud ? SMALLEST_LOUD_TYPE : TYPE_SIZES[TYPE_SIZES.length - 1];
  return Math.ceil(heightOf(texts, size, width)) + PADDING;
}

/**
 * Work out how high a caption is without asking the browser, which would have to lay out the whole notebook.
 * @param {CaptionTexts} texts
 * @param {{headline: number, reason: number}} size
 * @param {number} width
 */
function heightOf({ headline, reason = "", remarks = [], note, badges }, size, width) {
  const headlineLines = linesOf(headline, width, { size: size.headline, weight: BOLD });
  const reasonLines = linesOf(reason.replaceAll("term ", `term${CHIP_PADDING}`), width, { size: size.reason });
  const headlineHeight = headlineLines.length * size.headline * LINE_HEIGHTS.headline;
  const remarkLines = remarks.flatMap(({ kind, text }) => {
    const isBold = kind === "result" || kind === "warning";
    return linesOf(text, width - REMARK_INDENT, { size: size.reason, weight: isBold ? BOLD : undefined });
  });
  const smallTypeHeight = (reasonLines.length + remarkLines.length) * size.reason * LINE_HEIGHTS.reason;
  const quietHeight = note || badges ? QUIET_LINE_HEIGHT : 0;
  return quietHeight + headlineHeight + smallTypeHeight + (1 + remarks.length) * GAP;
}
