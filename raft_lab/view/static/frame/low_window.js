/**
 * Help a reader who has zoomed the browser. At 200 %, a laptop's notebook is about 200 pixels high, and no widget fits.
 * On the page, a widget keeps the size that the reader chose, and offers full screen. There it shrinks until it fits.
 */

import { lectureZoom, visibleHeight } from "./room.js";

/** @typedef {import("./frame.js").WidgetFrame} WidgetFrame */

/** With less room than this, a press and its effect are rarely in view together. */
const LOW_WINDOW = 400;
const ZOOM_STEP = 0.05;

/**
 * Put the button for full screen above a widget in a low window, where a reader sees it first. Otherwise, it ends the band.
 * @param {WidgetFrame} frame
 * @param {{button: HTMLElement, isOn: boolean}} fullScreen
 */
export function placeFullScreenButton({ container, sheet, band, options }, { button, isOn }) {
  if (options.parent) return;
  const isLow = !isOn && leastZoom() < 1 && visibleHeight(container) < LOW_WINDOW;
  if (isLow === (button.parentElement === sheet)) return;
  const hadFocus = button.matches(":focus");
  if (isLow) sheet.prepend(button);
  else band.append(button);
  if (hadFocus) button.focus();
}

/**
 * Return the zoom of a widget in full screen. This may try some out, so set the zoom afterwards.
 * @param {WidgetFrame} frame
 */
export function fullScreenZoom({ root, sheet, options }) {
  const safeZoom = lectureZoom({ width: innerWidth, height: innerHeight }, leastZoom());
  // A picture that follows its room would squeeze itself to fit. Others, such as a quiz, may need less than a laptop's room.
  const followsRoom = options.onRoom || root.querySelector(".raft-lab");
  if (followsRoom) return safeZoom;
  for (let zoom = 1; zoom > safeZoom; zoom -= ZOOM_STEP) {
    root.parentElement?.style.setProperty("--rl-screen-zoom", String(zoom));
    if (sheet.getBoundingClientRect().height < innerHeight) return zoom;
  }
  return safeZoom;
}

/** Return the zoom at which a widget's pixels are those of the display. On a phone, text is small already. */
function leastZoom() {
  return matchMedia("(pointer: coarse)").matches ? 1 : Math.min(1, 1 / devicePixelRatio);
}
