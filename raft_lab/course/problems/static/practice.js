/** Endless questions about logs. The kernel keeps the next ones ready; see `course/problems/widget.py`. */

import { withTermChips } from "../../../view/static/common/controls.js";
import { fill, make, markup, setVisible } from "../../../view/static/common/dom.js";
import { horizontalDirection } from "../../../view/static/common/keyboard.js";
import { isDisconnected } from "../../../view/static/common/model.js";
import { clamp } from "../../../view/static/common/numbers.js";
import { readingMs } from "../../../view/static/common/reading.js";
import { initialize } from "../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../view/static/frame/frame.js";
import { KernelLink } from "../../../view/static/frame/kernel_link.js";
import { Progress } from "../../../view/static/frame/progress.js";
import { QuestionCard, questionStrip } from "../../../view/static/frame/question.js";
import { SimpleGuess } from "../../../view/static/frame/question_state.js";
import { showStrip } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";
import { Autoplay } from "../../pictures/static/autoplay.js";
import { ignoreRepeatedPresses } from "../../pictures/static/picture.js";
import { boardPart, indexCount, smallLogPart } from "./board.js";
import { missesInWords, streakInWords, streaksPart } from "./streaks.js";
import { Turns } from "./turns.js";

/** @typedef {import("./turns.js").Kind} Kind */
/** @typedef {import("./turns.js").Problem} Problem */

const SHORTEST_SLIDE_MS = 4000;

class Practice {
  #turns = new Turns();
  #card = new QuestionCard({ onChoose: (key) => this.#choose(key), onSubmit: () => this.#goOn() });
  #proof = make("div", { "aria-live": "polite" });
  #kindName;
  #problem;
  #guess;
  /** The name of the kind whose next question the reader waits for, or "". */
  #awaited = "";
  /** The place of the slide on screen, among `#slides`. */
  #position = 0;
  #autoplay = new Autoplay();
  #isPlaying = false;
  #showsHistory = false;
  #showsProof = false;

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    this.model = model;
    this.frame = new WidgetFrame(container, {
      label: "Practice",
      kind: "rl-practice",
      onKey: (event) => this.#runShortcut(event),
      remote: { back: () => this.#move(-1), forward: () => this.#move(1) },
    });
    this.frame.aside.append(this.#card.element, this.#proof);
    this.#card.element.setAttribute("aria-label", "Question");
    ignoreRepeatedPresses(this.frame.strip, this.frame.root);
    const ready = this.#kinds.filter(({ waiting }) => waiting.length);
    const kind = ready.find(({ is_finished }) => !is_finished) ?? ready[0];
    this.#kindName = kind.name;
    this.#problem = kind.waiting[0];
    this.#guess = new SimpleGuess(this.#problem.answers);

    /** @type {KernelLink} */
    this.link = new KernelLink({
      onChange: () => this.#paint(),
      catchUp: () => this.link.send({ do: "hello" }),
    });
    /** @type {Progress} */
    this.progress = new Progress(model, this.link, this.frame.root, () => this.#paint());
    this.link.attach(model, () => isDisconnected(this.frame.root), { "change:data": () => this.#update() });
    this.#paint();
    this.frame.measure();
  }

  close() {
    this.#autoplay.stop();
    this.progress.close();
    this.link.detach(this.model);
    this.frame.close();
  }

  /** @returns {Kind[]} */
  get #kinds() {
    return this.model.get("data").kinds;
  }

  get #kind() {
    return /** @type {Kind} */ (this.#kinds.find(({ name }) => name === this.#kindName));
  }

  get #isImpossible() {
    return this.#kindName === "occur" && this.#problem.proof.length > 0;
  }

  /** The slides that the reader can step through now. */
  get #slides() {
    const { shown, run, history } = this.#problem;
    if (!this.#guess.mark) return [shown];
    return this.#showsHistory ? history : [shown, ...run];
  }

  // What the reader does

  /** @param {string} key */
  #choose(key) {
    this.#awaited = "";
    this.#guess.choose(key);
    this.#paint();
  }

  /** Do what the main button says. */
  #goOn() {
    const { mark, keys } = this.#guess;
    if (mark) this.#turnTo(this.#turns.kindAfter(this.#kinds, this.#kind, mark.isRight));
    else if (keys.length) this.#findOut();
  }

  #findOut() {
    const option = Number(this.#guess.keys[0]);
    this.link.request({ do: "answer", kind: this.#kindName, number: this.#problem.number, option });
    if (this.progress.isCutOff) return; // the request has also found out whether the kernel is gone
    this.#awaited = "";
    this.#guess.decide({ wasShown: false });
    this.#turns.noteAnswered(this.#kind, this.#problem);
    this.#showHistory(false);
  }

  /** @param {Kind} kind */
  #toggleKind(kind) {
    this.#turns.only = kind.name === this.#turns.only ? "" : kind.name;
    this.#awaited = "";
    if (this.#turns.only && kind !== this.#kind) this.#turnTo(kind);
    else this.#paint();
  }

  /**
   * Show the next question of a kind, as soon as it is ready.
   * @param {Kind} kind
   */
  #turnTo(kind) {
    const problem = this.#turns.problemOf(kind);
    this.#awaited = problem ? "" : kind.name;
    if (!problem) return this.#paint();
    const hadFocus = this.frame.root.matches(":focus-within");
    this.#kindName = kind.name;
    this.#problem = problem;
    this.#guess = new SimpleGuess(problem.answers);
    this.#showsHistory = false;
    this.#showsProof = false;
    this.#stopAt(0);
    if (!hadFocus) return;
    this.#card.focus();
    this.frame.picture.scrollIntoView({ block: "nearest" });
  }

  /** @param {boolean} showsHistory it opens at its beginning, and the answer at its end */
  #showHistory(showsHistory) {
    this.#showsHistory = showsHistory;
    this.#stopAt(showsHistory ? 0 : this.#slides.length - 1);
  }

  /** The proof is about the logs of the question, so it comes with their slide. */
  #toggleProof() {
    this.#showsProof = !this.#showsProof;
    this.#showsHistory = false;
    this.#stopAt(this.#showsProof ? 0 : this.#slides.length - 1);
  }

  #togglePlay() {
    if (this.#isPlaying) return this.#stopAt(this.#position);
    const last = this.#slides.length - 1;
    if (this.#position === last) this.#position = this.#slides.indexOf(this.#problem.shown); // before the first step
    this.#autoplay.play(() => {
      this.#position += 1;
      this.#isPlaying = this.#position < last;
      this.#paint();
      return this.#isPlaying;
    }, () => this.#slideMs());
  }

  #slideMs() {
    const { headline, reason = "" } = this.#caption();
    return Math.max(SHORTEST_SLIDE_MS, readingMs(`${headline} ${reason}`));
  }

  /**
   * @param {number} steps
   * @returns {boolean} whether there is such a slide
   */
  #move(steps) {
    const before = this.#position;
    this.#stopAt(clamp(before + steps, 0, this.#slides.length - 1));
    return this.#position !== before;
  }

  /** @param {number} position */
  #stopAt(position) {
    this.#autoplay.stop();
    this.#isPlaying = false;
    this.#position = position;
    this.#paint();
  }

  /** @param {KeyboardEvent} event */
  #runShortcut(event) {
    const direction = horizontalDirection(event);
    if (direction) this.#move(direction);
    return direction !== 0;
  }

  // Painting

  #update() {
    const awaited = this.#kinds.find(({ name }) => name === this.#awaited);
    if (awaited) this.#turnTo(awaited);
    else this.#paint();
  }

  #paint() {
    const { frame } = this;
    const { text, proof } = this.#problem;
    const { mark } = this.#guess;
    const board = boardPart(this.#slides[this.#position], indexCount(this.#slides));
    const names = { current: this.#kindName, only: this.#turns.only };
    fill(frame.head)`${streaksPart(this.model.get("data"), names, (kind) => this.#toggleKind(kind))}`;
    fill(frame.picture)`${board}${mark && this.#isImpossible && proofPart("The contradiction", proof)}`;
    const strip = { ...questionStrip(text, this.#tag()), main: this.#mainMove() };
    showStrip(frame, this.progress.stripOrWayOn(strip, Boolean(this.#awaited)));
    showWays(frame, mark && !this.#isImpossible ? this.#waysThroughRun() : {});
    fill(this.#proof)`${this.#showsProof && proofPart("What is safe, and why", proof)}`;
    this.#paintCard();
    frame.caption.show(this.#caption());
    frame.showNotice(this.progress.notice);
  }

  #caption() {
    const { shown, given } = this.#problem;
    const slide = this.#slides[this.#position];
    const standing = `${this.#standing()} ${missesInWords(this.#kind)}`.trim();
    if (slide === shown) return { headline: this.#kind.title, reason: this.#guess.mark ? given : standing };
    return { headline: slide.headline, reason: this.#isImpossible ? "The framed entries show why." : slide.remark };
  }

  #standing() {
    return streakInWords(this.model.get("data"), this.#kind);
  }

  #paintCard() {
    const { text, given, option_logs, option_labels } = this.#problem;
    const { keys, mark } = this.#guess;
    const choices = this.#guess.choices.map((choice, position) => {
      const log = option_logs[position];
      const picture = log && smallLogPart(log, option_labels[position], choice.words);
      return { ...choice, picture, because: explanationOf(this.#problem, position) };
    });
    this.#card.show({ text, choices, keys, mark, note: mark ? undefined : given });
    setVisible(this.#card.element, !this.#showsProof);
  }

  #tag() {
    const { mark } = this.#guess;
    if (!mark) return "Practice";
    return mark.isRight ? this.#standing() : "Not quite";
  }

  /** @returns {import("../../../view/static/frame/ways.js").Ways} */
  #waysThroughRun() {
    const { history, proof } = this.#problem;
    const count = this.#slides.length;
    const proofLabel = this.#showsProof ? "Hide the proof" : "Show the proof";
    const historyLabel = this.#showsHistory ? "Back to the answer" : "How did these logs arise?";
    return {
      back: this.#position > 0 && (() => this.#move(-1)),
      controls: markup`<span class="rl-quiet">${this.#position + 1} of ${count}</span>`,
      more: [
        { label: this.#isPlaying ? "Pause" : "Play the run", press: () => this.#togglePlay() },
        { label: "Single step", press: () => this.#move(1), isOff: this.#position === count - 1 },
        proof.length > 0 && { label: proofLabel, press: () => this.#toggleProof() },
        history.length > 0 && { label: historyLabel, press: () => this.#showHistory(!this.#showsHistory) },
      ],
    };
  }

  #mainMove() {
    const { mark, keys } = this.#guess;
    const label = mark ? "Next question" : "Find out";
    const isOff = Boolean(this.#awaited) || !keys.length;
    return { label: this.#awaited ? "One moment…" : label, press: () => this.#goOn(), isOff };
  }
}

/**
 * Return why an answer is right or wrong. A wrong one does not repeat what the right one says.
 * @param {Problem} problem
 * @param {number} position
 */
function explanationOf({ answers, misconceptions }, position) {
  const { because, right } = answers[position];
  if (right) return because;
  const belief = `*False belief: “${misconceptions[position]}”*`;
  const isRepeated = answers.some((other) => other.right && other.because === because);
  return isRepeated ? belief : `${belief} ${because}`;
}

/**
 * @param {string} title
 * @param {string[]} sentences
 */
function proofPart(title, sentences) {
  const lines = sentences.map((sentence) => markup`<li>${withTermChips(sentence)}</li>`);
  return markup`<div key="proof" class="pr-proof"><b>${title}</b><ol>${lines}</ol></div>`;
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const practice = new Practice(model, el);
  return () => practice.close();
}

export default { initialize, render };
