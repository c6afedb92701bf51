/** The field for the answer to a written question. Its text is kept like code: as a draft of the answer's cell. */

import { fill, markup } from "../../../../view/static/common/dom.js";
import { NOT_SAVED } from "./panel.js";
import { askToKeepWork, hasUnsavedWork, onWorkChanged, readItem, writeItem } from "./store.js";

/**
 * Let the reader type into a field, and keep each change.
 * @param {HTMLElement} element as templates/lesson.html writes it, with the id of the answer's cell
 * @param {string} lesson
 * @returns {import("./panel.js").WrittenField}
 */
export function openWrittenField(element, lesson) {
  const field = /** @type {HTMLTextAreaElement} */ (element.querySelector("textarea"));
  const note = /** @type {HTMLElement} */ (element.querySelector("[role=status]"));
  const name = `${lesson} ${element.id}`;

  function paint() {
    const saved = readItem("draft", name)?.source ?? "";
    if (field.value !== saved) field.value = saved; // from an earlier visit, or from another tab
    const words = hasUnsavedWork()
      ? markup`<strong>⚠ ${NOT_SAVED}</strong>`
      : markup`Saved in this browser. To hand it in, <a href="#my-work">download your work</a>.`;
    fill(note)`${saved !== "" && words}`;
  }
  paint();
  onWorkChanged(paint);
  field.addEventListener("input", () => {
    writeItem("draft", name, field.value ? { source: field.value, original: "" } : undefined);
  });
  field.addEventListener("change", askToKeepWork, { once: true }); // not while typing, since Firefox asks the reader
  field.readOnly = false;
  return { id: element.id, label: field.labels[0].textContent };
}
