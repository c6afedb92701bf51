/** The line below the logs in which users read one entry in full, and move on to any other. */

import { fill, make, setText, setVisible } from "../common/dom.js";
import { consume, horizontalDirection, verticalDirection } from "../common/keyboard.js";
import { clamp } from "../common/numbers.js";
import { EMPTY_FRAME } from "../run/cluster.js";
import { entryWords } from "./log_cells.js";

/** How an entry's text ends if the kernel sent only its beginning. */
const TRUNCATED = /… \([\d,]+ characters\)$/;
/**
 * How far some keys move along a log.
 * @type {Record<string, number>}
 */
const LEAPS = { PageUp: -10, PageDown: 10, Home: -Infinity, End: Infinity };

export class LogReader {
  element = make("div", { class: "rl-ledger-reader", hidden: "" });
  /** Screen readers hear of each entry here. It is always on the page, or they would miss the first one. */
  announcement = make("div", { class: "rl-sr", role: "status" });
  /** The server and the index that the user is reading, or "" and 0. */
  server = "";
  index = 0;
  #frame = EMPTY_FRAME;

  /**
   * @param {Session} session
   * @param {() => void} onChange
   * @param {HTMLElement} table gets the focus when the line closes
   */
  constructor(session, onChange, table) {
    this.session = session;
    this.onChange = onChange;
    this.table = table;
  }

  /** @param {Frame} frame */
  update(frame) {
    this.#frame = frame;
    const server = frame.servers[this.server];
    if (!server || this.index > this.#lastIndex) this.#forget();
    setVisible(this.element, this.index > 0);
    if (!this.index) return;
    fill(this.element)`
      <button class="rl-mode" aria-label="Previous entry" click=${() =>
      this.open(this.server, this.index - 1)}>‹</button>
      <input type="text" class="rl-input" aria-label="Go to index" inputmode="numeric" value=${this.index}
        change=${(event) => this.open(this.server, Math.trunc(Number(event.target.value)) || this.index)} />
      <button class="rl-mode" aria-label="Next entry" click=${() => this.open(this.server, this.index + 1)}>›</button>
      <p tabindex="0"><strong>${this.server}:</strong> ${entryWords(server, this.index)}</p>
      <button class="rl-mode" click=${() => this.#close()}>Close</button>`;
  }

  /**
   * Show an entry in full. An index beyond either end of the logs means that end.
   * @param {string} server
   * @param {number} index
   */
  open(server, index) {
    if (!this.#lastIndex) return;
    this.server = server;
    this.index = clamp(index, 1, this.#lastIndex);
    this.requestWholeText(server, this.index);
    setText(this.announcement, `${server}: ${entryWords(this.#frame.servers[server], this.index)}`);
    this.onChange();
  }

  /**
   * Ask the kernel for the whole text of an entry if we have only its beginning.
   * @param {string} server
   * @param {number} index
   */
  requestWholeText(server, index) {
    const { session } = this;
    const text = this.#frame.servers[server]?.log[index]?.text ?? "";
    if (session.isReadOnly || !TRUNCATED.test(text)) return;
    session.link.send({ do: "read", step: session.cursor, server, index });
  }

  /**
   * Open with Enter, move with the arrow keys, and close with Escape. While nothing is open, the lab has these keys.
   * @param {KeyboardEvent} event
   */
  onKey(event) {
    if (event.target !== this.table || event.ctrlKey || event.metaKey || event.altKey) return;
    const ids = Object.keys(this.#frame.servers);
    const along = LEAPS[event.key] ?? horizontalDirection(event);
    const across = verticalDirection(event);
    if (!this.index) {
      if (event.key !== "Enter") return;
      this.open(ids[0], this.#frame.servers[ids[0]].last_index);
    } else if (event.key === "Escape") {
      this.#close();
    } else if (along || across) {
      this.open(ids[clamp(ids.indexOf(this.server) + across, 0, ids.length - 1)], this.index + along);
    } else {
      return;
    }
    consume(event);
  }

  get #lastIndex() {
    return Math.max(0, ...Object.values(this.#frame.servers).map((server) => server.last_index));
  }

  #close() {
    this.#forget();
    this.table.focus({ preventScroll: true });
    this.onChange();
  }

  #forget() {
    this.server = "";
    this.index = 0;
    setText(this.announcement, "");
  }
}
