/**
 * A still picture of the current step for slides and papers: the cluster, the headline with its reason, and the logs. It
 * is one SVG that needs no style sheet and no special fonts.
 *
 * A second picture and second logs are drawn for it, and removed before the browser shows them.
 * So the picture is complete even if the lab is narrow, hides its logs, or is in the middle of a motion.
 */

import { ALARM, INK, LINE, PAPER, placedPart, SOFT, WHITE } from "../art/pen.js";
import { BOLD, linesOf, textPart } from "../art/text.js";
import { create, make, makeSvg, markup, setAttribute } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { unzoomedBoxOf } from "../frame/zoom.js";
import { ClusterPicture, momentOf } from "../cluster_picture/cluster_picture.js";
import { Logs } from "../tabs/logs.js";
import { Parts } from "./parts.js";
import { standaloneCopy } from "./standalone_svg.js";

// Lengths in pixels
const WIDTH = { smallest: 900, largest: 1280 };
const MARGIN = 20;
const PADDING = 12;
const SHELF_CORNER = 8;
const LINE_SPACING = 1.35;
/** A PNG has this many times the resolution of the screen. */
const PNG_SCALE = 2;
const ROLES_WITHOUT_LOG = ["primary", "backup"];
/** The words of the logs that are HTML, and not part of a drawing. */
const WORDS_OF_LOGS = ".rl-ledger-corner, .rl-slot-head, .rl-ledger-empty, .rl-quiet:not([hidden])";
// deno-lint-ignore no-control-regex
const NOT_XML = /[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]/g;

/** @typedef {{svg: string, width: number, height: number}} StillPicture */
/**
 * A horizontal strip of the picture: what we draw for it, and the drawings on the page that are copied on top of that.
 * @typedef {{content: Value, height: number, drawings: (Point & {svg: SVGSVGElement})[]}} Strip
 */

/**
 * @param {Session} session
 * @param {SVGSVGElement} pictureOnScreen gives the still its width
 * @param {Element} root the lab's outermost element
 * @returns {StillPicture}
 */
export function stillPicture(session, pictureOnScreen, root) {
  const width = clamp(pictureOnScreen.viewBox.baseVal?.width ?? 0, WIDTH.smallest, WIDTH.largest);
  const workbench = make("div", { style: `position:fixed;top:0;overflow:hidden;width:${width}px` });
  root.append(workbench); // the theme's colours are known only inside the lab
  try {
    const strips = [pictureStrip(session, workbench), captionStrip(root, width), logsStrip(session, workbench, width)];
    const { picture, height } = assembled(strips, workbench, width);
    picture.prepend(makeSvg("title", {}, `Step ${session.step.id}: ${session.step.sentence}`));
    return { svg: new XMLSerializer().serializeToString(picture).replace(NOT_XML, "\ufffd"), width, height };
  } finally {
    workbench.remove();
  }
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
 * Put strips below each other in one standalone SVG.
 * @param {Strip[]} strips
 * @param {HTMLElement} workbench
 * @param {number} width
 */
function assembled(strips, workbench, width) {
  const contents = [];
  const copies = [];
  let height = 0;
  for (const strip of strips) {
    contents.push(placedPart({ x: 0, y: height }, strip.content));
    for (const { svg, x, y } of strip.drawings) copies.push(placedCopy(svg, { x, y: y + height }));
    height += Math.ceil(strip.height);
  }
  const draft = create`
    <svg class="rl-art" viewBox="0 0 ${width} ${height}" width=${width} height=${height}>
      <rect width=${width} height=${height} fill=${PAPER} />${contents}
    </svg>`;
  workbench.append(draft);
  const picture = /** @type {SVGElement} */ (standaloneCopy(draft));
  picture.append(...copies);
  return { picture, height };
}

/**
 * Copy a drawing, and give the copy its place in the picture.
 * @param {SVGSVGElement} svg
 * @param {Point} topLeft
 */
function placedCopy(svg, { x, y }) {
  const copy = /** @type {SVGElement} */ (standaloneCopy(svg));
  const { width, height } = unzoomedBoxOf(svg);
  const attributes = { x, y, width, height, overflow: getComputedStyle(svg).overflow };
  for (const [name, value] of Object.entries(attributes)) setAttribute(copy, name, value);
  return copy;
}

/**
 * @param {Session} session
 * @param {HTMLElement} workbench
 * @returns {Strip}
 */
function pictureStrip({ tape, cursor }, workbench) {
  const clusterPicture = new ClusterPicture(() => {});
  workbench.append(clusterPicture.element);
  clusterPicture.show(momentOf(tape, cursor));
  clusterPicture.close();
  const { height } = clusterPicture.svg.viewBox.baseVal;
  return { content: null, height, drawings: [{ svg: clusterPicture.svg, x: 0, y: 0 }] };
}

/**
 * Draw the words that the lab's band shows. After a broken promise, they stand on vermilion.
 * @param {Element} root
 * @param {number} width
 * @returns {Strip}
 */
function captionStrip(root, width) {
  const isLoud = root.hasAttribute("data-disaster");
  const [ink, soft] = isLoud ? [WHITE, WHITE] : [INK, SOFT];
  const styles = {
    ".rl-title": { size: 12, colour: soft },
    ".rl-modified": { size: 12, weight: BOLD, colour: soft },
    ".rl-headline": { size: 22, weight: BOLD, colour: ink },
    ".rl-caption-reason": { size: 15, colour: soft },
  };
  const room = width - 2 * MARGIN;
  const lines = [];
  let y = PADDING;
  for (const [selector, style] of Object.entries(styles)) {
    const element = root.querySelector(`.rl-caption ${selector}`);
    const words = element?.getAttribute("title") ?? element?.textContent ?? ""; // a badge may show only its beginning
    for (const line of linesOf(words, room, style)) {
      lines.push(textPart({ x: MARGIN, y: y + style.size }, line, { ...style, room }));
      y += Math.round(style.size * LINE_SPACING);
    }
  }
  const height = y + PADDING;
  const ground = markup`<rect width=${width} height=${isLoud ? height : 1} fill=${isLoud ? ALARM : LINE} />`;
  return { content: [ground, lines], height, drawings: [] };
}

/**
 * Draw the compact logs, if there are any. Their cards and slips are SVG already; the shelves and headings are not.
 * @param {Session} session
 * @param {HTMLElement} workbench
 * @param {number} width
 * @returns {Strip}
 */
function logsStrip(session, workbench, width) {
  const { tape, cursor, frame } = session;
  const servers = Object.values(frame.servers);
  const hasEntries = servers.some(({ role, last_index }) => last_index > 0 && !ROLES_WITHOUT_LOG.includes(role));
  if (!hasEntries) return { content: null, height: 0, drawings: [] };

  const logs = new Logs(session, { parts: new Parts([], () => {}), onClick: () => {}, isLarge: false });
  logs.width = width - 2 * MARGIN;
  logs.element.style.padding = `${PADDING / 2}px ${MARGIN}px ${PADDING}px`;
  workbench.append(logs.element);
  logs.update(frame, tape.frameBefore(cursor), {});

  const whole = unzoomedBoxOf(logs.element);
  /** @param {Element | Range} thing */
  const placeOf = (thing) => {
    const { x, y, width, height } = unzoomedBoxOf(thing, logs.element);
    return { x: x - whole.x, y: y - whole.y, width, height };
  };
  const shelves = [...logs.element.querySelectorAll(".rl-ledger-row")].map(placeOf).map(({ x, y, width, height }) =>
    markup`<rect x=${x} y=${y} width=${width} height=${height} rx=${SHELF_CORNER} fill="var(--rl-floor)" />`
  );
  const words = [...logs.element.querySelectorAll(WORDS_OF_LOGS)].map((element) => {
    const letters = document.createRange();
    letters.selectNodeContents(element);
    const { x, y, height } = placeOf(letters);
    return textPart({ x, y: y + height / 2 + 4 }, element.textContent?.trim() ?? "", { colour: SOFT });
  });
  const drawings = [...logs.element.querySelectorAll("svg")].map((svg) => ({ svg, ...placeOf(svg) }));
  return { content: [shelves, words], height: whole.height, drawings };
}
