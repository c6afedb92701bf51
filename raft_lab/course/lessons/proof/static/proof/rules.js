/** The rules of the rule card, as both pictures of the proof show them. */

import { markup } from "../../../../../view/static/common/dom.js";

/** @typedef {{number: number, role: string, name: string, short: string}} ProofRule */

/**
 * Describe a rule's number.
 * @param {ProofRule} rule
 */
export function numberPart({ number, name }) {
  return markup`<span class="proof-number" role="img" aria-label="Rule ${number}" title=${name}>${number}</span>`;
}

/**
 * Return what the card says about a rule. There, the heading of its column says who "it" is.
 * @param {ProofRule} rule
 */
export function sentenceOf({ role, short }) {
  const subject = role.replace("Every", "A");
  return short.replace(/\b[Ii]t\b/, (word) => word === "It" ? subject : subject.toLowerCase());
}
