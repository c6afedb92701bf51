/** The workbench of a store's function, a client or an elector. See course/pictures/programs/. */

import { unpackChunk } from "../../../../view/static/common/chunks.js";
import { fill, markup } from "../../../../view/static/common/dom.js";
import { clamp } from "../../../../view/static/common/numbers.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { showStrip } from "../../../../view/static/frame/strip.js";
import { showWays } from "../../../../view/static/frame/ways.js";
import { showVerdict } from "../../../../view/static/lab/verdict.js";
import { editLine } from "../../../../view/static/workbench/editing.js";
import { listingPart, moveFocus, scrollToMarks } from "../../../../view/static/workbench/listing.js";
import { revealAnswer, withCode } from "../../../../view/static/workbench/sentences.js";
import { StoryPlayer } from "../player.js";
import { lanesPart, listsPart } from "./beside.js";
import { listingsOf } from "./listings.js";

/** @import { ProgramAnswer, ProgramRun, ProgramStep } from "./types.d.ts" */

// In pixels, as in programs.css
const WIDE = 760;
const PICTURE_SHARE = 0.34;
const HEIGHT = { lowest: 240, highest: 420, stacked: 240 };
const GUTTER = 70;
const LETTER = 7.23;

/** @extends {StoryPlayer<ProgramStep>} */
class ProgramsBench extends StoryPlayer {
  /**
   * The answers so far. The last one is on screen, and Back returns to the one before.
   * @type {ProgramAnswer[]}
   */
  #answers = [];
  /** @type {Set<string>} */
  #closed = new Set();
  #remark = "";

  /**
   * @param {HTMLElement} container
   * @param {ProgramRun} run
   */
  constructor(container, run) {
    super(container, run.steps, { label: `Workbench: ${run.title}`, kind: "rl-workbench", hasArrowKeys: true });
    this.run = run;
    this.#answers = run.causes.slice(0, 1);
    this.place = run.steps[run.causes[0]?.step ?? run.start];
  }

  /**
   * @override
   * @param {ProgramStep | undefined} place
   */
  goTo(place) {
    if (place) this.#answers = [];
    this.#remark = "";
    return super.goTo(place);
  }

  /** @override */
  back() {
    if (this.#answers.length < 2) return super.back();
    this.#show(this.#answers.slice(0, -1));
    return true;
  }

  /** @param {ProgramAnswer[]} answers */
  #show(answers) {
    this.#answers = answers;
    this.#remark = "";
    this.#closed.clear();
    super.goTo(this.stops[answers[answers.length - 1].step]);
    revealAnswer(this.frame.strip);
  }

  /** @type {AskWhy} */
  #askWhy = (question, words) => {
    if (question.about !== "value") return;
    const { step, number } = this.run.lines[question.place];
    const { variable } = this.run.lines[question.visit].values.find(({ place, variable }) => {
      return place === question.place && words.startsWith(`\`${variable}`);
    }) ?? {};
    if (step === null) return;
    const fact = `In step ${step + 1}, ① gave \`${variable}\` its value, in line ${number}.`;
    const answer = { headline: `${words}.`, fact, step, marks: [question.place], method: null };
    const origin = { headline: "", fact: "", step: this.position, marks: [], method: null };
    this.#show([...(this.#answers.length ? this.#answers : [origin]), answer]);
  };

  /**
   * Go to the next step in which a line runs, or to the first one.
   * @param {number} id of the function
   * @param {number} number
   */
  #runTo(id, number) {
    const steps = this.run.lines.filter((line) => line.function === id && line.number === number).flatMap((line) => {
      return line.step ?? this.stops.findIndex((step) => step.lines.includes(line.visit));
    }).filter((step) => step >= 0).sort((a, b) => a - b);
    if (steps.length) this.goTo(this.stops[steps.find((step) => step > this.position) ?? steps[0]]);
    else this.#say(`*No step here runs line ${number}.*`);
  }

  /** @param {string} remark */
  #say(remark) {
    this.#remark = remark;
    this.#paintStrip();
  }

  /** The answer on screen. A trail that began without one returns to none. */
  get #answer() {
    const answer = this.#answers.at(-1);
    return answer?.headline ? answer : undefined;
  }

  /** @override */
  paint() {
    const { run, frame, place } = this;
    const isWide = frame.room.width >= WIDE;
    const height = isWide ? clamp(frame.room.height, HEIGHT.lowest, HEIGHT.highest) : HEIGHT.stacked;
    const width = frame.room.width * (isWide ? PICTURE_SHARE : 1);
    const hadFocus = frame.root.matches(":focus-within");
    const beside = run.picture
      ? lanesPart(run.picture, place, { width, height }, (distanceOf) => {
        this.goTo(run.steps.toSorted((a, b) => distanceOf(a) - distanceOf(b))[0]);
      })
      : listsPart(run.lists ?? []);
    fill(frame.picture)`
      <div class="rl-wb" data-stacked=${!isWide} style=${`--rl-wb-height: ${height}px`}>
        ${beside}${this.#panePart(isWide ? frame.room.width - width : width)}
      </div>`;
    this.#paintStrip();
    const canGoBack = this.#answers.length > 1 || this.position > 0;
    const next = this.#answer && !this.isAtEnd &&
      markup`<button class="rl-button" click=${() => this.forward()}>Step</button>`;
    showWays(frame, { back: canGoBack && (() => this.back()), handles: next });
    if (hadFocus && !frame.root.matches(":focus-within")) {
      /** @type {HTMLElement} */ (frame.strip.querySelector(".rl-main")).focus({ preventScroll: true });
    }
    frame.caption.show({ headline: place.caption });
    requestAnimationFrame(() => {
      /** @type {HTMLElement | null} */
      const lines = frame.picture.querySelector(".rl-wb-code");
      if (lines) scrollToMarks(lines);
    });
  }

  #paintStrip() {
    const { run: { title: tag, causes, lines, functions }, frame } = this;
    const answer = this.#answer;
    if (!answer) {
      const words = this.#remark || "*Step through it.* Click a line to run to it, or a value to ask why.";
      const choices = causes.length ? [{ label: "Why?", isQuiet: true, press: () => this.#show([causes[0]]) }] : [];
      return showStrip(frame, { tag, words, main: this.mainButton("Step"), choices });
    }
    const first = lines[answer.marks[0]];
    const source = functions[answer.method ?? first.function];
    const number = first?.number ?? source.rows[0].number;
    let label = answer.marks.length > 1 ? "Edit these lines" : `Edit line ${number}`;
    if (!first) label = "Edit this function";
    const edit = { label, press: () => this.#edit(source, number) };
    const next = (causes.indexOf(answer) + 1) % causes.length;
    const onward = causes.length > 1 && causes.includes(answer) &&
      { label: next ? "Why else?" : "Start again", isQuiet: !next, press: () => this.#show([causes[next]]) };
    const words = this.#remark ||
      markup`<b class="rl-wb-cause">${withCode(answer.headline)}</b>${" "}${withCode(answer.fact)}`;
    showStrip(frame, { tag, words, main: onward || edit, choices: onward ? [{ ...edit, isQuiet: true }] : [] });
  }

  /**
   * @param {CodeFunction} source
   * @param {number} number
   */
  async #edit(source, number) {
    const remark = await editLine(this.frame.root, source, number);
    if (remark) this.#say(remark);
  }

  /** @param {number} width */
  #panePart(width) {
    const { run, place } = this;
    const marks = (this.#answer?.marks ?? []).map((index) => run.lines[index]);
    /** @type {import("../../../../view/static/workbench/listing.js").ListingHost} */
    const host = {
      bench: {
        cause: { marks: marks.map((line) => ({ function: line.function, line: line.number })) },
        askWhy: this.#askWhy,
        runTo: (id, number) => this.#runTo(id, number),
        book: { stepsThatRun: () => [] },
      },
      columns: Math.floor((width - GUTTER) / LETTER),
      hasCounts: false,
      ring: () => {},
      setOpen: ({ key }, isOpen) => {
        if (isOpen) this.#closed.delete(key);
        else this.#closed.add(key);
        this.paint();
      },
    };
    const listings = listingsOf(run, place, this.#answer).map((listing) => {
      return listingPart({ ...listing, isOpen: listing.isOpen && !this.#closed.has(listing.key) }, host);
    });
    const remark = place.obstacle || (!listings.length && "There are no lines of yours to show in this step.");
    const hue = run.picture?.lanes.find(({ name }) => name === place.lane)?.hue ?? "none";
    return markup`
      <section class="rl-wb-pane" aria-label="The code of this step" data-hue=${hue}>
        <div class="rl-wb-event"><b>${place.lane}</b>${`step ${this.position + 1} of ${this.stops.length}`}</div>
        <div>${remark && markup`<p class="rl-wb-remark">${remark}</p>`}</div>
        <div class="rl-wb-code" tabindex="0" role="group" translate="no" keydown=${onKeyInLines}
          aria-label="Lines. Up and Down choose one, and Enter runs to it.">${listings}</div>
        <div class="rl-wb-outcome" hidden=${!place.request}>
          <p><span class="rl-wb-verb">yields</span><b>${place.request}</b></p>
        </div>
      </section>`;
  }
}

/** @param {KeyboardEvent} event */
function onKeyInLines(event) {
  if (event.key !== "ArrowUp" && event.key !== "ArrowDown") return;
  event.preventDefault();
  event.stopPropagation();
  moveFocus(/** @type {HTMLElement} */ (event.currentTarget), event.key === "ArrowUp" ? -1 : 1);
}

/** @param {{model: Model, el: HTMLElement}} context */
async function render({ model, el }) {
  const { content, banner, ...data } = model.get("data");
  const [run] = await unpackChunk(content);
  const { frame } = new ProgramsBench(el, { ...data, ...run });
  const showPlainVerdict = banner && showVerdict(frame.sheet, banner);
  frame.measure();
  return () => {
    showPlainVerdict?.();
    frame.close();
  };
}

export default { initialize, render };
