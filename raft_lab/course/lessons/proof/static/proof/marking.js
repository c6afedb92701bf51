/** Judge the reader's proof. Any order is right in which each line comes after those that it uses. */

/**
 * `course/lessons/proof/pictures/contents.py` explains the fields.
 * @typedef {{name: string, claim: string, why: string[], after: Record<string, string>, needs: Record<string, string>,
 *   allows: number[], subject: string}} ProofLine
 */

/**
 * Return the first line that comes too early, with the reason, or undefined if the order is right.
 * @param {ProofLine[]} lines
 */
export function flawInOrder(lines) {
  const above = new Set();
  for (const line of lines) {
    const missing = Object.keys(line.after).find((name) => !above.has(name));
    if (missing) return { line, reason: line.after[missing] };
    above.add(line.name);
  }
}

/**
 * Return the chosen rules that play no part in a line, and a question for each rule that it still needs.
 * @param {ProofLine} line
 * @param {Set<number>} chosen
 */
export function flawsInRules({ needs, allows }, chosen) {
  const unused = [...chosen].filter((rule) => !(rule in needs) && !allows.includes(rule));
  const questions = Object.keys(needs).filter((rule) => !chosen.has(Number(rule))).map((rule) => needs[rule]);
  return { unused, questions };
}
