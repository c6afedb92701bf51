/** Put numbers and lists into words. */

import { US_PER_MS, US_PER_SECOND } from "./numbers.js";

const SHOWN_IN_SECONDS_FROM_US = 10 * US_PER_SECOND;
const BEGINS_WITH_A_WORD = /^(?!etcd|kubectl)[a-z]+,? /;

/**
 * Format a time of the cluster: "152.5 ms" or "12.25 s".
 * @param {number} timeUs
 */
export function clockText(timeUs) {
  if (timeUs < SHOWN_IN_SECONDS_FROM_US) return `${(timeUs / US_PER_MS).toFixed(1)} ms`;
  return `${(timeUs / US_PER_SECOND).toFixed(2)} s`;
}

/**
 * Format a time in seconds: "12.3 s".
 * @param {number} timeUs
 */
export function secondsText(timeUs) {
  return `${(timeUs / US_PER_SECOND).toFixed(1)} s`;
}

/**
 * Return a number with its noun: "1 vote" or "2 votes".
 * @param {number} count
 * @param {string} singular
 * @param {string} [plural]
 */
export function counted(count, singular, plural = `${singular}s`) {
  return `${count} ${count === 1 ? singular : plural}`;
}

/**
 * Return "S1, S2 and S3".
 * @param {string[]} names
 */
export function listed(names) {
  if (names.length < 2) return names.join("");
  return `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

/**
 * Give an error of Python a capital letter and a full stop. Code, and names such as "pod-a", keep their spelling.
 * @param {string} text
 */
export function asSentence(text) {
  const begun = BEGINS_WITH_A_WORD.test(text) ? text[0].toUpperCase() + text.slice(1) : text;
  const isComplete = text === "" || text.includes("\n") || /[.!?…]$/.test(text);
  return isComplete ? begun : `${begun}.`;
}

/**
 * Cut off a text that is too long, and end it with "…".
 * @param {string} text
 * @param {number} maxLength
 */
export function shortened(text, maxLength) {
  return text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text;
}

/**
 * Replace each series of the same text by one text that says how long the series was. Other texts stay.
 * @param {string[]} texts
 * @param {string} repeated
 * @param {(count: number) => string} summarise
 */
export function collapseRepeats(texts, repeated, summarise) {
  const result = [];
  let count = 0;
  for (const [position, text] of texts.entries()) {
    if (text !== repeated) {
      result.push(text);
      continue;
    }
    count += 1;
    const isLastOfSeries = texts[position + 1] !== repeated;
    if (isLastOfSeries) {
      result.push(summarise(count));
      count = 0;
    }
  }
  return result;
}
