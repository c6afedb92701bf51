/** Shorten long server names by leaving out what they all have in common. */

const MAX_LENGTH = 7;
const LETTER_OR_DIGIT = /[\p{L}\p{N}]/u;
const ETCD_MEMBER_ID = /^[0-9a-f]{12,16}$/;
const ETCD_PREFIX_LENGTH = 4;

/**
 * The names that people gave to servers whose ids are hard to read, by id. The key is the `servers` of a frame, because
 * two labs on a page may have different names for the same id.
 * @type {WeakMap<object, Map<string, string>>}
 */
const givenNames = new WeakMap();

/**
 * Call the servers of a frame by these names.
 * @param {Record<string, unknown>} servers
 * @param {Map<string, string>} names by id
 */
export function nameServers(servers, names) {
  if (names.size > 0) givenNames.set(servers, names);
}

/**
 * Replace the ids in a text by the given names.
 * @param {Record<string, unknown>} servers
 * @param {string} text
 */
export function withNames(servers, text) {
  let result = text;
  for (const [id, name] of givenNames.get(servers) ?? []) result = result.replaceAll(id, name);
  return result;
}

/**
 * Return "…etcd-0" for "eu-west-1a-etcd-0" if the other names are similar. A name that is short enough stays as it is,
 * and so does a name that is not a server's.
 * @param {Record<string, unknown>} servers all servers, by id
 * @param {string} id
 */
export function shortName(servers, id) {
  const name = fullName(servers, id);
  const allNames = Object.keys(servers).map((other) => fullName(servers, other));
  if (name.length <= MAX_LENGTH || !allNames.includes(name)) return name;

  const prefixes = new Set(allNames.map((other) => other.slice(0, ETCD_PREFIX_LENGTH)));
  const arePrefixesUnique = prefixes.size === allNames.length;
  if (ETCD_MEMBER_ID.test(name) && arePrefixesUnique) return name.slice(0, ETCD_PREFIX_LENGTH);

  const commonStart = commonPrefixLength(allNames);
  const commonEnd = commonPrefixLength(allNames.map(reversed));
  // What lies between the common beginning and the common end tells this name apart. Keep at least one letter.
  const start = Math.min(name.length - 1, commonStart);
  const end = Math.max(start + 1, name.length - commonEnd);
  return abbreviated(name, start, end);
}

/**
 * @param {Record<string, unknown>} servers
 * @param {string} id
 */
function fullName(servers, id) {
  return givenNames.get(servers)?.get(id) ?? id;
}

/**
 * Shorten a name around the part that tells it apart from the others. If that part is long, leave out its middle.
 * Otherwise, keep it together with the letters before it that fit.
 * @param {string} name
 * @param {number} start where that part begins
 * @param {number} end where it ends
 */
function abbreviated(name, start, end) {
  const fitsBetweenEllipses = end - start <= MAX_LENGTH - 2;
  if (!fitsBetweenEllipses) return `${name.slice(start, start + 3)}…${name.slice(end - 3, end)}`;

  const suffix = end < name.length ? "…" : "";
  const room = MAX_LENGTH - "…".length - suffix.length;
  const earliest = end - room;
  const fitsWithBeginning = earliest <= "…".length; // an ellipsis in front would save no room
  if (fitsWithBeginning) return `${name.slice(0, MAX_LENGTH - 1)}…`;
  return `…${name.slice(firstWordStart(name, earliest, start), end)}${suffix}`;
}

/**
 * Return the first position from `earliest` to `latest` at which a word begins, or `earliest` if there is none.
 * @param {string} name
 * @param {number} earliest
 * @param {number} latest
 */
function firstWordStart(name, earliest, latest) {
  for (let position = earliest; position <= latest; position += 1) {
    if (!LETTER_OR_DIGIT.test(name[position - 1])) return position;
  }
  return earliest;
}

/** @param {string[]} names */
function commonPrefixLength([first = "", ...others]) {
  let length = 0;
  while (length < first.length && others.every((other) => other[length] === first[length])) length += 1;
  return length;
}

/** @param {string} text */
function reversed(text) {
  return [...text].reverse().join("");
}
