/** Logs as rows, and a handle that chooses among runs. A story of a few pages can come before the handle. */

import { fill, markup } from "../../../../view/static/common/dom.js";
import { recall } from "../../../../view/static/common/memory.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { Handle } from "../handle.js";
import { rendererOf } from "../picture.js";
import { StoryPlayer } from "../player.js";
import { ballotPart, salePart } from "./ballot.js";
import { copyingPart } from "./copying.js";
import { Layout } from "./layout.js";
import { labelledRailPart } from "./rail.js";
import { logsPart, pastPart } from "./rows.js";
import { tallyPart } from "./tally.js";

/** @import { Scene, Shot } from "./types.d.ts" */

/** @extends {StoryPlayer<number>} */
class LogRowsPicture extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {Scene} scene
   * @param {Model} model
   */
  constructor(container, scene, model) {
    super(container, [...scene.story.keys(), scene.story.length], { label: scene.title, model });
    this.scene = scene;
    this.place = Math.min(recall(model, "page") ?? 0, scene.story.length);
    this.handle = new Handle(scene, model, () => this.paint());
  }

  /** The handle appears after the story's last page. */
  get #hasHandle() {
    return this.isAtEnd;
  }

  /** @override */
  memory() {
    return { page: this.place };
  }

  /** @override */
  forward() {
    return super.forward() || this.handle.remote.forward();
  }

  /** @override */
  back() {
    return (this.#hasHandle && this.handle.remote.back()) || super.back();
  }

  /** @override */
  paint() {
    const { frame, scene, handle, place: page } = this;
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
    if (this.#hasHandle) {
      frame.strip.classList.add("rl-tour");
      handle.showIn(frame, page > 0 ? () => super.back() : undefined);
      return;
    }
    const { task, then } = scene.story[page];
    const tag = `${scene.title} · ${page + 1} of ${this.stops.length}`;
    this.showMove({ tag, words: task, main: this.mainButton(then) });
    this.showBack();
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
