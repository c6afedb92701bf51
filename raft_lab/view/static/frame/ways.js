/** The quiet buttons at the bottom right of every widget: "Back", and "More", which opens a row below the band. */

import { fill, markup, setVisible } from "../common/dom.js";
import { buttonPart } from "./buttons.js";

/**
 * @typedef {object} Ways
 * @property {(() => unknown) | false} [back] false while there is nothing to take back. Without it, there is no button.
 * @property {(import("./strip.js").Move | false)[]} [more] the other ways to move, such as Play or Show the answer
 * @property {Value} [controls] what else "More" shows, such as a timeline
 * @property {Value} [handles] the scene's own buttons, before "Back"
 */

/**
 * @param {import("./frame.js").WidgetFrame} frame
 * @param {Ways} ways
 */
export function showWays(frame, ways) {
  const { back, more = [], controls, handles } = ways;
  const moves = more.filter((move) => move !== false);
  const hasMore = moves.length > 0 || Boolean(controls);
  if (!hasMore) setVisible(frame.more, false);
  const toggle = () => {
    setVisible(frame.more, Boolean(frame.more.hidden));
    showWays(frame, ways);
    frame.more.scrollIntoView({ block: "nearest" });
  };
  fill(frame.buttons)`<div class="rl-handles">${handles}</div>${waysPart(back, hasMore && toggle, !frame.more.hidden)}`;
  fill(frame.more)`
    <div class="rl-more-controls">${controls}</div>
    ${moves.map(({ label, press, isOff, hint }) => buttonPart(label, press, { isOff, hint }))}`;
}

/**
 * Describe the two buttons. The lab uses this directly, because its "More" opens a drawer of its own.
 * @param {Ways["back"]} back
 * @param {(() => unknown) | false} toggleMore
 * @param {boolean} isOpen
 */
export function waysPart(back, toggleMore, isOpen) {
  return markup`
    <button class="rl-way rl-back" hidden=${back === undefined} aria-disabled=${!back} click=${
    back || null
  }>Back</button>
    <button class="rl-way rl-more" hidden=${!toggleMore} aria-expanded=${String(isOpen)} click=${toggleMore || null}>
      More
    </button>`;
}
