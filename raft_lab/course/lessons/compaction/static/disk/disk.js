/**
 * A story of one server's memory and disk. It either answers a question, or the reader makes its moves.
 * Dragging the cut chooses another run, in which the server took its snapshot at another time.
 */

import { fill } from "../../../../../view/static/common/dom.js";
import { recall } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { Drawing } from "./drawing.js";
import { Layout } from "./layout.js";

/** The position of the first moment that has the snapshot. */
const AFTER_THE_CUT = 1;

/** @typedef {{cut: number, position: number, isTooFar?: boolean}} Place */

/** @extends {StoryPlayer<Place>} */
class DiskPicture extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {import("./types.d.ts").Story} story
   * @param {Model} model
   */
  constructor(container, story, model) {
    const lastCut = story.runs.length - 1;
    const stops = story.runs[0].map((_, position) => ({ cut: lastCut, position }));
    const label = `${story.server}’s memory and disk`;
    super(container, stops, { label, model, countsDoubleClicks: Boolean(story.question) });
    this.story = story;
    this.lastCut = lastCut;
    const saved = recall(model, "place");
    // An older notebook may have had a longer story.
    /** @type {Place} */
    this.place = story.runs[saved?.cut] ? { ...saved, position: Math.min(saved.position, stops.length - 1) } : stops[0];
    const question = story.question && this.ask(story.question, stops.length - 1);
    if (recall(model, "is_solved")) question?.mark();
  }

  get #moment() {
    return this.story.runs[this.place.cut][this.position];
  }

  /** @override */
  get position() {
    return this.place.position;
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    const stop = super.neighbour(direction);
    return stop && this.position > 0 ? { ...stop, cut: this.place.cut } : stop;
  }

  /** @override */
  memory() {
    return { place: { cut: this.place.cut, position: this.position }, is_solved: this.isAtEnd };
  }

  /** @param {number} index of the entry after which the reader wants to cut */
  #dragTo(index) {
    let { position } = this;
    if (position <= AFTER_THE_CUT) position = index === 0 ? 0 : AFTER_THE_CUT;
    this.goTo({ cut: Math.min(index, this.lastCut), position, isTooFar: index > this.lastCut });
  }

  /** @override */
  paint() {
    const { frame, story } = this;
    const moment = this.#moment;
    const layout = new Layout(frame.room.width, story.last_index);
    const hasCut = this.lastCut > 0 && moment.memory !== null;
    fill(frame.picture)`
      <div class="pic-disk pic-dragged">
        ${new Drawing(story, moment, layout).part(hasCut)}
        ${hasCut && this.#sliderPart(layout)}
      </div>`;
    frame.caption.show({ headline: moment.headline, reason: this.place.isTooFar ? story.too_far : moment.reason });
    frame.showDisaster(Boolean(moment.stamp));
    if (this.showQuestion()) return;
    const main = this.mainButton(moment.button);
    this.showMove({ tag: `${story.title} · ${this.progress}`, words: moment.instruction, main });
    this.showBack();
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
