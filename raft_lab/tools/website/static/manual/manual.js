/** A page of the manual: its two lists follow the reader. */

import { offerSearch } from "./search_dialog.js";

/** A heading that is at most this far below the window's top edge is the one being read. */
const READING_LINE_PX = 120;

/** @param {string} hash */
function elementAt(hash) {
  try {
    return document.getElementById(decodeURIComponent(hash.slice(1)));
  } catch {
    return null; // the address has a stray %
  }
}

/**
 * Scroll a list, but not the page, until its current link can be seen.
 * @param {Element} list
 */
function revealCurrent(list) {
  const link = list.querySelector("[aria-current]")?.getBoundingClientRect();
  const box = list.getBoundingClientRect();
  const bottom = Math.min(box.bottom, innerHeight);
  if (link && (link.top < box.top || link.bottom > bottom)) list.scrollTop += link.top - (box.top + bottom) / 2;
}

/**
 * Mark the link to the section that the reader has scrolled to.
 * @param {Element} list
 */
function followReader(list) {
  const links = [...list.querySelectorAll("a")];
  const isPassed = (/** @type {HTMLAnchorElement} */ link) =>
    (elementAt(link.hash)?.getBoundingClientRect().top ?? Infinity) <= READING_LINE_PX;
  const mark = () => {
    const current = links.findLast(isPassed);
    if (current?.hasAttribute("aria-current")) return;
    list.querySelector("[aria-current]")?.removeAttribute("aria-current");
    current?.setAttribute("aria-current", "location");
    revealCurrent(list);
  };
  addEventListener("scroll", mark, { passive: true });
  mark();
}

for (const list of /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".manual-list"))) {
  revealCurrent(list);
  list.addEventListener("toggle", () => revealCurrent(list));
  list.addEventListener("click", ({ target }) => {
    if (target instanceof HTMLAnchorElement && list.matches(":popover-open")) list.hidePopover();
  });
  if (list.matches(".manual-headings")) followReader(list);
}
offerSearch();
