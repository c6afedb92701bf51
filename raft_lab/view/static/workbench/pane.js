/** The server that acts, opened up: the event on top, then its code, and below that what it changes and sends. */

import { fill, make, markup, setAttribute } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { counted } from "../common/words.js";
import { closedToFit, foldedToFit } from "./folding.js";
import { listingPart, moveFocus, plainRowPart, scrollToMarks, valuePart } from "./listing.js";

const NOT_SAVED = "The code of this step was not saved. With a running Python, the lab can show it.";
const REST = "rest";
// In pixels, as in workbench.css
const GUTTER = 70;
const BORDERS = 13;
const LETTER = { code: 7.23, words: 6.7 };
const ROWS = { usual: { row: 17, values: 18, bar: 22 }, forFingers: { row: 20, values: 32, bar: 34 } };

export class Pane {
  element = make("section", { class: "rl-wb-pane", "aria-label": "The code of this step" });
  #lines = make("div", { class: "rl-wb-code", tabindex: "0", role: "group", translate: "no" });
  /**
   * The functions that the reader has opened or closed at this step, by their keys.
   * @type {Map<string, boolean>}
   */
  #toggled = new Map();
  /** @type {StepCode | undefined} */
  #shown;
  /**
   * Of the functions that ran several times in this step, the calls that the reader has chosen, by their keys.
   * @type {Map<string, number>}
   */
  #calls = new Map();
  #hasScrolled = false;
  /** By how many pixels the estimate of this step's height has proved too low. */
  #correction = 0;

  /**
   * @param {import("./bench.js").Bench} bench
   * @param {(steps: number[]) => void} ring marks steps in the lanes
   * @param {() => void} repaint
   */
  constructor(bench, ring, repaint) {
    this.bench = bench;
    this.ring = ring;
    this.repaint = repaint;
    this.#lines.addEventListener("scroll", () => this.#hasScrolled = true);
    setAttribute(this.#lines, "aria-label", "Lines. Up and Down choose one, and Enter runs to it.");
  }

  /**
   * @param {Room} room
   * @param {boolean} isForFingers
   */
  update({ width, height }, isForFingers) {
    const { code, session, edit } = this.bench;
    if (code !== this.#shown) this.#turnTo(code);
    const server = code?.blocks.length ? session.frame.servers[code.actor] : undefined;
    setAttribute(this.element, "data-hue", server ? hueOf(server.term) : "none");
    if (!code) {
      const words = session.isReadOnly ? NOT_SAVED : "Loading the code…";
      fill(this.element)`<div class="rl-wb-event">${session.step.headline}</div><p class="rl-wb-remark">${words}</p>`;
      return;
    }
    const event = this.#eventPart(code);
    const remarks = this.#remarksOf(code);
    const outcome = edit ? this.#comparisonPart(code, edit) : code.actor && code.step >= 0 && this.#outcomePart(code);
    const sizes = isForFingers ? ROWS.forFingers : ROWS.usual;
    const rowsOf = (/** @type {Value} */ part) => Math.ceil(lengthOf(part) * LETTER.words / (width - 20));
    const paragraphs = Array.isArray(outcome) && (edit || rowsOf(outcome) > 1) ? outcome : [outcome];
    const barsHeight = [event, ...remarks, ...paragraphs].map(rowsOf).reduce(
      (sum, rows) => sum + rows * sizes.bar,
      BORDERS,
    );
    const columns = Math.floor((width - GUTTER) / LETTER.code);
    this.#paintLines(code, { ...sizes, columns, height: height - barsHeight - this.#correction });
    requestAnimationFrame(() => this.#correctEstimate(height));
    fill(this.element)`
      <div class="rl-wb-event">${event}</div>
      <div>${remarks.map((words) => markup`<p class="rl-wb-remark">${words}</p>`)}</div>
      ${this.#lines}
      <div class="rl-wb-outcome" hidden=${!outcome} data-compares=${Boolean(edit)}>${outcome}</div>`;
  }

  /** @param {1 | -1} direction */
  moveFocus(direction) {
    return moveFocus(this.#lines, direction);
  }

  /** @param {StepCode | undefined} code */
  #turnTo(code) {
    const isMarked = this.bench.edit || code?.blocks.some((block) => block.is_marked);
    if (isMarked || this.#hasScrolled) requestAnimationFrame(() => this.#scrollToMarkedLine());
    this.#hasScrolled = false;
    this.#shown = code;
    this.#correction = 0;
    this.#toggled.clear();
    this.#calls.clear();
  }

  /**
   * Fold more if the lines are too high after all. The browser needs their layout now anyway, in order to paint.
   * @param {number} height of the pane
   */
  #correctEstimate(height) {
    const hidden = this.#lines.scrollHeight - this.#lines.clientHeight;
    if (hidden <= 0 || this.#toggled.size || this.#correction > height / 2) return;
    this.#correction += Math.max(hidden, ROWS.usual.row);
    this.repaint();
    this.#scrollToMarkedLine();
  }

  /** If folding was not enough, the code scrolls. */
  #scrollToMarkedLine() {
    scrollToMarks(this.#lines);
  }

  /** @param {StepCode} code */
  #remarksOf({ obstacle, step }) {
    const difference = this.bench.book.differences.find((each) => each.step === step);
    const isAsked = difference && !this.bench.trail && !this.bench.edit && !this.bench.cause;
    return [obstacle, isAsked ? `Unlike in Raft, ${difference.words}` : ""].filter(Boolean);
  }

  // The code

  /**
   * @param {StepCode} code
   * @param {import("./folding.js").CodeRoom} room
   */
  #paintLines(code, room) {
    const { bench, ring } = this;
    const listings = this.#listingsOf(code);
    const rest = code.own.filter((id) => !listings.some((listing) => listing.id === id));
    const hasRestRow = rest.length > 0 && listings.length > 0 && !bench.edit;
    const height = room.height - (hasRestRow ? room.row + 4 : 0);
    const isPinned = (/** @type {Listing} */ { key }) => this.#toggled.has(key);
    const fitting = foldedToFit(listings, { ...room, height }, isPinned);
    /** @type {(listing: {key: string}, isOpen: boolean) => void} */
    const setOpen = ({ key }, isOpen) => {
      this.#toggled.set(key, isOpen);
      this.repaint();
    };
    const hasCounts = bench.book.isComplete && bench.session.tape.branch.length > 1 && code.step >= 0;
    /** @type {(listing: Listing, number: number) => void} */
    const showCall = ({ key }, number) => {
      this.#calls.set(key, number);
      this.repaint();
    };
    const host = { bench, ring, setOpen, showCall, columns: room.columns, hasCounts };
    const showsRest = !listings.length || this.#toggled.get(REST) === true;
    const unreached = rest.flatMap((id) => bench.book.functions[id].rows).filter((row) => row.is_unreached).length;
    const words = `The rest of your class${unreached ? `, with ${counted(unreached, "line")} that no test ran` : ""}`;
    const restRow = plainRowPart({
      count: showsRest ? "▾" : "▸",
      content: markup`<div class="rl-wb-rest">${words}</div>`,
      press: () => setOpen({ key: REST }, !showsRest),
    });
    const others = showsRest ? rest.map((id) => this.#listingOf(id, undefined, true)) : [];
    fill(this.#lines)`
      ${fitting.map((listing) => listingPart(listing, host))}
      ${hasRestRow && markup`<div class="rl-wb-block">${restRow}</div>`}
      ${(listings.length ? others : closedToFit(others, room, isPinned)).map((each) => listingPart(each, host))}`;
  }

  /**
   * Return the functions that ran. One that an edit has changed comes in both versions.
   * @param {StepCode} code
   * @returns {Listing[]}
   */
  #listingsOf({ blocks }) {
    const { book: { functions }, edit } = this.bench;
    const hasOwnCode = blocks.some((block) => !functions[block.function].file);
    const isAllOwn = blocks.every((block) => !functions[block.function].file || !functions[block.function].rows.length);
    return blocks.flatMap((block) => {
      const { name, file } = functions[block.function];
      const isLit = Object.values(block.lines).some((line) => line.mark || line.error);
      const isIdle = name === "on_any_message" && !block.effects.length && !block.is_marked && (file || isAllOwn);
      const isMain = !isIdle && !block.is_layer && (!file || !hasOwnCode || name.startsWith("on_"));
      const isOpen = !block.is_folded && (isLit || isMain);
      const listing = this.#listingOf(block.function, block, isOpen);
      const old = edit?.before.blocks.find((each) => functions[each.function].name === name);
      if (!old || file) return listing;
      const before = { ...this.#listingOf(old.function, old, true), key: `before ${old.function}` };
      const [removed, added] = [onlyIn(before.source, listing.source), onlyIn(listing.source, before.source)];
      if (!removed.size && !added.size) return listing;
      return [{ ...before, version: "before", added: removed }, { ...listing, isOpen: true, version: "now", added }];
    });
  }

  /**
   * @param {number} id
   * @param {CodeBlock | undefined} block
   * @param {boolean} isOpenAtFirst
   * @returns {Listing}
   */
  #listingOf(id, block, isOpenAtFirst) {
    const { book, hop } = this.bench;
    const source = book.functions[id];
    const key = String(id);
    const isOpen = source.rows.length > 0 && (this.#toggled.get(key) ?? isOpenAtFirst);
    const skipped = hop?.skipped?.function === id ? hop.skipped.line : undefined;
    const call = block?.each_call?.find(({ number }) => number === this.#calls.get(key));
    if (block?.call && call) block = { ...block, lines: call.lines, call: [call.number, block.call[1]] };
    return { key, id, source, block, isOpen, hidden: new Set(), skipped };
  }

  // What arrives, and what leaves

  /** @param {StepCode} code */
  #eventPart({ event: { message, words } }) {
    if (!message) return markup`<b>${words}</b>`;
    const { kind, src, dst } = message;
    const fields = this.#fieldsPart(message, (key) => ({ about: "received", key }));
    return markup`<span><b>${dst}</b>${" gets "}<b>${kind}</b>${` from ${src}`}</span>${fields}`;
  }

  /**
   * @param {CodeMessage} message
   * @param {((key: string) => WhyQuestion) | false} questionAbout
   */
  #fieldsPart({ kind, fields }, questionAbout) {
    return Object.entries(fields).map(([key, text]) => {
      const ask = questionAbout && (() => this.bench.askWhy(questionAbout(key), `The ${kind} has \`${key}=${text}\``));
      return markup`<span class="rl-wb-field">${key}${valuePart(key, text, ask)}</span>`;
    });
  }

  /**
   * @param {CodeChange[]} changes
   * @param {string} server "" if the values have no origin
   */
  #changesPart(changes, server) {
    return changes.map(({ key, old, new: text }) => {
      const words = `${server}’s \`${key}\` became \`${text}\``;
      const ask = server !== "" && (() => this.bench.askWhy({ about: "field", server, key, how: "set" }, words));
      return markup`<span class="rl-wb-field">${`${key} ${old} →`}${valuePart(key, text, ask)}</span>`;
    });
  }

  /**
   * Describe the messages that leave. Equal ones to several servers appear once.
   * @param {CodeMessage[]} sends
   * @param {boolean} canAsk
   */
  #sendsPart(sends, canAsk) {
    const contents = sends.map(({ kind, fields }) => JSON.stringify([kind, fields]));
    return sends.map((message, place) => {
      if (contents.indexOf(contents[place]) < place) return undefined;
      const recipients = sends.filter((_, other) => contents[other] === contents[place]).map(({ dst }) => dst);
      const first = sends.find(({ kind }) => kind === message.kind) ?? message;
      const shown = first === message ? message : withoutFieldsOf(first, message);
      const fields = this.#fieldsPart(shown, canAsk && ((key) => ({ about: "sent", place, key })));
      return markup`<span><b>${first === message && `${message.kind} `}</b>${`to ${
        recipients.join(", ")
      }`}</span>${fields}`;
    });
  }

  /** @param {StepCode} code */
  #outcomePart({ changes, sends, actor, blocks }) {
    if (!blocks.length && !sends.length) return undefined;
    return markup`
      <p><span class="rl-wb-verb">changes</span>${changes.length ? this.#changesPart(changes, actor) : "nothing"}</p>
      <p><span class="rl-wb-verb">sends</span>${sends.length ? this.#sendsPart(sends, true) : "nothing"}</p>`;
  }

  /**
   * Describe only what differs between a step before and after an edit, and how the two runs end.
   * @param {StepCode} now
   * @param {NonNullable<RunNotes["edit"]>} edit
   */
  #comparisonPart(now, { before, ending_before, ending_now }) {
    /** @type {(label: string, code: StepCode, other: StepCode, ending: string) => Value} */
    const rowPart = (label, code, other, ending) => {
      const changes = code.changes.filter((each) => !other.changes.some((one) => isSame(one, each)));
      const sends = code.sends.map((message) => {
        const twin = other.sends.find(({ kind, dst }) => kind === message.kind && dst === message.dst);
        return twin ? withoutFieldsOf(twin, message) : message;
      });
      const sent = !isSame(code.sends, other.sends) &&
        (sends.length ? this.#sendsPart(sends, code === now) : "nothing");
      return markup`
        <p>
          <b class="rl-wb-version">${label}</b>
          ${this.#changesPart(changes, code === now ? code.actor : "")}
          ${!changes.length && !sent && "no such change"}
          ${sent && markup`<span class="rl-wb-verb">sends</span>${sent}`}
          <span class="rl-wb-ending">${"ends in "}<b>${ending}</b></span>
        </p>`;
    };
    return [rowPart("before", before, now, ending_before), rowPart("now", now, before, ending_now)];
  }
}

/** @type {(a: unknown, b: unknown) => boolean} */
const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/**
 * Return a message with only the fields in which it differs from another.
 * @param {CodeMessage} other
 * @param {CodeMessage} message
 */
function withoutFieldsOf(other, message) {
  const fields = Object.entries(message.fields).filter(([key, text]) => other.fields[key] !== text);
  return { ...message, fields: Object.fromEntries(fields) };
}

/**
 * Return the numbers of the lines that one version of a function has, and the other lacks.
 * @param {CodeFunction} version
 * @param {CodeFunction} other
 */
function onlyIn(version, other) {
  const texts = new Set(other.rows.map(({ text }) => text));
  return new Set(version.rows.filter(({ text }) => !texts.has(text)).map(({ number }) => number));
}

/**
 * Return about how many characters wide a description is. Each element adds a gap.
 * @param {Value} part
 * @returns {number}
 */
function lengthOf(part) {
  if (typeof part === "string") return part.length;
  if (Array.isArray(part)) return part.reduce((sum, each) => sum + lengthOf(each), 0);
  return part && typeof part === "object" && "content" in part ? 1.3 + lengthOf(/** @type {Part} */ (part).content) : 0;
}
