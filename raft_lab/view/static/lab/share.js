/** The drawer that shares the run as one line of text, or the current step as a picture. */

import { make, markup } from "../common/dom.js";
import { collapseRepeats } from "../common/words.js";
import { copyButton, Drawer } from "./drawer.js";
import { asPng, stillPicture } from "./still_picture.js";

/** The browser may need the address of a download for a while after the click. */
const KEEP_DOWNLOAD_MS = 10_000;
/** The piece that a timed step adds to the line, before such steps are counted. */
const TIMED_STEP = "";

/**
 * @param {Session} session
 * @param {SVGSVGElement} stage
 * @param {Element} root the lab's outermost element
 */
export function shareDrawer(session, stage, root) {
  /** @param {"svg" | "png"} format */
  const savePicture = async (format) => {
    const picture = stillPicture(session, stage, root);
    const file = format === "png" ? await asPng(picture) : new Blob([picture.svg], { type: "image/svg+xml" });
    download(file, `raft-step-${session.cursor}.${format}`);
  };
  return new Drawer("rl-share", () => "Share", () => {
    const line = shareLine(session);
    return markup`
      <p class="rl-quiet">This line recreates the run up to this step: Cluster.from_share("…")</p>
      <code class="rl-share-text" hidden=${!line}>${line}</code>
      <p class="rl-quiet" hidden=${line !== ""}>
        This run began in a situation that does not fit into one line of text. Save it with cluster.save("run.json").
      </p>
      <div class="rl-code-bar">
        ${copyButton("Copy line", line, ".rl-share-text")}
        <button class="rl-button" click=${() => savePicture("svg")}>Picture (SVG)</button>
        <button class="rl-button" click=${() => savePicture("png")}>Picture (PNG)</button>
        <span role="status" class="rl-quiet" />
      </div>`;
  });
}

/**
 * Return the run up to the step on screen as one line of text, or "" if no such line can describe how it began.
 * @param {Session} session
 */
function shareLine({ tape, cursor, step }) {
  const pieces = tape.path(cursor)
    .map((id) => tape.step(id).share)
    .filter((piece) => piece !== null) // the line leaves these steps out
    .map((piece) => piece ?? TIMED_STEP);
  const [beginning] = pieces;
  if (!beginning) return "";
  const collapsed = collapseRepeats(pieces, TIMED_STEP, (count) => `step:${count}`);
  return [...collapsed, step.shareEnd].join(";");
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
