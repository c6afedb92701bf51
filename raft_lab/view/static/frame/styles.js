/** Bring a widget's style sheet to the page. */

import { make } from "../common/dom.js";

/** `assets.py` writes the widget's rules here. They apply only inside elements with the class `scope`. */
const STYLES = { scope: "rl-unstyled", rules: "" };

/**
 * Let our rules apply inside an element. Widgets of the same kind share one sheet. A shadow root, in which marimo shows
 * widgets, needs a sheet of its own.
 * @param {HTMLElement} container
 * @param {boolean} [mustWin] whether the element lies in another kind of widget, whose rules reach it, too
 */
export function applyStyles(container, mustWin = false) {
  const { scope, rules } = STYLES;
  container.classList.add(scope);
  const root = container.getRootNode();
  const home = root instanceof ShadowRoot ? root : container.ownerDocument.head;
  const sheet = home.querySelector(`style#${scope}`);
  if (sheet && mustWin) home.append(sheet); // of two equal rules, the later one wins
  if (sheet) return;
  home.append(make("style", { id: scope }, rules));
}
