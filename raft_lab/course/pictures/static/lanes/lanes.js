/** A race on lanes that share a time axis. The picture knows no scene: it draws the run that the handle has chosen. */

import { unpackChunk } from "../../../../view/static/common/chunks.js";
import { fill } from "../../../../view/static/common/dom.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { Handle } from "../handle.js";
import { Drawing } from "./drawing.js";
import { endingPart } from "./ending.js";
import { Layout } from "./layout.js";

class LanesPicture {
  /**
   * @param {HTMLElement} container
   * @param {import("./types.d.ts").Scene} scene
   * @param {Model} model
   */
  constructor(container, scene, model) {
    this.scene = scene;
    this.handle = new Handle(scene, model, () => this.#paint());
    this.frame = new WidgetFrame(container, {
      label: scene.title,
      kind: "pic-race",
      onRoom: () => this.#paint(),
      remote: this.handle.remote,
    });
  }

  #paint() {
    const { scene, handle, frame } = this;
    const { run } = handle;
    const layout = new Layout(scene, frame.room);
    fill(frame.picture)`
      <div class="pic-dragged" data-tone=${run.ending.tone}>
        ${handle.sliderPart(layout.rail)}
        <svg class="rl-art" height=${layout.height} role="img" aria-label=${run.spoken}>
          <g class="pic-run">${new Drawing(run, layout).part(scene.guide_to)}</g>
          ${handle.railPart(layout.rail)}
          ${endingPart(run.ending, layout)}
        </svg>
      </div>`;
    handle.showIn(frame);
  }
}

/** @param {{model: Model, el: HTMLElement}} context */
async function render({ model, el }) {
  const scene = model.get("data");
  const sides = await unpackChunk(scene.sides);
  const frame = new LanesPicture(el, { ...scene, sides }, model).frame; // the site's minifier misorders `{ frame }`
  frame.measure();
  return () => frame.close();
}

export default { initialize, render };
