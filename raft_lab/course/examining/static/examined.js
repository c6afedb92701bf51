/** The answers about a reader's own logs, beside those logs. `course/examining/picture.py` makes the data. */

import { fill, markup } from "../../../view/static/common/dom.js";
import { initialize } from "../../../view/static/common/saved_widget.js";
import { showStrip } from "../../../view/static/frame/strip.js";
import { rendererOf } from "../../pictures/static/picture.js";
import { StoryPlayer } from "../../pictures/static/player.js";
import { boardPart, indexCount } from "../../problems/static/board.js";

/** @typedef {import("../../problems/static/board.js").Slide} Slide */
/**
 * A button, and the pictures that it shows. If they show a run, `code` and `link` lead to it.
 * @typedef {{label: string, spoken: string, slides: Slide[], code: string, link: string}} Story
 */
/** @typedef {{question: string, verdict: string, reason: string, invitation: string, stories: Story[]}} Section */

/** With more logs or entries than these, the board gets smaller. */
const ROOMY = { logs: 5, entries: 8 };

/** @extends {StoryPlayer<Slide>} */
class Examined extends StoryPlayer {
  /** @type {Story | undefined} */
  #story;

  /**
   * @param {HTMLElement} container
   * @param {{overview: Slide, sections: Section[], address: string}} data
   */
  constructor(container, data) {
    const label = "Answers about your logs";
    super(container, [data.overview], { label, kind: "rl-examined", hasArrowKeys: true, countsDoubleClicks: true });
    this.data = data;
    this.paint();
  }

  /** @param {Story | undefined} story */
  #show(story) {
    this.#story = story;
    this.stops = story?.slides ?? [this.data.overview];
    super.restart();
    this.frame.picture.scrollIntoView({ block: "nearest" });
  }

  /** Go back to the given logs. @override */
  restart() {
    /** @type {HTMLElement | null} */
    const opener = this.frame.aside.querySelector("[aria-pressed=true]");
    this.#show(undefined);
    opener?.focus({ preventScroll: true });
  }

  /** @override */
  paint() {
    const { frame, data, place: slide } = this;
    const count = Math.max(1, indexCount([data.overview, ...this.stops]));
    const isDense = slide.rows.length > ROOMY.logs || count > ROOMY.entries;
    fill(frame.picture)`
      <div class="ex-logs" data-dense=${isDense} tabindex="0" role="group" aria-label="The logs">
        ${boardPart(slide, count)}
      </div>
      ${this.#runPart()}`;
    fill(frame.aside)`${data.sections.map((section) => this.#sectionPart(section))}`;
    showStrip(frame, this.#strip());
    this.showBack(this.#story ? {} : { back: undefined });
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
    const tag = `Picture ${this.position + 1} of ${this.stops.length}`;
    return { tag, words: `*${this.#story.spoken}*`, main: this.mainButton() };
  }
}

export default { initialize, render: rendererOf(Examined) };
