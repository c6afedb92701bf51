/** The playground's buttons "Copy link" and "Embed", and the dialog that shows a text to copy. */

import { copyText } from "../../../../view/static/common/clipboard.js";
import { setText } from "../../../../view/static/common/dom.js";
import { addressOf, embeddingOf } from "../../../../view/static/lab/link.js";

const NOTICE_MS = 4000;
const COPY_BY_HAND = "This browser does not let the page copy. The text is selected, so you can copy it yourself.";

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const DIALOG = /** @type {HTMLDialogElement} */ (document.querySelector("dialog"));
const FIELD = /** @type {HTMLTextAreaElement} */ (DIALOG.querySelector("textarea"));
let noticeTimer = 0;

/** @param {import("./run_place.js").RunPlace} place */
export function offerSharing(place) {
  const [copyButton, embedButton] = [byId("copy-link"), byId("embed")];
  place.addEventListener("change", () => {
    for (const button of [copyButton, embedButton]) button.ariaDisabled = String(!place.link.text);
  });

  copyButton.addEventListener("click", async () => {
    const { text, whyNot } = place.link;
    if (!text) return showNotice(whyNot);
    if (await copyText(addressOf(text))) return showNotice("Copied. The link opens this run at this step.");
    showDialog("The link to this run", COPY_BY_HAND, addressOf(text));
    selectText();
  });

  embedButton.addEventListener("click", () => {
    const { text, whyNot } = place.link;
    if (!text) return showNotice(whyNot);
    // A starting point has a recording, so its frame shows a picture before Python is loaded.
    const shortest = place.hasStartingPoint && text === place.firstLink ? place.opened : text;
    const advice = "Paste this HTML into your page or your slides. Readers can go on from this step.";
    showDialog("Embed this run", advice, embeddingOf(shortest));
  });

  byId("dialog-copy").addEventListener("click", async () => {
    const hasCopied = await copyText(FIELD.value);
    setText(byId("dialog-status"), hasCopied ? "Copied." : COPY_BY_HAND);
    if (!hasCopied) selectText();
  });
  byId("dialog-close").addEventListener("click", () => DIALOG.close());
}

/** @param {string} text */
function showNotice(text) {
  setText(byId("copied"), text);
  clearTimeout(noticeTimer);
  noticeTimer = setTimeout(() => setText(byId("copied"), ""), NOTICE_MS);
}

/**
 * @param {string} heading
 * @param {string} advice
 * @param {string} text
 */
function showDialog(heading, advice, text) {
  setText(byId("dialog-heading"), heading);
  setText(byId("dialog-advice"), advice);
  setText(byId("dialog-status"), "");
  FIELD.value = text;
  DIALOG.showModal();
}

function selectText() {
  FIELD.focus();
  FIELD.setSelectionRange(0, FIELD.value.length);
}
