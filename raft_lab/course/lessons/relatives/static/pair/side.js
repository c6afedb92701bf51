/** One of two runs: a heading, buttons for single steps, and a lab that plays the recording. */

import { fill, make, markup } from "../../../../../view/static/common/dom.js";
import { hueOf } from "../../../../../view/static/common/theme.js";
import { recordedLabModel } from "../../../../../view/static/frame/recorded_model.js";
import { Lab } from "../../../../../view/static/lab/lab.js";

export class Side {
  #head = make("div", { class: "rl-pair-head" });

  /**
   * @param {import("../../../../../view/static/frame/frame.js").WidgetFrame} parent
   * @param {PairPicture["sides"][number]} side
   * @param {{show: string[], entry?: number}} options the parts of the lab, and the index to keep in a frame
   * @param {() => void} onChange is called when the run has moved, or has begun or stopped playing
   */
  constructor(parent, { name, tape, leaders }, options, onChange) {
    this.name = name;
    this.leaders = leaders;
    this.element = make("div", { class: "rl-pair-side", role: "group", "aria-label": name });
    this.lab = new Lab(recordedLabModel(tape, options), this.element, { label: `The run of ${name}`, parent });
    this.lab.widgetFrame.head.append(this.#head);
    this.session = this.lab.session;
    this.session.heading = name;
    this.session.listen((news) => {
      if (["cursor", "play", "steps"].includes(news)) onChange();
    });
  }

  /**
   * Show a step. Play the steps up to it, if it lies ahead and `plays` is set.
   * @param {number} stepId
   * @param {boolean} plays
   */
  goTo(stepId, plays) {
    const { session } = this;
    if (plays && session.cursor < stepId) session.playBetween(session.cursor, stepId);
    else session.visit(stepId);
  }

  /**
   * @param {number} firstStep the reader can move between these two steps
   * @param {number} lastStep
   */
  update(firstStep, lastStep) {
    const { name, session } = this;
    const canGoBack = session.isReady && session.cursor > firstStep;
    const canGoOn = session.isReady && session.cursor < lastStep;
    fill(this.#head)`
      <b>${name}</b>
      ${this.#leadersPart()}
      <button class="rl-button" aria-label="${name}: one step back" aria-disabled=${!canGoBack && "true"}
        click=${() => canGoBack && session.visit(session.step.parent)}>‹</button>
      <span class="rl-pair-step">step ${session.cursor}</span>
      <button class="rl-button" aria-label="${name}: one step forward" aria-disabled=${!canGoOn && "true"}
        click=${() => canGoOn && session.forward()}>›</button>`;
  }

  /** List the leaders up to the step on screen. A single step cannot show how often the leader has changed. */
  #leadersPart() {
    const elected = this.leaders.filter(({ step }) => step <= this.session.cursor);
    const items = elected.map(({ server, term }) =>
      markup`<li class="rl-term" data-hue=${hueOf(term)} title="${server} in term ${term}">${server}</li>`
    );
    const list = items.length ? markup`<ol aria-label="Leaders so far">${items}</ol>` : " none";
    return markup`<div class="rl-pair-leaders">Elected:${list}</div>`;
  }
}
