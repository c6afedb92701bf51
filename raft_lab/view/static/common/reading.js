/** How long people need to read. No text may go away by itself sooner than that. */

const WORDS_A_MINUTE = 250;
const MS_A_MINUTE = 60_000;
/** The eye needs a moment to find a new text. */
const NOTICING_MS = 300;

/**
 * Return for how long a text must stay on screen.
 * @param {string} text
 */
export function readingMs(text) {
  const words = text.match(/\S+/g)?.length ?? 0;
  return words ? NOTICING_MS + words * MS_A_MINUTE / WORDS_A_MINUTE : 0;
}
