/**
 * A demo application, in a notebook or as a web page. Its pods elect a leader with a sidecar; the page says which pod
 * answered, and shows the pods.
 */

import { fill, make, markup } from "../common/dom.js";
import { keepFromNotebook } from "../common/keyboard.js";
import { listenTo } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { bringIntoView } from "../common/scrolling.js";
import { secondsText } from "../common/words.js";

const RELOAD_EVERY_MS = 1000;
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
 * @property {{name: string, leads: boolean, down: boolean}[]} servers
 * @property {string} said what happened last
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
  element = make("div", { class: "raft-demo" });
  #autoReload = make("input", { type: "checkbox" });
  #timer = 0;

  /**
   * @param {() => void} reload
   * @param {SendRequest | null} send null on a web page, which has no buttons for faults
   */
  constructor(reload, send) {
    this.reload = reload;
    this.send = send;
    this.#autoReload.addEventListener("change", () => {
      if (this.#autoReload.checked) this.#startReloading();
      else this.stopReloading();
    });
  }

  /** @param {DemoState} state */
  update(state) {
    const { answers, pods, time_us, said } = state;
    const latest = answers.at(-1);
    fill(this.element)`
      <div class="demo-browser">
        <div class="demo-bar">
          <span class="demo-address">http://demo/</span>
          <button class="demo-button demo-reload" click=${() => this.reload()}>Reload</button>
          <label>${this.#autoReload} every second</label><span class="demo-clock">${secondsText(time_us)}</span>
        </div>
        <div class="demo-page" data-who=${latest ? kindOf(latest) : "none"}>${pagePart(latest)}</div>
        <ol class="demo-strip" aria-label="Earlier answers, oldest first">${answers.map(stripItem)}</ol>
      </div>
      <p class="demo-said" role="status">${said}</p>
      <div class="demo-floor">
        <div class="demo-pods">${pods.map((pod) => podSection(pod, this.send))}</div>
        <div class="demo-below">${recordSection(state)}${serversSection(state, this.send)}</div>
      </div>`;
  }

  stopReloading() {
    clearInterval(this.#timer);
    this.#autoReload.checked = false;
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
 * Describe what the page says about its latest answer.
 * @param {DemoAnswer | undefined} answer
 */
function pagePart(answer) {
  if (!answer) return markup`<p class="demo-says" role="status">Press Reload, and one of the pods will answer.</p>`;
  const { pod, name, text, leader } = answer;
  if (name === null) return markup`<p class="demo-says" role="status">${text}.</p><p class="demo-how" />`;
  return markup`
    <p class="demo-says" role="status">${leader && "★ "}Hello from ${text}.</p>
    <p class="demo-how">${pod} asked its sidecar for the leader. The answer was {"name":"${name}"}.</p>`;
}

/**
 * Describe an earlier answer briefly: "b★" if pod-b answered as the leader.
 * @param {DemoAnswer} answer
 */
function stripItem(answer) {
  const kind = kindOf(answer);
  const label = answer.pod ? `${answer.pod.split("-").at(-1)}${ANSWER_SIGNS[kind]}` : "–";
  return markup`<li data-who=${kind} title=${answer.text}>${label}</li>`;
}

// The pods

/**
 * Describe a pod with its sidecar's answer.
 * @param {DemoPod} pod
 * @param {SendRequest | null} send
 */
function podSection(pod, send) {
  const placeholder = isUp(pod) ? "(nothing)" : "–";
  return markup`
    <section class="demo-card demo-pod" aria-label=${pod.name} data-leads=${pod.leads} data-state=${pod.state}>
      ${
    pod.leads && pod.state === "running" &&
    markup`<span class="demo-hat">${pod.cut ? "thinks it leads" : "leads"}</span>`
  }
      <h3>${pod.name}<span class="demo-state">${podStateWords(pod)}</span></h3>
      <p class="demo-small">its sidecar says</p>
      <code class="demo-answer">${pod.answer || placeholder}</code>
      ${send && podButtons(pod, send)}
    </section>`;
}

/** @param {DemoPod} pod */
function isUp({ state }) {
  return state === "running" || state === "paused";
}

/** @param {DemoPod} pod */
function podStateWords({ state, cut }) {
  if (state === "paused") return "❚❚ paused";
  if (state !== "running") return "✗ down";
  return cut ? "cut off" : "";
}

/**
 * @param {DemoPod} pod
 * @param {SendRequest} send
 */
function podButtons(pod, send) {
  const { name } = pod;
  /**
   * @param {string} label
   * @param {ElectionRequest} request
   * @param {{title?: string, ariaLabel?: string, disabled?: boolean}} [details]
   */
  const button = (label, request, { title, ariaLabel, disabled } = {}) =>
    markup`
      <button class="demo-button" disabled=${disabled} title=${title} aria-label=${ariaLabel}
        click=${() => send({ ...request, pod: name })}>${label}</button>`;

  const killOrRestart = isUp(pod)
    ? button("Kill", { do: "crash" }, { ariaLabel: `Kill ${name}` })
    : button("Restart", { do: "restart" }, { ariaLabel: `Restart ${name}` });
  const pauseOrResume = pod.state === "paused"
    ? button("Resume", { do: "resume" })
    : button(`Pause ${PAUSE_SECONDS} s`, { do: "pause", seconds: PAUSE_SECONDS }, { disabled: !isUp(pod) });
  const cutOrMend = pod.cut
    ? button("Mend", { do: "mend" }, { title: ABOUT_CUTS })
    : button("Cut off", { do: "cut" }, { title: ABOUT_CUTS });
  return markup`<div class="demo-acts">${killOrRestart}${pauseOrResume}${cutOrMend}</div>`;
}

// The record and the servers that store it

/** @param {DemoState} state */
function recordSection({ kind, name, record }) {
  const rows = record.map(([field, value]) => markup`<tr><th scope="row">${field}</th><td>${value}</td></tr>`);
  return markup`
    <section class="demo-card">
      <h3>The record: ${kind} ${name}</h3>
      <table>
        <caption class="demo-hidden">The record of the election</caption>
        <tbody>${rows}</tbody>
      </table>
    </section>`;
}

/**
 * @param {DemoState} state
 * @param {SendRequest | null} send
 */
function serversSection({ servers }, send) {
  const cards = servers.map(({ name, leads, down }) =>
    markup`
      <li data-down=${down}>
        ${leads && markup`<span class="demo-hat">leads</span>`}<strong>${name}</strong>${down && " ✗ down"}
      </li>`
  );
  return markup`
    <section class="demo-card">
      <h3>etcd, on Raft</h3>
      <ol class="demo-servers">${cards}</ol>
      <div class="demo-acts">${send && serversButton(servers, send)}</div>
    </section>`;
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
  return markup`<button class="demo-button" click=${() => send(request)}>${label}</button>`;
}

// The two hosts

/**
 * Show the demo in a notebook.
 * @param {{model: Model, el: HTMLElement}} context
 */
function render({ model, el }) {
  let isReloading = false; // reloads must not pile up while the kernel is busy

  /** @param {ElectionRequest} request */
  function send(request) {
    if (isReloading && request.do === "reload") return;
    try {
      model.send(request);
      isReloading = request.do === "reload";
    } catch {
      demo.stopReloading(); // there is no kernel
    }
  }

  const demo = new Demo(() => send({ do: "reload" }), send);
  const update = () => demo.update(model.get("seen"));
  el.append(demo.element);
  el.addEventListener("keydown", keepFromNotebook);
  bringIntoView(demo.element);
  const stopListening = listenTo(model, {
    "change:seen": update,
    "msg:custom": (content) => {
      if (content.type === "done") isReloading = false;
    },
  });
  update();
  return () => {
    demo.stopReloading();
    stopListening();
  };
}

/**
 * Show the demo on a web page, which follows its server's events.
 * @param {HTMLElement} container
 */
export function followServer(container) {
  const demo = new Demo(() => fetch("/answer"), null);
  container.append(demo.element);
  new EventSource("/events").onmessage = (event) => demo.update(JSON.parse(event.data));
}

export default { initialize, render };
