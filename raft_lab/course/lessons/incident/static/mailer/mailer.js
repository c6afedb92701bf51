/** The sales of an old and a restored cluster, by revision. Customers hold a ticket if the mailer has sent them one. */

import { customerPicture } from "../../../../../view/static/art/hall.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";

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

/** @extends {StoryPlayer<MailerFrame>} */
class Mailer extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {{storyboard: Storyboard, question: {text: string, answers: QuizAnswer[]}}} data
   * @param {Model} model
   */
  constructor(container, { storyboard, question }, model) {
    const { plain, bumped } = storyboard;
    const label = "The mailer after a restore";
    super(container, [...plain.frames, ...bumped.frames], { label, model, countsDoubleClicks: true });
    this.storyboard = storyboard;
    this.question = this.ask(question, plain.frames.length - 1);
    if (this.question.isMarked) this.place = plain.frames[plain.frames.length - 1];
  }

  /** @override */
  paint() {
    const { frame: { picture, caption }, storyboard: { old, plain, bumped }, place: step } = this;
    const { title, sales } = plain.frames.includes(step) ? plain : bumped;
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
    const { plain, bumped } = this.storyboard;
    const step = bumped.frames.indexOf(this.place) + 1;
    if (step > 0) {
      const strip = { tag: "The repair", words: "*See what the mailer gets now.*", main: this.mainButton() };
      this.showAnswer(strip, !this.isAtEnd && { step, steps: bumped.frames.length });
    } else if (this.place === plain.frames.at(-1)) {
      this.showAnswer({ ...this.question.strip, main: this.mainButton("Restore with --bump-revision") }, false);
    } else {
      this.showQuestion();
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
