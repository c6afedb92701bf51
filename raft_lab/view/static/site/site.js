/** The configuration demo, in a notebook or as a web page: its background colour is the value of a key. */

import { fill, setData } from "../common/dom.js";
import { listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { isColour, pageCard, watchingSentence } from "./key_page.js";

/** @param {HTMLElement} container */
function createFrame(container) {
  return new WidgetFrame(container, { label: "A web page that follows a key", kind: "rl-key-page" });
}

/**
 * @param {WidgetFrame} frame
 * @param {import("./key_page.js").SiteState} state
 */
function paintSite({ root, picture, caption }, state) {
  const { colour } = state;
  if (colour === "" || isColour(colour)) picture.style.backgroundColor = colour;
  setData(root, { colour });
  caption.show({ headline: backgroundSentence(colour), reason: watchingSentence(state) });
  fill(picture)`${pageCard(state)}`;
}

/** @param {string} colour */
function backgroundSentence(colour) {
  if (!colour) return "I have not been given a colour yet.";
  if (!isColour(colour)) return `“${colour}” is not a colour, so I will stay as I am.`;
  return `My background is ${colour}.`;
}

/**
 * Show the demo in a notebook.
 * @param {{model: Model, el: HTMLElement}} context
 */
function render({ model, el }) {
  const frame = createFrame(el);
  const update = () => paintSite(frame, model.get("seen"));
  update();
  const stopListening = listenTo(model, { "change:seen": update });
  return () => {
    stopListening();
    frame.close();
  };
}

/**
 * Show the demo on a web page, which follows its server's events.
 * @param {HTMLElement} container
 */
export function followServer(container) {
  const frame = createFrame(container);
  new EventSource("/events").onmessage = (event) => paintSite(frame, JSON.parse(event.data));
}

export default { initialize, render };
