/** The cards of an election's pods and servers at a time, with buttons for what can be done to them. */

import { markup } from "../common/dom.js";
import { secondsText } from "../common/words.js";
import { buttonPart } from "../frame/buttons.js";
import { etcdPart, podPart } from "./cards.js";
import { podHue } from "./hues.js";

const CLOCK_SPEEDS = ["0.5", "0.8", "1", "1.25", "2"];
const USUAL_CLOCK_SPEED = "1";
/** The states in which a pod does not wait. The first one that applies counts. */
const POD_STATES = ["down", "paused", "works", "believes"];
/**
 * The tooltips of the buttons that need an explanation.
 * @type {Record<string, string>}
 */
const BUTTON_HINTS = {
  Pause: "Pause its process, like a long garbage-collection pause or a sleeping laptop",
  Crash: "End its process without any warning",
  Cut: "Cut its connection to the API server",
};

/**
 * What the buttons on the cards need.
 * @typedef {object} CardControls
 * @property {SendRequest} send
 * @property {boolean} disabled whether nothing can be changed
 * @property {number} pauseSeconds how long a pause lasts
 * @property {(label: string) => boolean} shows whether the picture has this button
 */

/**
 * @typedef {object} PodStatus
 * @property {string} state "new", "waits", or one of `POD_STATES`
 * @property {string} note the words beside the pod's name
 * @property {number} [waitLeft] the fraction of its wait that a waiting pod still has before it, if that is known
 */

// Pods

/**
 * Describe a pod at a time.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {CardControls} controls
 */
export function podCard(pod, history, timeUs, { send, disabled, pauseSeconds, shows }) {
  const { state, note, waitLeft } = podStatus(pod, history, timeUs);
  const isPaused = history.has(pod, "paused", timeUs);
  const isCutOff = history.has(pod, "cut", timeUs);
  const isFrozen = disabled || state === "new" || state === "down";
  /** @type {[label: string, disabled: boolean, request: ElectionRequest][]} */
  const actions = [
    isPaused
      ? ["Resume", isFrozen, { do: "resume", pod }]
      : ["Pause", isFrozen, { do: "pause", pod, seconds: pauseSeconds }],
    state === "down" ? ["Restart", disabled, { do: "restart", pod }] : ["Crash", isFrozen, { do: "crash", pod }],
    isCutOff ? ["Mend", isFrozen, { do: "mend", pod }] : ["Cut", isFrozen, { do: "cut", pod }],
  ];
  const buttons = actions
    .filter(([label]) => shows(label))
    .map(([label, isDisabled, request]) => cardButton(label, isDisabled, () => send(request)));
  const clockSpeed = history.picture.clocks[pod] ?? USUAL_CLOCK_SPEED;
  const claimsLead = history.has(pod, "works", timeUs) || history.has(pod, "believes", timeUs);
  const hue = claimsLead ? podHue(pod, history) : "none";
  const controls = markup`<div class="re-acts">${buttons}${clockMenu(pod, clockSpeed, isFrozen, send)}</div>`;
  return podPart({ name: pod, state, note, hue, waitLeft }, controls);
}

/**
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {PodStatus}
 */
function podStatus(pod, history, timeUs) {
  if (!history.hasStarted(pod, timeUs)) return { state: "new", note: "not started" };
  const state = POD_STATES.find((what) => history.has(pod, what, timeUs));
  if (!state) return waitingStatus(pod, history, timeUs);
  if (state === "down") return { state, note: `✕ ${history.span(pod, state, timeUs)?.text ?? "down"}` };
  if (history.has(pod, "cut", timeUs)) return { state, note: "cut off" };
  if (state === "works") return { state, note: history.span(pod, state, timeUs)?.text ?? "" };
  if (state === "believes") return { state, note: "that it leads" };
  return { state, note: history.has(pod, "believes", timeUs) ? "still believes" : "" };
}

/**
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @returns {PodStatus}
 */
function waitingStatus(pod, history, timeUs) {
  const state = "waits";
  const wait = history.wait(pod, timeUs);
  const waitLeft = wait?.fractionLeft;
  if (history.has(pod, "cut", timeUs)) return { state, note: "cut off", waitLeft };
  if (!wait) return { state, note: "" };
  if (wait.leftUs > 0) return { state, note: `${secondsText(wait.leftUs)} left`, waitLeft };
  return { state, note: history.canStore(timeUs) ? "may take over" : "cannot take over", waitLeft };
}

/**
 * Describe the menu with the speed of a pod's clock.
 * @param {string} pod
 * @param {string} speed
 * @param {boolean} disabled
 * @param {SendRequest} send
 */
function clockMenu(pod, speed, disabled, send) {
  const label = `How fast the clock of ${pod} runs`;
  const isChoosing = document.activeElement?.ariaLabel === label; // then the value must not change under the user's hands
  const speeds = new Set([...CLOCK_SPEEDS, speed]);
  const options = [...speeds].map((value) => markup`<option value=${value}>clock ${value}×</option>`);
  return markup`
    <select class="rl-speed re-more" aria-label=${label} data-odd=${speed !== USUAL_CLOCK_SPEED}
      disabled=${disabled} value=${isChoosing ? null : speed}
      change=${(event) => send({ do: "clock", pod, speed: Number(event.target.value) })}>${options}</select>`;
}

// The servers of etcd

/**
 * Describe the servers at a time.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {CardControls} controls
 */
export function serversCard(history, timeUs, { send, disabled, shows }) {
  const servers = history.servers(timeUs);
  const crashed = servers.filter(({ what }) => what === "crashed").map(({ id }) => id);
  const restartButton = cardButton(`Restart ${crashed.join(", ")}`, disabled, () => send({ do: "restart_servers" }));
  const crashButton = cardButton("Crash leader", disabled, () => send({ do: "crash_server" }));
  return etcdPart(servers, [shows("Crash leader") && crashButton, crashed.length > 0 && restartButton]);
}

/**
 * @param {string} label
 * @param {boolean} disabled
 * @param {() => void} onClick
 */
function cardButton(label, disabled, onClick) {
  return buttonPart(label, onClick, { isOff: disabled, hint: BUTTON_HINTS[label] });
}
