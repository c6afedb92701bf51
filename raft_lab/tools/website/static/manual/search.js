/** Find the sections of the manual that have some words. `tools/website/manual/pages.py` writes the index. */

/** Words of a question that say nothing about its topic. */
const FILLERS = new Set(
  "a an and are can do does for how i in is it my of on or the to what when where why with".split(" "),
);
const WORD = /[\p{L}\p{N}_]+(?:[-.][\p{L}\p{N}_]+)*/gu;
/** Python prints this before an error message, but the manual quotes only the message. */
const NAME_OF_AN_EXCEPTION = /^\s*[\w.]+Error: (?=\S)/;
const POINTS = { wholeHeading: 40, inHeading: 10, inTitle: 4, phrase: 14, inGuide: 6 };
const ENDING = "(?:ing|ed|es|e|s)";
/** The pages of the Python reference have most of the sections, and would crowd out the guides. */
const IN_REFERENCE = /^manual-python-/;
const BEFORE_A_MATCH = 40; // characters
const EXCERPT_LENGTH = 170;

/**
 * Return a pattern for each different word of a query. It also matches that word with another ending.
 * @param {string} query
 * @param {boolean} isUnfinished whether to match all words that begin like the query's words
 */
function patternsOf(query, isUnfinished) {
  const message = query.replace(NAME_OF_AN_EXCEPTION, "");
  const words = [...new Set(message.toLowerCase().match(WORD))];
  const topics = words.filter((word) => !FILLERS.has(word));
  const end = isUnfinished ? "\\p{L}*" : `${ENDING}?(?!\\p{L})`;
  return (topics.length > 0 ? topics : words).map((word) => {
    const stem = word.replace(new RegExp(`(?<=\\p{L}{3})${ENDING}$`, "u"), "").replaceAll(".", "\\.");
    return new RegExp(`(?<![\\p{L}\\p{N}])${stem}${end}`, "giu");
  });
}

/**
 * Return how well a section fits. It gets 0 unless it has all the words.
 * @param {ManualSection} section
 * @param {RegExp[]} patterns
 * @param {string} phrase the query, in small letters
 */
function pointsOf({ page, heading, address, text }, patterns, phrase) {
  let points = 0;
  let isOnlyInTitle = true;
  for (const pattern of patterns) {
    const count = text.match(pattern)?.length ?? 0;
    const isInHeading = heading.search(pattern) >= 0;
    const isInTitle = page.search(pattern) >= 0;
    if (count === 0 && !isInHeading && !isInTitle) return 0;
    if (count > 0 || isInHeading) isOnlyInTitle = false;
    points += Math.log2(1 + count);
    if (isInHeading) points += POINTS.inHeading;
    if (isInTitle) points += POINTS.inTitle;
  }
  if (isOnlyInTitle) return 0;
  const name = heading.toLowerCase();
  if (name === phrase || name.endsWith(`.${phrase}`)) points += POINTS.wholeHeading;
  if (patterns.length > 1 && `${name} ${text.toLowerCase()}`.includes(phrase)) points += POINTS.phrase;
  if (!IN_REFERENCE.test(address)) points += POINTS.inGuide;
  return points;
}

/**
 * Return the sections that have all words of a query, the best one first, and the patterns that found them.
 * If no section has these very words, the reader may still be typing, so their beginnings count, too.
 * @param {ManualSection[]} sections
 * @param {string} query
 * @returns {{ found: ManualSection[], patterns: RegExp[] }}
 */
export function search(sections, query, isUnfinished = false) {
  const patterns = patternsOf(query, isUnfinished);
  const phrase = query.trim().toLowerCase();
  const found = sections
    .map((section) => ({ section, points: pointsOf(section, patterns, phrase) }))
    .filter(({ points }) => points > 0)
    .sort((one, other) => other.points - one.points)
    .map(({ section }) => section);
  return found.length > 0 || isUnfinished ? { found, patterns } : search(sections, query, true);
}

/**
 * Return a short piece of a text, around the place that has most of the words.
 * @param {string} text
 * @param {RegExp[]} patterns
 */
export function excerptOf(text, patterns) {
  const places = patterns.flatMap((pattern) => [...text.matchAll(pattern)].map((match) => match.index));
  const wordsAfter = (/** @type {number} */ place) => {
    const piece = text.slice(place, place + EXCERPT_LENGTH - BEFORE_A_MATCH);
    return patterns.filter((pattern) => piece.search(pattern) >= 0).length;
  };
  const [best = 0] = places.sort((one, other) => wordsAfter(other) - wordsAfter(one) || one - other);
  const start = best <= BEFORE_A_MATCH ? 0 : text.lastIndexOf(" ", best - BEFORE_A_MATCH) + 1;
  const end = text.indexOf(" ", start + EXCERPT_LENGTH);
  const piece = end < 0 ? text.slice(start) : `${text.slice(start, end)} …`;
  return start > 0 ? `… ${piece}` : piece;
}
