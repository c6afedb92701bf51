/** Noor's nine tricks. The reader names the rule that stops each, switches it off, and can play both runs in a lab. */

import { fill, make, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { recordedLabModel } from "../../../../../view/static/frame/recorded_model.js";
import { showStrip, startAgain } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { Lab } from "../../../../../view/static/lab/lab.js";
import { boardPart, signPart } from "./board.js";
import { sentenceOf } from "./rules.js";
import { rendererWithTicks, Ticks } from "./ticks.js";

/**
 * `course/lessons/proof/pictures/contents.py` explains the fields.
 * @typedef {import("./board.js").Moment} Moment
 * @typedef {{headline: string, reason: string, noor: string}} TrickWords
 * @typedef {{end: Moment, tape: TapeState}} TrickRun
 * @typedef {{goal: string, question: string, answer: string}} Finding
 * @typedef {{goal: string, title: string, rule: number, switch: string, others: Record<number, string>, harm: string,
 *   before: TrickWords, stopped: TrickWords, start: Moment, on: TrickRun, off: TrickRun}} Trick
 */

class Tricks {
  ticks = new Ticks(() => this.#restore());
  /** @type {Set<Trick>} */
  #stopped = new Set();
  #trick;
  /**
   * Whether the reader still has to name the rule, or else how its switch is set.
   * @type {"asking" | "on" | "off"}
   */
  #phase = "asking";
  /**
   * The rules that the reader has tried in vain on this trick, the latest last.
   * @type {number[]}
   */
  #misses = [];
  #hasSeenHarm = false;
  /** @type {Lab | undefined} */
  #lab;

  /**
   * @param {HTMLElement} container
   * @param {{rules: import("./rules.js").ProofRule[], findings: Finding[], tricks: Trick[]}} data
   */
  constructor(container, data) {
    this.data = data;
    this.#trick = data.tricks[0];
    this.frame = new WidgetFrame(container, { label: "Noor’s nine tricks", kind: "proof-tricks" });
    this.#paint();
  }

  close() {
    this.#lab?.close();
    this.frame.close();
  }

  get #nextTrick() {
    const { tricks } = this.data;
    const later = tricks.slice(tricks.indexOf(this.#trick) + 1);
    return [...later, ...tricks].find((trick) => !this.#stopped.has(trick));
  }

  get #run() {
    return this.#phase === "off" ? this.#trick.off : this.#trick.on;
  }

  /** Take over the work of an earlier day. A reader who has already begun stays at the same trick. */
  #restore() {
    const hasBegun = this.#stopped.size > 0 || this.#misses.length > 0;
    for (const trick of this.data.tricks) {
      if (this.ticks.reached.has(trick.goal)) this.#stopped.add(trick);
    }
    if (hasBegun) this.#paint();
    else this.#open(this.#nextTrick ?? this.#trick);
  }

  /** @param {Trick} trick */
  #open(trick) {
    this.#trick = trick;
    this.#phase = this.#stopped.has(trick) ? "on" : "asking";
    this.#misses = [];
    this.#hasSeenHarm = false;
    this.#paint();
  }

  /** @param {Trick} trick */
  #turnTo(trick) {
    this.#open(trick);
    if (this.#phase === "asking") this.#focus(".proof-anchor");
    this.#bringIntoView(".proof-board");
  }

  #startOver() {
    this.#stopped.clear();
    this.#turnTo(this.data.tricks[0]);
  }

  /** @param {number} rule */
  #answer(rule) {
    const trick = this.#trick;
    if (rule !== trick.rule) {
      this.#misses.push(rule);
      this.#paint();
      this.#bringIntoView(".proof-miss");
      return;
    }
    this.#stopped.add(trick);
    if (this.#isFound(trick.goal)) this.ticks.reach(trick.goal);
    this.#open(trick);
    this.#focus(".rl-main");
    this.#bringIntoView(".proof-board");
  }

  #flipSwitch() {
    this.#phase = this.#phase === "on" ? "off" : "on";
    this.#hasSeenHarm = true;
    this.#paint();
    this.#bringIntoView(".proof-board");
  }

  /** @param {string} goal */
  #isFound(goal) {
    return this.data.tricks.every((trick) => trick.goal !== goal || this.#stopped.has(trick));
  }

  /** @param {string} selector */
  #focus(selector) {
    /** @type {HTMLElement | null} */ (this.frame.root.querySelector(selector))?.focus({ preventScroll: true });
  }

  /**
   * Scroll to the whole widget, or to the part that has changed if the screen is too small for that.
   * @param {string} selector
   */
  #bringIntoView(selector) {
    const { root, height } = this.frame;
    const target = root.offsetHeight > height ? root.querySelector(selector) : root;
    target?.scrollIntoView({ block: "nearest" });
  }

  /** Put a lab with the run in the place of the picture. */
  #playRun() {
    const { frame } = this;
    const holder = make("div");
    frame.root.style.minHeight = `${Math.min(frame.root.offsetHeight, frame.height)}px`; // or the page would jump
    const tag = this.#phase === "off" ? `Without “${this.#trick.switch}”` : "With all rules";
    const main = { label: "Back to the tricks", press: () => this.#leaveRun(), isQuiet: true };
    showStrip(frame, { tag, words: this.#trick.title, main });
    showWays(frame, {});
    fill(frame.aside)``;
    fill(frame.picture)`${holder}`;
    frame.band.hidden = true;
    frame.showDisaster(false);
    frame.measure();
    const { tape } = this.#run;
    const model = recordedLabModel(tape, { show: ["large-logs", "votes"] });
    this.#lab = new Lab(model, holder, { label: "The run of this trick", parent: frame });
    this.#focus(".rl-lab");
    this.#bringIntoView(".rl-strip");
    this.#lab.session.playIntroduction(tape.cursor);
  }

  #leaveRun() {
    this.#lab?.close();
    this.#lab = undefined;
    this.frame.band.hidden = false;
    this.#paint();
    this.frame.root.style.minHeight = "";
    this.#focus(".rl-main");
  }

  #paint() {
    if (this.#lab) return;
    const { frame } = this;
    const isAsking = this.#phase === "asking";
    const { start, on } = this.#trick;
    const asked = on.end.servers.filter(({ vote }) => vote !== null).map(({ name }) => name);
    fill(frame.picture)`${boardPart(isAsking ? start : this.#run.end, asked, this.#noor())}`;
    fill(frame.aside)`${isAsking ? this.#questionPart() : this.#overviewPart()}`;
    showStrip(frame, this.#strip());
    showWays(frame, { more: [!isAsking && { label: "Play the run", press: () => this.#playRun() }] });
    frame.showDisaster(this.#phase === "off");
    frame.caption.show(this.#caption());
  }

  /** @returns {{words: string, mood: import("./board.js").Mood}} */
  #noor() {
    if (this.#phase === "asking") return { words: this.#trick.before.noor, mood: "calm" };
    if (this.#phase === "on") return { words: this.#trick.stopped.noor, mood: "sad" };
    return { words: "There! But I had to switch off a rule.", mood: "happy" };
  }

  #caption() {
    const { before, stopped, harm } = this.#trick;
    if (this.#phase === "asking") return before;
    if (this.#phase === "on") return { ...stopped, note: this.ticks.warning };
    return { headline: "S5 leads without Ben’s order. Seat 14 is sold twice.", reason: harm };
  }

  #strip() {
    const { tricks } = this.data;
    if (this.#phase === "asking") {
      const tag = `Noor’s trick ${tricks.indexOf(this.#trick) + 1} of ${tricks.length}`;
      return { tag, words: `${this.#trick.title} *Which of these rules stops her?*` };
    }
    const words = this.#nextTrick ? "*Can Noor undo the sale to Ben?*" : "Noor has run out of tricks.";
    return { tag: `${this.#stopped.size} of ${tricks.length} tricks stopped`, words, main: this.#mainMove() };
  }

  #mainMove() {
    const next = this.#nextTrick;
    if (!this.#hasSeenHarm) return { label: "Switch the rule off", press: () => this.#flipSwitch() };
    if (next) return { label: "Try the next trick", press: () => this.#turnTo(next) };
    if (this.#phase === "off") return { label: "Switch the rule on", press: () => this.#flipSwitch() };
    return startAgain(() => this.#startOver());
  }

  #questionPart() {
    const { rules } = this.data;
    const { rule, others } = this.#trick;
    const offered = rules.filter(({ number }) => number === rule || number in others);
    const miss = this.#misses.at(-1);
    const choices = offered.map((choice) =>
      markup`
      <button class="proof-choice" data-missed=${this.#misses.includes(choice.number)}
        click=${() => this.#answer(choice.number)}>
        <b>${choice.name}</b><span>${sentenceOf(choice)}</span>
      </button>`
    );
    return markup`
      <div key="question" class="proof-anchor" tabindex="-1" role="group" aria-label="The rules">
        ${choices}
        <p class="proof-miss" role="status">${miss && markup`<b>Not “${rules[miss - 1].name}”.</b> ${others[miss]}`}</p>
      </div>`;
  }

  #overviewPart() {
    const { findings, tricks } = this.data;
    const groups = findings.map(({ goal, question, answer }) =>
      markup`
      <p class="proof-finding" data-found=${this.#isFound(goal)}>${this.#isFound(goal) ? answer : question}</p>
      <ul>${tricks.filter((trick) => trick.goal === goal).map((trick) => this.#trickPart(trick))}</ul>`
    );
    return markup`<div key="overview">${groups}</div>`;
  }

  /** @param {Trick} trick */
  #trickPart(trick) {
    const isOpen = trick === this.#trick;
    const isStopped = this.#stopped.has(trick);
    return markup`
      <li class="proof-trick" aria-current=${isOpen}>
        <button aria-label="${trick.title} ${isStopped ? "Stopped." : "Not tried yet."}" click=${() =>
      this.#turnTo(trick)}>
          ${isStopped ? signPart(true) : markup`<span class="proof-sign proof-untried" />`}${trick.title}
        </button>
        ${isOpen && this.#switchPart()}
      </li>`;
  }

  #switchPart() {
    const { rule, switch: name } = this.#trick;
    const ruleName = this.data.rules[rule - 1].name;
    const isOn = this.#phase === "on";
    return markup`
      <p>${isOn ? `Right: “${ruleName}” stops it.` : `If you weaken “${ruleName}”, it works.`}</p>
      <button class="proof-switch" role="switch" aria-checked="${isOn}" aria-label=${name} click=${() =>
      this.#flipSwitch()}>
        <span class="proof-track" />${isOn ? "On" : "Off"}: ${name}
      </button>`;
  }
}

export default { initialize, render: rendererWithTicks(Tricks) };
