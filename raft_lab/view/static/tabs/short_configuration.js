/** Write a configuration so briefly that it fits into a table or on a slip. */

import { isJoint, parseConfiguration } from "../run/cluster.js";

const NUMBERED_SERVER = /^S\d+$/;

/**
 * Return "S1–3", or "S1–3 (4–5)" with learners, or "1–3→3–5" for a joint configuration. Other names than S1, S2, … are
 * written out.
 * @param {string} text as Python prints it
 */
export function shortConfiguration(text) {
  const configuration = parseConfiguration(text);
  if (!configuration) return text;
  const { old, voters, learners } = configuration;
  const areNumbered = [...old, ...voters, ...learners].every((name) => NUMBERED_SERVER.test(name));
  /** @param {string[]} names */
  const list = (names) => (areNumbered ? numberRanges(names) : names.join(" "));

  let result = list(voters);
  if (isJoint(configuration)) result = `${list(old)}→${result}`;
  else if (areNumbered) result = `S${result}`;
  if (learners.length) result += ` (${list(learners)})`;
  return result;
}

/**
 * Return "S1–S3", or "S1–S3 + learner S4", or "S1–S3 → S3–S5" for a joint configuration.
 * @param {string} text as Python prints it
 */
export function membersText(text) {
  const configuration = parseConfiguration(text);
  if (!configuration) return text;
  const { old, voters, learners } = configuration;
  let result = namesText(voters);
  if (isJoint(configuration)) result = `${namesText(old)} → ${result}`;
  if (learners.length) result += ` + ${learners.length === 1 ? "learner" : "learners"} ${namesText(learners)}`;
  return result;
}

/**
 * Return ever shorter titles for the slip of a configuration. If even the voters do not fit, plain words replace them.
 * @param {string} text as Python prints it
 */
export function membersTitles(text) {
  const configuration = parseConfiguration(text);
  if (!configuration) return [text];
  const inWords = isJoint(configuration)
    ? ["old + new", "joint"]
    : [namesText(configuration.voters), "members", "list"];
  return [membersText(text), ...inWords];
}

/**
 * Return "S1–S3, S5". Other names than S1, S2, … are written out.
 * @param {string[]} names
 */
export function namesText(names) {
  if (!names.every((name) => NUMBERED_SERVER.test(name))) return names.join(", ");
  return numberRanges(names).replaceAll(/\d+/g, "S$&").replaceAll(",", ", ");
}

/**
 * Return "1–3,5" for S1, S2, S3 and S5.
 * @param {string[]} names
 */
function numberRanges(names) {
  const numbers = names.map((name) => Number(name.slice(1))).sort((a, b) => a - b);
  /** @type {{first: number, last: number}[]} */
  const ranges = [];
  for (const number of numbers) {
    const range = ranges.at(-1);
    if (range?.last === number - 1) range.last = number;
    else ranges.push({ first: number, last: number });
  }
  return ranges.map(({ first, last }) => (first === last ? first : `${first}–${last}`)).join(",");
}
