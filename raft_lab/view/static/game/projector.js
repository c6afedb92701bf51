/** Play the scenes of a move in the picture, hop by hop. */

import { readingMs } from "../common/reading.js";
import { prefersReducedMotion } from "../common/theme.js";
import { play } from "../cluster_picture/animations.js";

/** How long messages take from the middle of their way to its end. */
const ARRIVAL_MS = 170;
/** How long a scene stays: usually, if something important happens in it, and before the next move of a rematch. */
const STAY_MS = { hop: 270, news: 620, move: 950 };

export class Projector {
  /** @type {Scene[]} */
  #film = [];
  #timer = 0;
  #showsWords = false;
  /** When the words of the scene in the picture have been read. */
  #readAtMs = 0;
  /**
   * The scene in the picture.
   * @type {Scene | undefined}
   */
  scene;

  /** @param {import("../cluster_picture/cluster_picture.js").ClusterPicture} clusterPicture */
  constructor(clusterPicture) {
    this.clusterPicture = clusterPicture;
  }

  get isPlaying() {
    return this.#film.length > 0;
  }

  /**
   * Show a scene at once.
   * @param {Scene} scene
   */
  show(scene) {
    this.stop();
    this.scene = scene;
    this.clusterPicture.show(scene);
  }

  /**
   * Play a film. A film that is still playing jumps to its end first.
   * @param {Scene[]} film
   * @param {{showsWords?: boolean}} [how] if the caption shows each scene's words, the film waits until they are read
   */
  play(film, { showsWords = false } = {}) {
    if (prefersReducedMotion()) return this.show(film[film.length - 1]);
    const skipped = this.#film.at(-1);
    this.stop();
    this.#film = [...film];
    this.#showsWords = showsWords;
    if (skipped) {
      this.scene = skipped;
      this.clusterPicture.show(skipped);
    }
    this.#showNext();
  }

  /** Jump to the end of the film. */
  finish() {
    const last = this.#film.at(-1);
    if (last) this.show(last);
  }

  stop() {
    clearTimeout(this.#timer);
    this.#film = [];
  }

  #showNext() {
    const scene = /** @type {Scene} */ (this.#film.shift());
    const before = this.scene?.frame;
    const follows = scene.step.verb !== "start";
    if (scene.words !== this.scene?.words) this.#readAtMs = performance.now() + readingMs(scene.words ?? "");
    this.scene = scene;
    // A card would show the votes of a new leader in place of its records, for as long as the scene stays.
    const keepsBefore = follows && (this.isPlaying || !hasNewLeader(before, scene.frame));
    this.clusterPicture.show({ ...scene, before: keepsBefore ? before : undefined }, { animate: follows });
    if (!this.isPlaying) return;
    const hasTornSlip = this.clusterPicture.svg.querySelector(".rl-torn") !== null;
    const waitMs = Math.max(stayMs(before, scene, this.#film[0]), hasTornSlip ? STAY_MS.move : 0);
    this.#timer = setTimeout(() => this.#letArrive(), Math.max(waitMs, this.#unreadMs()));
  }

  /** Return how long the next scene must wait if it takes the words away. The last scene always does. */
  #unreadMs() {
    const keepsWords = this.#film.length > 1 && this.#film[0].words === this.scene?.words;
    return this.#showsWords && !keepsWords ? this.#readAtMs - performance.now() : 0;
  }

  #letArrive() {
    const { arrivals } = this.#film[0];
    for (const label of this.clusterPicture.svg.querySelectorAll(".rl-message-label")) {
      play(label, [{ opacity: 0 }, { opacity: 0 }], 2 * ARRIVAL_MS);
    }
    this.clusterPicture.arriveTogether(arrivals, ARRIVAL_MS);
    this.#timer = setTimeout(() => this.#showNext(), arrivals.length ? ARRIVAL_MS : 0);
  }
}

/**
 * @param {Frame | undefined} before
 * @param {Frame} frame
 */
function hasNewLeader(before, { servers }) {
  return Object.entries(servers).some(([id, { role }]) => role === "leader" && before?.servers[id].role !== "leader");
}

/**
 * @param {Frame | undefined} before
 * @param {Scene} scene
 * @param {Scene} next
 */
function stayMs(before, scene, next) {
  if (next.move !== scene.move) return scene.words ? STAY_MS.move : STAY_MS.news;
  if (scene.step.verb === "crash") return STAY_MS.news;
  const clients = Object.entries(scene.frame.clients ?? {});
  const hasAnswer = clients.some(([name, { answer }]) => answer && answer !== before?.clients?.[name]?.answer);
  return hasAnswer || hasNewLeader(before, scene.frame) ? STAY_MS.news : STAY_MS.hop;
}
