/** Draw one output of a cell. */

import { make } from "../../../view/static/common/dom.js";
import { addressOf, SITE } from "./facts.js";
import { whenNear } from "./near.js";

/** The media type of an output that shows a widget. */
export const WIDGET = "application/vnd.jupyter.widget-view+json";
export const NOT_LOADED = "This picture could not be loaded. You may be offline, or the site has been updated.";
const CHART = "application/vnd.plotly.v1+json";
/** The default of plotly, in pixels. */
const CHART_HEIGHT = 450;

/**
 * The scripts and style sheets that the page has begun to load, by their paths.
 * @type {Map<string, Promise<unknown>>}
 */
const loaded = new Map();
let widgetCount = 0;

/**
 * Return the files of a widget, or undefined if the page has no script for it.
 * @param {WidgetOutput | undefined} widget
 */
export function filesOf(widget) {
  return widget && (widget.files ?? SITE.widgets[widget.kind]);
}

/**
 * Let a widget's script draw it.
 * @param {WidgetFiles} files
 * @param {Model} model
 * @param {HTMLElement} el it must be on the page
 * @returns {Promise<() => void>} a function that ends the drawing
 */
export async function drawWidget({ script, styles }, model, el) {
  const [{ default: widget }] = await Promise.all([
    import(addressOf(script)),
    styles && load(styles, make("link", { rel: "stylesheet", href: styles })),
  ]);
  el.replaceChildren();
  const importEntry = (/** @type {string} */ entry) => import(addressOf(SITE.widgets[entry].script));
  const close = await widget.render({ model, el, importEntry });
  // Screen readers list the regions of a page, so each needs a name of its own.
  widgetCount += 1;
  for (const region of el.querySelectorAll("[role=region], section[aria-label]")) region.ariaLabel += ` ${widgetCount}`;
  return typeof close === "function" ? close : () => {};
}

/**
 * Return the element for an output that is not a widget. HTML comes only from the lesson's or the reader's own code.
 * @param {Output} output
 * @returns {HTMLElement}
 */
export function drawOutput({ output_type, data = {}, text = "", traceback = [] }) {
  if (output_type === "stream") return make("pre", { class: "output" }, text);
  if (output_type === "error") return make("pre", { class: "output error", role: "alert" }, traceback.join("\n"));
  if (data[CHART]) return drawChart(data[CHART]);
  if ("text/html" in data) return drawHtml(data["text/html"]);
  const alt = data["text/plain"] ?? "";
  if (data["image/svg+xml"]) return drawImage(`image/svg+xml,${encodeURIComponent(data["image/svg+xml"])}`, alt);
  if (data["image/png"]) return drawImage(`image/png;base64,${data["image/png"]}`, alt);
  return make("pre", { class: "output" }, data["text/markdown"] ?? alt);
}

/** @param {string} html */
function drawHtml(html) {
  const element = make("div", { class: "output wide" });
  element.innerHTML = html.replaceAll("<th></th>", "<td></td>"); // pandas writes headers without a name
  if (element.querySelector("table, pre, svg")) element.tabIndex = 0; // so that the keyboard can scroll it
  return element;
}

/**
 * @param {string} data the rest of a `data:` address
 * @param {string} alt
 */
function drawImage(data, alt) {
  return make("div", { class: "output" }, make("img", { src: `data:${data}`, alt }));
}

/**
 * Return an element that draws a chart when the reader comes near, because the library is large.
 * @param {any} figure
 */
function drawChart(figure) {
  const element = make("div", { class: "output chart" }, "Loading the chart…");
  element.style.minHeight = `${figure.layout?.height ?? figure.layout?.template?.layout?.height ?? CHART_HEIGHT}px`;
  whenNear(element)
    .then(() => Promise.all([import(addressOf(SITE.chart)), load(SITE.plotly, make("script", { src: SITE.plotly }))]))
    .then(([{ plot }]) => plot(element, figure), () => element.replaceChildren(NOT_LOADED));
  return element;
}

/**
 * Add a script or a style sheet to the page, unless it is there already.
 * @param {string} path
 * @param {HTMLElement} element
 */
function load(path, element) {
  if (!loaded.has(path)) {
    loaded.set(path, new Promise((resolve, reject) => Object.assign(element, { onload: resolve, onerror: reject })));
    document.head.append(element);
  }
  return loaded.get(path);
}
