/** The configuration demo, in a notebook or as a web page: its background colour is the value of a key. */

import { fill, markup, setData } from "../../common/dom.js";
import { listenTo } from "../../common/model.js";
import { initialize } from "../../common/saved_widget.js";
import { WidgetFrame } from "../../frame/frame.js";

/**
 * @typedef {object} SiteState
 * @property {string} key
 * @property {string} colour the key's value, or ""
 * @property {KeyChange[]} changes oldest first
 * @property {string} member the member that serves the watch, or ""
 */

/** @typedef {{revision: number, type: string, value: string, before: string | null}} KeyChange */

/** @param {HTMLElement} container */
function createFrame(container) {
  return new WidgetFrame(container, { label: "A web page that follows a key", kind: "rl-key-page" });
}

/**
 * @param {WidgetFrame} frame
 * @param {SiteState} state
 */
function paintSite({ root, picture, caption }, { key, colour, changes, member }) {
  if (colour === "" || isColour(colour)) picture.style.backgroundColor = colour;
  setData(root, { colour });
  const watching = member
    ? `I am watching ${key} on ${member}.`
    : `I am watching ${key}, but no member that has a leader answers. I will try again.`;
  caption.show({ headline: backgroundSentence(colour), reason: watching });
  fill(picture)`
    <div class="rk-card">
      <strong class="rk-title">Hello! I am a web page.</strong>
      <ol class="rk-changes">${changes.toReversed().map(changeItem)}</ol>
    </div>`;
}

/** @param {string} value */
function isColour(value) {
  return CSS.supports("color", value);
}

/** @param {string} colour */
function backgroundSentence(colour) {
  if (!colour) return "I have not been given a colour yet.";
  if (!isColour(colour)) return `“${colour}” is not a colour, so I will stay as I am.`;
  return `My background is ${colour}.`;
}

/** @param {KeyChange} change */
function changeItem({ revision, type, before, value }) {
  const after = type === "DELETE" ? null : value;
  return markup`
    <li>
      <span class="rk-revision">revision ${revision}</span><b>${type}</b>${valuePart(before)} → ${valuePart(after)}
    </li>`;
}

/**
 * Describe a value of the key, with a dot in its colour if it is one.
 * @param {string | null} value null if the key does not exist
 */
function valuePart(value) {
  if (value === null) return markup`<span class="rk-patch"><code>nothing</code></span>`;
  const dot = isColour(value) && markup`<span class="rk-dot" style="background: ${value}" />`;
  return markup`<span class="rk-patch">${dot}<code>${value || "''"}</code></span>`;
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
