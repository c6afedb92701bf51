/**
 * The picture of the run that the page's address names; see tools/website/templates/play_place.html.
 *
 * A starting point is drawn from its recording. Python must repeat any other run. It does so in a worker, which cannot
 * block the page, and which is ended if it takes too long. That Python has no request that executes text.
 */

import { setText } from "../../../../view/static/common/dom.js";
import { linkOf } from "../../../../view/static/lab/link.js";
import { fetchRecorded, Outputs } from "../outputs.js";
import { Python } from "../python.js";

/** How long Python may take for a link, once it is loaded. */
const OPEN_WITHIN_MS = 30_000;
/** Python refuses far shorter links, so it needs no more than this to say why. */
const MAX_CHARS_READ = 100_000;
const NO_LINK = { text: "", whyNot: "There is no run to share yet." };
const ABOUT_A_RUN = {
  opening: "Opening the run…",
  work: "Your browser repeats it step by step.",
  refusal: "This link cannot be opened",
};
const ABOUT_LOGS = {
  opening: "Examining the logs…",
  work: "Your browser searches for a run that ends with them.",
  refusal: "These logs cannot be examined",
};

export const PREPARED = "This run begins in a prepared state. The lab does not check whether Raft can reach it.";

/** It dispatches "change" when `state`, `link` or the step on screen has changed. */
export class RunPlace extends EventTarget {
  /** @type {"opening" | "open" | "refused"} */
  state = "opening";
  /** What was opened: the name of a starting point, or a link. */
  opened = "";
  /**
   * The link to the run on screen.
   * @type {import("../../../../view/static/lab/link.js").RunLink}
   */
  link = NO_LINK;
  /** The link to the run as it was opened. */
  firstLink = "";
  /**
   * The session of the lab, if the picture is one.
   * @type {Session | undefined}
   */
  session;

  #python = new Python("links");
  /** @type {Record<string, string>} */
  #recordings;
  /** @type {Model | undefined} */
  #model;
  /** Each call of `open` has a number, and a later one supersedes it. */
  #latestOpening = 0;

  /** @param {HTMLElement} element */
  constructor(element) {
    super();
    this.element = element;
    this.#recordings = JSON.parse(element.dataset.recordings ?? "{}");
    this.outputs = new Outputs(this.#part("picture"), this.#python);
    this.outputs.addEventListener("widget", (event) => this.#follow(/** @type {CustomEvent} */ (event).detail));
    element.addEventListener("lab-painted", (event) => this.#onPainted(/** @type {CustomEvent} */ (event).detail));
    this.#part("retry").addEventListener("click", () => location.reload());
  }

  /** Is a starting point open, or being opened? */
  get hasStartingPoint() {
    return Object.hasOwn(this.#recordings, this.opened);
  }

  /** Are the answers about some logs open, or being opened? After an "&", such a link names one of their runs. */
  get showsLogs() {
    return /^logs:[^&]*$/.test(this.opened);
  }

  /**
   * Does a link say what its servers had at the start? Anyone can write down a state that Raft would never reach,
   * so a page must not present that as Raft's work. Python has already compared the start of a claim or a puzzle with ours.
   */
  get isPrepared() {
    const isOurs = this.hasStartingPoint || /;(claim|puzzle)=/.test(this.firstLink);
    return !isOurs && /;(from|logs)=/.test(this.firstLink);
  }

  /** @param {string} text what follows the "#" in the address; "" for the first starting point */
  async open(text) {
    const number = ++this.#latestOpening;
    const isLatest = () => number === this.#latestOpening;
    const isBusy = this.state === "opening" || this.outputs.status.element.dataset.kind === "waiting";
    if (isBusy && this.#python.state === "ready") this.#python.stop(); // the earlier run may never let it go

    this.opened = text.slice(0, MAX_CHARS_READ) || (this.element.dataset.first ?? "");
    this.#model = this.session = undefined;
    this.link = NO_LINK;
    this.firstLink = "";
    const refusal = await (this.hasStartingPoint ? this.#showRecording(isLatest) : this.#repeat(isLatest));
    if (!isLatest()) return;
    if (this.showsLogs && !refusal) this.#setLink({ text: this.opened, whyNot: "" });
    if (refusal) this.#cover("refused", refusal);
    else this.#cover("open", {});
  }

  /**
   * @param {() => boolean} isLatest
   * @returns {Promise<Cover | undefined>} why it cannot be shown
   */
  async #showRecording(isLatest) {
    this.#cover("opening", {});
    try {
      const recorded = await fetchRecorded(this.#recordings[this.opened]);
      if (isLatest()) await this.outputs.showRecorded(recorded, this.opened);
      return undefined;
    } catch {
      return { headline: "The picture could not be loaded", reason: "Are you online?", mayRetry: true };
    }
  }

  /**
   * @param {() => boolean} isLatest
   * @returns {Promise<Cover | undefined>} why the run cannot be shown
   */
  async #repeat(isLatest) {
    const python = this.#python;
    const loading = python.state === "ready" ? "" : " It first loads Python, which takes 6 MB.";
    const { opening, work, refusal } = this.showsLogs ? ABOUT_LOGS : ABOUT_A_RUN;
    this.#cover("opening", { headline: opening, reason: work + loading });
    await this.outputs.showRecorded([], ""); // the earlier picture may be playing
    if (!isLatest()) return undefined;

    let timer = 0;
    const limitTime = () => {
      if (python.state === "ready") timer ||= setTimeout(() => isLatest() && python.stop(), OPEN_WITHIN_MS);
    };
    python.addEventListener("state", limitTime);
    limitTime();
    const ending = await this.outputs.run(this.opened);
    python.removeEventListener("state", limitTime);
    clearTimeout(timer);

    if (ending === "failed") {
      return { headline: python.failure, reason: python.whyFailed, mayRetry: true };
    }
    if (ending === "stopped") {
      const reason = `Your browser gave up after ${OPEN_WITHIN_MS / 1000} seconds.`;
      return { headline: "This run takes too long to open", reason, mayRetry: true };
    }
    return ending === "ok" ? undefined : { headline: refusal, reason: reasonIn(this.outputs.outputs.at(-1)) };
  }

  /**
   * @typedef {{headline?: string, reason?: string, mayRetry?: boolean}} Cover what is shown in place of the picture
   * @param {RunPlace["state"]} state
   * @param {Cover} cover
   */
  #cover(state, { headline = "", reason = "", mayRetry = false }) {
    this.state = state;
    this.element.dataset.state = state;
    this.#part("picture").inert = state !== "open";
    setText(this.#part("headline"), headline);
    setText(this.#part("reason"), reason);
    this.#part("ways").hidden = state !== "refused" || (this.showsLogs && !mayRetry);
    this.#part("retry").hidden = !mayRetry;
    this.dispatchEvent(new Event("change"));
  }

  /**
   * Follow a new widget. A lab reports its steps by itself, and the pods get their link from Python.
   * @param {Model} model
   */
  #follow(model) {
    this.#model = model;
    /** @param {Picture | undefined} picture */
    const note = (picture) => {
      if (picture && model === this.#model) this.#setLink({ text: picture.link ?? "", whyNot: picture.noLink ?? "" });
    };
    note(model.get("picture"));
    model.on("msg:custom", (content) => note(content?.news));
  }

  /** @param {Session} session */
  #onPainted(session) {
    if (!this.#model) return; // it is the earlier lab, which is about to be replaced
    this.session = session;
    this.#setLink(linkOf(session, this.#model.get("options")?.link));
  }

  /** @param {RunPlace["link"]} link */
  #setLink(link) {
    this.link = link;
    this.firstLink ||= link.text;
    this.dispatchEvent(new Event("change"));
  }

  /**
   * @param {string} name
   * @returns {HTMLElement}
   */
  #part(name) {
    return /** @type {HTMLElement} */ (this.element.querySelector(`.run-${name}`));
  }
}

/**
 * Return why Python has refused a link, as a sentence. Other errors come from a forged run that cannot be drawn.
 * @param {Output | undefined} error
 */
function reasonIn(error) {
  if (error?.ename !== "BadLink") return "It describes a run that cannot happen.";
  const reason = (error.evalue ?? "").replace(/\.$/, "");
  return `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`;
}
