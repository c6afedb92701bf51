/**
 * The verdict on an exercise, beside or above the run that it is about.
 *
 * The cell has the same verdict as plain HTML, in the output before the lab. That copy serves the grader, and every
 * place that cannot show the lab. So it stays in the notebook, and is only hidden while the lab is on the page.
 */

import { followWidth, make, setData } from "../common/dom.js";

/** The elements in which Jupyter and our site show one output. Even an empty one takes room. */
const OUTPUT = ".jp-OutputArea-child, .outputs > .output";

/**
 * @param {HTMLElement} holder the verdict becomes its first child
 * @param {{id: string, html: string, has_failed?: boolean}} verdict from course/exercises/feedback/card.py, which has
 *   escaped all of its texts
 * @returns {() => void} a function that shows the plain copy again
 */
export function showVerdict(holder, { id, html, has_failed = false }) {
  const element = make("section", { class: "rl-verdict", "aria-label": "Verdict" });
  element.innerHTML = html;
  setData(element, { failed: has_failed });
  holder.prepend(element);

  /** @type {HTMLElement | undefined} */
  let plainCopy;
  // A notebook may build the lab first, and put it on the page later.
  const stopFollowing = followWidth(element, () => requestAnimationFrame(hidePlainCopy));

  function hidePlainCopy() {
    plainCopy ??= plainCopyBefore(element, id);
    if (element.isConnected) plainCopy?.style.setProperty("display", "none");
  }

  for (const [position, link] of element.querySelectorAll("a").entries()) {
    link.target = "_blank";
    // JupyterLab makes links to files work only in plain outputs.
    link.addEventListener("click", (event) => {
      const workingLink = plainCopy?.querySelectorAll("a")[position];
      if (!workingLink) return;
      event.preventDefault();
      workingLink.click();
    });
  }

  return () => {
    stopFollowing();
    plainCopy?.style.removeProperty("display");
  };
}

/**
 * Find the output with a verdict's plain copy, right before the output that contains an element.
 * @param {Element} element
 * @param {string} id
 * @returns {HTMLElement | undefined}
 */
function plainCopyBefore(element, id) {
  const card = element.previousElementSibling?.querySelector(`.raft-verdict[data-card="${id}"]`);
  if (card) return /** @type {HTMLElement} */ (card.closest(OUTPUT) ?? card);
  const parent = element.parentNode instanceof ShadowRoot ? element.parentNode.host : element.parentElement;
  return parent ? plainCopyBefore(parent, id) : undefined;
}
