/** What the scripts of simple pictures share. Their class in Python is `Picture`, in view/widget.py. */

import { consume } from "../../../view/static/common/keyboard.js";

/** From this width on, a picture has its parts side by side. The style sheets use the same number. */
export const WIDE = 900;

/**
 * A picture on the page. It paints itself when its frame calls `onRoom`.
 * @typedef {{frame: import("../../../view/static/frame/frame.js").WidgetFrame, autoplay?: import("./autoplay.js").Autoplay}} PictureView
 */

/**
 * Return the function `render` of a picture's widget.
 * @param {new (container: HTMLElement, data: any, model: Model) => PictureView} View
 * @returns {(context: {model: Model, el: HTMLElement}) => () => void}
 */
export function rendererOf(View) {
  return ({ model, el }) => {
    const { frame, autoplay } = new View(el, model.get("data"), model);
    frame.measure();
    return () => {
      autoplay?.stop();
      frame.close();
    };
  };
}

/**
 * Keep a double click, or an Enter key that is held down, from rushing past an explanation.
 * @param {HTMLElement} buttons the element around the buttons that go on
 * @param {HTMLElement} root
 */
export function ignoreRepeatedPresses(buttons, root) {
  buttons.addEventListener("click", (event) => {
    if (event.detail > 1) consume(event);
  }, { capture: true });
  root.addEventListener("keydown", (event) => {
    if (event.key === "Enter" && event.repeat) consume(event);
  }, { capture: true });
}
