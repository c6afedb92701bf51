/**
 * Remember the answers that the reader chooses in a cell's questions, and choose them again on the next visit.
 *
 * Quizzes, labs and pictures all show their answers on the card of frame/question.js, so this works on that card. A
 * question is known by the words of its answers, in any order. If the author changes the words, it is open again.
 */

import { onWorkChanged, readItems, writeItem } from "./store.js";

/** A lab paints the choice a moment after the click. */
const SAVE_AFTER_MS = 100;

/**
 * @param {HTMLElement} element contains the cell's outputs
 * @param {string} name "LESSON CELL"
 */
export function rememberGuesses(element, name) {
  /** @type {Map<string, import("./store.js").Guess>} */
  const saved = new Map();

  /** Take up the guesses of an earlier visit, of another tab, or of a file that was loaded. */
  function takeUp() {
    const added = new Map([...readItems("guess", `${name} `)].filter(([question]) => !saved.has(question)));
    for (const [question, guess] of added) saved.set(question, guess);
    if (added.size) chooseAgain(element, added);
  }
  takeUp();
  onWorkChanged(takeUp);

  function save() {
    for (const [question, inputs] of questionsIn(element, [...saved.keys()])) {
      const chosen = inputs.filter((input) => input.checked).map(wordsOf);
      if (!chosen.length || String(chosen) === String(saved.get(question)?.chosen)) continue;
      saved.set(question, { chosen });
      writeItem("guess", `${name} ${question}`, { chosen });
    }
  }
  // A click on a server or on a log entry can be an answer, too.
  for (const type of ["click", "keyup"]) {
    element.addEventListener(type, () => setTimeout(save, SAVE_AFTER_MS), { capture: true });
  }
}

/**
 * Choose the saved answers of each question as soon as it appears.
 * @param {HTMLElement} element
 * @param {Map<string, import("./store.js").Guess>} waiting by question
 */
function chooseAgain(element, waiting) {
  const observer = new MutationObserver(choose);
  function choose() {
    for (const [question, inputs] of questionsIn(element, [...waiting.keys()])) {
      const chosen = waiting.get(question)?.chosen ?? [];
      waiting.delete(question);
      for (const input of inputs) {
        if (chosen.includes(wordsOf(input)) && !input.checked) input.click();
      }
    }
    if (!waiting.size) observer.disconnect();
  }
  observer.observe(element, { childList: true, subtree: true });
  choose();
}

/**
 * Return the inputs of each question, by the words of its answers.
 * @param {HTMLElement} element
 * @param {string[]} savedNames
 */
function questionsIn(element, savedNames) {
  // In practice, different questions have the same answers.
  const questions = element.querySelectorAll(".rl-choices:not(.rl-practice *)");
  const groups = [...questions].map((group) => [...group.querySelectorAll("input")]);
  return new Map(groups.map((inputs) => [nameOf(inputs, savedNames), inputs]));
}

/**
 * Return a question's name. If a guess was saved when the answers had another order, the question keeps that name.
 * @param {HTMLInputElement[]} inputs
 * @param {string[]} savedNames
 */
function nameOf(inputs, savedNames) {
  const sorted = (/** @type {string} */ words) => words.split("|").sort().join("|");
  const name = inputs.map(wordsOf).join("|");
  return savedNames.find((saved) => sorted(saved) === sorted(name)) ?? name;
}

/** @param {HTMLInputElement} input */
function wordsOf(input) {
  return input.parentElement?.querySelector(":scope > span")?.textContent ?? "";
}
