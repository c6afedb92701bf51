/**
 * Decide where the desk goes, so that the whole lab fits its room. The desk has the logs and the controls.
 *
 *     "below-band"       "below-picture"    "beside-picture"
 *     picture | aside    picture | aside    picture | desk
 *     band               desk    |          band
 *     desk               band
 *
 * The picture and large logs then plan for the height that is left.
 */

import { compactLogsHeight, largestRowsFor } from "../tabs/log_rows.js";

/** What the picture takes if it has all the room that it wants, for a ring of full cards, and at least. */
const PICTURE_HEIGHT = { usual: 366, lowestRing: 290, lowest: 220 };
/** Answers and verdicts are written to fit this height. */
const ASIDE_HEIGHT = 385;
const CONTROLS_HEIGHT = 32;
const LITTLE_TO_SPARE = 32;
const STACKED_CONTROLS_HEIGHT = 90;
/** Beside the picture after "More", with the desk's padding. */
const ALL_CONTROLS_HEIGHT = 104;
/** So many logs stay in the picture even if that makes it a little too high. */
const MAX_LOGS_THAT_STAY = 3;
const DESK_PADDING = 9;
/** In a narrower lab, the frame puts the aside above the picture. A window of 1280 px leaves just enough. */
export const NARROWEST_WITH_COLUMNS = 880;
const NARROWEST_WITH_THREE_COLUMNS = 1400;
/** The share of the height that clients get below large logs. */
const CLIENTS_SHARE = 0.37;
const FACES_HEIGHT = 56;
const CLIENTS_BELOW_NARROW_LOGS = 130;
/** As in lab.css: above and below large logs together. */
export const LOGS_MARGINS = 6;
/** What large logs need besides their rows. */
const AWNINGS_HEIGHT = 36;
/** As in desk.css. */
const NARROWEST_WIDE_DESK = 980;

/**
 * @typedef {object} LabContent
 * @property {number} logCount how many logs are on the desk
 * @property {boolean} hasControls
 * @property {boolean} hasAside whether there is a question, a goal or a verdict
 */
/**
 * @typedef {object} LabArrangement
 * @property {"below-band" | "below-picture" | "beside-picture"} desk
 * @property {"wide" | "slim" | "bare"} [shape] of a desk below the picture: its controls are beside the logs, in a slim
 *   row below them, or it has none
 * @property {boolean} [isTooHigh] whether the desk fits nowhere, so that only picture and band share the room
 * @property {boolean} fillsRoom whether the lab takes all its room at once, so that the band stays when a part grows
 * @property {number} logsHeight how high the logs may grow after "More", without pushing anything out of sight
 */

/**
 * @param {Room} room for picture, aside and desk together
 * @param {LabContent} content
 * @returns {LabArrangement}
 */
export function arrangementFor({ width, height }, { logCount, hasControls, hasAside }) {
  const deskHeight = deskHeightOf(logCount, hasControls);
  const aboveBand = height - deskHeight;
  const isInTheWay = hasAside ? aboveBand < ASIDE_HEIGHT : logCount > 0 && aboveBand < PICTURE_HEIGHT.usual;
  if (deskHeight === 0 || !isInTheWay) {
    const wantedHeight = hasAside ? ASIDE_HEIGHT : PICTURE_HEIGHT.usual;
    const logsHeight = deskHeight === 0 ? Infinity : height - wantedHeight - DESK_PADDING;
    return { desk: "below-band", fillsRoom: aboveBand < wantedHeight + LITTLE_TO_SPARE, logsHeight };
  }
  const hasOneColumn = hasAside || width < NARROWEST_WIDE_DESK;
  const neededWithLogs = hasOneColumn ? PICTURE_HEIGHT.lowest : STACKED_CONTROLS_HEIGHT;
  if (logCount > MAX_LOGS_THAT_STAY && aboveBand < neededWithLogs) {
    return { desk: "below-band", isTooHigh: true, fillsRoom: false, logsHeight: Infinity };
  }
  if (hasOneColumn) {
    return { desk: "below-picture", shape: hasControls ? "slim" : "bare", fillsRoom: true, logsHeight: 0 };
  }
  if (aboveBand < PICTURE_HEIGHT.lowestRing) {
    return { desk: "beside-picture", fillsRoom: true, logsHeight: height - ALL_CONTROLS_HEIGHT };
  }
  const logsHeight = height - PICTURE_HEIGHT.lowestRing - DESK_PADDING;
  return { desk: "below-picture", shape: "wide", fillsRoom: true, logsHeight };
}

/**
 * Decide where the clients stand while the logs are large, and how high each of the two may be.
 * @param {Room} room the lab's width, and the height for both
 * @param {{logCount: number, hasAside: boolean}} content
 * @returns {{clients: "beside" | "below" | "none", logsHeight: number, clientsHeight: number}}
 */
export function largeLogsArrangementFor({ width, height }, { logCount, hasAside }) {
  const unshared = { logsHeight: height, clientsHeight: height };
  const isNarrow = width < NARROWEST_WITH_COLUMNS;
  if (!isNarrow && (!hasAside || width >= NARROWEST_WITH_THREE_COLUMNS)) return { clients: "beside", ...unshared };
  if (isNarrow) {
    const logsHeight = Math.max(compactLogsHeight(logCount) + LOGS_MARGINS, height - CLIENTS_BELOW_NARROW_LOGS);
    return { clients: "below", logsHeight, clientsHeight: height - logsHeight };
  }
  const sharedHeight = Math.min(height, ASIDE_HEIGHT + LITTLE_TO_SPARE);
  const logsStayLarge = (/** @type {number} */ clientsHeight) => {
    return largestRowsFor(sharedHeight - clientsHeight - AWNINGS_HEIGHT, logCount, false).isLarge;
  };
  const clientsHeight = [Math.floor(sharedHeight * CLIENTS_SHARE), FACES_HEIGHT].find(logsStayLarge);
  if (!clientsHeight) return { clients: "none", ...unshared };
  return { clients: "below", logsHeight: sharedHeight - clientsHeight, clientsHeight };
}

/**
 * Return how high a desk is that has the lab's whole width. Its controls are then beside its logs.
 * @param {number} logCount
 * @param {boolean} hasControls
 */
function deskHeightOf(logCount, hasControls) {
  if (logCount > 0) return compactLogsHeight(logCount) + DESK_PADDING;
  return hasControls ? CONTROLS_HEIGHT : 0;
}
