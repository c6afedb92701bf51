/** Raft's rules as switches beside the playground's lab. The best-known rules come first, and the others are folded. */

import { fill, markup } from "../../../../view/static/common/dom.js";

const BEST_KNOWN = [
  "one vote per term",
  "election restriction",
  "log consistency check",
  "current-term commit",
  "durable vote",
];

/**
 * @param {Element} element
 * @param {Session} session
 * @param {(rule: string, on: boolean) => void} onSwitch
 */
export function showSwitches(element, { rules, frame, isReadOnly }, onSwitch) {
  const isOn = (/** @type {Rule} */ rule) => Boolean(frame.rules?.[rule.name]);

  /** @param {Rule} rule */
  const switchPart = (rule) => {
    const id = `rule-${rules.indexOf(rule)}`;
    return markup`
      <li>
        <button type="button" role="switch" aria-checked="${isOn(rule)}" aria-disabled="${isReadOnly}"
          aria-describedby=${id} click=${() => isReadOnly || onSwitch(rule.name, !isOn(rule))}>
          <span class="rule-name">${rule.title ?? rule.name}</span>
          <span class="rule-state" aria-hidden="true">${isOn(rule) ? "on" : "off"}</span>
          <span class="rule-knob" aria-hidden="true" />
        </button>
        <p id=${id}>${rule.statement}${rule.caveat ? ` ${rule.caveat}` : ""}</p>
      </li>`;
  };

  /**
   * @param {string} title
   * @param {Rule[]} folded
   * @param {"on" | "off"} unusual the position of the switches that the title counts
   */
  const foldPart = (title, folded, unusual) => {
    const count = folded.filter((rule) => isOn(rule) === (unusual === "on")).length;
    return markup`
      <details>
        <summary>${title}<b>${count ? ` · ${count} ${unusual}` : ""}</b></summary>
        <ul>${folded.map(switchPart)}</ul>
      </details>`;
  };

  const bestKnown = BEST_KNOWN.flatMap((name) => rules.filter((rule) => rule.name === name));
  const others = rules.filter((rule) => !rule.optional && !bestKnown.includes(rule));
  const optional = rules.filter((rule) => rule.optional);
  fill(element)`
    <ul>${bestKnown.map(switchPart)}</ul>
    ${foldPart(`${others.length} more rules`, others, "off")}
    ${foldPart(`${optional.length} extras, such as pre-vote`, optional, "on")}`;
}
