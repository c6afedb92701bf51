/** Logs as rows, and a handle that chooses among runs. A story of a few pages can come before the handle. */

import { ignoreSecondClicks } from "../../../../view/static/common/clicks.js";
import { fill, markup } from "../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../view/static/common/memory.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { showWays } from "../../../../view/static/frame/ways.js";
import { Handle } from "../handle.js";
import { rendererOf, showMove } from "../picture.js";
import { ballotPart, salePart } from "./ballot.js";
import { copyingPart } from "./copying.js";
import { Layout } from "./layout.js";
import { labelledRailPart } from "./rail.js";
import { logsPart, pastPart } from "./rows.js";
import { tallyPart } from "./tally.js";

/** @import { Scene, Shot } from "./types.d.ts" */

class LogRowsPicture {
  /**
   * @param {HTMLElement} container
   * @param {Scene} scene
   * @param {Model} model
   */
  constructor(container, scene, model) {
    this.scene = scene;
    this.model = model;
    /** The page of the story. After the last one, the handle appears. */
    this.page = Math.min(recall(model, "page") ?? 0, scene.story.length);
    this.handle = new Handle(scene, model, () => this.#paint());
    this.frame = new WidgetFrame(container, {
      label: scene.title,
      onRoom: () => this.#paint(),
      remote: {
        back: () => (this.#hasHandle && this.handle.remote.back()) || this.#turnTo(this.page - 1),
        forward: () => this.#turnTo(this.page + 1) || this.handle.remote.forward(),
      },
    });
    ignoreSecondClicks(this.frame.strip);
  }

  get #hasHandle() {
    return this.page === this.scene.story.length;
  }

  /**
   * @param {number} page
   * @returns {boolean} whether there is such a page
   */
  #turnTo(page) {
    if (page < 0 || page > this.scene.story.length) return false;
    this.page = page;
    remember(this.model, { page });
    this.#paint();
    return true;
  }

  #paint() {
    const { frame, scene, handle, page } = this;
    const shot = this.#hasHandle ? handle.run : scene.story[page].run;
    const layout = new Layout(frame.room.width, scene, this.#hasHandle);
    fill(frame.picture)`
      <div class="pic-log-rows pic-dragged">
        <svg class="rl-art" width=${layout.width} height=${layout.height} viewBox="0 0 ${layout.width} ${layout.height}">
          <g aria-hidden="true">${this.#hasHandle && labelledRailPart(scene, handle, layout)}</g>
          ${shotPart(shot, layout)}
        </svg>
        ${this.#hasHandle && handle.sliderPart(layout.rail)}
      </div>`;
    const back = page > 0 && (() => this.#turnTo(page - 1));
    if (this.#hasHandle) {
      frame.strip.classList.add("rl-tour");
      handle.showIn(frame, back || undefined);
      return;
    }
    const { task, then } = scene.story[page];
    const main = { label: then, press: () => this.#turnTo(page + 1) };
    showMove(frame, { tag: `${scene.title} · ${page + 1} of ${scene.story.length + 1}`, words: task, main });
    showWays(frame, { back });
    frame.caption.show({ headline: shot.ending.headline, reason: shot.ending.reason });
    frame.showDisaster(false);
  }
}

/**
 * @param {Shot} shot
 * @param {Layout} layout
 */
function shotPart(shot, layout) {
  const { rows, past, ballot, sale, tally, copying } = shot;
  if (copying) return copyingPart(copying, layout);
  return markup`
    ${logsPart(shot, layout)}
    ${past && pastPart(shot, layout)}
    ${ballot && ballotPart(ballot, rows, layout)}
    ${ballot && sale && salePart(sale, ballot, layout)}
    ${tally && tallyPart(tally, layout)}`;
}

export default { initialize, render: rendererOf(LogRowsPicture) };
