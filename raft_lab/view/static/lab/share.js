/** The drawer that shares the run as a link or as one line of text, or the current step as a picture. */

import { make, markup } from "../common/dom.js";
import { copyButton, Drawer } from "./drawer.js";
import { linkOf, linkPart, playgroundAddress, shareLine } from "./link.js";
import { asPng, stillPicture } from "./still_picture.js";

/** The browser may need the address of a download for a while after the click. */
const KEEP_DOWNLOAD_MS = 10_000;

/**
 * @param {Session} session
 * @param {SVGSVGElement} clusterPicture
 * @param {Element} root the lab's outermost element
 * @param {string} [view] what a link must say besides the run, such as "puzzle=TWO_LEADERS"
 */
export function shareDrawer(session, clusterPicture, root, view) {
  /** @param {"svg" | "png"} format */
  const savePicture = async (format) => {
    const picture = stillPicture(session, clusterPicture, root);
    const file = format === "png" ? await asPng(picture) : new Blob([picture.svg], { type: "image/svg+xml" });
    download(file, `raft-step-${session.cursor}.${format}`);
  };
  const pictureButtons = () =>
    markup`
      <button class="rl-button" click=${() => savePicture("svg")}>Picture (SVG)</button>
      <button class="rl-button" click=${() => savePicture("png")}>Picture (PNG)</button>`;
  return new Drawer("rl-share", () => "Share", () => {
    if (playgroundAddress()) return linkPart(linkOf(session, view), pictureButtons());
    return linePart(shareLine(session), pictureButtons());
  });
}

/**
 * Describe the run as one line of text for Python, or say that there is no such line.
 * @param {string} line
 * @param {Content[]} otherButtons
 */
function linePart(line, otherButtons) {
  const introduction = line
    ? 'This line recreates the run up to this step: Cluster.from_share("…")'
    : "No line of text can recreate this run. You can share a picture of this step.";
  return markup`
    <p class="rl-quiet">${introduction}</p>
    <code class="rl-share-text" tabindex="0" hidden=${!line}>${line}</code>
    <div class="rl-code-bar">
      ${line && copyButton("Copy line", line, ".rl-share-text")}
      ${otherButtons}
      <span role="status" class="rl-quiet" />
    </div>`;
}

/**
 * @param {Blob} file
 * @param {string} name
 */
function download(file, name) {
  const link = make("a", { href: URL.createObjectURL(file), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), KEEP_DOWNLOAD_MS);
}
