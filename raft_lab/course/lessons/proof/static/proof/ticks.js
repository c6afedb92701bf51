/** The goals that the reader has reached, now or on an earlier day. `course/lessons/proof/pictures/pictures.py` keeps their ticks. */

import { isDisconnected } from "../../../../../view/static/common/model.js";
import { KernelLink } from "../../../../../view/static/frame/kernel_link.js";

export class Ticks {
  /** @type {Set<string>} */
  reached = new Set();
  #link;

  /** @param {() => void} onRestore is called when the kernel knows of goals that this view has not seen reached */
  constructor(onRestore) {
    this.#link = new KernelLink({
      catchUp: () => this.#report("hello"),
      onMessage: ({ reached = [] }) => {
        const known = this.reached.size;
        for (const goal of reached) this.reached.add(goal);
        if (this.reached.size > known) onRestore();
      },
    });
  }

  /** A note for the caption if ticks cannot be kept, or "". */
  get warning() {
    return this.#link.whyGone ? "Python is not running, so your map gets no tick for this." : "";
  }

  /**
   * @param {Model} model
   * @param {HTMLElement} root
   * @returns {() => void} a function that disconnects
   */
  connect(model, root) {
    this.#link.attach(model, () => isDisconnected(root));
    return () => this.#link.detach(model);
  }

  /** @param {string} goal */
  reach(goal) {
    this.reached.add(goal);
    this.#report("reach");
  }

  /** @param {"hello" | "reach"} occasion */
  #report(occasion) {
    this.#link.send({ do: occasion, reached: [...this.reached] });
  }
}

/**
 * Return the function `render` of a picture that gives ticks.
 * @param {new (container: HTMLElement, data: any) => import("../../../../pictures/static/picture.js").PictureView &
 *   {ticks: Ticks, close: () => void}} View
 * @returns {(context: {model: Model, el: HTMLElement}) => () => void}
 */
export function rendererWithTicks(View) {
  return ({ model, el }) => {
    const view = new View(el, model.get("data"));
    const disconnect = view.ticks.connect(model, view.frame.root);
    view.frame.measure();
    return () => {
      disconnect();
      view.close();
    };
  };
}
