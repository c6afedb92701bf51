/** What the site's build tells each page. */

/** @type {SiteFacts} */
export const SITE = JSON.parse(document.getElementById("site")?.textContent ?? "{}");

/**
 * Return the full address of one of the site's files.
 * @param {string} path
 */
export function addressOf(path) {
  return new URL(path, document.baseURI).href;
}
