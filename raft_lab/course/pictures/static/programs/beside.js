/** What is beside the code: the programs on their lanes, or the arguments of a call. */

import { markup } from "../../../../view/static/common/dom.js";
import { pointerIn } from "../../../../view/static/frame/zoom.js";
import { Drawing } from "../lanes/drawing.js";
import { Layout } from "../lanes/layout.js";

/** @import { ProgramLanes, ProgramStep } from "./types.d.ts" */

/** In a narrower picture, less of the axis is in view. */
const WIDTH_FOR_WHOLE_SPAN = 440;

/**
 * @param {ProgramLanes} picture
 * @param {ProgramStep} step
 * @param {Room} room
 * @param {(distanceOf: (step: ProgramStep) => number) => void} onClick is told how far each step is from the pointer
 */
export function lanesPart({ lanes, axis: whole, parts, span: wished }, step, room, onClick) {
  const span = Math.min(wished * Math.min(1, room.width / WIDTH_FOR_WHOLE_SPAN), whole.end - whole.begin);
  const begin = Math.max(whole.begin, Math.min(step.at - span * 0.6, whole.end - span));
  const ticks = whole.ticks.filter(([time]) => begin <= time && time <= begin + span);
  const axis = { begin, end: begin + span, ticks };
  const layout = new Layout({ axis, lanes }, room);
  const inView = parts.filter((part) => {
    return part.begin <= axis.end && begin <= (part.end ?? (part.kind === "Mark" ? part.begin : Infinity));
  });
  const choose = (/** @type {MouseEvent} */ event) => {
    const { x } = pointerIn(/** @type {Element} */ (event.currentTarget), event);
    onClick((other) => Math.abs(layout.x(other.at) - x));
  };
  return markup`
    <svg class="rl-art" height=${layout.height} role="img" aria-label=${step.caption} click=${choose}>
      <g>${new Drawing({ at: step.at, handle: "", parts: inView }, layout).part("")}</g>
    </svg>`;
}

/** @param {[string, string[]][]} lists */
export function listsPart(lists) {
  const parts = lists.map(([heading, items]) =>
    markup`<dt>${heading}</dt>${items.map((item) => markup`<dd>${item}</dd>`)}`
  );
  return markup`<dl class="pic-lists" tabindex="0" aria-label="The call">${parts}</dl>`;
}
