/** Print a sheet without the notebook around it. */

import { make } from "../../../view/static/common/dom.js";
import { applyStyles } from "../../../view/static/frame/styles.js";

const FRAME_ID = "raft-lab-printing";
const PAGE = `<!doctype html><html lang="en">
  <style>@page { size: landscape; margin: 10mm } body { margin: 0 }</style><body></body></html>`;

/**
 * Open the browser's print dialog. The sheet gets a document of its own, which the notebook's theme does not reach.
 * @param {HTMLElement} sheet
 * @param {string} title the browser suggests this as the name of a PDF
 */
export function printAlone(sheet, title) {
  // Some browsers return from `print` while they still need the document, so it stays until the next time.
  document.getElementById(FRAME_ID)?.remove();
  const style = "position: fixed; width: 0; height: 0; border: 0; visibility: hidden";
  const frame = make("iframe", { id: FRAME_ID, title, style, srcdoc: PAGE });
  frame.addEventListener("load", () => {
    const page = /** @type {Window} */ (frame.contentWindow);
    page.document.title = title;
    page.document.body.append(sheet);
    applyStyles(page.document.body);
    page.print();
  });
  document.body.append(frame);
}
