/** What is below a server's card: its log as a row of small slips, or its disk. */

import { CARD, centredPath, INK, placedPart, shapePart, strokePart } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { entryLines, slipPaperPart } from "../art/slips.js";
import { BOLD, textPart } from "../art/text.js";
import { markup } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { hueOf } from "../common/theme.js";
import { knownCommitIndex, parseConfiguration } from "../run/cluster.js";
import { logBoxAt } from "./stations.js";

const SLIP_HEIGHT = 22;
const WIDTHS = { plain: 20, withSign: 36, count: 30, twoDigits: 26, most: 178 };
const GAP = 1;
/** The room between a log and the next station. */
const MARGIN = 5;
const DISK = {
  body: "M-9 -5.5a9 3 0 0 1 18 0v11a9 3 0 0 1 -18 0z",
  rims: "M-9 -5.5a9 3 0 0 0 18 0M-9 0a9 3 0 0 0 18 0",
};

/**
 * Describe the end of a log, as far as it has room. Each slip shows its term as "t2", and an order also shows its customer.
 * @param {Server} server
 * @param {Point} seat
 * @param {Layout} layout
 */
export function logPart(server, seat, layout) {
  const { top } = logBoxAt(seat, layout.card);
  const room = roomForLog(seat, layout);
  const maxWidth = clamp(room.right - room.left, layout.card.width, WIDTHS.most);
  const entries = Object.entries(server.log).map(([index, entry]) => ({ index: Number(index), entry }));
  const widthOfAll = (/** @type {typeof entries} */ some) =>
    some.reduce((sum, { entry }) => sum + widthOf(entry) + GAP, 0);
  let hidden = 0;
  while (widthOfAll(entries.slice(hidden)) + (hidden ? WIDTHS.count : 0) > maxWidth) hidden += 1;
  const y = top + 1 + SLIP_HEIGHT / 2;
  const shown = entries.slice(hidden);
  const width = Math.max(layout.card.width - 4, widthOfAll(shown) - GAP + (hidden ? WIDTHS.count : 0));
  const left = clamp(seat.x - width / 2, room.left, room.right - width);
  const start = left + (hidden ? WIDTHS.count : 0);
  const tray = placedPart(
    { x: left + width / 2, y },
    shapePart(centredPath(width + 4, SLIP_HEIGHT + 4, 8), "var(--rl-lip)", "none"),
  );
  const slips = shown.map(({ index, entry }, position) => {
    const x = start + widthOfAll(shown.slice(0, position)) + widthOf(entry) / 2;
    return placedPart({ x, y }, slipPart(entry, index <= knownCommitIndex(server)));
  });
  return markup`${tray}<g>${hidden > 0 && textPart({ x: left, y: y + 4 }, `+${hidden}`)}</g><g>${slips}</g>`;
}

/**
 * Return how far a log may reach: to the edges of the picture, and halfway to the servers beside it.
 * @param {Point} seat
 * @param {Layout} layout
 */
function roomForLog(seat, { seats, card, width }) {
  const { top, bottom } = logBoxAt(seat, card);
  const neighbours = [...seats.values()].filter((other) => {
    return other.y - card.height / 2 < bottom && logBoxAt(other, card).bottom > top;
  });
  const borders = neighbours.map(({ x }) => (x + seat.x) / 2);
  return {
    left: Math.max(0, ...borders.filter((x) => x < seat.x)) + MARGIN,
    right: Math.min(width, ...borders.filter((x) => x > seat.x)) - MARGIN,
  };
}

/**
 * Describe a server's disk, in the place of its card's notes.
 * @param {string[]} customers whose orders are on it
 * @param {Point} seat
 * @param {CardSize} card
 */
export function diskPart(customers, seat, { width, height }) {
  const words = `disk: ${customers.join(", ") || "empty"}`;
  const style = { weight: customers.length > 0 ? BOLD : undefined, room: width - 34 };
  return placedPart({ x: seat.x, y: seat.y + height / 2 + 10.5 }, [
    shapePart(centredPath(width, 17, 7), "var(--rl-lip)", "none"),
    placedPart({ x: 15 - width / 2, y: 0, scale: 0.85 }, [
      shapePart(DISK.body, CARD, INK, 1.4),
      strokePart(DISK.rims, INK, 1.2),
    ]),
    textPart({ x: 30 - width / 2, y: 4 }, words, style),
  ]);
}

/**
 * Say what a server has, in words.
 * @param {Server} server
 * @param {boolean} namesAllEntries otherwise, only the orders are named
 */
export function spokenLog(server, namesAllEntries) {
  const entries = Object.entries(server.log).filter(([, entry]) => namesAllEntries || entry.customer);
  const phrases = entries.map(([index, entry]) => {
    const isCommitted = Number(index) <= knownCommitIndex(server);
    if (!namesAllEntries) return `${entry.customer}’s order`;
    const what = entry.customer ? `${entry.customer}’s order` : entryLines(entry).join(" ");
    return `${index}: ${what}, term ${entry.term}${isCommitted ? ", committed" : ", not known to be committed"}`;
  });
  const latest = server.latest?.customer ? [`${server.latest.customer}’s order`] : [];
  return (phrases.length ? phrases : latest).join(namesAllEntries ? "; " : ", ") || "no orders";
}

/** @param {Entry} entry */
export function isJointEntry({ kind, text }) {
  return kind === "configuration" && Boolean(parseConfiguration(text)?.old.length);
}

/** @param {Entry} entry */
function widthOf({ customer, kind, term }) {
  if (customer || kind === "configuration") return WIDTHS.withSign;
  return term < 10 ? WIDTHS.plain : WIDTHS.twoDigits;
}

/**
 * @param {Entry} entry
 * @param {boolean} isCommitted
 */
function slipPart(entry, isCommitted) {
  const width = widthOf(entry);
  const hasSign = width === WIDTHS.withSign;
  const sign = entry.customer
    ? placedPart({ x: -8, y: 1.5, scale: 0.23 }, facePart(entry.customer))
    : textPart({ x: -9, y: 4.5 }, isJointEntry(entry) ? "J" : "C", { weight: BOLD, anchor: "middle" });
  return markup`
    <g data-hue=${hueOf(entry.term)}>
      ${slipPaperPart(width, SLIP_HEIGHT, isCommitted)}<g>${hasSign && sign}</g>
      ${
    textPart({ x: hasSign ? 9 : 0, y: 4.5 }, `t${entry.term}`, { anchor: "middle", room: hasSign ? 16 : width - 4 })
  }
    </g>`;
}
