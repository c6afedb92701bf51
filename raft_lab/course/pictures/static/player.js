/**
 * The player keeps a picture's place in its story, and leads from stop to stop: with the main button, Back, the arrow
 * keys and a presenter's remote. A picture extends it, and writes `paint`. If the reader can also get to places
 * between the stops, for example by dragging, the picture overrides `position` or `neighbour`.
 */

import { isSecondClick } from "../../../view/static/common/clicks.js";
import { setData } from "../../../view/static/common/dom.js";
import { horizontalDirection } from "../../../view/static/common/keyboard.js";
import { remember } from "../../../view/static/common/memory.js";
import { WidgetFrame } from "../../../view/static/frame/frame.js";
import { SimpleQuestion } from "../../../view/static/frame/simple_question.js";
import { showStrip, startAgain } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";

/** @import { Move, Strip } from "../../../view/static/frame/strip.js" */

/**
 * @typedef {object} PlayerOptions
 * @property {string} label what screen readers call the picture
 * @property {string} [kind] a class for the frame's root
 * @property {Model} [model] remembers the picture's `memory`, and the reader's guess
 * @property {boolean} [hasArrowKeys] whether ← and → go back and forward
 * @property {boolean} [countsDoubleClicks] whether a double click on the main button takes two steps
 */

/** @template Place */
export class StoryPlayer {
  #model;
  /** @type {{question: SimpleQuestion, steps: number} | undefined} */
  #asked;
  #isTelling = false;
  /** Has the latest click put another button under the pointer? Then a double click must not press it. */
  #hasNewButton = false;

  /**
   * @param {HTMLElement} container
   * @param {Place[]} stops the places at which the story waits for the reader. It begins at the first.
   * @param {PlayerOptions} options
   */
  constructor(container, stops, { label, kind, model, hasArrowKeys, countsDoubleClicks }) {
    this.#model = model;
    this.stops = stops;
    this.place = stops[0];
    /** @type {WidgetFrame} */
    this.frame = new WidgetFrame(container, {
      label,
      kind,
      onRoom: () => this.paint(),
      onKey: hasArrowKeys ? (event) => this.#onKey(event) : undefined,
      remote: { back: () => this.back(), forward: () => this.forward() },
    });
    this.frame.strip.addEventListener("click", (event) => {
      if (isSecondClick(event) && (this.#hasNewButton || !countsDoubleClicks)) event.stopPropagation();
      else this.#hasNewButton = false;
    }, true);
  }

  /** Draw the present place. The player calls this after each move, and whenever the room changes. */
  paint() {}

  /**
   * Return what the notebook should remember of the present place. Once `is_solved` was true, it stays true.
   * @returns {Record<string, unknown> | undefined}
   */
  memory() {
    return undefined;
  }

  /** The number of the present stop, counted from 0. */
  get position() {
    return this.stops.indexOf(this.place);
  }

  get isAtEnd() {
    return this.position === this.stops.length - 1;
  }

  /**
   * Return the place before or after the present one, if there is one.
   * @param {number} direction -1 or 1
   * @returns {Place | undefined}
   */
  neighbour(direction) {
    return this.stops[this.position + direction];
  }

  /**
   * Go to a place. Return false if there is none, so that a talk goes on to the next widget.
   * @param {Place | undefined} place
   */
  goTo(place) {
    if (place === undefined) return false;
    this.place = place;
    if (this.position > 0) this.#asked?.question.lock();
    if (this.position === this.#asked?.steps) this.#asked.question.mark();
    const facts = this.memory();
    if (facts && !facts.is_solved) delete facts.is_solved;
    if (facts) remember(this.#model, facts);
    this.paint();
    return true;
  }

  forward() {
    return this.goTo(this.neighbour(1));
  }

  back() {
    return this.goTo(this.neighbour(-1));
  }

  restart() {
    this.goTo(this.stops[0]);
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    const direction = horizontalDirection(event);
    if (direction > 0) this.forward();
    if (direction < 0) this.back();
    return direction !== 0;
  }

  /** Return the button that goes forward. At the end, it starts again. */
  mainButton(label = "Next") {
    return this.isAtEnd ? startAgain(() => this.restart()) : { label, press: () => this.forward() };
  }

  /** The words that say how far the reader has come, such as "move 2 of 5". */
  get progress() {
    return this.isAtEnd ? "the end" : `move ${this.position + 1} of ${this.stops.length - 1}`;
  }

  /**
   * Show a move of the story. Like that of a lab's tour, its strip keeps one height, so that the picture does not jump.
   * @param {Strip} strip
   */
  showMove(strip) {
    this.frame.strip.classList.add("rl-tour");
    setData(this.frame.strip, { ended: Boolean(strip.main && strip.main.isQuiet) });
    showStrip(this.frame, strip);
  }

  /** @param {import("../../../view/static/frame/ways.js").Ways} [ways] what to show besides Back */
  showBack(ways) {
    showWays(this.frame, { back: this.neighbour(-1) !== undefined && (() => this.back()), ...ways });
  }

  /**
   * Put a question beside the picture, and return it. The first move locks the guess.
   * @param {{text: string, answers: QuizAnswer[]}} content
   * @param {number} steps the number of moves after which the reader has seen the answer
   */
  ask(content, steps) {
    const onChange = () => this.frame.room.width > 0 && this.paint();
    const onFindOut = () => this.goTo(this.stops[1]);
    this.#asked = { question: new SimpleQuestion(content, { model: this.#model, onFindOut, onChange }), steps };
    this.frame.aside.append(this.#asked.question.element);
    return this.#asked.question;
  }

  /** Show the strip of the question, and lead through its answer. Return false if nothing was asked. */
  showQuestion() {
    if (!this.#asked) return false;
    const { question, steps } = this.#asked;
    const main = question.isMarked ? this.mainButton("Find out") : question.strip.main;
    const step = this.position;
    this.showAnswer({ ...question.strip, main }, step > 0 && step < steps && { step, steps });
    return true;
  }

  /**
   * Show the strip, Back and More of a picture that can tell an answer in key steps.
   * @param {Strip} strip its main button gives way to "Next" while the answer is being told
   * @param {{step: number, steps: number} | false} told the key step on screen, counted from 1, and the number of all
   * @param {Move[]} [more] the picture's own moves under "More"
   */
  showAnswer(strip, told, more = []) {
    const { frame } = this;
    const changes = this.#isTelling !== Boolean(told);
    const movesFocus = changes && frame.root.matches(":focus-within");
    this.#isTelling = Boolean(told);
    this.#hasNewButton ||= changes;
    setData(frame.root, { answering: this.#isTelling });
    if (told) {
      showStrip(frame, { ...strip, tag: `${strip.tag} · step ${told.step} of ${told.steps}`, main: this.mainButton() });
      const end = this.stops[this.position + told.steps - told.step];
      this.showBack({ more: [...more, { label: "Skip to the end", press: () => this.goTo(end) }] });
    } else {
      showStrip(frame, strip);
      this.showBack({ more });
    }
    if (!movesFocus) return;
    /** @type {HTMLElement} */ (frame.strip.querySelector(".rl-main") ?? frame.root).focus({ preventScroll: true });
  }
}
