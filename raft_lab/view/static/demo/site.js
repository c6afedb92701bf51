/** The configuration demo, in a notebook or as a web page: its background colour is the value of a key. */

import { fill, make, markup } from "../common/dom.js";
import { listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";

/**
 * @typedef {object} SiteState
 * @property {string} key
 * @property {string} colour the key's value, or ""
 * @property {KeyChange[]} changes oldest first
 * @property {string} member the member that serves the watch, or ""
 */

/** @typedef {{revision: number, type: string, value: string, before: string | null}} KeyChange */

/** @param {HTMLElement} container */
function createSite(container) {
  const site = make("section", { class: "raft-site", "aria-label": "A web page that follows a key" });
  container.append(site);
  return site;
}

/**
 * @param {HTMLElement} site
 * @param {SiteState} state
 */
function paintSite(site, { key, colour, changes, member }) {
  if (colour === "" || isColour(colour)) site.style.backgroundColor = colour;
  site.dataset.colour = colour;
  const watching = member
    ? `I am watching ${key} on ${member}.`
    : `I am watching ${key}, but no member that has a leader answers. I will try again.`;
  fill(site)`
    <div class="site-card">
      <strong class="site-title">Hello! I am a web page.</strong>
      <div class="site-says" role="status">${backgroundSentence(colour)}</div>
      <div class="site-where">${watching}</div>
      <ol class="site-changes">${changes.toReversed().map(changeItem)}</ol>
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
  return markup`My background is ${valuePart(colour)}`;
}

/** @param {KeyChange} change */
function changeItem({ revision, type, before, value }) {
  const after = type === "DELETE" ? null : value;
  return markup`
    <li>
      <span class="site-revision">revision ${revision}</span><b>${type}</b>${valuePart(before)} → ${valuePart(after)}
    </li>`;
}

/**
 * Describe a value of the key, with a dot in its colour if it is one.
 * @param {string | null} value null if the key does not exist
 */
function valuePart(value) {
  if (value === null) return markup`<span class="site-patch"><code>nothing</code></span>`;
  const dot = isColour(value) && markup`<span class="site-dot" style="background: ${value}" />`;
  return markup`<span class="site-patch">${dot}<code>${value || "''"}</code></span>`;
}

/**
 * Show the demo in a notebook.
 * @param {{model: Model, el: HTMLElement}} context
 */
function render({ model, el }) {
  const site = createSite(el);
  const update = () => paintSite(site, model.get("seen"));
  update();
  return listenTo(model, { "change:seen": update });
}

/**
 * Show the demo on a web page, which follows its server's events.
 * @param {HTMLElement} container
 */
export function followServer(container) {
  const site = createSite(container);
  new EventSource("/events").onmessage = (event) => paintSite(site, JSON.parse(event.data));
}

export default { initialize, render };
