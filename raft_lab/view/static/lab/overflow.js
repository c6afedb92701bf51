/** Tell the styles whether a box that scrolls hides content, because many systems draw no scroll bar at rest. */

import { setData } from "../common/dom.js";

/** Up to this many hidden pixels are only padding. */
const PADDING = 8;

/**
 * Keep the attributes `data-more-above` and `data-more-below` of a box up to date.
 * @param {HTMLElement} box its children must stay the same elements
 * @returns {() => void} a function that stops this
 */
export function followOverflow(box) {
  const update = () => {
    const hiddenBelow = box.scrollHeight - box.clientHeight - box.scrollTop;
    setData(box, { "more-above": box.scrollTop > PADDING, "more-below": hiddenBelow > PADDING });
  };
  const observer = new ResizeObserver(update);
  for (const element of [box, ...box.children]) observer.observe(element);
  box.addEventListener("scroll", update);
  return () => {
    observer.disconnect();
    box.removeEventListener("scroll", update);
  };
}
