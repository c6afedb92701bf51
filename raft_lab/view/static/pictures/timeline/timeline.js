/** A question about a read, which a few runs answer on the time axis of a history. See view/histories/timeline.py. */

import { fill, markup } from "../../common/dom.js";
import { recall, remember } from "../../common/memory.js";
import { initialize } from "../../common/saved_widget.js";
import { WidgetFrame } from "../../frame/frame.js";
import { SimpleQuestion } from "../../frame/simple_question.js";
import { AnswerBar } from "../answer_bar.js";
import { percent, portraitPart, replyPart } from "../moments/bars.js";
import { rendererOf } from "../picture.js";

/** @typedef {{begin: number, end: number}} Span */
/** @typedef {Span & {actor: string, words: string, result: string, is_request: boolean}} Activity */
/** @typedef {{position: number, label: string}} MarkedMoment */
/**
 * @typedef {object} TimelineStep
 * @property {string} title
 * @property {string} headline
 * @property {string} reason
 * @property {(Activity | null)[]} lanes null for a lane that is still empty
 * @property {Span} [gap] the time between a ticket and a stale read
 * @property {MarkedMoment} [moment]
 */

class TimelinePicture {
  #position = 0;

  /**
   * @param {HTMLElement} container
   * @param {{steps: TimelineStep[], question: {text: string, answers: QuizAnswer[]}}} story
   * @param {Model} model
   */
  constructor(container, { steps, question }, model) {
    this.steps = steps;
    this.model = model;
    this.lastPosition = steps.length - 1;
    const back = () => this.#goTo(this.#position - 1);
    const next = () => this.#goTo(this.#position + 1);
    this.frame = new WidgetFrame(container, {
      label: "A read on a time axis",
      onRoom: () => this.#paint(),
      remote: { back, forward: next },
    });
    const restart = () => this.#goTo(0);
    this.bar = new AnswerBar(this.frame, { next, back, restart, skipToEnd: () => this.#goTo(this.lastPosition) });
    const onChange = () => this.#paint();
    this.question = new SimpleQuestion(question, { model, onFindOut: () => this.#goTo(1), onChange });
    this.frame.aside.append(this.question.element);
    const saved = recall(model, "position");
    if (steps[saved]) this.#position = saved;
    if (recall(model, "is_solved")) this.question.mark();
  }

  /**
   * @param {number} position
   * @returns {boolean} whether the story has such a step
   */
  #goTo(position) {
    if (!this.steps[position]) return false;
    this.#position = position;
    remember(this.model, { position });
    if (position > 0) this.question.lock();
    if (position === this.lastPosition) {
      this.question.mark();
      remember(this.model, { is_solved: true });
    }
    this.#paint();
    return true;
  }

  #paint() {
    const { frame } = this;
    const { title, headline, reason, lanes, gap, moment } = this.steps[this.#position];
    fill(frame.picture)`
      <div class="pic-history pic-timeline" style="--requests: ${lanes.length}">
        <b class="pic-run-title">${title}</b>
        <div class="pic-bars" role="img" aria-label=${spokenEvents(lanes)}>
          <div class="pic-time"><span>earlier</span><span>later →</span></div>
          <div class="pic-behind">
            ${gap && markup`<div class="pic-gap" style=${placeOf(gap)}></div>`}
            ${moment && momentPart(moment)}
          </div>
          ${lanes.map((lane) => markup`<div class="pic-lane">${lane && activityPart(lane, Boolean(gap))}</div>`)}
        </div>
      </div>`;
    frame.caption.show({ headline, reason });
    frame.showDisaster(Boolean(gap));
    this.bar.showQuestion(this.question, { step: this.#position, steps: this.lastPosition });
  }
}

/** @param {Span} span */
function placeOf({ begin, end }) {
  return `left: ${percent(begin)}; width: ${percent(end - begin)}`;
}

/**
 * @param {Activity} activity
 * @param {boolean} isStale whether the step shows a stale read
 */
function activityPart(activity, isStale) {
  const { actor, words, result, begin, is_request } = activity;
  const mood = isStale ? "worried" : "calm";
  return markup`
    ${is_request ? portraitPart(actor, mood) : markup`<b class="pic-face pic-server-name">${actor}</b>`}
    <div class="pic-label">
      <i style="flex-basis: ${percent(begin)}"></i>
      <span>${words} → ${result ? replyPart(result) : "no answer"}</span>
    </div>
    <div class="pic-bar" style=${placeOf(activity)} data-request=${is_request} data-waiting=${!result}></div>`;
}

/** @param {MarkedMoment} moment */
function momentPart({ position, label }) {
  return markup`
    <div class="pic-moment" style="left: ${percent(position)}" data-late=${position > 0.5}><b>${label}</b></div>`;
}

/**
 * Return the beginnings and ends of all bars in the order of time, for screen readers.
 * @param {(Activity | null)[]} lanes
 */
function spokenEvents(lanes) {
  const shown = lanes.filter((lane) => lane !== null);
  const beginnings = shown.map(({ begin, words }) => ({ at: begin, text: `Begins: ${words}.` }));
  const ends = shown.filter(({ result }) => result)
    .map(({ end, words, result }) => ({ at: end, text: `Ends: ${words}. Its result is “${result}”.` }));
  const events = [...ends, ...beginnings].sort((one, other) => one.at - other.at);
  return events.map(({ text }) => text).join(" ");
}

export default { initialize, render: rendererOf(TimelinePicture) };
