/** Ravi's patches, each with the tickets that it has sold in his test. */

import { SMALL_TICKET_PART } from "../../../../../view/static/art/props.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { raviPart } from "./ravi.js";

/**
 * @param {{title: string, rule: string, sold: number, problems: number}} patch
 * @param {number} index
 */
function patchPart({ title, rule, sold, problems }, index) {
  const tickets = Array.from({ length: sold }, () => {
    return markup`<svg class="rl-art" viewBox="-9 -6 18 12">${SMALL_TICKET_PART}</svg>`;
  });
  return markup`
    <div class="rf-patch">
      <p class="rf-patch-title"><span>Patch ${index + 1}</span>${title}</p>
      <p class="rf-removed">Removes <s>${rule}</s></p>
      <div class="rf-tickets" aria-hidden="true">${tickets}</div>
      <b>${problems === 0 ? "✓" : "✗"} ${sold} seats sold, ${problems} problems</b>
    </div>`;
}

/** @param {{model: Pick<Model, "get">, el: HTMLElement}} context */
function render({ model, el }) {
  const frame = new WidgetFrame(el, { label: "Ravi’s test" });
  const patches = model.get("data").patches.map(patchPart);
  showStrip(frame, { tag: "Ravi’s test", words: "*Would you merge these patches?*" });
  fill(frame.picture)`<div class="rf-patches">${patches}${raviPart("My patches pass. Can I merge?")}</div>`;
  frame.caption.show({
    headline: "Ravi’s test finds no problem.",
    reason: "Each ticket is a seat that the patched servers have sold.",
  });
  return () => frame.close();
}

export default { initialize, render };
