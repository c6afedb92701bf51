/** The button that lets a widget fill the screen, for a lecture. */

import { fill, make, setAttribute, setVisible } from "../common/dom.js";
import { iconPart } from "../common/icons.js";

export class FullScreen {
  button = make("button", { class: "rl-full-screen" });

  /**
   * @param {HTMLElement} screen the element that fills the screen
   * @param {() => void} onChange
   * @param {AbortSignal} signal ends that
   */
  constructor(screen, onChange, signal) {
    this.screen = screen;
    setVisible(this.button, document.fullscreenEnabled); // an iPhone has no full screen, and an iframe may be denied it
    this.button.addEventListener("click", () => (this.isOn ? leave() : screen.requestFullscreen()));
    let wasOn = false;
    document.addEventListener("fullscreenchange", () => {
      if (wasOn === this.isOn) return;
      wasOn = this.isOn;
      this.#paint();
      onChange();
    }, { signal });
    this.#paint();
  }

  get isOn() {
    return /** @type {Document | ShadowRoot} */ (this.screen.getRootNode()).fullscreenElement === this.screen;
  }

  #paint() {
    const name = this.isOn ? "Leave full screen" : "Full screen";
    setAttribute(this.button, "aria-label", name);
    setAttribute(this.button, "title", name);
    fill(this.button)`${iconPart(this.isOn ? "shrink" : "enlarge")}`;
  }
}

/** Leave full screen altogether. The browser would go back to the widget that has passed it on. */
async function leave() {
  while (document.fullscreenElement) await document.exitFullscreen();
}
