/** The rules of Raft as switches. Each says what it protects, so that you can turn it off and see what happens. */

import { markup } from "../common/dom.js";
import { Drawer } from "./drawer.js";

/**
 * @param {Session} session
 * @param {ClusterControls} controls
 */
export function rulesDrawer(session, controls) {
  const describeContent = () =>
    markup`
      <p class="rl-quiet">Turn a rule off and see why ${
      session.frame.relative?.is_paxos ? "Paxos" : "Raft"
    } needs it. From then on, the run is marked as modified.</p>
      <ul class="rl-rules-list">${session.rules.map((rule) => ruleItem(rule, session, controls))}</ul>`;
  return new Drawer("rl-rules", () => titlePart(session), describeContent);
}

/**
 * @param {Rule} rule
 * @param {Frame} frame
 */
function isOn(rule, frame) {
  return Boolean(frame.rules?.[rule.name]);
}

/**
 * Describe the title, which says how the rules differ from plain Raft: "Rules · 1 off · 2 added".
 * @param {Session} session
 */
function titlePart({ rules, frame }) {
  const off = rules.filter((rule) => !rule.optional && !isOn(rule, frame)).length;
  const added = rules.filter((rule) => rule.optional && isOn(rule, frame)).length;
  const words = ["Rules"];
  if (off) words.push(`${off} off`);
  if (added) words.push(`${added} added`);
  return markup`<span data-off=${off > 0}>${words.join(" · ")}</span>`;
}

/**
 * @param {Rule} rule
 * @param {Session} session
 * @param {ClusterControls} controls
 */
function ruleItem(rule, { frame, isReadOnly, readOnlyReason }, controls) {
  const isChecked = isOn(rule, frame);
  const hint = isChecked
    ? "This rule is on. Click to turn it off from this step on."
    : "This rule is off. Click to turn it on from this step on.";
  const toggle = () => controls.perform({ verb: "switch", args: [rule.name, !isChecked] });
  return markup`
    <li>
      <button class="rl-switch" role="switch" aria-label=${rule.name} aria-checked="${isChecked}"
        aria-disabled=${isReadOnly} title=${readOnlyReason || hint} click=${toggle}>
        <span class="rl-switch-knob" aria-hidden="true" />${rule.name}
      </button>
      <p>${rule.statement}${rule.caveat ? ` ${rule.caveat}` : ""}</p>
      <p class="rl-quiet">${purposeText(rule)}</p>
    </li>`;
}

/**
 * Say what a rule is for, and where the paper describes it.
 * @param {Rule} rule
 */
function purposeText({ protects, optional, section }) {
  const facts = [];
  if (protects) facts.push(`protects ${protects}`);
  else if (optional) facts.push("optional");
  if (section) facts.push(section);
  return facts.join(" · ");
}
