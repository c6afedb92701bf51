/**
 * A still picture of the current step for slides and papers: the explanation on top, and below it the ring as on screen
 * and the logs. It is one SVG that needs no style sheet and no special fonts.
 */

import { create, makeSvg, markup, setAttribute } from "../common/dom.js";
import { integersBetween } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { clockText, shortened } from "../common/words.js";
import { roleWords } from "../run/cluster.js";
import { standaloneCopy } from "./standalone_svg.js";

// Lengths in pixels
const SMALLEST_WIDTH = 760;
const RING_WIDTH_HERE = 540;
const LOGS_LEFT = RING_WIDTH_HERE + 40;
const RIGHT_MARGIN = 24;
const FIRST_LINE_Y = 32;
const LINE_HEIGHT = 24;
const LETTER_WIDTH = 9;
const WARNING_HEIGHT = 18;
const NAMES_WIDTH = 100;
const INDICES_HEIGHT = 22;
const COLUMN_WIDTH = 60;
const ROW_HEIGHT = 44;

const MAX_COLUMNS = 12;
const MAX_COMMAND_LENGTH = 9;
/** A PNG has this many times the resolution of the screen. */
const PNG_SCALE = 2;
const FONTS = "system-ui, Helvetica, Arial, sans-serif";
// Colours of the theme, which `standaloneCopy` replaces by their values
const INK = "var(--rl-ink)";
const SOFT_INK = "var(--rl-soft)";

/** @typedef {{svg: string, width: number, height: number}} StillPicture */

/**
 * @param {Session} session
 * @param {SVGSVGElement} ring
 * @param {Element} root the lab's outermost element
 * @returns {StillPicture}
 */
export function stillPicture({ frame, step }, ring, root) {
  const logs = describeLogs(frame);
  const width = Math.max(LOGS_LEFT + logs.width + RIGHT_MARGIN, SMALLEST_WIDTH);
  const heading = describeHeading(step, frame, width);
  const ringCopy = placedCopy(ring, heading.height + 14);
  const height = Math.ceil(heading.height + 30 + Math.max(ringCopy.height, logs.height + 40));
  const draft = create`
    <svg viewBox="0 0 ${width} ${height}" width=${width} height=${height} font-family=${FONTS} fill=${INK}>
      <rect width=${width} height=${height} fill="var(--rl-paper)" />
      ${heading.content}
      <g transform="translate(${LOGS_LEFT} ${heading.height + 40})">${logs.content}</g>
    </svg>`;

  root.append(draft); // the theme's colours are known only inside the lab
  const picture = /** @type {SVGElement} */ (standaloneCopy(draft));
  draft.remove();
  picture.prepend(makeSvg("title", {}, `Step ${step.id}: ${step.sentence}`));
  picture.append(ringCopy.element);
  return { svg: new XMLSerializer().serializeToString(picture), width, height };
}

/**
 * @param {StillPicture} picture
 * @returns {Promise<Blob>}
 */
export async function asPng({ svg, width, height }) {
  const image = new Image();
  image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
  await image.decode();
  const canvas = new OffscreenCanvas(PNG_SCALE * width, PNG_SCALE * height);
  canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.convertToBlob();
}

/**
 * Copy the ring, and give the copy its place and size in the picture.
 * @param {SVGSVGElement} ring
 * @param {number} y
 */
function placedCopy(ring, y) {
  const element = /** @type {SVGElement} */ (standaloneCopy(ring));
  const viewBox = ring.viewBox.baseVal;
  const height = (viewBox.height / viewBox.width) * RING_WIDTH_HERE;
  const box = { x: 10, y, width: RING_WIDTH_HERE, height };
  for (const [name, value] of Object.entries(box)) setAttribute(element, name, value);
  return { element, height };
}

/**
 * Describe the explanation, the facts about the step, and a warning if Raft was modified.
 * @param {Step} step
 * @param {Frame} frame
 * @param {number} width
 */
function describeHeading(step, { time_us, modified }, width) {
  const lines = wrapped(step.sentence, Math.floor(width / LETTER_WIDTH));
  const explanation = lines.map((line, row) =>
    markup`<text x="20" y=${FIRST_LINE_Y + LINE_HEIGHT * row} font-size="18">${line}</text>`
  );
  const belowLines = FIRST_LINE_Y + LINE_HEIGHT * lines.length;
  const facts = [`Step ${step.id} · ${clockText(time_us)}`, step.rule, step.section].filter(Boolean);
  const warning = markup`
    <text x="20" y=${belowLines + 14} font-size="13" font-weight="600" fill="var(--rl-alarm-ink)">
      modified Raft: ${modified}
    </text>`;
  const content = markup`
    ${explanation}
    <text x="20" y=${belowLines - 4} font-size="12" fill=${SOFT_INK}>${facts.join("   ")}</text>
    ${modified && warning}`;
  return { content, height: modified ? belowLines + WARNING_HEIGHT : belowLines };
}

/**
 * Break a text into lines between its words. A word that is too long gets a line of its own.
 * @param {string} text
 * @param {number} maxLength
 */
function wrapped(text, maxLength) {
  const asManyWordsAsFit = `\\S.{0,${maxLength - 1}}(?= |$)`;
  const oneWord = "\\S+";
  return text.match(new RegExp(`${asManyWordsAsFit}|${oneWord}`, "g")) ?? [""];
}

/**
 * Describe the last entries of all logs.
 * @param {Frame} frame
 */
function describeLogs(frame) {
  const servers = Object.entries(frame.servers);
  const lastIndex = Math.max(1, ...servers.map(([, server]) => server.last_index));
  const firstIndex = Math.max(1, lastIndex - MAX_COLUMNS + 1);
  const indices = integersBetween(firstIndex, lastIndex);
  /** @param {number} index */
  const xOf = (index) => NAMES_WIDTH + (index - firstIndex) * COLUMN_WIDTH;

  const headings = indices.map((index) => markup`<text x=${xOf(index) + COLUMN_WIDTH / 2 - 2} y="12">${index}</text>`);
  const rows = servers.map(([id, server], row) =>
    markup`
      <g transform="translate(0 ${INDICES_HEIGHT + row * ROW_HEIGHT})">
        <text y="16" font-weight="600" font-size="14">${id}</text>
        <text y="31" font-size="11" fill=${SOFT_INK}>${roleWords(frame, id)}</text>
        ${indices.map((index) => entryPart(server, index, xOf(index)))}
      </g>`
  );
  const content = markup`<g text-anchor="middle" font-size="11" fill=${SOFT_INK}>${headings}</g>${rows}`;
  return { content, width: xOf(lastIndex + 1), height: INDICES_HEIGHT + servers.length * ROW_HEIGHT };
}

/**
 * Describe an entry, if the server has one at this index. An entry that is not committed has a dashed border.
 * @param {Server} server
 * @param {number} index
 * @param {number} x
 */
function entryPart(server, index, x) {
  const entry = server.log[index];
  if (!entry) return null;
  const isCommitted = index <= server.commit_index;
  return markup`
    <rect x=${x} width=${COLUMN_WIDTH - 4} height=${ROW_HEIGHT - 8} rx="4" data-hue=${hueOf(entry.term)}
      fill="var(--rl-tint)" stroke=${INK} stroke-width=${isCommitted ? 2.2 : 1.2}
      stroke-dasharray=${isCommitted ? null : "4 3"} />
    <text x=${x + 6} y="15" font-size="12" font-weight="600">${entry.term}</text>
    <text x=${x + 6} y="29" font-size="10.5">${shortened(entry.text, MAX_COMMAND_LENGTH)}</text>`;
}
