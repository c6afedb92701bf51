/**
 * A story of one server's memory and disk. It either answers a question, or the reader makes its moves.
 * Dragging the cut chooses another run, in which the server took its snapshot at another time.
 */

import { ignoreSecondClicks } from "../../../../../view/static/common/clicks.js";
import { fill } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { SimpleQuestion } from "../../../../../view/static/frame/simple_question.js";
import { startAgain } from "../../../../../view/static/frame/strip.js";
import { showWays } from "../../../../../view/static/frame/ways.js";
import { AnswerBar } from "../../../../pictures/static/answer_bar.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { rendererOf, showMove } from "../../../../pictures/static/picture.js";
import { Drawing } from "./drawing.js";
import { Layout } from "./layout.js";

/** The position of the first moment that has the snapshot. */
const AFTER_THE_CUT = 1;

class DiskPicture {
  #position = 0;
  #cut = 0;
  #isDraggedTooFar = false;

  /**
   * @param {HTMLElement} container
   * @param {import("./types.d.ts").Story} story
   * @param {Model} model
   */
  constructor(container, story, model) {
    this.story = story;
    this.model = model;
    this.lastCut = story.runs.length - 1;
    this.lastPosition = story.runs[0].length - 1;
    const back = () => this.#goTo(this.#position - 1);
    const next = () => this.#goTo(this.#position + 1);
    this.frame = new WidgetFrame(container, {
      label: `${story.server}’s memory and disk`,
      onRoom: () => this.#paint(),
      remote: { back, forward: next },
    });
    const restart = () => this.#goTo(0);
    this.bar = new AnswerBar(this.frame, { next, back, restart, skipToEnd: () => this.#goTo(this.lastPosition) });
    const options = { model, onFindOut: () => this.#goTo(1), onChange: () => this.#paintStrip() };
    this.question = story.question && new SimpleQuestion(story.question, options);
    if (this.question) this.frame.aside.append(this.question.element);
    else ignoreSecondClicks(this.frame.strip);
    this.#cut = this.lastCut;
    const saved = recall(model, "place");
    if (saved && story.runs[saved.cut]) {
      this.#cut = saved.cut;
      this.#position = Math.min(saved.position, this.lastPosition); // an older notebook may have had a longer story
    }
    if (recall(model, "is_solved")) this.question?.mark();
  }

  get #moment() {
    return this.story.runs[this.#cut][this.#position];
  }

  get #isAtEnd() {
    return this.#position === this.lastPosition;
  }

  /**
   * @param {number} position
   * @returns {boolean} whether the story has such a moment
   */
  #goTo(position) {
    if (position < 0 || position > this.lastPosition) return false;
    if (this.#position === 0) this.#cut = this.lastCut;
    this.#position = position;
    this.#isDraggedTooFar = false;
    if (position > 0) this.question?.lock();
    if (this.#isAtEnd) this.question?.mark();
    if (this.#isAtEnd) remember(this.model, { is_solved: true });
    this.#rememberPlace();
    this.#paint();
    return true;
  }

  /** @param {number} index of the entry after which the reader wants to cut */
  #dragTo(index) {
    this.#isDraggedTooFar = index > this.lastCut;
    this.#cut = Math.min(index, this.lastCut);
    if (this.#position <= AFTER_THE_CUT) this.#position = index === 0 ? 0 : AFTER_THE_CUT;
    this.#rememberPlace();
    this.#paint();
  }

  #rememberPlace() {
    remember(this.model, { place: { cut: this.#cut, position: this.#position } });
  }

  #paint() {
    const { frame, story } = this;
    const moment = this.#moment;
    const layout = new Layout(frame.room.width, story.last_index);
    const hasCut = this.lastCut > 0 && moment.memory !== null;
    fill(frame.picture)`
      <div class="pic-disk pic-dragged">
        ${new Drawing(story, moment, layout).part(hasCut)}
        ${hasCut && this.#sliderPart(layout)}
      </div>`;
    frame.caption.show({ headline: moment.headline, reason: this.#isDraggedTooFar ? story.too_far : moment.reason });
    frame.showDisaster(Boolean(moment.stamp));
    this.#paintStrip();
  }

  #paintStrip() {
    const { frame, lastPosition } = this;
    const position = this.#position;
    if (this.question) return this.bar.showQuestion(this.question, { step: position, steps: lastPosition });
    const { instruction, button } = this.#moment;
    showMove(frame, {
      tag: `${this.story.title} · ${this.#isAtEnd ? "the end" : `move ${position + 1} of ${lastPosition}`}`,
      words: instruction,
      main: this.#isAtEnd ? startAgain(() => this.#goTo(0)) : { label: button, press: () => this.#goTo(position + 1) },
    });
    showWays(frame, { back: position > 0 && (() => this.#goTo(position - 1)) });
  }

  /**
   * Describe an invisible slider that lies on the log, with its handle on the drawn cut.
   * @param {Layout} layout
   */
  #sliderPart({ logLeft, columnWidth, disk }) {
    const { last_index } = this.story;
    const { index } = this.#moment.snapshot;
    return drawnSliderPart({
      label: "The cut",
      track: { x: logLeft, y: disk.y - 14, width: last_index * columnWidth, height: 156 },
      max: last_index,
      value: index,
      valueText: index ? `after entry ${index}` : "before entry 1",
      onDrag: (chosen) => this.#dragTo(chosen),
    });
  }
}

export default { initialize, render: rendererOf(DiskPicture) };
