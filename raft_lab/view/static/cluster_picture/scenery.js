/**
 * Everything in the picture but the cards and the messages, in layers from the back to the front. Each part takes its
 * room in a `Space`, in order of importance, so that later ones cover nothing.
 */

import { SOFT } from "../art/pen.js";
import { textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { scissorsPart } from "./cable.js";
import { boxesOfStand, clientPart } from "./clients.js";
import { burstsPart, mayScroll, placeStamp, stampPart } from "./disaster.js";
import { floorPart, seamPart, tearLabelPart, tearPart } from "./floor.js";
import { groupCounts } from "./group_counts.js";
import { groupGroundPart, outlinesPart } from "./groups.js";
import { hallPart, hasRoomForThoughts, standsInHall, thoughtsPart } from "./hall.js";
import { crossBoxes, linksOf, linksPart } from "./links.js";
import { regionsPart } from "./regions.js";
import { Space } from "./space.js";
import { isBystander, isWaiting, standsAlone, standsAroundFloor, visitorsOf } from "./stands.js";
import { heightOfStrip, standsInStrip } from "./strip.js";
import { tracesOf } from "./traces.js";

/** The height of a picture without servers. */
const HEIGHT_OF_CLIENTS = 372;
const LOWEST_CLIENTS = 124;
const MORE_CLIENTS_HEIGHT = 20;

/**
 * @typedef {object} Scenery
 * @property {Value} ground the floor and all that is painted on it
 * @property {Value} links
 * @property {Value} middle what is above the links, but under messages and cards
 * @property {Value} clients
 * @property {Value} front
 * @property {Stand[]} stands
 * @property {Space} space what messages must keep off
 * @property {number} height of the picture
 */

/**
 * @param {Moment} moment
 * @param {{layout: Layout, healed?: Layout, cardBoxes: Map<string, Box[]>, clipId: string}} setting `healed` is the layout
 *   with the tear that the step has closed
 * @returns {Scenery}
 */
export function sceneryOf(moment, { layout, healed, cardBoxes, clipId }) {
  const { frame } = moment;
  const { kind, width, outlines, maxHeight = Infinity } = layout;
  const visitors = visitorsOf(moment);
  const underGroups = kind === "groups" ? groupCounts(frame, visitors, layout) : undefined;
  const standsAtFloor = layout.wingCount ? standsAroundFloor : standsInStrip;
  const standsOf = layout.standsOf ?? (kind === "hall" ? standsInHall : standsAtFloor);
  const stands = underGroups?.stands ?? standsOf(visitors, layout);
  const reserved = [...layout.covered ?? [], ...frame.disaster ? [] : layout.reserved ?? []];
  const outside = [...stands.flatMap(boxesOfStand), ...(underGroups?.boxes ?? []), ...reserved];
  const bottom = Math.max(layout.height, ...outside.map((box) => box.bottom + 2));
  const top = layout.isTight ? layout.floor.top : 0;
  const space = new Space({ left: 0, top, right: width, bottom }, [...[...cardBoxes.values()].flat(), ...outside]);

  const titles = outlines && outlinesPart(outlines, space);
  const thoughts = kind === "hall" && hasRoomForThoughts(frame, layout) && thoughtsPart(frame, layout, space);
  const scissors = layout.hasCable && scissorsPart(frame, layout, space);
  const stamp = frame.disaster && placeStamp(frame.disaster, layout, space, maxHeight);
  const traces = tracesOf(moment, layout, cardBoxes, space);
  const links = linksOf(frame);
  space.taken.push(...crossBoxes(links, layout));
  const tearWords = healed ? "partition healed" : "partition";
  const tearLabel = !layout.hasUnnamedTear && tearLabelPart(tearWords, healed ?? layout, space);

  const bursts = stamp && burstsPart(stamp, stands, layout);
  const lowest = Math.max(bottom, stamp ? bottomOfStamp(stamp, width, maxHeight) : 0);
  const moreClients = moreClientsPart(frame, stands, { width, height: maxHeight }, lowest);
  return {
    ground: markup`
      <g>${kind === "floor" && floorPart(layout.floor)}${outlines && groupGroundPart(outlines)}</g>
      <g>${kind === "floor" && regionsPart(frame, layout)}</g>
      <g>${healed ? seamPart(healed, clipId) : tearPart(layout, clipId)}</g>
      <g>${bursts}</g>
      <g>${kind === "hall" && hallPart(frame, layout)}</g>`,
    links: linksPart(links, frame, layout, space),
    middle: markup`<g>${underGroups?.counts}</g><g>${titles}</g><g>${tearLabel}</g><g>${traces.under}</g>`,
    clients: stands.map((stand) => clientPart(stand, frame, cardBoxes)),
    front: markup`
      <g>${thoughts}</g><g>${scissors}</g><g>${traces.over}</g><g>${moreClients.part}</g>
      <g>${frame.disaster && stamp && stampPart(frame.disaster, stamp, width)}</g>`,
    stands,
    space,
    height: moreClients.bottom,
  };
}

/**
 * Return the scenery of a picture that has only clients, because the logs take the place of the floor.
 * @param {Moment} moment
 * @param {number} width
 * @param {number} maxHeight
 * @returns {Scenery}
 */
export function sceneryOfClients(moment, width, maxHeight) {
  const { frame } = moment;
  const showsOnlyFaces = maxHeight < LOWEST_CLIENTS;
  const height = showsOnlyFaces ? heightOfStrip(1, width, true) + 4 : Math.min(maxHeight, HEIGHT_OF_CLIENTS);
  // A low picture has room for either a count or the stamp.
  const hidesCounts = frame.disaster !== undefined && height < HEIGHT_OF_CLIENTS;
  const visitors = visitorsOf(moment).map((visitor) => (hidesCounts ? { ...visitor, copies: undefined } : visitor));
  const matters = (/** @type {Visitor} */ one) => !isBystander(one) || one.tickets.includes(frame.shop?.wanted ?? "");
  const stands = showsOnlyFaces
    ? standsInStrip(visitors.filter(matters), { width, showsOnlyFaces })
    : standsAlone(visitors, width, height);
  const space = new Space({ left: 0, top: 0, right: width, bottom: height }, stands.flatMap(boxesOfStand));
  const stamp = frame.disaster && !(showsOnlyFaces && stands.length) &&
    placeStamp(frame.disaster, undefined, space, maxHeight);
  const bottom = Math.max(
    stands.length || (stamp && height < HEIGHT_OF_CLIENTS) ? height : 0,
    stamp ? bottomOfStamp(stamp, width, maxHeight) : 0,
  );
  const stamped = frame.disaster && stamp && stampPart(frame.disaster, stamp, width);
  const moreClients = moreClientsPart(frame, stands, { width, height: maxHeight }, bottom);
  return {
    ground: stamp && burstsPart(stamp, stands, undefined),
    links: null,
    middle: null,
    clients: stands.map((stand) => clientPart(stand, frame, new Map())),
    front: markup`<g>${moreClients.part}</g><g>${stamped}</g>`,
    stands,
    space,
    height: moreClients.bottom,
  };
}

/**
 * @param {import("./disaster.js").StampPlace} stamp
 * @param {number} width of the picture
 * @param {number} maxHeight
 */
function bottomOfStamp({ y, height }, width, maxHeight) {
  return mayScroll(width) && y + height / 2 > maxHeight ? y + height : Math.min(maxHeight, y + height);
}

/**
 * Say below everything else how many clients wait without being drawn.
 * @param {Frame} frame
 * @param {Stand[]} stands
 * @param {Room} room if a wide picture must not grow, the words go on its lower edge
 * @param {number} top
 */
function moreClientsPart(frame, stands, { width, height }, top) {
  const drawn = new Set(stands.map(({ visitor }) => visitor.name));
  const leftOut = Object.entries(frame.clients ?? {}).filter(([name, client]) => isWaiting(client) && !drawn.has(name));
  const count = (frame.more_clients ?? 0) + leftOut.length;
  if (!count) return { part: null, bottom: top };
  const words = count === 1 ? "1 more client waits" : `${count} more clients wait`;
  const hasRoomBelow = top + MORE_CLIENTS_HEIGHT <= height || mayScroll(width);
  const part = textPart({ x: width / 2, y: hasRoomBelow ? top + 12 : top - 3 }, words, {
    anchor: "middle",
    colour: SOFT,
    className: "rl-more-clients",
  });
  return { part, bottom: hasRoomBelow ? top + MORE_CLIENTS_HEIGHT : top };
}
