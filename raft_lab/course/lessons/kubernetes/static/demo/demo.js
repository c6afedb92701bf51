/**
 * A demo application, in a notebook or as a web page. Its pods elect a leader with a sidecar; the page says which pod
 * answered, and shows the pods.
 */

import { ignoreSecondClicks } from "../../../../../view/static/common/clicks.js";
import { fill, make, markup } from "../../../../../view/static/common/dom.js";
import { isDisconnected } from "../../../../../view/static/common/model.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { secondsText } from "../../../../../view/static/common/words.js";
import { etcdPart, podPart, recordPart, storagePart } from "../../../../../view/static/elections/cards.js";
import { hueOfPodAt } from "../../../../../view/static/elections/hues.js";
import { serverWires, Wires } from "../../../../../view/static/elections/wires.js";
import { buttonPart } from "../../../../../view/static/frame/buttons.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { KernelLink } from "../../../../../view/static/frame/kernel_link.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";

const RELOAD_EVERY_MS = 1000;
const WHILE_RELOADING = {
  headline: "The page reloads every second.",
  reason: "Each pod that answers asks its sidecar for the leader. A star marks the answers of a pod that leads.",
};
const PAUSE_SECONDS = 20;
const ABOUT_CUTS = "Cut this pod off from the API server, or connect it again.";
/** The sign after the name of a pod in the strip of earlier answers, by what it said about the leader. */
const ANSWER_SIGNS = { leader: "★", nobody: "–", other: "" };

/**
 * @typedef {object} DemoState
 * @property {number} time_us
 * @property {DemoPod[]} pods
 * @property {DemoAnswer[]} answers oldest first
 * @property {string} kind of the object that contains the election record
 * @property {string} name of that object
 * @property {[name: string, value: string][]} record
 * @property {{name: string, leads: boolean, down: boolean, term: number}[]} servers
 * @property {string} said why the latest click failed, or ""
 */

/**
 * @typedef {object} DemoPod
 * @property {string} name
 * @property {string} state "running", "paused", or a way of being down
 * @property {string} answer what its sidecar says
 * @property {boolean} leads
 * @property {boolean} cut
 */

/**
 * The answer to one reload of the page.
 * @typedef {object} DemoAnswer
 * @property {string} pod the pod that answered, or ""
 * @property {string | null} name the leader that its sidecar named, or null if there was no answer
 * @property {boolean} leader whether the pod itself leads
 * @property {string} text
 */

class Demo {
  #autoReload = make("input", { type: "checkbox" });
  #wires = new Wires(() => this.#connectCards());
  /** @type {import("../../../../../view/static/elections/wires.js").Wire[]} */
  #connections = [];
  #timer = 0;
  #hasEnoughAnswers = false;
  /** @type {DemoAnswer | undefined} */
  #latestAnswer;

  /**
   * @param {HTMLElement} container
   * @param {() => void} reload
   * @param {SendRequest | null} send null on a web page, which has no buttons for faults
   */
  constructor(container, reload, send) {
    this.reload = reload;
    this.send = send;
    const remote = { back: () => this.#autoReload.checked && this.stopReloading(), forward: () => this.#turnForward() };
    this.frame = new WidgetFrame(container, { label: "Ask the pods who leads", kind: "rl-demo", remote });
    ignoreSecondClicks(this.frame.picture);
    this.#autoReload.addEventListener("change", () => {
      if (this.#autoReload.checked) this.#startReloading();
      else this.stopReloading();
    });
  }

  /** @param {DemoState} state */
  update(state) {
    const { frame, send } = this;
    const servers = state.servers.map(asEtcdServer);
    this.#hasEnoughAnswers = state.answers.length >= state.pods.length;
    fill(frame.head)`${browserPart(state)}`;
    fill(frame.picture)`
      <div class="re-scene">
        <div class="re-floor">
          <div class="re-pods">${state.pods.map((pod) => podCard(pod, hueOfPod(pod.name, state), send))}</div>
          ${storagePart(recordCard(state), etcdPart(servers, send && serversButton(state.servers, send)))}
        </div>
        ${this.#wires.element}
      </div>`;
    this.#latestAnswer = state.answers.at(-1);
    this.#paintCaption();
    const main = { label: "Reload", press: this.reload };
    showStrip(frame, { tag: "The demo", words: "*Reload the page,* and one of the pods will answer.", main });
    fill(frame.buttons)`
      <span class="rd-clock">${secondsText(state.time_us)}</span>
      <label class="rd-repeat">${this.#autoReload}Reload every second</label>`;
    this.#connections = [...state.pods.map(wireOfPod), ...serverWires(servers)];
    this.#connectCards();
  }

  close() {
    this.stopReloading();
    this.#wires.close();
    this.frame.close();
  }

  stopReloading() {
    clearInterval(this.#timer);
    this.#autoReload.checked = false;
    this.#paintCaption();
  }

  #paintCaption() {
    this.frame.caption.show(this.#autoReload.checked ? WHILE_RELOADING : captionOf(this.#latestAnswer));
  }

  /**
   * For a presenter's remote, reload the page. A notebook goes on to its next widget after as many answers as pods.
   * @returns {unknown} false if there is nothing more to show
   */
  #turnForward() {
    const isInNotebook = this.send !== null;
    return isInNotebook && this.#hasEnoughAnswers ? false : this.reload();
  }

  #connectCards() {
    this.#wires.update(this.#connections, [this.frame.picture.textContent]);
  }

  #startReloading() {
    this.#timer = setInterval(() => this.reload(), RELOAD_EVERY_MS);
    this.reload();
  }
}

// The page in the browser

/**
 * Did the leader answer, another pod, or nobody?
 * @param {DemoAnswer} answer
 */
function kindOf({ leader, name }) {
  if (leader) return "leader";
  return name === null ? "nobody" : "other";
}

/**
 * Describe a browser's window with the latest answer, and the earlier ones beside its address.
 * @param {DemoState} state
 */
function browserPart(state) {
  const latest = state.answers.at(-1);
  const items = state.answers.map((answer) => stripItem(answer, hueOfPod(answer.pod, state)));
  return markup`
    <div class="rd-bar">
      <code class="rd-address">http://demo/</code>
      <ol class="rd-strip" aria-label="Earlier answers, oldest first">${items}</ol>
    </div>
    <p class="rd-says" role="status" data-who=${latest ? kindOf(latest) : "none"}
      data-hue=${hueOfPod(latest?.pod ?? "", state)}>${pageText(latest)}</p>`;
}

/** @param {DemoAnswer | undefined} answer */
function pageText(answer) {
  if (!answer) return "The page is not loaded yet.";
  if (answer.name === null) return `${answer.text}.`;
  return answer.leader ? `★ Hello from ${answer.text}.` : `Hello from ${answer.text}.`;
}

/**
 * Explain how the page got its latest answer.
 * @param {DemoAnswer | undefined} answer
 */
function captionOf(answer) {
  if (!answer) return { headline: "No pod has been asked yet." };
  const { pod, name } = answer;
  if (!pod) return { headline: "All pods were down." };
  if (name === null) return { headline: `The request went to ${pod}, which was not running.` };
  return { headline: `${pod} asked its sidecar for the leader.`, reason: `The answer was {"name":"${name}"}.` };
}

/**
 * Describe an earlier answer briefly: "b★" if pod-b answered as the leader.
 * @param {DemoAnswer} answer
 * @param {string} hue
 */
function stripItem(answer, hue) {
  const kind = kindOf(answer);
  const label = answer.pod ? `${answer.pod.split("-").at(-1)}${ANSWER_SIGNS[kind]}` : "–";
  return markup`<li data-who=${kind} data-hue=${hue} title=${answer.text}>${label}</li>`;
}

// The pods

/**
 * @param {string} name
 * @param {DemoState} state
 */
function hueOfPod(name, { pods }) {
  return hueOfPodAt(pods.findIndex((pod) => pod.name === name));
}

/**
 * Describe a pod with its sidecar's answer.
 * @param {DemoPod} pod
 * @param {string} hue
 * @param {SendRequest | null} send
 */
function podCard(pod, hue, send) {
  const placeholder = isUp(pod) ? "(nothing)" : "–";
  const content = markup`
    <p class="rd-answer"><span class="rl-quiet">its sidecar says</span> <code>${pod.answer || placeholder}</code></p>
    ${send && podButtons(pod, send)}`;
  return podPart({ name: pod.name, hue: pod.leads ? hue : "none", ...statusOf(pod) }, content);
}

/** @param {DemoPod} pod */
function isUp({ state }) {
  return state === "running" || state === "paused";
}

/** @param {DemoPod} pod */
function statusOf(pod) {
  if (!isUp(pod)) return { state: "down", note: "✕ down" };
  const note = pod.cut ? "cut off" : "";
  if (pod.state === "paused") return { state: "paused", note };
  if (!pod.leads) return { state: "waits", note };
  return { state: pod.cut ? "believes" : "leads", note };
}

/**
 * @param {DemoPod} pod
 * @returns {import("../../../../../view/static/elections/wires.js").Wire}
 */
function wireOfPod(pod) {
  if (!isUp(pod)) return { from: pod.name, to: "api", state: "down" };
  return { from: pod.name, to: "api", state: pod.cut ? "cut" : null };
}

/**
 * @param {DemoPod} pod
 * @param {SendRequest} send
 */
function podButtons(pod, send) {
  const { name } = pod;
  const sending = (/** @type {ElectionRequest} */ request) => () => send({ ...request, pod: name });
  const killOrRestart = isUp(pod)
    ? buttonPart("Kill", sending({ do: "crash" }), { spokenName: `Kill ${name}` })
    : buttonPart("Restart", sending({ do: "restart" }), { spokenName: `Restart ${name}` });
  const pauseOrResume = pod.state === "paused"
    ? buttonPart("Resume", sending({ do: "resume" }))
    : buttonPart(`Pause ${PAUSE_SECONDS} s`, sending({ do: "pause", seconds: PAUSE_SECONDS }), { isOff: !isUp(pod) });
  const cutOrMend = pod.cut
    ? buttonPart("Mend", sending({ do: "mend" }), { hint: ABOUT_CUTS })
    : buttonPart("Cut off", sending({ do: "cut" }), { hint: ABOUT_CUTS });
  return markup`<div class="re-acts">${killOrRestart}${pauseOrResume}${cutOrMend}</div>`;
}

// The record and the servers that store it

/** @param {DemoState} state */
function recordCard(state) {
  const fields = state.record.map(([name, value]) => ({ name, value: value.replaceAll('"', "") || "nobody" }));
  const hue = hueOfPod(fields.find(({ name }) => name === "holderIdentity")?.value ?? "", state);
  return recordPart({ title: `${state.kind} ${state.name}`, fields, hue, isHeld: hue !== "none" });
}

/**
 * @param {DemoState["servers"][number]} server
 * @returns {EtcdServer}
 */
function asEtcdServer({ name, leads, down, term }) {
  if (down) return { id: name, what: "crashed", term };
  return { id: name, what: leads ? "leads" : "follower", term };
}

/**
 * Describe a button that restarts the servers that are down or, if all are up, kills their leader.
 * @param {DemoState["servers"]} servers
 * @param {SendRequest} send
 */
function serversButton(servers, send) {
  const down = servers.filter((server) => server.down).map((server) => server.name);
  const label = down.length ? `Restart ${down.join(", ")}` : "Kill the Raft leader";
  const request = down.length ? { do: "restart_servers" } : { do: "crash_server" };
  return buttonPart(label, () => send(request));
}

// The two hosts

/**
 * Show the demo in a notebook.
 * @param {{model: Model, el: HTMLElement}} context
 */
function render({ model, el }) {
  const link = new KernelLink({ onChange: update });
  const demo = new Demo(el, reload, (request) => link.request(request));

  function reload() {
    if (!link.isWaiting) link.request({ do: "reload" }); // reloads must not pile up while the kernel is busy
    if (link.whyGone) demo.stopReloading();
    return !link.whyGone;
  }

  function update() {
    const state = model.get("seen");
    demo.update(state);
    demo.frame.showNotice(link.notice.kind ? link.notice : { kind: "refused", text: state.said });
  }

  link.attach(model, () => isDisconnected(el), { "change:seen": update });
  update();
  return () => {
    link.detach(model);
    demo.close();
  };
}

/**
 * Show the demo on a web page, which follows its server's events.
 * @param {HTMLElement} container
 */
export function followServer(container) {
  const demo = new Demo(container, () => fetch("/answer"), null);
  new EventSource("/events").onmessage = (event) => demo.update(JSON.parse(event.data));
}

export default { initialize, render };
