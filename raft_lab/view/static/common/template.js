/**
 * Read templates such as `<b title=${title}>${text}</b>`. `markup` in `dom.js` describes the notation.
 *
 * Each template is parsed only once, into a tree with placeholders. Each use then puts its values into a copy of that
 * tree.
 */

/** Marks the position of a value in the text of a template. The patterns below write it as \0. */
const PLACEHOLDER = "\0";
/** A start tag (with groups for its name, its attributes and the "/" of an empty element), an end tag, or text. */
const TOKEN = /<([\w-]+)((?:\s+[\w-]+(?:=\0|="[^"]*")?)*)\s*(\/?)>|<\/[\w-]+>|[^<]+/g;
/** An attribute, with groups for its name, and for either a placeholder or a text in quotes. */
const ATTRIBUTE = /([\w-]+)(?:=(\0)|="([^"]*)")?/g;
const LINE_BREAK = /\s*\n\s*/g;
/** A line break next to a placeholder, or at either end of a text. */
const LINE_BREAK_AT_EDGE = /\s*\n\s*(?=\0|$)|(?<=^|\0)\s*\n\s*/g;

/**
 * @typedef {object} ParsedAttribute
 * @property {string} name
 * @property {string | null} text the text in quotes, which may contain placeholders; null in `name=${value}`
 */

/**
 * @typedef {object} ParsedElement
 * @property {string} tag
 * @property {ParsedAttribute[]} attributes
 * @property {(string | ParsedElement)[]} children texts, placeholders and elements
 */

/**
 * JavaScript passes the same array of strings whenever the same template is used.
 * @type {WeakMap<TemplateStringsArray, ParsedElement>}
 */
const parsedTemplates = new WeakMap();

/**
 * Return what a template describes.
 * @param {TemplateStringsArray} strings
 * @param {Value[]} values
 * @returns {Content[]}
 */
export function contentOf(strings, values) {
  let root = parsedTemplates.get(strings);
  if (!root) {
    root = parse(strings.join(PLACEHOLDER));
    parsedTemplates.set(strings, root);
  }
  let position = 0;
  const nextValue = () => values[position++];
  return withValues(root, nextValue).content;
}

/**
 * @param {string} source
 * @returns {ParsedElement} an element without a tag that contains the whole template
 */
function parse(source) {
  /** @type {ParsedElement} */
  const root = { tag: "", attributes: [], children: [] };
  const openElements = [root];
  for (const [token, tag, attributes, closingSlash] of source.matchAll(TOKEN)) {
    const siblings = openElements.at(-1)?.children ?? [];
    if (tag) {
      const element = { tag, attributes: parseAttributes(attributes), children: [] };
      siblings.push(element);
      if (!closingSlash) openElements.push(element);
    } else if (token.startsWith("</")) {
      openElements.pop();
    } else {
      siblings.push(...parseText(token));
    }
  }
  return root;
}

/**
 * @param {string} source
 * @returns {ParsedAttribute[]}
 */
function parseAttributes(source) {
  const matches = [...source.matchAll(ATTRIBUTE)];
  return matches.map(([, name, placeholder, text = ""]) => ({ name, text: placeholder ? null : text }));
}

/**
 * Split the text between two tags into plain texts and placeholders.
 * @param {string} source
 */
function parseText(source) {
  const text = source.replace(LINE_BREAK_AT_EDGE, "").replace(LINE_BREAK, " ");
  return text.split(/(\0)/).filter(Boolean);
}

/**
 * Replace the placeholders of an element by values, from left to right.
 * @param {ParsedElement} element
 * @param {() => any} nextValue
 * @returns {Part}
 */
function withValues({ tag, attributes, children }, nextValue) {
  /** @type {Part} */
  const part = { tag, attributes: {}, listeners: {}, content: [] };
  for (const { name, text } of attributes) {
    const value = valueOfAttribute(text, nextValue);
    if (name === "key") part.key = value;
    else if (typeof value === "function") part.listeners[name] = value;
    else part.attributes[name] = attributeText(value);
  }
  for (const child of children) {
    if (child === PLACEHOLDER) appendValue(part.content, nextValue());
    else if (typeof child === "string") part.content.push(child);
    else part.content.push(withValues(child, nextValue));
  }
  return part;
}

/**
 * @param {ParsedAttribute["text"]} text
 * @param {() => any} nextValue
 */
function valueOfAttribute(text, nextValue) {
  if (text === null) return nextValue();
  return text.includes(PLACEHOLDER) ? text.replaceAll(PLACEHOLDER, nextValue) : text;
}

/**
 * Return what to write into an attribute, or null to leave it out.
 * @param {any} value
 * @returns {string | number | null}
 */
function attributeText(value) {
  if (Array.isArray(value)) return value.filter(Boolean).join(" ");
  if (value === true) return "true";
  if (value === false) return null;
  return value ?? null;
}

/**
 * Append a value to the content of an element. Lists are flattened, and empty values are left out.
 * @param {Content[]} content
 * @param {any} value
 */
function appendValue(content, value) {
  if (Array.isArray(value)) {
    for (const item of value) appendValue(content, item);
  } else if (value || value === 0) {
    content.push(typeof value === "number" ? String(value) : value);
  }
}
