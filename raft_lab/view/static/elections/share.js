import { markup } from "../common/dom.js";
import { buttonPart } from "../frame/buttons.js";
import { copyButton } from "../lab/drawer.js";
import { linkPart, playgroundAddress } from "../lab/link.js";

/**
 * Describe how to share a run. A page of the site offers a link. A notebook offers lines of Python, one line of text,
 * a file and a web page. The line of text is shown only after the user has asked the kernel for it.
 * @param {ElectionSession} session
 */
export function sharePart(session) {
  const { script, link = "", noLink = "" } = session.history.picture;
  if (playgroundAddress()) return linkPart({ text: link, whyNot: noLink }, [], "the run up to now");
  const line = session.shareLine;
  const askForLine = () => session.stopAndSend({ do: "share" });
  const requestButton = buttonPart("Show as one line", askForLine, { isOff: session.hasNoKernel });
  return markup`
    <p class="rl-quiet" hidden=${!script}>These lines of Python do the same as your clicks:</p>
    <pre class="re-script">${script}</pre>
    <p class="rl-quiet" hidden=${!line}>This line recreates the run up to now: Electors.from_share("…")</p>
    <code class="rl-share-text" tabindex="0" hidden=${!line}>${line}</code>
    <div class="rl-code-bar">
      ${script && copyButton("Copy code", script, ".re-script")}
      ${line ? copyButton("Copy line", line, ".rl-share-text") : requestButton}
      <span role="status" class="rl-quiet" />
    </div>
    <p class="rl-quiet">
      Save the run with <code>electors.save("run.json")</code>, or as a page that
      works offline with <code>electors.lab().save_html("run.html")</code>.
    </p>`;
}
