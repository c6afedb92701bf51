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
      <div class="rl-rules-groups">${lessonsOf(session.rules).map(groupPart)}</div>`;
  /** @param {string} lesson */
  const groupPart = (lesson) => {
    const rules = session.rules.filter((rule) => (rule.lesson ?? "") === lesson);
    return markup`
      <h4>${lesson ? `Lesson ${lesson}` : "Other switches"}</h4>
      <ul class="rl-rules-list">${rules.map((rule) => ruleItem(rule, session, controls))}</ul>`;
  };
  return new Drawer("rl-rules", () => titlePart(session), describeContent);
}

/**
 * Return the lessons that teach these rules, in their order. "" stands for the rules that no lesson has.
 * @param {Rule[]} rules
 */
function lessonsOf(rules) {
  return [...new Set(rules.map((rule) => rule.lesson ?? ""))];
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
  const title = rule.title ?? rule.name;
  const hint = isChecked
    ? "This rule is on. Click to turn it off from this step on."
    : "This rule is off. Click to turn it on from this step on.";
  const toggle = () => controls.perform({ verb: "switch", args: [rule.name, !isChecked] });
  return markup`
    <li>
      <button class="rl-switch" role="switch" aria-label=${title} aria-checked="${isChecked}"
        aria-disabled=${isReadOnly} title=${readOnlyReason || hint} click=${toggle}>
        <span class="rl-switch-knob" aria-hidden="true" />${title}
      </button>
      <p>${rule.statement}${rule.caveat ? ` ${rule.caveat}` : ""}</p>
      <p class="rl-quiet">${purposeText(rule)}</p>
    </li>`;
}

/**
 * Say what a rule is for, where the paper describes it, and which other name it has.
 * @param {Rule} rule
 */
function purposeText({ name, title = name, protects, optional, section }) {
  const facts = [];
  if (protects) facts.push(`protects ${protects}`);
  else if (optional) facts.push("optional");
  if (section) facts.push(section);
  if (!title.toLowerCase().endsWith(name.toLowerCase())) facts.push(`also called “${name}”`);
  return facts.join(" · ");
}
