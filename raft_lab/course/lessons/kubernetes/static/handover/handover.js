/** A leader that is cut off, and the pod that takes over. Dragging the pause chooses another run. */

import { ignoreSecondClicks } from "../../../../../view/static/common/clicks.js";
import { fill } from "../../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../../view/static/common/memory.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { startAgain } from "../../../../../view/static/frame/strip.js";
import { drawnSliderPart } from "../../../../pictures/static/drawn_slider.js";
import { rendererOf, showMove } from "../../../../pictures/static/picture.js";
import { Drawing } from "./drawing.js";
import { Layout } from "./layout.js";
import { CutOffStory, gapOf, PauseStory } from "./stories.js";

/** @import { Facts, Moment, Place, Run, Story } from "./types.d.ts" */

/** The axis goes on for at least this long after pod-b's start, and after pod-a's stop. */
const SECONDS_AFTER = 3;
const START = { position: 0 };

class HandoverPicture {
  /**
   * @param {HTMLElement} container
   * @param {Facts} facts
   * @param {Model} model
   */
  constructor(container, facts, model) {
    this.facts = facts;
    this.model = model;
    this.hasPause = facts.runs.length > 1;
    /** @type {Story} */
    this.story = this.hasPause ? new PauseStory(facts) : new CutOffStory(facts);
    const { stops } = this.story;
    const saved = recall(model, "place");
    /** @type {Place} */
    this.place = saved?.position <= Math.max(...stops) ? saved : START;
    this.frame = new WidgetFrame(container, {
      label: this.hasPause ? "A leader that is paused" : "A leader that is cut off",
      onRoom: () => this.#paint(),
      remote: {
        back: () => this.#stopAt(stops.findLast((stop) => stop < this.place.position)),
        forward: () => this.#stopAt(stops.find((stop) => stop > this.place.position)),
      },
    });
    ignoreSecondClicks(this.frame.strip);
  }

  /**
   * @param {number | undefined} position
   * @returns {boolean} whether there is such a stop
   */
  #stopAt(position) {
    if (position === undefined) return false;
    this.#goTo({ position });
    return true;
  }

  /** @param {Place} place */
  #goTo(place) {
    this.place = place;
    remember(this.model, { place });
    if (!this.story.momentAt(place).choices.length) remember(this.model, { is_solved: true });
    this.#paint();
  }

  #paint() {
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
    const moves = choices.map(({ label, place }) => ({ label, press: () => this.#goTo(place) }));
    const buttons = moves.length > 1 ? { choices: moves } : { main: moves[0] ?? startAgain(() => this.#goTo(START)) };
    showMove(this.frame, { tag: `${this.story.title} · ${progress}`, words, ...buttons });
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
      onDrag: (chosen) => this.#goTo({ position: this.facts.runs.indexOf(runs[chosen]) }),
    });
  }
}

export default { initialize, render: rendererOf(HandoverPicture) };
