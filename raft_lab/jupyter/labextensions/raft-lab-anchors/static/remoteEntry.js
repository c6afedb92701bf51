/**
 * An extension of JupyterLab that lets the manual's links reach their headings.
 *
 * The heading "Hand in your work" has the anchor #hand-in-your-work on GitHub, but #Hand-in-your-work in JupyterLab.
 * The manual uses the first kind, so this script gives each heading of a rendered page that anchor, too.
 * It imports nothing, and so needs no build: its last lines are all that JupyterLab expects of an extension.
 */

(() => {
  const HEADINGS = "h1, h2, h3, h4, h5, h6";
  const OURS = "raft-lab-anchor";

  /** @param {Element} page a rendered Markdown file */
  function addAnchors(page) {
    if (page.querySelector(`.${OURS}`)) return;
    const counts = new Map();
    for (const heading of page.querySelectorAll(HEADINGS)) {
      const words = heading.textContent.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-");
      const earlier = counts.get(words) ?? 0;
      counts.set(words, earlier + 1);
      const anchor = document.createElement("span");
      anchor.className = OURS;
      anchor.id = anchor.dataset.jupyterId = earlier ? `${words}-${earlier}` : words; // older versions look for the id
      heading.prepend(anchor);
    }
  }

  /** Add the anchors as soon as a page is rendered, which is before JupyterLab scrolls to one. */
  function activate() {
    const observer = new MutationObserver((changes) => {
      for (const { target } of changes) {
        if (target.matches(".jp-MarkdownViewer > .jp-RenderedMarkdown")) addAnchors(target);
      }
    });
    observer.observe(document.body, { childList: true, subtree: true });
  }

  const plugin = { id: "raft-lab-anchors:plugin", autoStart: true, activate };
  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB["raft-lab-anchors"] = {
    init: () => {},
    get: () => Promise.resolve(() => ({ __esModule: true, default: plugin })),
  };
})();
