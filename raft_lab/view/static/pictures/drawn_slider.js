/**
 * Drag an invisible slider that lies on a drawn handle. Chromium sometimes fails to capture the pointer for such a
 * slider, so the element around it follows the pointer. The slider itself needs `pointer-events: none`.
 */

import { pointerXIn } from "../frame/zoom.js";

/** As in slider.css */
export const HANDLE_WIDTH = 28;

/**
 * Move a slider that counts from 0 to the place of the pointer.
 * @param {PointerEvent} event a "pointerdown" or "pointermove" on the element around the slider
 */
export function followPointer(event) {
  const area = /** @type {HTMLElement} */ (event.currentTarget);
  const slider = /** @type {HTMLInputElement} */ (area.querySelector("input"));
  if (event.type === "pointerdown" && event.button === 0) {
    event.preventDefault(); // the press would move the focus away again
    area.setPointerCapture(event.pointerId);
    slider.focus({ preventScroll: true });
  }
  if (!area.hasPointerCapture(event.pointerId)) return;
  const share = (pointerXIn(area, event) - HANDLE_WIDTH / 2) / (area.offsetWidth - HANDLE_WIDTH);
  const before = slider.value;
  slider.valueAsNumber = share * Number(slider.max); // the slider rounds this, and keeps it in its range
  if (slider.value !== before) slider.dispatchEvent(new Event("input", { bubbles: true }));
}
