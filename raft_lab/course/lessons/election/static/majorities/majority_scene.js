/** The drawing of two groups of voters: cards on the floor, an outline around each group, and two customers. */

import { customerPart } from "../../../../../view/static/art/hall.js";
import {
  centredPath,
  discPart,
  HUE,
  ON_HUE,
  PEN,
  placedPart,
  roundedPath,
  SOFT,
} from "../../../../../view/static/art/pen.js";
import { ORIGIN } from "../../../../../view/static/art/signs.js";
import { smallServerPart } from "../../../../../view/static/art/small_server.js";
import { BOLD, textPart } from "../../../../../view/static/art/text.js";
import { markup } from "../../../../../view/static/common/dom.js";
import { pressedByKey } from "../../../../../view/static/frame/buttons.js";
import { outlineAround } from "./outline.js";

/**
 * @typedef {object} Group
 * @property {string} name
 * @property {Set<string>} members
 * @property {string} hue
 * @property {string} customer who would order from this group's leader
 * @property {number} side -1 for the left, and 1 for the right
 */
/**
 * @typedef {object} Scene
 * @property {string[]} servers
 * @property {Group[]} groups
 * @property {Group} edited the group that a click on a card changes
 * @property {boolean} hasTwoLeaders
 * @property {(server: string) => void} toggle
 */

const HEIGHT = 366;
const CARD_SIZE = { width: 84, height: 60 };
const WIDEST_RING = 185;
const RING_HEIGHT = 132;
/** The room between the centre of the outermost card and the edge of the picture. */
const RING_MARGIN = 58;
const WIDEST_FLOOR = 540;
/** A customer with a ticket needs this much room beside the floor. */
const CUSTOMER_WIDTH = 190;
/** The two outlines keep different distances from the cards, so that neither hides the other. */
const GAPS = [8, 15];

/**
 * Describe the scene.
 * @param {Scene} scene
 * @param {number} width
 */
export function scenePart(scene, width) {
  const places = placesOnRing(scene.servers, Math.min(WIDEST_RING, width / 2 - RING_MARGIN));
  const floorWidth = Math.min(WIDEST_FLOOR, width - 8);
  const floor = roundedPath({ x: -floorWidth / 2, y: 2, width: floorWidth, height: HEIGHT - 16 }, 56);
  const hasCustomers = width >= WIDEST_FLOOR + 2 * CUSTOMER_WIDTH;
  return markup`
    <svg class="rl-art" width=${width} height=${HEIGHT} viewBox="${-width / 2} 0 ${width} ${HEIGHT}" role="group"
      aria-label="The servers of group ${scene.edited.name}">
      <g aria-hidden="true">
        <path d=${floor} fill="var(--rl-lip)" transform="translate(0 7)" />
        <path d=${floor} fill="var(--rl-floor)" />
        <g>${scene.groups.map((group, index) => outlinePart(group, places, GAPS[index]))}</g>
        <g>${hasCustomers && scene.groups.map((group) => waitingPart(group, scene.hasTwoLeaders))}</g>
      </g>
      ${[...places].map(([server, place]) => placedPart(place, serverPart(server, scene)))}
    </svg>`;
}

/**
 * Return the centre of each card. On a ring, the outline around some cards never encloses another one.
 * @param {string[]} servers
 * @param {number} radiusX
 */
function placesOnRing(servers, radiusX) {
  return new Map(servers.map((server, index) => {
    const angle = 2 * Math.PI * (index - 1) / servers.length; // the second server is at the top
    return [server, { x: Math.round(radiusX * Math.sin(angle)), y: Math.round(190 - RING_HEIGHT * Math.cos(angle)) }];
  }));
}

/**
 * @param {Group} group
 * @param {Map<string, Point>} places
 * @param {number} gap
 */
function outlinePart({ name, members, hue }, places, gap) {
  const centres = [...members].map((server) => places.get(server) ?? ORIGIN);
  const path = centres.length ? outlineAround(centres, CARD_SIZE, gap) : "";
  return markup`<path class="pic-outline" data-group=${name} data-hue=${hue} d=${path} />`;
}

/**
 * @param {Group} group
 * @param {boolean} hasTicket
 */
function waitingPart({ customer, side, name }, hasTicket) {
  const x = side * (WIDEST_FLOOR / 2 + CUSTOMER_WIDTH - 62);
  const person = customerPart(customer, hasTicket ? "shocked" : "waiting", -side, hasTicket ? "14" : "");
  const words = hasTicket ? "has a ticket" : `waits at group ${name}`;
  return markup`
    ${placedPart({ x, y: 262 }, person)}
    ${textPart({ x, y: 298 }, words, { colour: SOFT, anchor: "middle", room: 116 })}`;
}

/**
 * Describe a card around (0, 0), with a ballot for each group that needs its vote.
 * @param {string} server
 * @param {Scene} scene
 */
function serverPart(server, { groups, edited, toggle }) {
  const ownGroups = groups.filter(({ members }) => members.has(server));
  const isInBoth = ownGroups.length > 1;
  const { width, height } = CARD_SIZE;
  const groupNames = ownGroups.map(({ name }) => `group ${name}`).join(" and ");
  const ballots = ownGroups.map((group, index) => {
    return placedPart({ x: (index - (ownGroups.length - 1) / 2) * 32, y: 0 }, ballotPart(group));
  });
  const content = ballots.length ? ballots : textPart({ x: 0, y: 4 }, "one vote", { anchor: "middle", colour: SOFT });
  const name = isInBoth ? `${server}: both?` : server;
  const press = () => toggle(server);
  return markup`
    <g class="pic-server" role="button" tabindex="0" aria-pressed="${edited.members.has(server)}"
      data-in-both=${isInBoth} data-hue="none" click=${press} keydown=${pressedByKey(press)}>
      <title>${server}, in ${groupNames || "no group"}</title>
      <path class="pic-halo" d=${centredPath(width + 9, height + 9, 15)} />
      ${smallServerPart({ name, width, height, look: isInBoth ? "marked" : "plain" }, content)}
    </g>`;
}

/** @param {Group} group */
function ballotPart({ name, hue }) {
  return markup`
    <g data-hue=${hue}>
      ${discPart(ORIGIN, 12, HUE, PEN)}
      ${textPart({ x: 0, y: 5 }, name, { size: 14, weight: BOLD, anchor: "middle", colour: ON_HUE })}
    </g>`;
}
