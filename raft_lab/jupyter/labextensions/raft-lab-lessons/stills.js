/** The pictures with which a lesson is stored, and the previews of labs in a notebook that Jupyter does not trust. */

import { cellAround, codeCellsOf, outputsOf, WIDGET } from "./lesson.js";

const PICTURES = ".jp-RenderedImage > img, .jp-RenderedHTML > img";
/** Jupyter shows these in the same way, whether it trusts them or not. They cannot contain a script. */
const INERT = ["image/png", "text/plain"];
const MOST_DRAWING_MS = 10_000;
const HOW_TO_WAKE = "A still picture. To bring it to life, press Shift+Enter in its cell.";

/** Run a cell when the reader clicks its still picture, its preview, or the button of its saved lab. */
export function wakeOnClick(panel, run) {
  const notebook = panel.content;
  const starting = new Set();
  const sleepingCellAt = (element) => {
    const cell = element.matches(PICTURES) && cellAround(element, notebook);
    if (!cell?.outputArea || cell.inputHidden || starting.has(cell)) return undefined; // never run hidden code
    const output = outputsOf(cell)[cell.outputArea.widgets.findIndex(({ node }) => node.contains(element))] ?? {};
    return isStill(output) || output.data?.[WIDGET] ? cell : undefined;
  };
  notebook.node.style.setProperty("--rl-run-button", "block"); // see view/static/frame/frame.css
  notebook.node.addEventListener("raft-lab-run", ({ target }) => run(panel, [cellAround(target, notebook)]));
  notebook.node.addEventListener("pointerover", ({ target }) => {
    if (sleepingCellAt(target)) target.style.cursor = "pointer";
  });
  notebook.node.addEventListener("click", ({ target }) => {
    const cell = sleepingCellAt(target);
    if (!cell) return;
    target.style.cursor = "progress"; // the kernel may still be starting
    starting.add(cell);
    keepTextBelowOutOfSight(cell, () => run(panel, [cell])).finally(() => starting.delete(cell));
  });
}

/** Keep a cell's height while it runs. Otherwise, the answer below it would move up until the lab is drawn. */
async function keepTextBelowOutOfSight(cell, runCell) {
  const { node } = cell;
  const awaitsLab = () =>
    outputsOf(cell).some(({ data }) => data?.[WIDGET]) &&
    !node.querySelector("[data-settled]");
  node.style.minHeight = `${node.offsetHeight}px`;
  node.toggleAttribute("data-raft-lab-waking", true); // for view/static/frame/in_view.js
  try {
    await runCell();
    const deadline = Date.now() + MOST_DRAWING_MS;
    while (!cell.isDisposed && awaitsLab() && Date.now() < deadline) {
      await new Promise(requestAnimationFrame);
    }
  } finally {
    node.style.minHeight = "";
    node.toggleAttribute("data-raft-lab-waking", false);
  }
}

/**
 * Keep a lesson's stills from spoiling the labs beside them.
 *
 * Jupyter restores saved labs only in a notebook that it has signed, and it signs one only if the reader has made every
 * output. So a half-played lesson would come back as previews. A cell that has only inert outputs is as safe as an empty
 * one, and we mark it so. Any other output from elsewhere still keeps Jupyter from signing.
 */
export function trustStills({ content: notebook, context }) {
  const isInert = (output) => isStill(output) && Object.keys(output.data ?? {}).every((type) => INERT.includes(type));
  context.saveState.connect((_sender, stage) => {
    if (stage !== "started" || notebook.isDisposed) return;
    for (const cell of codeCellsOf(notebook)) {
      const outputs = outputsOf(cell);
      if (outputs.length && outputs.every(isInert)) cell.model.setMetadata("trusted", true);
    }
  });
}

/** Give each still its text for screen readers, which JupyterLab ignores. */
export function describeStills({ content: notebook }) {
  const describe = (cell) => {
    if (cell.isDisposed) return;
    const images = cell.outputArea.node.querySelectorAll(".jp-RenderedImage > img");
    for (const [number, still] of outputsOf(cell).filter(isStill).entries()) {
      images[number]?.setAttribute("alt", `${HOW_TO_WAKE} ${textOf(still)}`);
    }
  };
  for (const cell of codeCellsOf(notebook)) {
    if (!outputsOf(cell).some(isStill)) continue;
    new MutationObserver(() => describe(cell)).observe(cell.outputArea.node, { childList: true, subtree: true });
    describe(cell);
  }
}

function textOf(output) {
  return output.metadata?.["image/png"]?.alt;
}

/** Only our stills have such a text. */
function isStill(output) {
  return textOf(output) !== undefined;
}
