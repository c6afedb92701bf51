/**
 * Give a lesson as a talk. In full screen, a presenter's remote goes through the widget, and then on through the page.
 * It stops at each widget, each heading, each quoted rule, and the code that readers are asked to change.
 *
 * A text is copied from the page, and laid over the widget that fills the screen. So there are no slides to keep up to
 * date, and a teacher's own words appear, too.
 */

import { make } from "../common/dom.js";
import { NOTEBOOK_SCROLLER } from "./room.js";

const SCREEN = ".rl-screen";
/** The text of a lesson, in Jupyter and on the site. */
const PROSE = ":is(.jp-RenderedMarkdown, .prose)";
/** Our extension of JupyterLab marks the cells with the tag `editable`. On the site, they have an editor. */
const CODE = "[data-raft-lab-code], .workbench";
const TITLES = "h1, h2, h3, blockquote";
const STOPS = `${SCREEN}, ${CODE}, ${PROSE} > :is(${TITLES})`;
const LINKS_TO_HEADINGS = ".jp-InternalAnchorLink, .anchor";
// A room cannot read more than this at once.
const MAX_LINES_OF_CODE = 16;
const MAX_WORDS = 70;
/** Marks the stop that the talk has reached. It is on the page, because each kind of widget has its own copy of this script. */
const PLACE = "data-raft-lab-talk";
const DIRECTIONS = /** @type {Record<string, -1 | 1>} */ ({ PageUp: -1, PageDown: 1 });

export class Talk {
  #slide = make("section", { class: "rl-slide", "aria-label": "Slide", "aria-live": "polite" });
  /**
   * The part of the page that the slide shows, or undefined while the widget is shown.
   * @type {Element | undefined}
   */
  #source;

  /**
   * @param {HTMLElement} screen the element that fills the screen
   * @param {Pick<import("./frame.js").WidgetFrame, "root" | "sheet" | "options">} frame the frame in it
   */
  constructor(screen, frame) {
    this.screen = screen;
    this.frame = frame;
    this.#slide.addEventListener("click", () => this.#turn(1));
  }

  /**
   * Handle a key in full screen. The remote comes first, whichever element has the focus.
   * @param {KeyboardEvent} event
   */
  onKey(event) {
    const direction = DIRECTIONS[event.key];
    if (!direction && !this.#source) return;
    // No key must reach a widget that a slide covers, or the widget that this very press brings to the screen.
    event.stopImmediatePropagation();
    if (!direction) return;
    event.preventDefault();
    if (!event.repeat) this.#turn(direction);
  }

  /** Take the slide away. If the lecturer has left full screen, show the place that the talk has reached. */
  onFullScreenChange() {
    this.#showWidget();
    const place = document.fullscreenElement ? null : document.querySelector(`[${PLACE}]`);
    place?.removeAttribute(PLACE);
    // The widgets that have filled the screen take their room on the page again, and measure it in the next painting.
    if (place) requestAnimationFrame(() => requestAnimationFrame(() => place.scrollIntoView({ block: "start" })));
  }

  #showWidget() {
    this.#source = undefined;
    this.#slide.remove();
    this.frame.sheet.inert = false;
  }

  /**
   * Do one thing: a move in the widget if it has one left, and otherwise go to the next stop.
   * @param {-1 | 1} direction
   */
  #turn(direction) {
    const { remote } = this.frame.options;
    const move = direction === 1 ? remote?.forward : remote?.back;
    if (!this.#source && move && move() !== false) return;

    const stops = stopsIn(this.screen.closest(NOTEBOOK_SCROLLER) ?? document);
    const present = stops.indexOf(this.#source ?? this.screen);
    const next = present < 0 ? this.screen : stops[present + direction]; // a notebook can render a text again
    if (!next) return;
    document.querySelector(`[${PLACE}]`)?.removeAttribute(PLACE);
    next.setAttribute(PLACE, "");
    next.scrollIntoView(); // a page may draw only the widgets near its window
    if (next === this.screen) this.#showWidget();
    else if (next.matches(SCREEN)) next.requestFullscreen().catch(() => {}); // refused while the browser is still busy
    else this.#showSlide(next);
  }

  /** @param {Element} source */
  #showSlide(source) {
    const { root, sheet } = this.frame;
    this.#source = source;
    root.focus({ preventScroll: true });
    sheet.inert = true;
    root.append(this.#slide);
    this.#slide.replaceChildren(...contentOf(source));
  }
}

/**
 * Has the remote led to the widget around this element? If not, the lecturer has chosen it with its own button.
 * @param {Element} element
 */
export function isReachedByTalk(element) {
  return element.closest(`[${PLACE}]`) !== null;
}

/**
 * Return the elements at which a talk stops, in the order of the page.
 * @param {ParentNode} page
 */
function stopsIn(page) {
  return [...page.querySelectorAll(STOPS)].filter((stop) => {
    if (stop.parentElement?.closest(SCREEN)) return false; // a frame within a frame, or a slide
    if (!stop.matches(CODE)) return true;
    const leadsToWidget = Boolean(stop.closest(".jp-Cell, .cell")?.querySelector(SCREEN));
    return leadsToWidget && linesOf(stop).length <= MAX_LINES_OF_CODE;
  });
}

/**
 * Return what a slide shows of a part of the page. A heading brings the text that it begins with.
 * @param {Element} source
 * @returns {Node[]}
 */
function contentOf(source) {
  if (source.matches(CODE)) {
    const lines = linesOf(source);
    return [make("pre", { style: `--rl-lines: ${lines.length}` }, ...lines.flatMap(withCommentMarked))];
  }
  if (source.matches("blockquote")) return [copyOf(source)];
  return [source, ...introductionAfter(source)].map(copyOf);
}

/**
 * Return the first paragraph below a heading, and as many of the next ones as a slide has room for.
 * @param {Element} heading
 */
function introductionAfter(heading) {
  const blocks = [...heading.parentElement?.querySelectorAll(`:scope > :is(p, ${TITLES})`) ?? []];
  const paragraphs = [];
  let words = 0;
  for (const block of blocks.slice(blocks.indexOf(heading) + 1)) {
    words += (block.textContent ?? "").split(/\s+/).length;
    const isFull = paragraphs.length > 0 && words > MAX_WORDS;
    if (isFull || !block.matches("p")) break;
    paragraphs.push(block);
  }
  return paragraphs;
}

/**
 * Return a copy of a text, without anything that a click or a link could lead to.
 * @param {Element} source
 */
function copyOf(source) {
  const copy = make(/** @type {"p"} */ (source.localName));
  copy.append(...[...source.childNodes].map((node) => node.cloneNode(true)));
  for (const link of copy.querySelectorAll(LINKS_TO_HEADINGS)) link.remove();
  for (const link of copy.querySelectorAll("a")) link.replaceWith(...link.childNodes);
  return copy;
}

/** @param {Element} cell */
function linesOf(cell) {
  const code = cell.getAttribute("data-raft-lab-code") ?? cell.querySelector("textarea")?.value ?? cell.textContent;
  return (code ?? "").trim().split("\n");
}

/**
 * Return a line of Python. Its comment stands out, because it says what to change.
 * @param {string} line
 */
function withCommentMarked(line) {
  const start = line.search(/(?<=^|\s)# /);
  return start < 0 ? [`${line}\n`] : [line.slice(0, start), make("b", {}, line.slice(start)), "\n"];
}
