/** Play the scenes of a move on the stage, hop by hop. */

import { prefersReducedMotion } from "../common/theme.js";

/** How long messages take from the middle of their way to its end. */
const ARRIVAL_MS = 170;
/** How long a scene stays: usually, if a customer gets news in it, and before the next move of a rematch. */
const STAY_MS = { hop: 270, news: 620, move: 950 };

export class Projector {
  /** @type {Scene[]} */
  #film = [];
  #timer = 0;
  /**
   * The scene on the stage.
   * @type {Scene | undefined}
   */
  scene;
  /** How many hops of the film have been shown, after its first scene. */
  hops = 0;

  /**
   * @param {import("../stage/stage.js").Stage} stage
   * @param {() => void} onScene is called after each new scene
   */
  constructor(stage, onScene) {
    this.stage = stage;
    this.onScene = onScene;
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
    this.stage.show(scene);
    this.onScene();
  }

  /**
   * Play a film. A film that is still playing jumps to its end first.
   * @param {Scene[]} film
   */
  play(film) {
    this.finish();
    if (prefersReducedMotion()) return this.show(film[film.length - 1]);
    this.#film = [...film];
    this.hops = -1;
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
    this.scene = scene;
    this.hops += 1;
    // A card would show the votes of a new leader in place of its records, for as long as the scene stays.
    const keepsBefore = follows && (this.isPlaying || !hasNewLeader(before, scene.frame));
    this.stage.show({ ...scene, before: keepsBefore ? before : undefined }, { animate: follows });
    if (this.isPlaying) this.#timer = setTimeout(() => this.#letArrive(), stayMs(before, scene, this.#film[0]));
    this.onScene();
  }

  #letArrive() {
    const { arrivals } = this.#film[0];
    this.stage.arriveTogether(arrivals, ARRIVAL_MS);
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
  if (next.move !== scene.move) return STAY_MS.move;
  const clients = Object.entries(scene.frame.clients ?? {});
  const hasAnswer = clients.some(([name, { answer }]) => answer && answer !== before?.clients?.[name]?.answer);
  return hasAnswer || hasNewLeader(before, scene.frame) ? STAY_MS.news : STAY_MS.hop;
}
