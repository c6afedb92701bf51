/** The button that lets a widget fill the screen, for a lecture. */

import { fill, make, setAttribute, setVisible } from "../common/dom.js";
import { iconPart } from "../common/icons.js";

export class FullScreen {
  button = make("button", { class: "rl-full-screen" });

  /**
   * @param {HTMLElement} screen the element that fills the screen
   * @param {() => void} onChange
   */
  constructor(screen, onChange) {
    this.screen = screen;
    setVisible(this.button, document.fullscreenEnabled); // an iPhone has no full screen, and an iframe may be denied it
    this.button.addEventListener("click", () => (this.isOn ? document.exitFullscreen() : screen.requestFullscreen()));
    screen.addEventListener("fullscreenchange", () => {
      this.#paint();
      onChange();
    });
    this.#paint();
  }

  get isOn() {
    return document.fullscreenEnabled && this.screen.matches(":fullscreen");
  }

  #paint() {
    const name = this.isOn ? "Leave full screen" : "Full screen";
    setAttribute(this.button, "aria-label", name);
    setAttribute(this.button, "title", name);
    fill(this.button)`${iconPart(this.isOn ? "shrink" : "enlarge")}`;
  }
}
