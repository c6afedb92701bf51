/** What the page that follows a key says about itself. */

import { markup } from "../common/dom.js";

/**
 * @typedef {object} SiteState
 * @property {string} key
 * @property {string} colour the key's value, or ""
 * @property {KeyChange[]} changes oldest first
 * @property {string} member the member that serves the watch, or ""
 */

/** @typedef {{revision: number, type: string, value: string, before: string | null}} KeyChange */

/**
 * Describe the card with the latest changes of the key.
 * @param {SiteState} state
 */
export function pageCard({ changes }) {
  return markup`
    <div class="rk-card">
      <strong class="rk-title">Hello! I am a web page.</strong>
      <ol class="rk-changes">${changes.toReversed().map(changeItem)}</ol>
    </div>`;
}

/** @param {SiteState} state */
export function watchingSentence({ key, member }) {
  if (member) return `I am watching ${key} on ${member}.`;
  return `I am watching ${key}, but no member that has a leader answers. I will try again.`;
}

/** @param {string} value */
export function isColour(value) {
  return CSS.supports("color", value);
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
