/** The colours in the picture of an election. A server of etcd has that of its term, and each pod has one of its own. */

import { hueOf } from "../common/theme.js";

/** As in theme.css. */
const POD_HUES = 3;

/**
 * Return the hue of a pod. Any other name gets grey.
 * @param {string} name
 * @param {ElectionHistory} history
 */
export function podHue(name, history) {
  return hueOfPodAt(history.picture.pods.indexOf(name));
}

/**
 * Return the hue of the pod at a position in the list of all pods, or grey for -1.
 * @param {number} position
 */
export function hueOfPodAt(position) {
  return position < 0 ? "none" : `pod-${position % POD_HUES}`;
}

/**
 * Return the hue of a pod, a server of etcd or another station at a time.
 * @param {string} station
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function stationHue(station, history, timeUs) {
  const server = history.servers(timeUs).find(({ id }) => id === station);
  return server ? hueOf(server.term) : podHue(station, history);
}
