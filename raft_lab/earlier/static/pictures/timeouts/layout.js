/** How the two charts of the timeouts share their room. */

import { clamp } from "../../../../view/static/common/numbers.js";
import { WIDE } from "../../../../view/static/pictures/picture.js";

/**
 * @typedef {object} ChartRoom
 * @property {number} width
 * @property {number} height without the labels of the axis
 * @property {number} left where the axis begins
 * @property {number} right where it ends
 */

export const AXIS_HEIGHT = 20;
/** The room beside the charts' axes, for names and for outcomes. */
const LEFT_MARGIN = 48;
const RIGHT_MARGIN = 98;
/** What a chart's title, legend and margins take. */
const TITLE_HEIGHT = 74;
const HEIGHTS = { lowCloseUp: 135, lowOverview: 200, highest: 320 };
const SHARE_OF_CLOSE_UP = 0.47;

/**
 * Return the rooms of one run's first election and of all runs. In a wide room, they are side by side.
 * @param {Room} room
 */
export function chartRoomsIn({ width, height }) {
  if (width < WIDE) {
    return { closeUp: chartRoom(width, HEIGHTS.lowCloseUp), overview: chartRoom(width, HEIGHTS.lowOverview) };
  }
  const chartHeight = clamp(height - TITLE_HEIGHT - AXIS_HEIGHT, HEIGHTS.lowOverview, HEIGHTS.highest);
  const closeUpWidth = Math.floor(width * SHARE_OF_CLOSE_UP);
  return { closeUp: chartRoom(closeUpWidth, chartHeight), overview: chartRoom(width - closeUpWidth, chartHeight) };
}

/**
 * @param {number} width
 * @param {number} height
 * @returns {ChartRoom}
 */
function chartRoom(width, height) {
  return { width, height, left: LEFT_MARGIN, right: width - RIGHT_MARGIN };
}
