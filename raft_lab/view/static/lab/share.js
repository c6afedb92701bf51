import { make, markup, say } from "../common/dom.js";
import { iconPart } from "../common/icons.js";
import { Drawer } from "./drawer.js";
import { pixels, still } from "./still_picture.js";

/** Share the run as one line of text, or the current step as a picture. */

/** Describe a button that copies a text from a drawer and reports the result there. If copying is not allowed, it selects the text.
 * @param {string} label @param {string} text @param {string} shown selects the element that contains the text */
export function copyButton(label, text, shown) {
  const copy = async (/** @type {any} */ { currentTarget: button }) => {
    const drawer = button.closest("details");
    const answer = drawer.querySelector("[role=status]");
    try {
      await navigator.clipboard.writeText(text);
      say(answer, "Copied.");
    } catch {
      getSelection()?.selectAllChildren(drawer.querySelector(shown));
      say(answer, "Selected: press Ctrl+C to copy.");
    }
  };
  return markup`<button class="rl-button" aria-disabled=${!text} click=${copy}>${iconPart("copy")}${label}</button>`;
}

/** @param {Blob} blob @param {string} name */
function download(blob, name) {
  const link = make("a", { href: URL.createObjectURL(blob), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 10_000);
}

/** Return the run up to the step on screen as one line of text, or "" if no such line can describe how it began. @param {Session} session */
function shareLine({ tape, cursor }) {
  const shares = tape.path(cursor).map((id) => tape.step(id).share);
  const parts = shares.filter((share) => share !== null).map((share) => share ?? ""); // null: what clients are asked for
  if (!parts[0]) return "";
  return [...counted(parts, "", (count) => `step:${count}`), tape.step(cursor).shareEnd].join(";");
}

/** Replace consecutive repetitions of a text by one text with their number. @param {string[]} texts @param {string} same @param {(count: number) => string} told */
export function counted(texts, same, told) {
  /** @type {string[]} */
  const found = [];
  let count = 0;
  for (const [place, text] of texts.entries()) {
    count = text === same ? count + 1 : 0;
    if (!count) found.push(text);
    else if (texts[place + 1] !== same) found.push(told(count));
  }
  return found;
}

/** @param {Session} session @param {() => SVGSVGElement} ring @param {() => Element} root */
export function shareDrawer(session, ring, root) {
  const save = async (/** @type {"svg" | "png"} */ kind) => {
    const picture = still(session, ring(), root());
    const file = kind === "png" ? await pixels(picture) : new Blob([picture.svg], { type: "image/svg+xml" });
    download(file, `raft-step-${session.cursor}.${kind}`);
  };
  const content = () => {
    const line = shareLine(session);
    return markup`
      <p class="rl-quiet">This line recreates the run up to this step: Cluster.from_share("…")</p>
      <code class="rl-share-text" hidden=${!line}>${line}</code>
      <p class="rl-quiet" hidden=${line !== ""}>
        This run began in a situation that does not fit into one line of text. Save it with cluster.save("run.json").
      </p>
      <div class="rl-code-bar">
        ${copyButton("Copy line", line, ".rl-share-text")}
        <button class="rl-button" click=${() => save("svg")}>Picture (SVG)</button>
        <button class="rl-button" click=${() => save("png")}>Picture (PNG)</button>
        <span role="status" class="rl-quiet" />
      </div>`;
  };
  return new Drawer("rl-share", () => "Share", content);
}
