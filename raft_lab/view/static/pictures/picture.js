/** What the scripts of simple pictures share. Their class in Python is `Picture`, in view/widget.py. */

import { markup } from "../common/dom.js";

/** From this width on, a picture has its parts side by side. The style sheets use the same number. */
export const WIDE = 900;

/**
 * A picture on the page. It paints itself when its frame calls `onRoom`.
 * @typedef {{frame: import("../frame/frame.js").WidgetFrame, autoplay?: import("./autoplay.js").Autoplay}} PictureView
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
 * Describe the reader's task, for the frame's head.
 * @param {string} tag the small words above the task, such as "Try it"
 * @param {Value} task
 * @param {Value} [controls] what is beside the task
 */
export function taskPart(tag, task, controls) {
  return markup`<div class="pic-head"><p class="pic-task"><span class="pic-tag">${tag}</span>${task}</p>${controls}</div>`;
}
