/** Split Python code into the pieces that get a colour. Unfinished code is fine, since the reader is typing it. */

/** @typedef {{text: string, kind: "comment" | "string" | "number" | "keyword" | ""}} Token */

const KEYWORDS = `False None True and as assert async await break class continue def del elif else except finally for
  from global if import in is lambda nonlocal not or pass raise return try while with yield`.split(/\s+/);
const LONG_STRING = String.raw`"""[^]*?(?:"""|$)|'''[^]*?(?:'''|$)`;
const SHORT_STRING = String.raw`"(?:\\.|[^"\\\n])*"?|'(?:\\.|[^'\\\n])*'?`;
const TOKEN = new RegExp(
  [
    "(?<comment>#.*)",
    `(?<string>(?:\\b[rbfRBF]{1,2})?(?:${LONG_STRING}|${SHORT_STRING}))`,
    String.raw`(?<number>\b\d[\w.]*)`,
    String.raw`(?<keyword>\b(?:${KEYWORDS.join("|")})\b)`,
  ].join("|"),
  "g",
);

/**
 * Return the tokens of each line. Together, their texts are that line.
 * @param {string} source
 * @returns {Token[][]}
 */
export function tokensByLine(source) {
  /** @type {Token[][]} */
  const lines = [[]];
  for (const { text, kind } of tokensOf(source)) {
    for (const [number, piece] of text.split("\n").entries()) {
      if (number > 0) lines.push([]);
      if (piece) lines[lines.length - 1].push({ text: piece, kind });
    }
  }
  return lines;
}

/**
 * @param {string} source
 * @returns {Generator<Token>}
 */
function* tokensOf(source) {
  let end = 0;
  for (const { 0: text, index, groups = {} } of source.matchAll(TOKEN)) {
    yield { text: source.slice(end, index), kind: "" };
    yield { text, kind: /** @type {Token["kind"]} */ (Object.keys(groups).find((kind) => groups[kind])) };
    end = index + text.length;
  }
  yield { text: source.slice(end), kind: "" };
}
