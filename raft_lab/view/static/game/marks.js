/** What the game draws over the picture: the seams of the floor, the arrow of a hint, and the bubble of a tip. */

import { ACCENT, PAPER, placedPart, strokePart } from "../art/pen.js";
import { ARROW_TIP } from "../art/signs.js";
import { rubberStampPart, stampSize } from "../art/stamp.js";
import { linesOf } from "../art/text.js";
import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { isCut } from "../run/cluster.js";
import {
  boxAround,
  centreOf,
  grown,
  headingOf,
  intersect,
  nearestIn,
  pathThrough,
} from "../cluster_picture/geometry.js";
import { groundsOf } from "../cluster_picture/layout.js";
import { Space } from "../cluster_picture/space.js";
import { Tear } from "../cluster_picture/tear.js";
import { BUTTON_HEIGHT } from "./stations.js";

const TIP = { widths: [240, 200, 160], longestLine: 36, padding: 11, fontSize: 13.5, lineHeight: 18, reach: 216 };
const CHOICE_WIDTH = 176;

/**
 * The tears that each layout could get, by their sides.
 * @type {WeakMap<Layout, Map<string, Tear>>}
 */
const possibleTears = new WeakMap();

/**
 * Return the style that puts an element over a box of the picture. In a very narrow window, the picture is scaled.
 * @param {Box} box
 * @param {Arrangement} arrangement
 */
export function boxStyle({ left, top, right, bottom }, { layout: { width }, height }) {
  const across = (/** @type {number} */ length) => `${(100 * length / width).toFixed(3)}%`;
  const down = (/** @type {number} */ length) => `${(100 * length / height).toFixed(3)}%`;
  return `left: ${across(left)}; top: ${down(top)}; width: ${across(right - left)}; height: ${down(bottom - top)}`;
}

/**
 * Return the style that puts a list of moves beside its button.
 * @param {Box} button
 * @param {number} count of the moves
 * @param {Arrangement} arrangement
 */
export function choiceStyle(button, count, arrangement) {
  const height = count * (BUTTON_HEIGHT + 4) + 10;
  const fitsAtRight = button.right + CHOICE_WIDTH + 8 <= arrangement.layout.width;
  const left = fitsAtRight ? button.right + 4 : Math.max(2, button.left - CHOICE_WIDTH - 4);
  const top = clamp(centreOf(button).y - height / 2, 2, arrangement.height - height - 2);
  return boxStyle({ left, top, right: left + CHOICE_WIDTH, bottom: top + height }, arrangement);
}

/**
 * Describe the lines along which the floor can tear, the cables that can be cut, and the tear that is about to be made.
 * @param {GameState} state
 * @param {Layout} layout
 * @param {string[][] | undefined} sides of that tear
 */
export function seamsPart({ level, moves, scene }, layout, sides) {
  if (layout.kind === "hall") return null;
  const cables = moves.filter(({ kind, names: [a, b] }) => kind === "cut" && !isCut(scene.frame, a, b));
  const wires = cables.map(({ names: [a, b] }) => pathThrough(layout.routes.between(a, b).points));
  const pathOf = (/** @type {Tear | undefined} */ tear) => tear?.lines.map(pathThrough).join("") ?? "";
  return markup`
    <path class="rl-game-cable" d=${wires.join("")} />
    <path class="rl-game-seam" d=${pathOf(seamsOf(level, layout))} />
    <path class="rl-game-preview" d=${pathOf(sides && tearBetween(sides, layout))} />`;
}

/**
 * Return the dashed lines between all servers. A floor has none while it is torn, or if it shows cables to cut.
 * @param {GameLevel} level
 * @param {Layout} layout
 */
export function seamsOf({ servers, tools }, layout) {
  const hasSeams = layout.kind === "floor" && !layout.tear && !tools.includes("cut");
  return hasSeams ? tearBetween(servers.map((id) => [id]), layout) : undefined;
}

/**
 * @param {string[][]} sides
 * @param {Layout} layout
 * @returns {Tear}
 */
export function tearBetween(sides, layout) {
  const tears = possibleTears.get(layout) ?? new Map();
  possibleTears.set(layout, tears);
  const key = JSON.stringify(sides);
  if (!tears.has(key)) {
    tears.set(key, new Tear(sides, groundsOf(sides, layout.stations ?? new Map(), layout.routes), layout.floor));
  }
  return tears.get(key);
}

/**
 * Describe an arrow from one box to another.
 * @param {Box} from
 * @param {Box} to
 */
export function arrowPart(from, to) {
  const [start, end] = [nearestIn(from, centreOf(to)), nearestIn(grown(to, 4), centreOf(from))];
  return markup`
    <path class="rl-game-trail" d=${pathThrough([start, end])} />
    ${placedPart({ ...end, turn: headingOf(start, end), scale: 1.6 }, strokePart(ARROW_TIP, ACCENT, 2.2))}`;
}

/**
 * Return the arrangement of a picture that has no buttons, so that their room is free.
 * @param {Arrangement} arrangement
 * @returns {Arrangement}
 */
export function withoutButtons(arrangement) {
  const { layout: { reserved = [] }, space: { bounds, taken } } = arrangement;
  return { ...arrangement, space: new Space(bounds, taken.filter((box) => !reserved.includes(box))) };
}

/**
 * Describe the stamp at the end of a rematch, if there is room for it.
 * @param {Arrangement} arrangement
 */
export function safeStampPart({ layout, space }) {
  const words = "NOBODY IS CHEATED";
  const style = { size: 17, colours: { plate: PAPER, outline: ACCENT, ink: ACCENT } };
  const size = stampSize(words, style);
  const room = { width: size.width + 8, height: size.height + 14 };
  const place = new Space(space.bounds, space.taken).takeNearest(room, centreOf(layout.floor), 160);
  return place && rubberStampPart(place, words, style);
}

/**
 * Describe a tip's bubble, with a line to what it is about. Return null if it would cover something.
 * @param {Tip} tip
 * @param {Handle[]} handles
 * @param {Arrangement} arrangement
 * @param {number} scale of the picture, which is below 1 in a very narrow window. A tip's letters keep their size.
 */
export function tipPart({ text, at, isQuiet }, handles, arrangement, scale) {
  const target = handles.find(({ key }) => key === at)?.box;
  const box = target && placeOfTip(text, target, handles, arrangement, scale);
  if (!box) return null;
  const start = nearestIn(grown(box, -14), centreOf(target));
  const { layout: { width }, height } = arrangement;
  return markup`
    <svg class="rl-art rl-game-marks" viewBox="0 0 ${width} ${height}" aria-hidden="true">
      ${strokePart(pathThrough([start, nearestIn(target, start)]), ACCENT, 2.5)}
    </svg>
    <p class="rl-game-tip" data-quiet=${isQuiet} style=${boxStyle(box, arrangement)}>${text}</p>`;
}

/**
 * Find free room for a tip, close to its target.
 * @param {string} text
 * @param {Box} target
 * @param {Handle[]} handles
 * @param {Arrangement} arrangement
 * @param {number} scale
 */
function placeOfTip(text, target, handles, { layout, space, height }, scale) {
  const bounds = { left: 4, top: 2, right: layout.width - 4, bottom: height - 2 };
  const taken = [grown(target, 10), ...space.taken, ...handles.map(({ box }) => grown(box, 3))];
  for (const width of TIP.widths) {
    const lines = linesOf(text, width - 2 * TIP.padding - 8, { size: TIP.fontSize, weight: 500 });
    const size = { width: width / scale, height: (lines.length * TIP.lineHeight + 16) / scale };
    const boxAt = (/** @type {Point} */ centre) => boxAround(centre, size.width, size.height);
    const isClose = (/** @type {Point} */ centre) => intersect(boxAt(centre), grown(target, TIP.longestLine));
    const centre = new Space(bounds, taken).takeNearest(size, centreOf(target), TIP.reach, isClose);
    if (centre) return boxAt(centre);
  }
  return undefined;
}
