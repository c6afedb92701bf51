/** A search as piles of dots, one pile for each step from the start. Below them is the run that the search found. */

import { fill, markup } from "../common/dom.js";
import { initialize } from "../common/saved_widget.js";
import { showInFrame } from "../explorables/frame.js";
import { Film } from "./film.js";
import { raviPart } from "./scene.js";

/** @typedef {{unit: number, pitch: number, across: number}} Scale */

const PILE_WIDTH = 48;
/** The distances between dots, in the order in which we try them. */
const PITCHES = [16, 12, 8, 6];
const UNITS = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 10_000, 100_000, 1_000_000];

/**
 * Return the largest dots, for the fewest situations each, with which the highest pile fits.
 * @param {number} most how many situations that pile has
 * @param {number} height
 * @returns {Scale}
 */
function scaleFor(most, height) {
  const scales = UNITS.flatMap((unit) => PITCHES.map((pitch) => ({ unit, pitch, across: PILE_WIDTH / pitch })));
  const fits = (/** @type {Scale} */ { unit, pitch, across }) => Math.ceil(most / unit / across) * pitch <= height;
  return scales.find(fits) ?? scales[scales.length - 1];
}

/**
 * @param {number} count
 * @param {Scale} scale
 */
function pilePart(count, { unit, pitch, across }) {
  const dots = Math.ceil(count / unit);
  const height = Math.ceil(dots / across) * pitch;
  const indent = Math.max(0, across - dots) / 2;
  const places = Array.from({ length: dots }, (_, dot) => {
    return `M${(indent + dot % across + 0.5) * pitch} ${height - (Math.floor(dot / across) + 0.5) * pitch}h0`;
  });
  return markup`
    <span>${count.toLocaleString("en")}</span>
    <svg class="rl-art" width=${PILE_WIDTH} height=${height} aria-hidden="true">
      <path d=${places.join("")} stroke-width=${pitch * 0.78} />
    </svg>`;
}

/**
 * Describe the piles and the numbers of their steps. The last pile of an unfinished search would be too low.
 * @param {number[]} levels
 * @param {Scale} scale
 * @param {Film | null} film
 * @param {boolean} gaveUp
 */
function chartPart(levels, scale, film, gaveUp) {
  const last = levels.length - 1;
  const steps = Array.from({ length: film?.shots.length ?? levels.length }, (_, step) => step);
  const piles = levels.map((count, step) => {
    const tried = markup`<span>after ${count.toLocaleString("en")} more</span>`;
    if (step === last && gaveUp) return markup`<div class="rs-pile rs-unfinished">gave up${tried}</div>`;
    if (step === last && film) return markup`<div class="rs-pile"><b class="rs-found">✗<br />found</b>${tried}</div>`;
    return markup`<div class="rs-pile">${pilePart(count, scale)}</div>`;
  });
  const later = steps.length - levels.length;
  const sequel = later > 0 && markup`
    <p class="rs-sequel" style="grid-column: span ${later}">
      From there, a second search looks for a cheated customer.
    </p>`;
  return markup`
    <div class="rs-chart" tabindex="0" style="grid-template-columns: repeat(${steps.length}, minmax(50px, 76px))">
      ${piles}${sequel}${steps.map((step) => film?.stepPart(step) ?? markup`<b class="rs-number">${step}</b>`)}
    </div>`;
}

/** @param {{model: Pick<Model, "get">, el: HTMLElement}} context */
function render({ model, el }) {
  let redraw = () => {};
  const [levels, gaveUp] = [model.get("levels"), model.get("gave_up")];
  const film = model.get("film").length > 0 ? new Film(model.get("film"), () => redraw()) : null;
  const scale = scaleFor(Math.max(...levels), film ? 96 : 200);
  const dot = scale.unit === 1 ? "one situation" : `up to ${scale.unit.toLocaleString("en")} situations`;
  const draw = (/** @type {HTMLElement} */ frame) => {
    redraw = () => draw(frame);
    fill(frame)`
      <div class="rs-head">
        <p class="rx-task">${model.get("headline")}</p>
        <p>Each dot stands for ${dot}. The number below a pile says how many steps it takes to get there.</p>
      </div>
      <div class="rs-beside">
        ${chartPart(levels, scale, film, gaveUp)}
        ${!film && raviPart(gaveUp ? "So, no cheated customer?" : "I told you so!")}
      </div>
      ${film?.screenPart()}`;
  };
  const stop = showInFrame(el, "A search", draw);
  return () => {
    film?.stop();
    stop();
  };
}

export default { initialize, render };
