/**
 * Keep the style sheets of old saved widgets away from ours.
 *
 * A saved widget contains its script and its styles. Early versions add these styles to the whole page, where they stay
 * even after the cell has run again. They use the same classes as we do.
 */

/** The class of each container whose widget has scoped styles. Saved widgets rely on it, so it must never change. */
export const SCOPED = "rl-scoped";

/** Old scripts add the first kind of sheet. anywidget adds the second, and names it after the widget's class. */
const OLD_SHEETS = 'style#raft-lab-style, style[id^="raft_lab."]';
const OUTSIDE = `:where(:not(.${SCOPED} *))`;
/** A string, or the end of a selector in a list. A pseudo-element must remain at that end. */
const STRING_OR_END = /"[^"]*"|(?:::[^,]*)?,/g;

/** @type {WeakSet<CSSStyleSheet>} */
const confinedSheets = new WeakSet();

/** Confine the old sheets that are on the page, and those that are added or rewritten later. */
export function confineOldStyles() {
  confineSheets();
  new MutationObserver(confineSheets).observe(document.head, { childList: true, subtree: true });
}

/**
 * Return selectors that match nothing inside our widgets. Elsewhere, they keep their matches and their specificity.
 * @param {string} selectors a list, with commas
 */
export function confined(selectors) {
  if (selectors.includes(SCOPED)) return selectors; // another kind of widget came first
  return `${selectors},`.replace(STRING_OR_END, (found) => found.startsWith('"') ? found : OUTSIDE + found).slice(
    0,
    -1,
  );
}

function confineSheets() {
  for (const { sheet } of /** @type {NodeListOf<HTMLStyleElement>} */ (document.head.querySelectorAll(OLD_SHEETS))) {
    if (!sheet || confinedSheets.has(sheet)) continue;
    confinedSheets.add(sheet);
    confineRules(sheet);
  }
}

/** @param {CSSStyleSheet | CSSGroupingRule} group */
function confineRules(group) {
  for (const rule of group.cssRules) {
    if (rule instanceof CSSStyleRule) rule.selectorText = confined(rule.selectorText);
    else if (rule instanceof CSSGroupingRule) confineRules(rule);
  }
}
