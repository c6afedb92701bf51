/** The answers about a reader's own logs, beside those logs. `course/examining/picture.py` makes the data. */

import { fill, markup } from "../../../view/static/common/dom.js";
import { horizontalDirection } from "../../../view/static/common/keyboard.js";
import { initialize } from "../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../view/static/frame/frame.js";
import { showStrip, startAgain } from "../../../view/static/frame/strip.js";
import { showWays } from "../../../view/static/frame/ways.js";
import { rendererOf } from "../../pictures/static/picture.js";
import { boardPart, indexCount } from "../../problems/static/board.js";

/** @typedef {import("../../problems/static/board.js").Slide} Slide */
/**
 * A button, and the pictures that it shows. If they show a run, `code` and `link` lead to it.
 * @typedef {{label: string, spoken: string, slides: Slide[], code: string, link: string}} Story
 */
/** @typedef {{question: string, verdict: string, reason: string, invitation: string, stories: Story[]}} Section */

/** With more logs or entries than these, the board gets smaller. */
const ROOMY = { logs: 5, entries: 8 };

class Examined {
  /** @type {Story | undefined} */
  #story;
  #position = 0;

  /**
   * @param {HTMLElement} container
   * @param {{overview: Slide, sections: Section[], address: string}} data
   */
  constructor(container, data) {
    this.data = data;
    this.frame = new WidgetFrame(container, {
      label: "Answers about your logs",
      kind: "rl-examined",
      onKey: (event) => this.#runShortcut(event),
      remote: { back: () => this.#move(-1), forward: () => this.#move(1) },
    });
    this.#paint();
  }

  get #slides() {
    return this.#story?.slides ?? [this.data.overview];
  }

  /** @param {Story | undefined} story */
  #show(story) {
    this.#story = story;
    this.#position = 0;
    this.#paint();
    this.frame.picture.scrollIntoView({ block: "nearest" });
  }

  /**
   * @param {number} steps
   * @returns {boolean} whether there is such a slide
   */
  #move(steps) {
    if (!this.#slides[this.#position + steps]) return false;
    this.#position += steps;
    this.#paint();
    return true;
  }

  /** Go to the next picture, and after the last one, back to the given logs. */
  #goOn() {
    if (this.#position < this.#slides.length - 1) return this.#move(1);
    /** @type {HTMLElement | null} */
    const opener = this.frame.aside.querySelector("[aria-pressed=true]");
    this.#show(undefined);
    opener?.focus({ preventScroll: true });
  }

  /** @param {KeyboardEvent} event */
  #runShortcut(event) {
    const direction = horizontalDirection(event);
    if (direction) this.#move(direction);
    return direction !== 0;
  }

  #paint() {
    const { frame, data } = this;
    const slide = this.#slides[this.#position];
    const count = Math.max(1, indexCount([data.overview, ...this.#slides]));
    const isDense = slide.rows.length > ROOMY.logs || count > ROOMY.entries;
    fill(frame.picture)`
      <div class="ex-logs" data-dense=${isDense} tabindex="0" role="group" aria-label="The logs">
        ${boardPart(slide, count)}
      </div>
      ${this.#runPart()}`;
    fill(frame.aside)`${data.sections.map((section) => this.#sectionPart(section))}`;
    showStrip(frame, this.#strip());
    showWays(frame, this.#story ? { back: this.#position > 0 && (() => this.#move(-1)) } : {});
    frame.caption.show({ headline: slide.headline, reason: slide.remark });
  }

  /** @param {Section} section */
  #sectionPart({ question, verdict, reason, invitation, stories }) {
    const buttons = stories.map((story) =>
      markup`
        <button class="rl-button" aria-pressed="${story === this.#story}" aria-label=${story.spoken}
          title=${story.spoken} click=${() => this.#show(story === this.#story ? undefined : story)}>
          ${story.label}
        </button>`
    );
    return markup`
      <section class="ex-answer">
        <p class="ex-question">${question}</p>
        <div class="ex-verdict"><b>${verdict}</b><span class="ex-stories">${
      stories.length > 0 && invitation
    }${buttons}</span></div>
        ${reason && markup`<p class="ex-reason">${reason}</p>`}
      </section>`;
  }

  /** Say how to open the run of the pictures in a lab. */
  #runPart() {
    const { code = "", link = "" } = this.#story ?? {};
    if (!code) return markup`<p class="ex-run" />`;
    const { address } = this.data;
    if (address) return markup`<p class="ex-run"><a href=${address + link}>Open this run in the lab</a></p>`;
    return markup`<p class="ex-run">To open this run in the lab: <code>examine(…)${code}</code></p>`;
  }

  #strip() {
    if (!this.#story) return { tag: "Your logs", words: "*Choose a button beside an answer* to see the reason." };
    const count = this.#slides.length;
    const press = () => this.#goOn();
    const main = this.#position === count - 1 ? startAgain(press) : { label: "Next", press };
    return { tag: `Picture ${this.#position + 1} of ${count}`, words: `*${this.#story.spoken}*`, main };
  }
}

export default { initialize, render: rendererOf(Examined) };
