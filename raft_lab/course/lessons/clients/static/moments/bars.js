/** The requests of a history as bars, each with a point that can be dragged or moved with the arrow keys. */

import { facePart } from "../../../../../view/static/art/people.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { consume, horizontalDirection, verticalDirection } from "../../../../../view/static/common/keyboard.js";
import { pointerIn } from "../../../../../view/static/frame/zoom.js";

/** @typedef {import("./choice.js").Choice} Choice */

/** How far an arrow key moves a point, as a share of the whole width. */
const KEY_STEP = 0.04;

/** @param {number} share */
export function percent(share) {
  return `${(share * 100).toFixed(2)}%`;
}

/** @param {boolean} fits whether the customer's reply fits */
function moodFor(fits) {
  return fits ? "calm" : "worried";
}

/**
 * @param {string} customer
 * @param {import("../../../../../view/static/art/people.js").Mood} mood
 */
function portraitPart(customer, mood) {
  return markup`
    <svg class="rl-art pic-face" viewBox="-40 -44 80 76" aria-hidden="true">
      ${facePart(customer, mood)}
    </svg>`;
}

/**
 * Describe a reply. Only a ticket is yellow.
 * @param {string} reply
 */
export function replyPart(reply) {
  return markup`<b class="pic-reply" data-ticket=${reply.startsWith("ticket")}>${reply}</b>`;
}

/**
 * Describe the lane of a request. A click anywhere on its bar takes hold of the point.
 * @param {Choice} choice
 * @param {number} number
 */
export function barPart(choice, number) {
  const { customer, words, reply, begin, end } = choice.puzzle.requests[number];
  const { fits } = choice.turnOf(number);

  /** @param {any} event */
  const follow = (event) => {
    const bar = event.currentTarget;
    if (!bar.hasPointerCapture(event.pointerId)) return;
    choice.move(number, begin + pointerIn(bar, event, end - begin).x);
  };
  /** @param {any} event */
  const takeHold = (event) => {
    event.preventDefault(); // the notebook would select text, and take the focus
    event.currentTarget.setPointerCapture(event.pointerId);
    event.currentTarget.querySelector(".pic-point").focus({ preventScroll: true });
    follow(event);
  };

  return markup`
    <div class="pic-lane" data-customer=${customer}>
      ${portraitPart(customer, choice.order.fits ? "happy" : moodFor(fits))}
      <div class="pic-label">
        <i style="flex-basis: ${percent(begin)}"></i>
        <span>${words} → ${replyPart(reply)}</span>
      </div>
      <div class="pic-bar" style="left: ${percent(begin)}; width: ${percent(end - begin)}"
        pointerdown=${takeHold} pointermove=${follow}>
        ${pointPart(choice, number)}
      </div>
    </div>`;
}

/**
 * @param {Choice} choice
 * @param {number} number
 */
function pointPart(choice, number) {
  const { requests } = choice.puzzle;
  const { words, reply, begin, end } = requests[number];
  const turn = choice.turnOf(number);
  const point = choice.points[number];
  const share = (point - begin) / (end - begin);
  const outcome = turn.fits ? "The reply fits." : `The server would say ${turn.reply}.`;

  /** @param {any} event */
  const onKey = (event) => {
    const direction = horizontalDirection(event) || -verticalDirection(event);
    if (event.key === "Home") choice.move(number, begin);
    else if (event.key === "End") choice.move(number, end);
    else if (direction) choice.move(number, point + direction * KEY_STEP);
    else return;
    consume(event);
  };

  // The attribute `data-lm-suppress-shortcuts` keeps JupyterLab from taking the arrow keys.
  return markup`
    <div class="pic-point" role="slider" tabindex="0" style="left: ${percent(share)}" data-fits=${turn.fits}
      data-lm-suppress-shortcuts="true" data-beckons=${!choice.isTouched && number === 0}
      aria-label="${words}, and gets the reply ${reply}"
      aria-valuemin="0" aria-valuemax="100" aria-valuenow=${Math.round(share * 100)}
      aria-valuetext="Place ${turn.place + 1} of ${requests.length}. ${outcome}" keydown=${onKey}>
      ${turn.place + 1}
    </div>`;
}

/**
 * Describe the time between two requests, which neither point can cross.
 * @param {MomentsPuzzle} puzzle
 * @param {{first: number, second: number}} obstacle
 */
export function gapPart({ requests }, { first, second }) {
  const { end } = requests[first];
  const { begin } = requests[second];
  return markup`<div class="pic-gap" style="left: ${percent(end)}; width: ${percent(begin - end)}"></div>`;
}
