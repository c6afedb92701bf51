/** The drawing of a split: a torn floor, the servers and a customer on each side, and two lists of voters. */

import { soldTwicePart } from "../../../../../view/static/art/hall.js";
import { candidateHatPart, leaderHatPart, plainHatPart } from "../../../../../view/static/art/hats.js";
import { centredPath, placedPart, roundedPath, SOFT, strokePart } from "../../../../../view/static/art/pen.js";
import { personPart, RAISED_HAND } from "../../../../../view/static/art/people.js";
import { ticketPart } from "../../../../../view/static/art/props.js";
import { smallServerPart } from "../../../../../view/static/art/small_server.js";
import { BOLD, MEDIUM, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { pressedByKey } from "../../../../../view/static/frame/buttons.js";
import { followDrag } from "../../../../../view/static/frame/dragging.js";
import { pointerIn } from "../../../../../view/static/frame/zoom.js";
import { pathThrough, rectangleOf, spread } from "../../../../../view/static/cluster_picture/geometry.js";
import { layoutOf } from "./split_layout.js";
import { DIRECTIONS, listPart, sharedMarkPart } from "./split_lists.js";

/** @typedef {import("./split_layout.js").SplitLayout} SplitLayout */
/** @typedef {{name: string, uses: string, role: string, is_behind: boolean}} Member */
/** @typedef {{customer: string, has_ticket: boolean, servers: Member[]}} Side */
/**
 * @typedef {object} Split
 * @property {Side[]} sides Ben's and Cleo's
 * @property {import("./split_lists.js").VoterList[]} lists the shorter one first
 * @property {boolean} is_sold_twice
 * @property {boolean} makes_the_point whether this is the split to find in its stage
 * @property {string} headline
 * @property {string} reason
 */
/**
 * @typedef {object} Scene
 * @property {Split} split
 * @property {string[]} movable
 * @property {(server: string) => void} move
 * @property {boolean} marksSharedList whether a list that both sides need gets a frame
 */

/** A browser may take a finger's shorter drag for a tap, which would move the server back. */
const SHORTEST_MOVE = 20;
const CORNERS_OF_THE_TEAR = 12;
const CANDIDATE_WIDTH = 78;
const POST_HEIGHT = 19;
const TICKET_SCALE = 0.95;

/**
 * @param {Scene} scene
 * @param {number} width
 */
export function scenePart(scene, width) {
  const { split, marksSharedList } = scene;
  const layout = layoutOf(split, width);
  const members = split.sides.flatMap(({ servers }, side) => servers.map((server) => ({ server, side })));
  // In a fixed order, a card keeps the focus when it changes sides.
  members.sort((a, b) => a.server.name.localeCompare(b.server.name));
  const rows = split.lists.map((list, row) => {
    const mark = marksSharedList && list.counts.every(Boolean) && sharedMarkPart(layout);
    return placedPart({ x: 0, y: layout.rowYs[row] }, [listPart(list, split.sides, layout), mark]);
  });
  return markup`
    <svg class="rl-art pic-splits" width=${width} height=${layout.height}
      viewBox="${-width / 2} 0 ${width} ${layout.height}" role="group" aria-label="The two sides">
      ${tornFloorPart(layout)}
      <g>${members.map(({ server, side }) => serverPart(server, side, scene, layout))}</g>
      <g>${rows}</g>
      <g>${split.sides.map((_, side) => buyerPart(split, side, layout))}</g>
      ${split.is_sold_twice && stampPart(split, layout)}
    </svg>`;
}

/** @param {SplitLayout} layout */
function tornFloorPart({ floor, tearX, isRoomy }) {
  const halfWidth = isRoomy ? 16 : 7;
  const corners = spread(floor.top - 1, floor.bottom + 1, CORNERS_OF_THE_TEAR).map((y, index) => {
    return { x: tearX + DIRECTIONS[index % 2] * halfWidth / 2, y };
  });
  const [left, right] = DIRECTIONS.map((direction) => corners.map(({ x, y }) => ({ x: x + direction * halfWidth, y })));
  return markup`
    <path d=${roundedPath(rectangleOf(floor), 18)} fill="var(--pic-floor)" stroke="var(--rl-lip)" />
    <path d=${pathThrough([...left, ...right.reverse()])} fill="var(--pic-ground)" />
    <path d=${pathThrough(left) + pathThrough(right)} fill="none" stroke="var(--rl-lip)" stroke-width="2" />`;
}

/**
 * @param {Member} server
 * @param {number} side
 * @param {Scene} scene
 * @param {SplitLayout} layout
 */
function serverPart({ name, uses, role, is_behind }, side, { split, movable, move }, layout) {
  const { column, cardHeight: height, cardY, xOf, isRoomy, isCramped } = layout;
  const width = column - (isRoomy ? 12 : 5);
  const weight = role === "leader" || role === "candidate" ? BOLD : undefined;
  const size = isRoomy ? 16 : 12;
  const list = isCramped ? uses.split(" ")[0] : uses;
  const content = markup`
    ${textPart({ x: 0, y: -5 }, "uses", { size: isRoomy ? 13 : 12, colour: SOFT, anchor: "middle" })}
    ${textPart({ x: 0, y: size - 2 }, list, { size, weight, anchor: "middle", room: width - 6 })}`;
  const press = () => move(name);
  return markup`
    <g class="pic-server" role="button" tabindex="0" data-hue=${side} data-stays=${!movable.includes(name)}
      style="transform: translate(${xOf[name]}px, ${cardY}px)" click=${press} keydown=${pressedByKey(press)}
      pointerdown=${(event) => followServer(event, side, press)}>
      <title>${name}, ${role} on ${split.sides[side].customer}’s side, uses ${uses}</title>
      <path class="pic-halo" d=${centredPath(width + 9, height + 9, 15)} />
      ${smallServerPart({ name, width, height }, content)}
      ${placedPart({ x: 0, y: -height / 2 }, is_behind ? plainHatPart("shorter log", width, "") : hatPart(role, width))}
    </g>`;
}

/**
 * Move a server if it is dragged towards the other side.
 * @param {PointerEvent} press
 * @param {number} side where the server is
 * @param {() => void} move
 */
function followServer(press, side, move) {
  const drawing = /** @type {Element} */ (/** @type {SVGElement} */ (press.currentTarget).ownerSVGElement);
  followDrag(press, {
    pointOf: (event) => pointerIn(drawing, event),
    onEnd: (path) => {
      if (path && (path[0].x - path[path.length - 1].x) * DIRECTIONS[side] >= SHORTEST_MOVE) move();
    },
  });
}

/**
 * @param {string} role
 * @param {number} cardWidth
 */
function hatPart(role, cardWidth) {
  if (role === "leader") return leaderHatPart(role, Math.max(cardWidth, 66), true);
  if (role !== "candidate") return role === "learner" && plainHatPart(role, cardWidth, "");
  const sign = candidateHatPart(role, Math.max(cardWidth, CANDIDATE_WIDTH), false);
  if (cardWidth >= CANDIDATE_WIDTH) return sign;
  // The sign is wider than its card, so a post lifts it above the neighbours' labels.
  return [strokePart(`M0 0V${-POST_HEIGHT}`, SOFT, 2), placedPart({ x: 0, y: -POST_HEIGHT }, sign)];
}

/**
 * @param {Split} split
 * @param {number} side
 * @param {SplitLayout} layout
 */
function buyerPart({ sides, is_sold_twice }, side, { countX, customer: { y, scale } }) {
  const { customer, has_ticket } = sides[side];
  const facing = -DIRECTIONS[side];
  const x = -facing * (countX + 32);
  const ticketScale = TICKET_SCALE / scale;
  const hand = { x: facing * (RAISED_HAND.x + 30 * ticketScale), y: RAISED_HAND.y - 14, turn: -6 * facing };
  const ticket = has_ticket ? placedPart({ ...hand, scale: ticketScale }, ticketPart("14", -facing)) : undefined;
  const moodWithTicket = is_sold_twice ? "shocked" : "happy";
  const wordsPlace = { x: x + facing * (40 + 42 * scale), y: y - 70 * scale };
  return markup`
    <g role="img" aria-label="${customer} has ${has_ticket ? "a" : "no"} ticket">
      ${placedPart({ x, y, scale }, personPart(customer, has_ticket ? moodWithTicket : "waiting", facing, ticket))}
      ${!has_ticket && textPart(wordsPlace, "no ticket", { size: 15, weight: MEDIUM, colour: SOFT, anchor: "middle" })}
    </g>`;
}

/**
 * Put the stamp beside the shorter list or, in a narrow picture, between the customers.
 * @param {Split} split
 * @param {SplitLayout} layout
 */
function stampPart({ lists: [shorter, longer] }, { xOf, rowYs, column, isRoomy }) {
  if (!isRoomy) return placedPart({ x: 0, y: 60, scale: 0.66 }, soldTwicePart());
  const freeXs = longer.voters.filter((name) => !shorter.voters.includes(name)).map((name) => xOf[name]);
  const x = (Math.min(...freeXs) + Math.max(...freeXs)) / 2;
  return placedPart({ x, y: rowYs[0], scale: column / 96 }, soldTwicePart());
}
