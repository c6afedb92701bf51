/** The page's end of the conversation with Python, which runs in a worker and is loaded when it is first needed. */

import { addressOf, SITE } from "./facts.js";

/** A firewall may swallow a request without an answer. The first files are small, and the others need a slow line. */
const BEGIN_WITHIN_MS = 30_000;
const READY_WITHIN_MS = 180_000;

/**
 * It dispatches these events, with the news as `detail`:
 * - "state", when `state` has changed. The document gets the event "python" at the same time.
 * - "files", when Python has changed files in the reader's folder.
 * - "update", with a new version of an output.
 * - "widget", with a widget's message or new state.
 */
export class Python extends EventTarget {
  /** @type {"idle" | "loading" | "ready" | "failed"} */
  state = "idle";
  /** What has gone wrong, as a sentence without its full stop, and why. */
  failure = "";
  whyFailed = "";
  /** This number grows with each `stop()`. What was made in an earlier generation is gone. */
  generation = 0;

  /** @type {Worker | undefined} */
  #worker;
  #timer = 0;
  #lastNumber = 0;
  /**
   * The requests that have not ended, by their numbers.
   * @type {Map<number, {end: (ending: Ending) => void, onOutput?: (output: Output) => void}>}
   */
  #pending = new Map();

  /**
   * @param {"cells" | "links"} role whether the text that it runs is Python's source code or a link. Never give anything
   *   from the page's address to a Python for cells.
   * @param {{files?: () => Record<string, string>}} [options] `files` returns what the reader's folder contains at each
   *   start, by relative path
   */
  constructor(role, { files } = {}) {
    super();
    this.role = role;
    this.files = files;
  }

  /** Is Python loading, or carrying out a request? */
  get isBusy() {
    return this.state === "loading" || this.#pending.size > 0;
  }

  /** Begin to load Python, unless that has happened already. */
  wake() {
    if (this.state !== "idle") return;
    this.#setState("loading");
    this.#allow(BEGIN_WITHIN_MS);
    try {
      this.#worker = startWorker(this.role);
    } catch {
      return this.#fail("This browser does not let the page start it.");
    }
    this.#worker.onmessage = ({ data }) => this.#receive(JSON.parse(data));
    this.#worker.onerror = () => this.#fail("This browser does not let the page start it.");
    this.refill();
  }

  /** Tell a running Python that `files` returns something new. */
  refill() {
    if (this.#worker && this.files) this.request({ do: "fill", files: this.files() });
  }

  /**
   * Run a cell's source, or open a link.
   * @param {string} text
   * @param {(output: Output) => void} [onOutput]
   * @param {string} [cell] the cell's id. Its code then cannot use what earlier versions of it have defined
   */
  run(text, onOutput, cell) {
    return this.request({ do: "run", text, cell }, onOutput);
  }

  /**
   * Send a request. Python carries out the requests in their order, as soon as it is loaded.
   * @param {PythonRequest} request
   * @param {(output: Output) => void} [onOutput]
   * @returns {Promise<Ending>}
   */
  request(request, onOutput) {
    this.wake();
    if (!this.#worker) return Promise.resolve("failed");
    const number = ++this.#lastNumber;
    this.#worker.postMessage(JSON.stringify({ ...request, number }));
    return new Promise((end) => this.#pending.set(number, { end, onOutput }));
  }

  /** End Python, whatever it is doing. The next request starts a new one. */
  stop() {
    if (!this.#worker) return;
    this.#end("stopped");
    this.#setState("idle");
  }

  /** @param {PythonNews} news */
  #receive(news) {
    if (news.begun) this.#allow(READY_WITHIN_MS);
    if (news.ready) {
      clearTimeout(this.#timer);
      this.#setState("ready");
    }
    if (news.crashed) this.#fail("Please reload the page.", "Python has crashed");
    if (news.failed) this.#fail(news.failed);
    if (news.run && news.output) this.#pending.get(news.run)?.onOutput?.(news.output);
    if (news.update) this.#announce("update", news.update);
    if (news.widget) this.#announce("widget", news);
    if (news.files) this.#announce("files", news.files);
    if (news.done) {
      this.#pending.get(news.done)?.end(news.ok ? "ok" : "error");
      this.#pending.delete(news.done);
    }
  }

  /** @param {number} timeMs how long the next stage of loading may take */
  #allow(timeMs) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#fail("Its files did not arrive in time."), timeMs);
  }

  /**
   * @param {string} why
   * @param {string} [failure]
   */
  #fail(why, failure = "Python could not be loaded") {
    this.failure = failure;
    this.whyFailed = why;
    this.#end("failed");
    this.#setState("failed");
  }

  /** @param {Ending} ending what becomes of the requests that have not ended */
  #end(ending) {
    clearTimeout(this.#timer);
    if (this.#worker) this.#worker.onmessage = this.#worker.onerror = null;
    this.#worker?.terminate();
    this.#worker = undefined;
    this.generation += 1;
    for (const { end } of this.#pending.values()) end(ending);
    this.#pending.clear();
  }

  /** @param {Python["state"]} state */
  #setState(state) {
    this.state = state;
    document.documentElement.dataset.python = state;
    this.#announce("state", state);
    document.dispatchEvent(new CustomEvent("python", { detail: state }));
  }

  /**
   * @param {string} event
   * @param {unknown} detail
   */
  #announce(event, detail) {
    this.dispatchEvent(new CustomEvent(event, { detail }));
  }
}

/**
 * Start the worker from a blob, so that it inherits the page's Content-Security-Policy. A worker from a file would get
 * its policy from the server, and GitHub Pages sends none.
 * @param {string} role
 */
function startWorker(role) {
  const { worker, pyodide, lock, packs } = SITE.python;
  const addresses = Object.entries(packs).map(([name, path]) => [name, addressOf(path)]);
  const files = { pyodide: addressOf(pyodide), lock, packs: Object.fromEntries(addresses) };
  const failure = JSON.stringify({ failed: "Its files did not arrive. If you are online, please reload the page." });
  const code = `
    const early = [];
    onmessage = (event) => early.push(event);
    import(${JSON.stringify(addressOf(worker))}).then(
      ({ start }) => start(${JSON.stringify(role)}, ${JSON.stringify(files)}, early),
      () => postMessage(${JSON.stringify(failure)}),
    );`;
  return new Worker(URL.createObjectURL(new Blob([code], { type: "text/javascript" })), { type: "module" });
}
