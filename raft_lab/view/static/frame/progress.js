/** What the drills, the shifts and "Safe or not?" share. The kernel's half is `course/progress/widget.py`. */

import { listenTo } from "../common/model.js";
import { withoutPython } from "../common/notices.js";
import { signPart } from "./question.js";

const NEEDS_PYTHON = "Your progress is kept. To go on, run this cell.";

export class Progress {
  #model;
  #link;

  /**
   * Ask the kernel for the progress of other tabs whenever the reader comes back to the widget.
   * @param {Model} model
   * @param {import("./kernel_link.js").KernelLink} link
   * @param {HTMLElement} root
   * @param {() => void} onChange is called when `notice` has changed
   */
  constructor(model, link, root, onChange) {
    this.#model = model;
    this.#link = link;
    const look = () => {
      if (model.get("is_personal") && !link.whyGone && model.comm_live !== false) model.send({ do: "look" });
    };
    const observer = new IntersectionObserver((entries) => entries.at(-1)?.isIntersecting && look());
    observer.observe(root);
    addEventListener("focus", look);
    const stopListening = listenTo(model, { "change:unsaved": onChange });
    this.close = () => {
      observer.disconnect();
      removeEventListener("focus", look);
      stopListening();
    };
  }

  /** Whether an answer would be lost, so that the widget must not take one. */
  get isCutOff() {
    return Boolean(this.#model.get("is_personal") && this.#link.whyGone);
  }

  /** @returns {Notice} */
  get notice() {
    if (this.isCutOff) return { kind: "gone", text: withoutPython(NEEDS_PYTHON) };
    const unsaved = this.#model.get("unsaved");
    return unsaved && !this.#link.notice.kind ? { kind: "refused", text: unsaved } : this.#link.notice;
  }
}

/**
 * Describe a dot for each trap. It is half filled after one of the two right answers that a miss needs.
 * @param {number} length
 * @param {number} passed
 * @param {number} halfPassed
 */
export function trapDots(length, passed, halfPassed) {
  return Array.from({ length }, (_, place) => {
    if (place < passed) return signPart("right");
    return signPart(place < passed + halfPassed ? "half" : "open");
  });
}
