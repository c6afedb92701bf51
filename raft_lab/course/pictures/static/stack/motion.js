/** What moves between two frames of the stack: requests go down into the leader's log, and answers come back up. */

import { play } from "../../../../view/static/cluster_picture/animations.js";
import { middleOf, stackColumns } from "./layout.js";

/** @typedef {import("./layout.js").StackLayout} StackLayout */

const FLIGHT_MS = 700;
const POP_MS = 400;

/**
 * Lead the parts of a picture that has just been painted from their earlier places to their new ones.
 * @param {Element} picture
 * @param {StackFrame} before
 * @param {StackFrame} frame
 * @param {StackLayout} layout
 */
export function animateStack(picture, before, frame, layout) {
  moveNewSlips(picture, before, frame, layout);
  for (const [position, card] of frame.cards.entries()) {
    const old = before.cards[position];
    const program = picture.querySelectorAll(".st-program")[position];
    if (card.label && card.label.words !== old.label?.words) {
      const y = card.label.kind === "request" ? -30 : layout.logs.rowYs[0] - layout.api.y;
      flyFrom(program.querySelector(".st-label"), { x: 0, y });
    }
    if (card.seat !== old.seat) play(program.querySelector(".rl-ticket"), [{ scale: 0 }], POP_MS, FLIGHT_MS / 2);
  }
  if (frame.record.value !== before.record.value) play(picture.querySelector(".st-record"), [{ scale: 1.12 }], POP_MS);
  play(picture.querySelector(".rl-stamp"), [{ scale: 1.6, opacity: 0 }], POP_MS, FLIGHT_MS);
}

/**
 * A leader's new entry comes from its writer, and a follower's from the leader.
 * @type {typeof animateStack}
 */
function moveNewSlips(picture, before, { servers, cards }, layout) {
  const { rowYs } = layout.logs;
  const columns = stackColumns(servers, layout);
  const leaderRow = servers.findIndex(({ role }) => role === "leader");
  for (const [row, log] of picture.querySelectorAll(".st-log").entries()) {
    const old = before.servers[row];
    for (const { index, term, writer } of servers[row].entries) {
      const column = columns.find((one) => one.kind === "entry" && one.index === index);
      if (!column || leaderRow < 0 || old.entries.some((one) => one.index === index && one.term === term)) continue;
      const program = row === leaderRow &&
        layout.programs[cards.findIndex(({ name, person }) => writer === name || writer === person)];
      const origin = program ? middleOf(program) : { x: column.x, y: rowYs[leaderRow] };
      flyFrom(log.querySelector(`[data-index="${index}"]`), { x: origin.x - column.x, y: origin.y - rowYs[row] });
    }
    if (!old.erased) flyFrom(log.querySelector(".rl-torn"), { x: -layout.sizes.columns.erased, y: 0 });
  }
}

/**
 * @param {Element | null} element
 * @param {Point} offset from its new place
 */
function flyFrom(element, { x, y }) {
  play(element, [{ translate: `${x}px ${y}px` }], FLIGHT_MS);
}
