/** The pods and the servers of etcd: the name and the state of each, and what can be done to it. */

import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";
import { secondsText } from "../common/words.js";

const CLOCK_SPEEDS = ["0.5", "0.8", "1", "1.25", "2"];
const USUAL_CLOCK_SPEED = "1";
/**
 * The states in which a pod does not wait, with their words. The first one that applies counts.
 * @type {Record<string, string>}
 */
const POD_STATES = { down: "✗ down", paused: "❚❚ paused", works: "★ works", believes: "☆ believes it leads" };
/** @type {Record<string, string>} */
const SERVER_STATES = { leads: "★ leader", stale: "former leader", candidate: "candidate", crashed: "✗ crashed" };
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
 */

// Pods

/**
 * Describe a pod at a time.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {CardControls} controls
 */
export function podCard(pod, history, timeUs, { send, disabled, pauseSeconds }) {
  const { state, words } = podStatus(pod, history, timeUs);
  const isPaused = history.has(pod, "paused", timeUs);
  const isCutOff = history.has(pod, "cut", timeUs);
  const isFrozen = disabled || state === "new" || state === "down";
  const buttons = [
    isPaused
      ? cardButton("Resume", isFrozen, () => send({ do: "resume", pod }))
      : cardButton("Pause", isFrozen, () => send({ do: "pause", pod, seconds: pauseSeconds })),
    state === "down"
      ? cardButton("Restart", disabled, () => send({ do: "restart", pod }))
      : cardButton("Crash", isFrozen, () => send({ do: "crash", pod })),
    isCutOff
      ? cardButton("Mend", isFrozen, () => send({ do: "mend", pod }))
      : cardButton("Cut", isFrozen, () => send({ do: "cut", pod })),
  ];
  const clockSpeed = history.picture.clocks[pod] ?? USUAL_CLOCK_SPEED;
  return markup`
    <div class="el-card el-pod" data-at=${pod} role="group" aria-label=${pod} data-state=${state}>
      <div class="el-who"><strong class="el-name">${pod}</strong><span class="el-says" title=${words}>${words}</span></div>
      <div class="el-acts">${buttons}${clockMenu(pod, clockSpeed, isFrozen, send)}</div>
    </div>`;
}

/**
 * Return a pod's state for the style sheet, and in words.
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function podStatus(pod, history, timeUs) {
  if (!history.hasStarted(pod, timeUs)) return { state: "new", words: "not started" };
  const state = Object.keys(POD_STATES).find((what) => history.has(pod, what, timeUs));
  if (state) return { state, words: POD_STATES[state] };
  return { state: "waits", words: waitingWords(pod, history, timeUs) };
}

/**
 * @param {string} pod
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function waitingWords(pod, history, timeUs) {
  const leftUs = history.waitLeftUs(pod, timeUs);
  if (leftUs === undefined) return "waits";
  if (leftUs > 0) return `waits: ${secondsText(leftUs)} left`;
  const canWrite = history.canStore(timeUs) && !history.has(pod, "cut", timeUs);
  return canWrite ? "waits, may take over" : "waits, cannot take over";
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
    <select class="rl-mode el-speed el-more" aria-label=${label} data-odd=${speed !== USUAL_CLOCK_SPEED}
      disabled=${disabled} value=${isChoosing ? null : speed}
      change=${(event) => send({ do: "clock", pod, speed: Number(event.target.value) })}>${options}</select>`;
}

// The servers of etcd

/**
 * Describe the servers at a time: their leader next to the API server, and its followers behind it.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {CardControls} controls
 */
export function serversCard(history, timeUs, { send, disabled }) {
  const servers = history.servers(timeUs);
  const term = servers.find(({ what }) => what === "leads")?.term;
  const crashed = servers.filter(({ what }) => what === "crashed").map(({ id }) => id);
  const restartButton = cardButton(`Restart ${crashed.join(", ")}`, disabled, () => send({ do: "restart_servers" }));
  return markup`
    <section class="el-card el-etcd" aria-label="The servers of etcd" style="--servers:${servers.length}">
      <h4 role="none">etcd <span class="el-object">${term ? `on Raft, term ${term}` : "on Raft"}</span></h4>
      <div class="el-servers">
        ${servers.map(serverChip)}${!term && markup`<span class="el-nobody rl-quiet">no leader</span>`}
      </div>
      <div class="el-acts">
        ${cardButton("Crash leader", disabled, () => send({ do: "crash_server" }))}
        ${crashed.length > 0 && restartButton}
      </div>
    </section>`;
}

/** @param {EtcdServer} server */
function serverChip({ id, what, term }) {
  return markup`
    <div class="el-server" data-at=${id} data-what=${what} data-hue=${term > 0 && hueOf(term)}>
      <strong>${id}</strong><span>${SERVER_STATES[what] ?? what}</span>
    </div>`;
}

/**
 * @param {string} label
 * @param {boolean} disabled
 * @param {() => void} onClick
 */
function cardButton(label, disabled, onClick) {
  return markup`<button class="rl-mode" title=${
    BUTTON_HINTS[label]
  } disabled=${disabled} click=${onClick}>${label}</button>`;
}
