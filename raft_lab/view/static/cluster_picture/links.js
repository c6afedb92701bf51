/**
 * The links between servers. A leader's links are drawn; the others appear under the pointer, with the focus, or when they
 * are cut or slow. A direction that is cut is dotted, and ends in a cross. In a partial partition, it matters who can still
 * reach whom, so the working links are drawn, too.
 */

import { centredPath, discPart, INK, PAPER, placedPart, shapePart, SOFT, strokePart, WIRE } from "../art/pen.js";
import { ARROW_TIP, CROSS } from "../art/signs.js";
import { textPart, textWidth } from "../art/text.js";
import { markup } from "../common/dom.js";
import { isCut, linkKey } from "../run/cluster.js";
import { cablePart, endOfStump } from "./cable.js";
import { boxAround, headingOf, pathThrough } from "./geometry.js";
import { pointOn, stretchOf } from "./routes.js";

/** With more slow links than this, only those of a leader are drawn. */
const MAX_SLOW_LINKS = 4;
/** With more servers than this, the working links of a partial partition would hide the broken ones. */
const MAX_SERVERS_WITH_ALL_LINKS = 5;
const BREAK_RADIUS = 12;
const LATENCY_FRACTIONS = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8];
const WIRE_WIDTH = 2.2;
/** The distance between the two directions of a link that works only one way. */
const LANE_DISTANCE = 9;

/**
 * @typedef {object} Link
 * @property {string} a if one end is a leader, this one
 * @property {string} b
 * @property {boolean} isLeaders
 * @property {"there" | "back" | "both" | null} cut the directions in which it is cut, seen from a
 * @property {string} latency in words, or "" if it is the default
 */

/**
 * List all links with what there is to show about them.
 * @param {Frame} frame
 * @returns {Link[]}
 */
export function linksOf(frame) {
  const ids = Object.keys(frame.servers);
  return ids.flatMap((first, index) =>
    ids.slice(index + 1).map((second) => {
      const [a, b] = sendsTo(frame, second, first) && !sendsTo(frame, first, second)
        ? [second, first]
        : [first, second];
      const isLeaders = sendsTo(frame, a, b);
      return { a, b, isLeaders, cut: cutDirection(frame, a, b), latency: latencyWords(frame, a, b) };
    })
  );
}

/**
 * Return the fraction of its route that a message can cover before it meets a cut. It is 1 if the link works.
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {{src: string, dst: string}} message
 */
export function reachOf(frame, layout, { src, dst }) {
  return isCut(frame, src, dst) ? placeOfCut(layout, src, dst) : 1;
}

/**
 * Describe all links.
 * @param {Link[]} links
 * @param {Frame} frame
 * @param {Layout} layout
 * @param {Space} space
 */
export function linksPart(links, frame, layout, space) {
  const hasFewSlowLinks = links.filter(({ latency }) => latency).length <= MAX_SLOW_LINKS;
  const order = Object.keys(frame.servers);
  const showsWorkingLinks = order.length <= MAX_SERVERS_WITH_ALL_LINKS && isPartialPartition(links, layout);
  return links.map((link) => {
    const { a, b, isLeaders, cut, latency } = link;
    const route = layout.routes.between(a, b);
    const isAtTear = layout.tear?.separates(a, b) ?? false;
    const isCutOnItsOwn = cut !== null && !isAtTear;
    const isNotablySlow = !cut && latency !== "" && hasFewSlowLinks;
    const isWayAround = showsWorkingLinks && !cut && !frame.servers[a].crashed && !frame.servers[b].crashed;
    const isShown = layout.hasCable || isLeaders || isCutOnItsOwn || isNotablySlow || isWayAround;
    const [first, second] = order.indexOf(a) < order.indexOf(b) ? [a, b] : [b, a];
    const key = linkKey(first, second);
    const phrases = [`link ${first}–${second}`, cutWords(link), latency && `latency ${latency}`];
    const label = phrases.filter(Boolean).join(", ");
    return markup`
      <g key=${key} class="rl-link" tabindex="-1" role="button" aria-haspopup="menu" aria-label=${label}
        data-link="${first}-${second}" data-a=${first} data-b=${second} data-cut=${cutDirection(frame, first, second)}
        data-slow=${latency !== ""} data-shown=${isShown}>
        <path class="rl-link-hit" d=${pathThrough(route.points)} />
        <g>${isShown && wirePart(link, layout)}</g>
        <g>${isShown && latency && cut !== "both" && latencyPart(latency, route, space)}</g>
      </g>`;
  });
}

/**
 * Is a link cut in both directions, although its servers are still connected through others?
 * @param {Link[]} links
 * @param {Layout} layout
 */
function isPartialPartition(links, { tear, kind }) {
  return kind === "floor" && links.some(({ a, b, cut }) => cut === "both" && !tear?.separates(a, b));
}

/**
 * Does one server lead the other, or copy its data to it?
 * @param {Frame} frame
 * @param {string} src
 * @param {string} dst
 */
function sendsTo({ servers }, src, dst) {
  const { role, crashed, progress, unknown } = servers[src];
  if (crashed || unknown) return false; // logs do not tell which links work
  if (role === "primary" || role === "copy") return true;
  const knowsItsFollowers = Object.keys(progress).length > 0; // a program does not tell us
  return role === "leader" && (!knowsItsFollowers || dst in progress);
}

/**
 * @param {Layout} layout
 * @param {string} src
 * @param {string} dst
 */
function placeOfCut({ routes, tear, hasCable, isTight }, src, dst) {
  const route = routes.between(src, dst);
  if (hasCable) return endOfStump(route);
  if (!tear?.separates(src, dst)) return 0.5;
  return isTight ? tear.clearPlaceOn(route) : tear.edgeOn(route);
}

/**
 * @param {Link} link
 * @param {Layout} layout
 */
function wirePart({ a, b, cut, latency }, layout) {
  const route = layout.routes.between(a, b);
  if (cut === "there") return oneWayPart(layout.routes.between(b, a), placeOfCut(layout, a, b));
  if (cut === "back") return oneWayPart(route, placeOfCut(layout, b, a));
  if (layout.hasCable) return cablePart(route, cut === "both");
  if (!cut) {
    return markup`
      <path class="rl-wire" d=${pathThrough(route.points)} fill="none" stroke=${WIRE} stroke-width=${WIRE_WIDTH}
        stroke-dasharray=${latency ? "12 7" : null} />`;
  }
  if (!layout.tear?.separates(a, b)) return brokenLinkPart(route);
  return deadEndPart(stretchOf(route, 0, placeOfCut(layout, a, b))); // without its other end, to keep the picture calm
}

/**
 * Describe a link that is cut in both directions. No tear explains it, so its cross is large and stands on a disc.
 * @param {Way} route
 */
function brokenLinkPart(route) {
  const middle = pointOn(route, 0.5);
  const cross = placedPart({ ...middle, scale: 1.35 }, strokePart(CROSS, INK, 2));
  return markup`
    <path d=${pathThrough(route.points)} fill="none" stroke=${SOFT} stroke-width=${WIRE_WIDTH + 1}
      stroke-dasharray="0.5 7" />
    <g class="rl-cut">${discPart(middle, BREAK_RADIUS, PAPER, INK)}${cross}</g>`;
}

/**
 * Describe a link that works in one direction: an arrow, and beside it the way back, which ends in a cross.
 * @param {Way} route in the direction that works
 * @param {number} reach how much of the way back is intact
 */
function oneWayPart(route, reach) {
  const tip = pointOn(route, 0.86);
  const turn = headingOf(pointOn(route, 0.82), tip);
  const angle = (turn + 90) * Math.PI / 180;
  const aside = { x: LANE_DISTANCE * Math.cos(angle), y: LANE_DISTANCE * Math.sin(angle) };
  return markup`
    ${strokePart(pathThrough(route.points), WIRE, WIRE_WIDTH)}
    ${placedPart({ ...tip, turn, scale: 1.2 }, strokePart(ARROW_TIP, INK, 2))}
    ${placedPart(aside, deadEndPart(stretchOf(route, 1, 1 - reach)))}`;
}

/** @param {Point[]} points */
function deadEndPart(points) {
  const cross = placedPart({ ...points[points.length - 1], scale: 1.35 }, strokePart(CROSS, SOFT, 1.7));
  return markup`
    <path d=${pathThrough(points)} fill="none" stroke=${WIRE} stroke-width=${WIRE_WIDTH} stroke-dasharray="1 6" />
    <g class="rl-cut">${cross}</g>`;
}

/**
 * @param {string} words
 * @param {Way} route
 * @param {Space} space
 */
function latencyPart(words, route, space) {
  const size = { width: textWidth(words) + 12, height: 18 };
  const place = space.takeFirst(size, LATENCY_FRACTIONS.map((fraction) => pointOn(route, fraction)));
  if (!place) return null;
  return placedPart(place, [
    shapePart(centredPath(size.width, size.height, 9), PAPER, WIRE, 1),
    textPart({ x: 0, y: 4.2 }, words, { anchor: "middle", colour: SOFT, className: "rl-latency" }),
  ]);
}

/**
 * Return where the crosses of cut links are, so that no label is put there.
 * @param {Link[]} links
 * @param {Layout} layout
 */
export function crossBoxes(links, layout) {
  const severed = links.filter(({ a, b, cut, isLeaders }) =>
    cut === "both" && (isLeaders || !layout.tear?.separates(a, b))
  );
  return severed.map(({ a, b }) =>
    boxAround(pointOn(layout.routes.between(a, b), placeOfCut(layout, a, b)), 2 * BREAK_RADIUS)
  );
}

/**
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 * @returns {Link["cut"]}
 */
function cutDirection(frame, a, b) {
  const isCutBack = isCut(frame, b, a);
  if (isCut(frame, a, b)) return isCutBack ? "both" : "there";
  return isCutBack ? "back" : null;
}

/** @param {Link} link */
function cutWords({ cut, a, b }) {
  if (!cut) return "";
  if (cut === "both") return "cut in both directions";
  return cut === "there" ? `cut from ${a} to ${b}` : `cut from ${b} to ${a}`;
}

/**
 * Return the latency of a link, such as "100 ms", or "" if it is the default.
 * @param {Frame} frame
 * @param {string} a
 * @param {string} b
 */
function latencyWords({ latencies = {} }, a, b) {
  const thereMs = latencies[linkKey(a, b)];
  const backMs = latencies[linkKey(b, a)];
  if (thereMs && thereMs === backMs) return millisecondsText(thereMs);
  const phrases = [];
  if (thereMs) phrases.push(`${millisecondsText(thereMs)} to ${b}`);
  if (backMs) phrases.push(`${millisecondsText(backMs)} to ${a}`);
  return phrases.join(", ");
}

/** @param {number} ms */
function millisecondsText(ms) {
  return `${ms < 10 ? ms : Math.round(ms)} ms`;
}
