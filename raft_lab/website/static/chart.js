/** Fit a plotly figure to a page. This script is loaded together with plotly.js, whose objects have no types here. */

/** A chart that is narrower than this many pixels has no room for a legend at its side. */
const NARROW = 560;
const TRANSPARENT = "rgba(0,0,0,0)";

/**
 * Draw a figure, and draw it again when its width or the page's theme changes.
 * @param {HTMLElement} element
 * @param {any} figure
 */
export function plot(element, figure) {
  const chart = document.createElement("div");
  element.replaceChildren(chart);
  let width = 0;
  const draw = () => {
    width = element.clientWidth;
    const { data, layout = {}, frames } = structuredClone(figure);
    fit(layout, width, getComputedStyle(element).color);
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
  layout.width = width;
  layout.dragmode = false; // a finger on the chart must still scroll the page
  const paper = layout.paper_bgcolor ?? layout.template?.layout?.paper_bgcolor;
  if (paper === TRANSPARENT) layout.font = { color: ink, ...layout.font };
  if (width >= NARROW) return;
  layout.legend = { ...layout.legend, orientation: "h", x: 0, y: 1.08, yanchor: "bottom" };
}
