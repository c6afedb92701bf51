/**
 * The stack from two programs down to Raft's logs, as a story. Each press plays a move's frames without captions, and
 * then sums them up.
 */

import { ignoreSecondClicks } from "../../../../view/static/common/clicks.js";
import { fill, makeSvg, markup, setAttribute, setData } from "../../../../view/static/common/dom.js";
import { recall, remember } from "../../../../view/static/common/memory.js";
import { readingMs } from "../../../../view/static/common/reading.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { prefersReducedMotion } from "../../../../view/static/common/theme.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { startAgain } from "../../../../view/static/frame/strip.js";
import { showWays } from "../../../../view/static/frame/ways.js";
import { finishAnimations } from "../../../../view/static/cluster_picture/animations.js";
import { Autoplay } from "../autoplay.js";
import { rendererOf, showMove } from "../picture.js";
import { stackLayout } from "./layout.js";
import { floorPart, logsPart, recordPart } from "./logs.js";
import { animateStack } from "./motion.js";
import { isSoldTwice, programsPart } from "./programs.js";
import { stackWords } from "./spoken.js";

const FRAME_MS = 1200;
/** A move with many frames plays them faster, to end within this time. */
const LONGEST_MOVE_MS = 9000;

class Stack {
  autoplay = new Autoplay();
  #picture = makeSvg("svg", { class: "rl-art", role: "img" });
  /** The number of the frame on screen. */
  #shown = 0;
  #isMoving = false;

  /**
   * @param {HTMLElement} container
   * @param {StackStory} story
   * @param {Model} model
   */
  constructor(container, story, model) {
    this.story = story;
    this.model = model;
    /** The frames at which the story waits for the reader. */
    this.stops = [0, ...story.moves.map(({ end }) => end)];
    this.#shown = this.stops[recall(model, "moves_done")] ?? 0;
    /** @type {WidgetFrame} */
    this.frame = new WidgetFrame(container, {
      label: story.task,
      kind: "rl-stack",
      onRoom: () => this.#paint(),
      remote: { back: () => this.#goBack(), forward: () => this.#goOn() },
    });
    ignoreSecondClicks(this.frame.strip);
    this.frame.picture.append(this.#picture);
    this.#paintWords();
  }

  get #movesDone() {
    return this.stops.findLastIndex((stop) => stop <= this.#shown);
  }

  get #isAtStop() {
    return this.stops.includes(this.#shown);
  }

  /** Play the next move, or skip to the end of the one that plays. Return false at the end of the story. */
  #goOn() {
    const move = this.story.moves[this.#movesDone];
    if (!move) return false;
    if (this.#isMoving) this.#stopAt(move.end);
    else this.#play(move);
    return true;
  }

  /** @param {StackMove} move it lasts long enough to read what to watch */
  #play({ end, watch }) {
    const pauses = Math.max(1, end - this.#shown - 1);
    const moveMs = Math.max(readingMs(watch), Math.min(pauses * FRAME_MS, LONGEST_MOVE_MS));
    this.autoplay.play(() => {
      this.#isMoving = this.#shown + 1 < end;
      this.#showNextFrame();
      return this.#isMoving;
    }, () => moveMs / pauses);
  }

  /** Show the next frame with its own caption. */
  #takeSingleStep() {
    this.#stopAt(this.#shown);
    if (this.#shown < this.story.frames.length - 1) this.#showNextFrame();
  }

  /** Go back to where the latest move began. Return false at the beginning of the story. */
  #goBack() {
    const stop = this.stops.findLast((one) => one < this.#shown);
    if (stop === undefined) return false;
    this.#stopAt(stop);
    return true;
  }

  /** @param {number} stop */
  #stopAt(stop) {
    this.autoplay.stop();
    this.#isMoving = false;
    this.#show(stop);
  }

  #showNextFrame() {
    const [before, frame] = this.story.frames.slice(this.#shown);
    this.#show(this.#shown + 1);
    if (!prefersReducedMotion()) animateStack(this.#picture, before, frame, this.#layout());
  }

  /** @param {number} number of a frame */
  #show(number) {
    this.#shown = number;
    if (this.#isAtStop) remember(this.model, { moves_done: this.#movesDone });
    if (number === this.stops.at(-1)) remember(this.model, { is_solved: true });
    this.#paintWords();
    this.#paint();
  }

  get #showsLogs() {
    return this.#shown >= this.story.logs_from;
  }

  #layout() {
    return stackLayout(this.frame.room, this.#showsLogs);
  }

  #paint() {
    const { frames, has_api } = this.story;
    const frame = frames[this.#shown];
    const layout = this.#layout();
    const isFolded = this.#shown === 0 && !this.#showsLogs;
    const cards = this.#shown === 0 ? frame.cards.map((card) => ({ ...card, label: null })) : frame.cards;
    const record = isFolded ? { ...frame.record, revision: 0, annotation: "" } : frame.record;
    const floorName = this.#showsLogs ? "etcd: Raft’s logs" : "etcd";
    finishAnimations(this.#picture);
    setAttribute(this.#picture, "width", layout.width);
    setAttribute(this.#picture, "height", layout.height);
    setAttribute(this.#picture, "aria-label", stackWords({ ...frame, record }, this.#showsLogs));
    fill(this.#picture)`
      ${floorPart(layout, has_api && isFolded ? "" : floorName)}
      <g>${programsPart(cards, layout, has_api && !isFolded)}</g>
      <g>${this.#showsLogs && logsPart(frame.servers, layout)}</g>
      ${recordPart(record, layout.record)}`;
  }

  #paintWords() {
    const { note, cards } = this.story.frames[this.#shown];
    const isDisaster = isSoldTwice(cards);
    setData(this.frame.strip, { moving: this.#isMoving });
    showMove(this.frame, this.#stripNow());
    const badges = note && markup`<span class="rl-relative">${note}</span>`;
    this.frame.showDisaster(isDisaster);
    this.frame.caption.show({ ...this.#captionNow(), badges, isLoud: isDisaster });
    const last = this.story.frames.length - 1;
    const isOff = this.#shown === last;
    showWays(this.frame, {
      back: this.#shown > 0 && (() => this.#goBack()),
      more: [
        { label: "Single step", press: () => this.#takeSingleStep(), isOff },
        { label: "Skip to the end", press: () => this.#stopAt(last), isOff },
      ],
    });
  }

  #captionNow() {
    if (this.#isMoving) return { headline: "" };
    const { frames, moves } = this.story;
    const { headline, reason } = moves.find(({ end }) => end === this.#shown)?.summary ?? frames[this.#shown];
    return { headline, reason };
  }

  /** @returns {import("../../../../view/static/frame/strip.js").Strip} */
  #stripNow() {
    const { task, moves, ending } = this.story;
    const move = moves[this.#movesDone];
    if (!move) return { tag: `${task} · the end`, words: ending, main: startAgain(() => this.#stopAt(0)) };
    const onTheWay = [move.watch, this.#isMoving ? "Skip" : "Next"];
    const [words, label] = this.#isAtStop ? [move.text, move.label] : onTheWay;
    const tag = `${task} · move ${this.#movesDone + 1} of ${moves.length}`;
    return { tag, words, main: { label, press: () => this.#goOn() } };
  }
}

export default { initialize, render: rendererOf(Stack) };
