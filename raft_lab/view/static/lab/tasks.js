/** A goal that a notebook puts into its lab, with the checklist of its parts. */

import { emphasised } from "../common/controls.js";
import { fill, markup, setAttribute, setVisible } from "../common/dom.js";
import { questionStrip, signPart } from "../frame/question.js";
import { copyButton } from "./drawer.js";

/**
 * @typedef {object} GoalProgress
 * @property {string} task
 * @property {string} summary
 * @property {boolean} solved
 * @property {[words: string, reached: boolean][]} milestones
 * @property {string} way the text to hand in, or ""
 * @property {boolean} [is_claim] whether the task is to refute a claim, and not to make something happen
 * @property {string} [asks_for] the button, or the thing in the picture, that the summary names
 */

/** How the two kinds of goals look: their tag, and their sign and `data-solved` once they are reached. */
const GOAL_STYLES = {
  claim: { tag: "Break it", sign: "", solvedAs: "refuted" },
  puzzle: { tag: "Make it happen", sign: "✓ ", solvedAs: "true" },
};

/** @param {GoalProgress} progress */
export function goalStrip({ task, is_claim }) {
  return questionStrip(task, (is_claim ? GOAL_STYLES.claim : GOAL_STYLES.puzzle).tag);
}

/**
 * Show how much of the goal is done. The kernel judges the run.
 * @param {HTMLElement} container
 * @param {GoalProgress | undefined} progress
 * @param {string} question the lab's question, or "". It goes here, because the goal has the strip.
 */
export function showGoal(container, progress, question) {
  setVisible(container, Boolean(progress?.task));
  if (!progress?.task) return;
  const { summary, solved, milestones, way, is_claim, asks_for } = progress;
  const style = is_claim ? GOAL_STYLES.claim : GOAL_STYLES.puzzle;
  const items = milestones.map(([words, reached]) =>
    markup`
      <li data-reached=${reached}>
        ${signPart(reached ? "right" : "open", reached ? "Reached:" : "Not reached yet:")}<span>${words}</span>
      </li>`
  );
  setAttribute(container, "data-solved", solved ? style.solvedAs : null);
  fill(container)`
    <ul class="rl-goal-milestones">${items}</ul>
    <strong class="rl-goal-summary" role="status">${solved && style.sign}${summary}</strong>
    <p class="rl-goal-how" hidden=${Boolean(solved || asks_for)}>Click a server to see what you can do to it.</p>
    <details class="rl-goal-way" hidden=${!way}>
      <summary>To hand it in (only in a course)</summary><code class="rl-share-text">${way}</code>
      ${copyButton("Copy", way, "code")}<span role="status" class="rl-quiet" />
    </details>
    ${question && markup`<p class="rl-goal-question">${emphasised(question)}</p>`}`;
}
