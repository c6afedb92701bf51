/** The tasks that a notebook can put into its lab: a question with answers to choose from, and a goal to reach. */

import { emphasised } from "../common/controls.js";
import { fill, markup, setAttribute, setVisible } from "../common/dom.js";
import { MultipleChoice, NO_ANSWER } from "../quiz/answers.js";
import { copyButton } from "./drawer.js";

/**
 * @typedef {object} GoalProgress
 * @property {string} task
 * @property {string} summary
 * @property {boolean} solved
 * @property {[words: string, reached: boolean][]} milestones
 * @property {string} way the text to hand in, or ""
 * @property {boolean} [is_claim] whether the task is to refute a claim, and not to make something happen
 */

/** How the two kinds of goals look: their tag, and their sign and `data-solved` once they are reached. */
const GOAL_STYLES = {
  claim: { tag: "Break it", sign: "✗ ", solvedAs: "refuted" },
  puzzle: { tag: "Make it happen", sign: "✓ ", solvedAs: "true" },
};

/**
 * Show a question with answers to choose from, if the notebook asks one. The lab around it can show what each answer
 * leads to.
 * @param {HTMLElement} container
 * @param {Session} session
 * @param {any} question the notebook's question, perhaps of another kind
 */
export function showQuestion(container, session, question) {
  const hasAnswers = question?.kind === "answers";
  setVisible(container, hasAnswers);
  if (!hasAnswers) return;
  const quiz = new MultipleChoice(question.text, question.answers, {
    onChoose(number) {
      question.chosen = number; // for the notebook file
      quiz.update(number);
    },
    onRun: () => runAnswer(session, question),
  });
  container.replaceChildren(quiz.element);
  quiz.update(question.chosen ?? NO_ANSWER);
}

/**
 * Show what the chosen answer leads to. A recording already contains the run of the right answer; see
 * `Lab.recorded_ahead`.
 * @param {Session} session
 * @param {{answers: QuizAnswer[], chosen: number}} question
 */
function runAnswer(session, { answers, chosen }) {
  if (session.link.isRecording && answers[chosen].right) {
    session.go(0); // the first step
    session.play();
  } else {
    session.request({ do: "answer", number: chosen });
  }
}

/**
 * Show what to make happen in the lab, and how much of it is done. The kernel judges the run.
 * @param {HTMLElement} container
 * @param {GoalProgress | undefined} progress
 */
export function showGoal(container, progress) {
  setVisible(container, Boolean(progress?.task));
  if (!progress?.task) return;
  const { task, summary, solved, milestones, way, is_claim } = progress;
  const style = is_claim ? GOAL_STYLES.claim : GOAL_STYLES.puzzle;
  const items = milestones.map(([words, reached]) => markup`<li>${reached ? "✓" : "○"} ${words}</li>`);
  setAttribute(container, "data-solved", solved ? style.solvedAs : null);
  fill(container)`
    <span class="rl-ask-tag">${style.tag}</span>
    <span class="rl-goal-task">${emphasised(task)}</span>
    <strong class="rl-goal-summary" role="status">${solved && style.sign}${summary}</strong>
    <ul class="rl-goal-milestones">${items}</ul>
    <details class="rl-goal-way" hidden=${!way}>
      <summary>To hand it in</summary><code class="rl-share-text">${way}</code>
      ${copyButton("Copy", way, "code")}<span role="status" class="rl-quiet" />
    </details>`;
}
