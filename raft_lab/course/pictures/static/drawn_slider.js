/** An invisible slider that lies on a drawn handle, and takes the pointer and the keys for it. */

import { markup } from "../../../view/static/common/dom.js";

/**
 * @typedef {object} DrawnSlider
 * @property {string} label
 * @property {{x: number, y: number, width: number, height: number}} track the handle's middle moves along its width
 * @property {number} [handleWidth]
 * @property {number} [min]
 * @property {number} max
 * @property {number} value
 * @property {string} valueText what a screen reader says
 * @property {(value: number) => void} onDrag
 */

/**
 * Describe the slider. It belongs beside the drawing, in an element with the class "pic-dragged".
 * @param {DrawnSlider} slider
 */
export function drawnSliderPart({ label, track, handleWidth = 28, min = 0, max, value, valueText, onDrag }) {
  const place = `left: ${track.x - handleWidth / 2}px; top: ${track.y}px; width: ${track.width + handleWidth}px`;
  const handle = `--pic-handle-width: ${handleWidth}px; --pic-handle-height: ${track.height}px`;
  /** @param {Event} event */
  const drag = ({ target }) => onDrag(/** @type {HTMLInputElement} */ (target).valueAsNumber);
  return markup`
    <div class="pic-slider" style="${place}; ${handle}">
      <input type="range" min=${min} max=${max} value=${value} aria-label=${label} aria-valuetext=${valueText}
        input=${drag}/>
    </div>`;
}
