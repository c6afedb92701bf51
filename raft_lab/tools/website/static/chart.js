/** Fit a plotly figure to a page. This script is loaded together with plotly.js, whose objects have no types here. */

import { make } from "../../../view/static/common/dom.js";

/** A chart that is narrower than this many pixels has no room for a legend at its side. */
const NARROW = 600;
const TRANSPARENT = "rgba(0,0,0,0)";

/**
 * Draw a figure, and draw it again when its width or the page's theme changes.
 * @param {HTMLElement} element
 * @param {any} figure
 */
export function plot(element, figure) {
  const chart = make("div");
  const hint = make("small", { hidden: "" }, "Scroll sideways to see the whole chart.");
  element.replaceChildren(chart, hint);
  let width = 0;
  const draw = () => {
    width = element.clientWidth;
    const { data, layout = {}, frames } = structuredClone(figure);
    fit(layout, width, getComputedStyle(element).color);
    hint.hidden = layout.width <= width;
    element.tabIndex = hint.hidden ? -1 : 0; // so that the keyboard can scroll it
    /** @type {any} */ (globalThis).Plotly.newPlot(chart, { data, layout, frames, config: { displayModeBar: false } });
  };
  new ResizeObserver(() => element.clientWidth !== width && requestAnimationFrame(draw)).observe(element);
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", draw);
}

/**
 * @param {any} layout is changed
 * @param {number} width
 * @param {string} ink the colour of the page's text
 */
function fit(layout, width, ink) {
  const hasColumns = layout.xaxis2?.domain?.[0] > 0;
  const needsRoom = hasColumns || layout.title?.text; // plotly never wraps a title
  layout.width = needsRoom ? Math.max(width, NARROW) : width;
  layout.dragmode = false; // a finger on the chart must still scroll the page
  const paper = layout.paper_bgcolor ?? layout.template?.layout?.paper_bgcolor;
  if (paper === TRANSPARENT) layout.font = { color: ink, ...layout.font };
  if (width >= NARROW) return;
  const title = { ...layout.legend?.title, side: "top" };
  const above = { y: 1.08, yanchor: "bottom" };
  const below = { y: 0, yanchor: "bottom", yref: "container" };
  const place = { x: 0, ...(layout.title?.text ? below : above) };
  layout.legend = { ...layout.legend, title, orientation: "h", ...place };
}
