/** The real control plane of Kubernetes above Raft's servers, beside a line for kubectl and a search of the logs. */

import { ignoreSecondClicks } from "../common/clicks.js";
import { withTermChips } from "../common/controls.js";
import { fill, make, markup, setData } from "../common/dom.js";
import { isDisconnected } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { hueOf } from "../common/theme.js";
import { buttonPart } from "../frame/buttons.js";
import { WidgetFrame } from "../frame/frame.js";
import { KernelLink } from "../frame/kernel_link.js";
import { showStrip } from "../lab/tour_strip.js";

/**
 * What `tools/serve/control_plane/panel.py` sends.
 * @typedef {object} ControlPlaneState
 * @property {string} raft whose Raft it is, such as "your Raft"
 * @property {{progress: string, words: string, label: string, request: Record<string, string>}} move
 * @property {{name: string, state: string}[]} schedulers
 * @property {{name: string, role: string, term: number, entries: number}[]} servers
 * @property {{command: string, output: string, is_running: boolean}} console
 * @property {string} search
 * @property {{position: number, term: number, verb: string, key: string, servers: string[]}[]} found
 * @property {string} error what keeps Kubernetes from working, or ""
 * @property {string} violation the first promise that Raft has broken, or ""
 * @property {string} warning what to say all the time, or ""
 * @property {boolean} is_stopped
 */

const EXAMPLES = "Try: get namespaces\n     get configmaps\n     run web --image=nginx\n     get events";

class Panel {
  #strip = make("section", { class: "rl-tour", "aria-label": "Task", tabindex: "-1" });
  #command = make("input", { class: "rl-input", spellcheck: "false", autocapitalize: "off" });
  #search = make("input", { class: "rl-input", spellcheck: "false", autocapitalize: "off" });
  #isOff = false;

  /**
   * @param {HTMLElement} container
   * @param {(request: Record<string, string>) => void} send
   */
  constructor(container, send) {
    this.send = send;
    this.frame = new WidgetFrame(container, { label: "Real Kubernetes", kind: "rl-control-plane" });
    this.frame.head.append(this.#strip);
    ignoreSecondClicks(this.frame.root);
  }

  /**
   * @param {ControlPlaneState} state
   * @param {boolean} hasNoKernel
   */
  update(state, hasNoKernel) {
    this.#isOff = state.is_stopped || hasNoKernel;
    setData(this.frame.root, { off: this.#isOff });
    this.#paintStrip(state);
    fill(this.frame.picture)`
      <div class="cp-layers">
        <div class="cp-row">${state.schedulers.map((scheduler) => this.#schedulerPart(scheduler))}</div>
        <div class="cp-card cp-api"><b>kube-apiserver</b></div>
        <div class="cp-floor">
          <h4>etcd, on ${state.raft}</h4>
          <div class="cp-row">${state.servers.map((server) => this.#serverPart(server, state.found.at(-1)))}</div>
        </div>
      </div>
      <div class="cp-tools">
        ${this.#fieldPart("kubectl", this.#command, "Run", "kubectl", state.console.is_running)}
        <pre class="cp-output" tabindex="0" role="log" aria-label="What kubectl says">${consoleText(state)}</pre>
        ${this.#fieldPart("Search Raft’s logs", this.#search, "Find", "find", false)}
        <div class="cp-found" role="status">${foundPart(state)}</div>
      </div>`;
    const isLoud = !this.#isOff && Boolean(state.violation);
    this.frame.showDisaster(isLoud);
    this.frame.caption.show({ ...this.#captionOf(state), isLoud });
    const stop = () => this.send({ do: "stop" });
    fill(this.frame.buttons)`${buttonPart("Stop Kubernetes", stop, { isOff: this.#isOff })}`;
  }

  /** @param {ControlPlaneState} state */
  #paintStrip({ raft, move, error }) {
    const task = `Run Kubernetes on ${raft}`;
    if (this.#isOff || error) {
      const words = this.#isOff
        ? "Run this cell to start again."
        : "*Repair the error below*, and run this cell again.";
      showStrip(this.#strip, task, { progress: "stopped", words, choices: [] });
      return;
    }
    const press = () => {
      if (move.request.do === "kubectl") this.#command.value = move.request.text;
      if (move.request.do === "find") this.#search.value = move.request.text;
      this.send(move.request);
      this.frame.sheet.scrollIntoView({ block: "nearest" }); // the reader may have scrolled during the long start
    };
    const hadFocus = this.#strip.matches(":focus-within");
    showStrip(this.#strip, task, { ...move, choices: move.label ? [{ label: move.label, press }] : [] });
    if (hadFocus) (this.#strip.querySelector("button") ?? this.#strip).focus({ preventScroll: true });
  }

  /** @param {ControlPlaneState} state */
  #captionOf({ error, violation, warning, servers, schedulers }) {
    if (this.#isOff) return { headline: "Kubernetes is not running.", reason: "Its data is gone." };
    if (error) return { headline: "An error has stopped Kubernetes.", reason: error };
    if (violation) return { headline: "Raft has broken a promise.", reason: violation };
    const ofRaft = leadersInWords(servers.filter(({ role }) => role === "leader"), "Raft");
    const ofSchedulers = leadersInWords(schedulers.filter(({ state }) => state === "leads"), "the schedulers");
    const reason = "The API server and the schedulers are real. There is no node, so no container runs.";
    const remarks = warning ? [{ kind: /** @type {const} */ ("warning"), text: warning }] : [];
    return { headline: `${ofRaft} ${ofSchedulers}`, reason, remarks };
  }

  /** @param {ControlPlaneState["schedulers"][number]} scheduler */
  #schedulerPart({ name, state: latestState }) {
    const state = this.#isOff ? "stopped" : latestState;
    const isDown = state !== "leads" && state !== "on standby";
    return this.#cardPart(name, markup`<p>${state}</p>`, state === "leads", isDown, isDown ? "Start" : "Kill");
  }

  /**
   * @param {ControlPlaneState["servers"][number]} server
   * @param {ControlPlaneState["found"][number]} [found] the entry to look for in its log
   */
  #serverPart({ name, role: latestRole, term, entries }, found) {
    const role = this.#isOff ? "stopped" : latestRole;
    const isDown = role === "crashed" || this.#isOff;
    const slip = found?.verb === "puts" && found.servers.includes(name) &&
      markup`<span class="cp-slip" data-hue=${hueOf(found.term)}>${found.key.split("/").at(-1)}</span>`;
    const lines = markup`
      <p>${role}</p>
      <p>${withTermChips(`term ${term}`)}</p>
      <p class="rl-quiet">${entries} entries</p>
      <p class="cp-slot">${slip}</p>`;
    return this.#cardPart(name, lines, role === "leader", isDown, isDown ? "Restart" : "Crash");
  }

  /**
   * @param {string} name
   * @param {Value} lines
   * @param {boolean} leads
   * @param {boolean} isDown
   * @param {string} verb on its button
   */
  #cardPart(name, lines, leads, isDown, verb) {
    const press = () => this.send({ do: verb.toLowerCase(), name });
    return markup`
      <div class=${["cp-card", leads && "cp-leads", isDown && "cp-down"]} role="group" aria-label=${name}>
        <b>${leads && markup`<span class="cp-crown" aria-hidden="true">♛</span>`}${name}</b>
        ${lines}
        ${buttonPart(verb, press, { isOff: this.#isOff, spokenName: `${verb} ${name}` })}
      </div>`;
  }

  /**
   * @param {string} label
   * @param {HTMLInputElement} input
   * @param {string} verb on its button
   * @param {string} action
   * @param {boolean} isBusy
   */
  #fieldPart(label, input, verb, action, isBusy) {
    const isOff = this.#isOff || isBusy;
    const submit = () => isOff || this.send({ do: action, text: input.value });
    input.onkeydown = (event) => void (event.key === "Enter" && !event.shiftKey && submit());
    return markup`<div class="cp-field"><label>${label}${input}</label>${buttonPart(verb, submit, { isOff })}</div>`;
  }
}

/**
 * @param {{name: string}[]} leaders
 * @param {string} group
 */
function leadersInWords(leaders, group) {
  if (leaders.length > 1) return `${leaders.map(({ name }) => name).join(" and ")} believe that they lead ${group}.`;
  return `${leaders[0]?.name ?? "Nobody"} leads ${group}.`;
}

/** @param {ControlPlaneState} state */
function consoleText({ console: { command, output, is_running } }) {
  if (!command && !output) return EXAMPLES;
  return `$ kubectl ${command.replace(/^\s*kubectl\s*/, "")}\n${is_running ? "Waiting for the answer…" : output}`;
}

/** @param {ControlPlaneState} state */
function foundPart({ search, found }) {
  if (!search) {
    return markup`<p class="rl-quiet">Type a word, such as “lease”, to see the last three entries that have it.</p>`;
  }
  if (!found.length) return markup`<p>No entry has “${search}” in its key or its value.</p>`;
  return found.map(({ position, term, verb, key, servers }) =>
    markup`<p><b>Entry ${position}</b> (term ${term}), on ${servers.join(", ")}, ${verb} <code>${key}</code></p>`
  );
}

/** @param {{model: Model, el: HTMLElement}} context */
function render({ model, el }) {
  const link = new KernelLink({ onChange: update });
  const panel = new Panel(el, (request) => link.request(request));

  function update() {
    panel.update(model.get("_seen"), Boolean(link.whyGone));
    panel.frame.showNotice(link.notice);
  }

  link.attach(model, () => isDisconnected(el), { "change:_seen": update });
  update();
  return () => {
    link.detach(model);
    panel.frame.close();
  };
}

export default { initialize, render };
