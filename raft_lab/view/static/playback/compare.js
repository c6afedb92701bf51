/** Compare two branches: where they separate, and how their servers differ at the end. */

import { selectPart } from "../common/controls.js";
import { fill, make, markup, setVisible } from "../common/dom.js";
import { roleWords } from "../run/cluster.js";
import { branchName } from "./branches.js";

const ENTRIES_SHOWN = 8;

/**
 * What we compare, and how to read it from a frame.
 * @type {Record<string, (frame: Frame, id: string) => string | number | undefined>}
 */
const ASPECTS = {
  role: (frame, id) => roleWords(frame, id) || "not there",
  term: (frame, id) => frame.servers[id]?.term,
  "voted for": (frame, id) => frame.servers[id]?.voted_for || "nobody",
  commit_index: (frame, id) => frame.servers[id]?.commit_index,
};

export class Compare {
  element = make("div", { class: "rl-compare" });
  /** The value of the menu: the last step of the other branch, or "" if none is chosen. */
  #choice = "";

  /** @param {Session} session */
  constructor(session) {
    this.session = session;
  }

  update() {
    const { session } = this;
    const { tape } = session;
    const otherTips = tape.tips().filter((tip) => tip !== tape.tip);
    const namesByTip = new Map(otherTips.map((tip) => [String(tip), branchName(session, tip)]));
    if (!namesByTip.has(this.#choice)) this.#choice = "";
    const menu = selectPart("Compare with", [["", "…"], ...namesByTip], this.#choice, (choice) => {
      this.#choice = choice;
      this.update();
    });
    setVisible(this.element, otherTips.length > 0);
    fill(this.element)`
      <label class="rl-jump">compare this branch with${menu}</label>
      <div class="rl-compare-table" hidden=${!this.#choice}>
        ${this.#choice && this.#comparisonPart(tape.tip, Number(this.#choice))}
      </div>`;
  }

  /**
   * Describe where two branches separate and how they end.
   * @param {number} tip
   * @param {number} otherTip
   */
  #comparisonPart(tip, otherTip) {
    const { session } = this;
    const { tape } = session;
    const fork = tape.lastCommonStep(tip, otherTip);
    const tips = [tip, otherTip];
    const headings = tips.map((id) => markup`<th scope="col">${branchName(session, id)} ${this.#stepButton(id)}</th>`);
    const stepsAfterFork = tips.map((id) => tape.path(id)[tape.depth(fork) + 1] ?? id);
    const stepCells = stepsAfterFork.map((id) => markup`<td>${this.#stepButton(id)} ${tape.step(id).sentence}</td>`);
    const rows = differenceRows(tape.frame(tip), tape.frame(otherTip));
    const verdict = rows.length ? "At the end, they differ:" : "At the end, all servers are in the same state.";
    return markup`
      <p>Both branches are the same up to ${this.#stepButton(fork)}. ${verdict}</p>
      <table>
        <thead><tr><td />${headings}</tr></thead>
        <tbody><tr><th scope="row">first different step</th>${stepCells}</tr>${rows}</tbody>
      </table>`;
  }

  /** @param {number} id */
  #stepButton(id) {
    return markup`<button class="rl-verb" click=${() => this.session.go(id)}>step ${id}</button>`;
  }
}

/**
 * Describe a row of the table for each difference between two frames.
 * @param {Frame} frame
 * @param {Frame} otherFrame
 */
function differenceRows(frame, otherFrame) {
  const ids = new Set([...Object.keys(frame.servers), ...Object.keys(otherFrame.servers)]);
  const rows = [];
  for (const id of ids) {
    for (const [aspect, read] of Object.entries(ASPECTS)) {
      const value = read(frame, id);
      const otherValue = read(otherFrame, id);
      if (value !== otherValue) rows.push(rowPart(`${id} ${aspect}`, value, otherValue));
    }
    const log = frame.servers[id]?.log ?? {};
    const otherLog = otherFrame.servers[id]?.log ?? {};
    const index = firstDifference(log, otherLog);
    if (index !== undefined) rows.push(rowPart(`${id} log`, entriesText(log, index), entriesText(otherLog, index)));
  }
  return rows;
}

/**
 * @param {string} heading
 * @param {Value} value
 * @param {Value} otherValue
 */
function rowPart(heading, value, otherValue) {
  return markup`<tr><th scope="row">${heading}</th><td>${value}</td><td>${otherValue}</td></tr>`;
}

/**
 * Return the lowest index at which two logs differ, or undefined if they are the same.
 * @param {Server["log"]} log
 * @param {Server["log"]} otherLog
 */
function firstDifference(log, otherLog) {
  const indexes = Object.keys({ ...log, ...otherLog }).map(Number); // keys that are numbers come in ascending order
  return indexes.find((index) =>
    log[index]?.term !== otherLog[index]?.term || log[index]?.text !== otherLog[index]?.text
  );
}

/**
 * List the first few entries of a log from an index on, each with its term.
 * @param {Server["log"]} log
 * @param {number} firstIndex
 */
function entriesText(log, firstIndex) {
  const entries = Object.entries(log).filter(([index]) => Number(index) >= firstIndex);
  if (!entries.length) return `no entries from index ${firstIndex} on`;
  const shown = entries.slice(0, ENTRIES_SHOWN).map(([, { text, term }]) => `${text} (${term})`);
  if (entries.length > ENTRIES_SHOWN) shown.push("…");
  return `from index ${entries[0][0]}: ${shown.join(", ")}`;
}
