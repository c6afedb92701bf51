/** The sales of an old and a restored cluster, by revision. Customers hold a ticket if the mailer has sent them one. */

import { customerPicture } from "../../../../../view/static/art/hall.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { SimpleQuestion } from "../../../../../view/static/frame/simple_question.js";
import { startAgain } from "../../../../../view/static/frame/strip.js";
import { AnswerBar } from "../../../../pictures/static/answer_bar.js";
import { rendererOf } from "../../../../pictures/static/picture.js";

/** @typedef {{revision: number, customer: string, seat: string, is_mailed: boolean}} MailedSale */

/**
 * @typedef {object} MailerFrame
 * @property {string} headline
 * @property {string} reason
 * @property {number} sales how many of the restored cluster's sales there are by now
 * @property {string} command what the mailer has last asked for
 * @property {string} answer what it has last received
 */

/** @typedef {{title: string, sales: MailedSale[], frames: MailerFrame[]}} Restore */
/** @typedef {{old: MailedSale[], plain: Restore, bumped: Restore}} Storyboard */

const CUSTOMER_SCALE = 0.58;

class Mailer {
  #position = 0;

  /**
   * @param {HTMLElement} container
   * @param {{storyboard: Storyboard, question: {text: string, answers: QuizAnswer[]}}} data
   * @param {Model} model
   */
  constructor(container, { storyboard, question }, model) {
    this.storyboard = storyboard;
    this.restore = storyboard.plain;
    const onFindOut = () => this.#goTo(storyboard.plain, 1);
    this.question = new SimpleQuestion(question, { model, onFindOut, onChange: () => this.#paint() });
    if (this.question.isMarked) this.#position = this.restore.frames.length - 1;
    this.frame = new WidgetFrame(container, {
      label: "The mailer after a restore",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#goBack(), forward: () => this.#goForward() },
    });
    this.bar = new AnswerBar(this.frame, {
      next: () => this.#goForward(),
      back: () => this.#goBack(),
      restart: () => this.#goTo(storyboard.plain, 0),
      skipToEnd: () => this.#goTo(this.restore, this.restore.frames.length - 1),
    });
    this.frame.aside.append(this.question.element);
  }

  get #isAtEnd() {
    return this.#position === this.restore.frames.length - 1;
  }

  /**
   * @param {Restore} restore
   * @param {number} position
   */
  #goTo(restore, position) {
    this.restore = restore;
    this.#position = position;
    if (this.#position > 0) this.question.lock();
    if (this.#isAtEnd) this.question.mark();
    this.#paint();
  }

  /** Take a step. The restore that bumps the revision comes after the plain one. */
  #goForward() {
    const { plain, bumped } = this.storyboard;
    if (!this.#isAtEnd) this.#goTo(this.restore, this.#position + 1);
    else if (this.restore === plain) this.#goTo(bumped, 0);
    else return false;
  }

  #goBack() {
    const { plain, bumped } = this.storyboard;
    if (this.#position > 0) this.#goTo(this.restore, this.#position - 1);
    else if (this.restore === bumped) this.#goTo(plain, plain.frames.length - 1);
    else return false;
  }

  #paint() {
    const { picture, caption } = this.frame;
    const { old } = this.storyboard;
    const { title, sales, frames } = this.restore;
    const step = frames[this.#position];
    fill(picture)`
      <div class="pic-mail">
        ${clusterPart("The old cluster", old)}
        ${clusterPart(title, sales.slice(0, step.sales))}
        <div class="pic-terminal"><b>mailer</b><code>$ ${step.command}</code><strong>${step.answer}</strong></div>
      </div>`;
    caption.show(step);
    this.#paintStrip();
  }

  #paintStrip() {
    const { bar, question, storyboard: { bumped } } = this;
    const [step, { length }] = [this.#position, this.restore.frames];
    if (this.restore === bumped) {
      const strip = {
        tag: "The repair",
        words: "*See what the mailer gets now.*",
        main: startAgain(bar.actions.restart),
      };
      bar.show(strip, this.#isAtEnd ? undefined : { step: step + 1, steps: length }, true);
    } else if (this.#isAtEnd) {
      const main = { label: "Restore with --bump-revision", press: () => this.#goTo(bumped, 0) };
      bar.show({ ...question.strip, main }, undefined, true);
    } else {
      bar.showQuestion(question, { step, steps: length - 1 });
    }
  }
}

/**
 * @param {string} title
 * @param {MailedSale[]} sales
 */
function clusterPart(title, sales) {
  return markup`<div class="pic-sales"><b>${title}</b><ol>${sales.map(salePart)}</ol></div>`;
}

/** @param {MailedSale} sale */
function salePart({ revision, customer, seat, is_mailed }) {
  return markup`
    <li data-customer=${customer} data-mailed=${is_mailed}>
      ${customerPicture(customer, is_mailed ? "happy" : "sad", is_mailed ? seat : "", CUSTOMER_SCALE)}
      ${!is_mailed && markup`<em>no email</em>`}
      <span>${customer} · <b>revision ${revision}</b></span>
    </li>`;
}

export default { initialize, render: rendererOf(Mailer) };
