/** A cell with the tag `needs-notebook`. It shows what was recorded, and never uses the page's Python. */

import { make } from "../../../view/static/common/dom.js";
import { recordedModel } from "../../../view/static/frame/recorded_model.js";
import { drawOutput, drawWidget, filesOf, NOT_LOADED, WIDGET } from "./drawing.js";
import { whenNear } from "./near.js";
import { fetchRecorded } from "./outputs.js";

export class RecordedCell {
  /** @param {HTMLElement} element as templates/recorded_cell.html writes it */
  constructor(element) {
    this.element = element;
    const above = document.getElementById(element.dataset.follows ?? "");
    if (above) markWhileInView(above);
  }

  async open() {
    const { recorded } = this.element.dataset;
    if (!recorded) return;
    const drawn = await fetchRecorded(recorded).then((outputs) => outputs.map(draw), () => [NOT_LOADED]);
    this.element.querySelector(".outputs")?.replaceChildren(...drawn);
  }
}

/**
 * Tell the style sheet when a cell is on screen. If it has an open question, the results below it are covered then.
 * @param {HTMLElement} cell
 */
function markWhileInView(cell) {
  new IntersectionObserver((entries) => {
    for (const { isIntersecting } of entries) cell.toggleAttribute("data-in-view", isIntersecting);
  }, { rootMargin: "-80px 0px 0px" }).observe(cell);
}

/** @param {Output} output */
function draw(output) {
  const widget = output.data?.[WIDGET];
  const files = filesOf(widget);
  if (!files) return drawOutput(output);
  const element = make("div", { class: "output widget" });
  whenNear(element)
    .then(async () => drawWidget(files, await modelOf(widget), element))
    .catch(() => element.replaceChildren(NOT_LOADED));
  return element;
}

/**
 * Return a model with which a lab plays its whole run, and offers nothing that needs Python.
 * @param {WidgetOutput} widget
 */
async function modelOf({ without_python }) {
  const state = without_python ? await (await fetch(without_python)).json() : {};
  return recordedModel({ ...state, options: { ...state.options, recording: true } });
}
