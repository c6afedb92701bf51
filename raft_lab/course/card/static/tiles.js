/** The body of the card: the failure model, a tile for each rule, and a tile for each promise. */

import { markup } from "../../../view/static/common/dom.js";

/**
 * course/card/contents.py explains these fields. `task` is the title of the task that earns a rule.
 * @typedef {{name: string, short: string, exact: string, section: string}} Statement
 * @typedef {{number: number, role: string, question: string, lesson: string, task: string, isFound: boolean}} Place
 * @typedef {Statement & Place} CardRule
 * @typedef {Statement & {why: string, rules: number[], buildsOn: string}} CardPromise
 * @typedef {CardRule | CardPromise} Tile
 * @typedef {{mayGoWrong: string, mayNot: string, consistency: string, progress: string}} CardWords
 * @typedef {CardWords & {rules: CardRule[], promises: CardPromise[]}} CardData
 */

/**
 * @typedef {object} CardView
 * @property {CardData} card
 * @property {Set<number>} stated the numbers of the rules that are no longer questions
 * @property {(tile: Tile) => boolean} isInFull whether a tile shows its exact words
 * @property {Tile} [chosen]
 * @property {(tile: Tile) => void} [choose]
 */

/** @param {CardView} view */
export function tilesPart(view) {
  const { card } = view;
  const roles = [...new Set(card.rules.map((rule) => rule.role))];
  const hint = view.stated.size < card.rules.length
    ? "A promise turns solid once you have all its rules."
    : "These are Raft’s five safety properties.";
  return markup`
    <p class="card-line"><b>What may go wrong:</b> ${card.mayGoWrong} <b>What may not:</b> ${card.mayNot}</p>
    <div class="card-roles">${roles.map((role) => rolePart(role, view))}</div>
    <p class="card-line"><b>What the rules promise,</b> whatever the timing. <span class="card-soft">${hint}</span></p>
    <div class="card-promises">${card.promises.map((promise) => promisePart(promise, view))}</div>`;
}

/**
 * Return whether all rules of a promise are stated, and also those of the promises that it builds on.
 * @param {CardPromise} promise
 * @param {CardView} view
 * @returns {boolean}
 */
export function isKept(promise, view) {
  const earlier = view.card.promises.find(({ name }) => name === promise.buildsOn);
  return promise.rules.every((number) => view.stated.has(number)) && (!earlier || isKept(earlier, view));
}

/**
 * @param {string} role
 * @param {CardView} view
 */
function rolePart(role, view) {
  const rules = view.card.rules.filter((rule) => rule.role === role);
  return markup`
    <div class="card-role" role="group" aria-label=${role}>
      <b>${role}</b>${rules.map((rule) => rulePart(rule, view))}
    </div>`;
}

/**
 * @param {CardRule} rule
 * @param {CardView} view
 */
function rulePart(rule, view) {
  return markup`
    <button class="card-tile card-rule" data-missing=${!view.stated.has(rule.number)}
      aria-pressed="${rule === view.chosen}" click=${() => view.choose?.(rule)}>
      ${numberPart(rule.number, view)}<span>${wordsOf(rule, view)}</span>
    </button>`;
}

/**
 * @param {CardRule} rule
 * @param {CardView} view
 */
function wordsOf(rule, view) {
  if (!view.stated.has(rule.number)) return markup`${rule.question} <b class="card-lesson">Lesson ${rule.lesson}</b>`;
  if (!view.isInFull(rule)) return rule.short;
  return markup`<b>${rule.name}.</b> ${rule.exact} <span class="card-soft">(${rule.section})</span>`;
}

/**
 * @param {CardPromise} promise
 * @param {CardView} view
 */
function promisePart(promise, view) {
  const isMissing = !isKept(promise, view);
  return markup`
    <button class="card-tile card-promise" data-missing=${isMissing} title=${
    isMissing && "Some rules are still missing"
  }
      aria-pressed="${promise === view.chosen}" click=${() => view.choose?.(promise)}>
      <b>${promise.name}</b>
      <span class="card-promised">${view.isInFull(promise) ? promise.exact : promise.short}</span>
      <span class="rl-quiet">${promise.buildsOn ? `${promise.buildsOn} +` : "Rests on rules"}</span>
      <span class="card-numbers">${promise.rules.map((number) => numberPart(number, view))}</span>
    </button>`;
}

/**
 * Describe a rule's number. It is marked while that rule is chosen, or a promise that rests on it.
 * @param {number} number
 * @param {CardView} view
 */
function numberPart(number, { stated, chosen }) {
  const isMarked = chosen && ("rules" in chosen ? chosen.rules.includes(number) : chosen.number === number);
  return markup`<span class="card-number" data-missing=${!stated.has(number)} data-marked=${isMarked}>${number}</span>`;
}
