/**
 * The stack from two programs down to Raft's logs, as a story. Each press plays a move's frames without captions, and
 * then sums them up.
 */

import { fill, makeSvg, setAttribute, setData } from "../../../../view/static/common/dom.js";
import { recall } from "../../../../view/static/common/memory.js";
import { readingMs } from "../../../../view/static/common/reading.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { prefersReducedMotion } from "../../../../view/static/common/theme.js";
import { finishAnimations } from "../../../../view/static/cluster_picture/animations.js";
import { badgePart } from "../../../../view/static/frame/caption.js";
import { Autoplay } from "../autoplay.js";
import { rendererOf } from "../picture.js";
import { StoryPlayer } from "../player.js";
import { stackLayout } from "./layout.js";
import { floorPart, logsPart, recordPart } from "./logs.js";
import { animateStack } from "./motion.js";
import { isSoldTwice, programsPart } from "./programs.js";
import { stackWords } from "./spoken.js";

const FRAME_MS = 1200;
/** A move with many frames plays them faster, to end within this time. */
const LONGEST_MOVE_MS = 9000;

/** @extends {StoryPlayer<number>} */
class Stack extends StoryPlayer {
  autoplay = new Autoplay();
  #picture = makeSvg("svg", { class: "rl-art", role: "img" });
  #isMoving = false;

  /**
   * @param {HTMLElement} container
   * @param {StackStory} story
   * @param {Model} model
   */
  constructor(container, story, model) {
    super(container, [0, ...story.moves.map(({ end }) => end)], { label: story.task, kind: "rl-stack", model });
    this.story = story;
    this.place = this.stops[recall(model, "moves_done")] ?? 0;
    this.frame.picture.append(this.#picture);
    this.#paintWords();
  }

  /** @override */
  get position() {
    return this.stops.findLastIndex((stop) => stop <= this.place);
  }

  get #isAtStop() {
    return this.stops.includes(this.place);
  }

  /** @override @param {number} direction */
  neighbour(direction) {
    return direction < 0 ? this.stops.findLast((stop) => stop < this.place) : super.neighbour(direction);
  }

  /** @override */
  memory() {
    return this.#isAtStop ? { moves_done: this.position, is_solved: this.isAtEnd } : undefined;
  }

  /** @override @param {number | undefined} number of a frame, at which a move that plays is broken off */
  goTo(number) {
    this.autoplay.stop();
    this.#isMoving = false;
    return super.goTo(number);
  }

  /** Play the next move, or skip to the end of the one that plays. @override */
  forward() {
    if (this.#isMoving || this.isAtEnd) return super.forward();
    this.#play(this.story.moves[this.position]);
    return true;
  }

  /** @param {StackMove} move it lasts long enough to read what to watch */
  #play({ end, watch }) {
    const pauses = Math.max(1, end - this.place - 1);
    const moveMs = Math.max(readingMs(watch), Math.min(pauses * FRAME_MS, LONGEST_MOVE_MS));
    this.autoplay.play(() => {
      this.#isMoving = this.place + 1 < end;
      this.#showNextFrame();
      return this.#isMoving;
    }, () => moveMs / pauses);
  }

  /** Show the next frame with its own caption. */
  #takeSingleStep() {
    this.goTo(this.place);
    if (this.place < this.story.frames.length - 1) this.#showNextFrame();
  }

  #showNextFrame() {
    const [before, frame] = this.story.frames.slice(this.place);
    super.goTo(this.place + 1);
    if (!prefersReducedMotion()) animateStack(this.#picture, before, frame, this.#layout());
  }

  get #showsLogs() {
    return this.place >= this.story.logs_from;
  }

  #layout() {
    return stackLayout(this.frame.room, this.#showsLogs);
  }

  /** @override */
  paint() {
    this.#paintWords();
    const { frames, has_api } = this.story;
    const frame = frames[this.place];
    const layout = this.#layout();
    const isFolded = this.place === 0 && !this.#showsLogs;
    const cards = this.place === 0 ? frame.cards.map((card) => ({ ...card, label: null })) : frame.cards;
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
    const { note, cards } = this.story.frames[this.place];
    const isDisaster = isSoldTwice(cards);
    setData(this.frame.strip, { moving: this.#isMoving });
    this.showMove(this.#stripNow());
    const badges = note && badgePart("rl-relative", note);
    this.frame.showDisaster(isDisaster);
    this.frame.caption.show({ ...this.#captionNow(), badges, isLoud: isDisaster });
    const last = this.story.frames.length - 1;
    const isOff = this.place === last;
    this.showBack({
      more: [
        { label: "Single step", press: () => this.#takeSingleStep(), isOff },
        { label: "Skip to the end", press: () => this.goTo(last), isOff },
      ],
    });
  }

  #captionNow() {
    if (this.#isMoving) return { headline: "" };
    const { frames, moves } = this.story;
    const { headline, reason } = moves.find(({ end }) => end === this.place)?.summary ?? frames[this.place];
    return { headline, reason };
  }

  #stripNow() {
    const { task, moves, ending } = this.story;
    const tag = `${task} · ${this.progress}`;
    const move = moves[this.position];
    if (!move) return { tag, words: ending, main: this.mainButton() };
    if (this.#isAtStop) return { tag, words: move.text, main: this.mainButton(move.label) };
    return { tag, words: move.watch, main: this.mainButton(this.#isMoving ? "Skip" : "Next") };
  }
}

export default { initialize, render: rendererOf(Stack) };
