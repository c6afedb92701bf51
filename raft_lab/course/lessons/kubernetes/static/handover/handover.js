/** A leader that is cut off, and the pod that takes over. Dragging the pause chooses another run. */

import { fill } from "../../../../../view/static/common/dom.js";
import { recall } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { startAgain } from "../../../../../view/static/frame/strip.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { rendererOf } from "../../../../pictures/static/picture.js";
import { StoryPlayer } from "../../../../pictures/static/player.js";
import { Drawing } from "./drawing.js";
import { Layout } from "./layout.js";
import { CutOffStory, gapOf, PauseStory } from "./stories.js";

/** @import { Facts, Moment, Place, Run, Story } from "./types.d.ts" */

/** The axis goes on for at least this long after pod-b's start, and after pod-a's stop. */
const SECONDS_AFTER = 3;

/** @extends {StoryPlayer<Place>} */
class HandoverPicture extends StoryPlayer {
  /**
   * @param {HTMLElement} container
   * @param {Facts} facts
   * @param {Model} model
   */
  constructor(container, facts, model) {
    const hasPause = facts.runs.length > 1;
    /** @type {Story} */
    const story = hasPause ? new PauseStory(facts) : new CutOffStory(facts);
    const label = hasPause ? "A leader that is paused" : "A leader that is cut off";
    super(container, story.stops.map((position) => ({ position })), { label, model });
    this.facts = facts;
    this.hasPause = hasPause;
    this.story = story;
    const saved = recall(model, "place");
    if (saved?.position <= Math.max(...story.stops)) this.place = saved;
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    if (direction < 0) return this.stops.findLast(({ position }) => position < this.place.position);
    return this.stops.find(({ position }) => position > this.place.position);
  }

  /** @override */
  memory() {
    return { place: this.place, is_solved: this.story.momentAt(this.place).choices.length === 0 };
  }

  /** @override */
  paint() {
    const { frame, facts, hasPause } = this;
    const moment = this.story.momentAt(this.place);
    const runs = facts.runs.filter(({ lease }) => lease === moment.run.lease);
    const { starts_at, stops_at } = runs[runs.length - 1];
    const seconds = Math.max(starts_at, stops_at) + SECONDS_AFTER;
    const layout = new Layout(frame.room.width, seconds);
    fill(frame.picture)`
      <div class="pic-handover pic-dragged">
        ${new Drawing(facts, moment, layout).part(hasPause)}
        ${hasPause && this.#sliderPart(moment.run, runs, layout)}
      </div>`;
    frame.caption.show({ headline: moment.headline, reason: moment.reason });
    frame.showDisaster(gapOf(moment.run) < 0);
    this.#paintStrip(moment);
  }

  /** @param {Moment} moment */
  #paintStrip({ progress, words, choices }) {
    const moves = choices.map(({ label, place }) => ({ label, press: () => this.goTo(place) }));
    const buttons = moves.length > 1 ? { choices: moves } : { main: moves[0] ?? startAgain(() => this.restart()) };
    this.showMove({ tag: `${this.story.title} · ${progress}`, words, ...buttons });
  }

  /**
   * Describe an invisible slider that lies on pod-a's lane, with its handle on the drawn one.
   * @param {Run} run
   * @param {Run[]} runs those with the same LeaseDuration, whose pauses are evenly spaced
   * @param {Layout} layout
   */
  #sliderPart(run, runs, layout) {
    const { retry_period } = this.facts;
    const { x, width } = layout.span(retry_period, retry_period + runs[runs.length - 1].pause);
    return drawnSliderPart({
      label: "The pause",
      track: { x, y: layout.leader.durationY, width, height: 84 },
      max: runs.length - 1,
      value: runs.indexOf(run),
      valueText: `${run.pause} s`,
      onDrag: (chosen) => this.goTo({ position: this.facts.runs.indexOf(runs[chosen]) }),
    });
  }
}

export default { initialize, render: rendererOf(HandoverPicture) };
