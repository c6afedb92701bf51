/** The way of Ben's put through three members of etcd, in one panel or in several side by side. */

import { fill } from "../../../../view/static/common/dom.js";
import { clamp } from "../../../../view/static/common/numbers.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { buttonPart } from "../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { SimpleQuestion } from "../../../../view/static/frame/simple_question.js";
import { AnswerBar } from "../../../../view/static/pictures/answer_bar.js";
import { rendererOf } from "../../../../view/static/pictures/picture.js";
import { panelPart, panelSizeIn } from "./panel.js";

/** @typedef {{headline: string, reason: string, panels: import("./panel.js").RoutePanel[]}} RouteFrame */

class PutRoute {
  /** Has the reader pressed "Find out", and not reached the end yet? */
  #isTelling = false;
  #position = 0;
  /** Has the reader asked for Back and Step while the question is open? */
  #showsPlayback = false;

  /**
   * @param {HTMLElement} container
   * @param {{frames: RouteFrame[], question: {text: string, answers: QuizAnswer[]}}} data
   * @param {Model} model
   */
  constructor(container, { frames, question }, model) {
    this.steps = frames;
    this.question = new SimpleQuestion(question, { model, onFindOut: () => this.#findOut() });
    if (this.question.isMarked) this.#position = frames.length - 1;
    this.frame = new WidgetFrame(container, {
      label: "The way of a put",
      onRoom: () => this.#paint(),
      remote: {
        back: () => this.#position > 0 && this.#goTo(this.#position - 1),
        forward: () => !this.#isAtEnd && this.#goTo(this.#position + 1),
      },
    });
    this.bar = new AnswerBar(this.frame, {
      next: () => this.#goTo(this.#position + 1),
      back: () => this.#goTo(this.#position - 1),
      skipToEnd: () => this.#goTo(frames.length - 1),
    });
    const needsWholeWidth = frames[0].panels.length > 1;
    const place = needsWholeWidth ? this.frame.head : this.frame.aside;
    place.append(this.question.element);
  }

  get #isAtEnd() {
    return this.#position === this.steps.length - 1;
  }

  /** @param {number} position */
  #goTo(position) {
    this.#position = clamp(position, 0, this.steps.length - 1);
    this.#isTelling &&= this.#position > 0 && !this.#isAtEnd;
    if (this.#position > 0) this.question.lock();
    if (this.#isAtEnd) this.question.mark();
    this.#paint();
  }

  #findOut() {
    this.#isTelling = true;
    this.#goTo(this.#isAtEnd ? 1 : this.#position + 1);
  }

  #paint() {
    const { picture, caption, room } = this.frame;
    const { headline, reason, panels } = this.steps[this.#position];
    const size = panelSizeIn(room, panels.length);
    fill(picture)`<div class="pic-panels">${panels.map((panel) => panelPart(panel, size))}</div>`;
    const playback = [
      buttonPart("Back", () => this.#goTo(this.#position - 1), { isOff: this.#position === 0 }),
      buttonPart("Step", () => this.#goTo(this.#position + 1), { isOff: this.#isAtEnd }),
    ];
    const showPlayback = () => {
      this.#showsPlayback = true;
      this.#paint();
    };
    const showsPlayback = this.#showsPlayback || this.question.isMarked;
    const ownButtons = showsPlayback ? playback : [buttonPart("Controls", showPlayback)];
    const progress = { step: this.#position, steps: this.steps.length - 1 };
    this.bar.show(this.#isTelling ? progress : undefined, ownButtons);
    caption.show({ headline, reason });
  }
}

export default { initialize, render: rendererOf(PutRoute) };
