/** Create elements, and update them. Each update changes the page only where something differs. */

import { contentOf } from "./template.js";

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
/** The beginning of a template whose outermost element exists only inside an SVG. */
const BEGINS_WITH_SVG_SHAPE = /^\s*<(g|path|circle)\b/;

/**
 * The latest description of each element that `fill` has created.
 * @type {WeakMap<Node, Part>}
 */
const descriptions = new WeakMap();

// Single elements

/**
 * Create an HTML element.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string>} [attributes]
 * @param {...(Node | string)} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/**
 * Create an SVG element.
 * @template {keyof SVGElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | number>} [attributes]
 * @param {...(Node | string)} children
 * @returns {SVGElementTagNameMap[Tag]}
 */
export function makeSvg(tag, attributes = {}, ...children) {
  const element = document.createElementNS(SVG_NAMESPACE, tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

/**
 * Set an attribute if it differs. The value null removes it.
 * @param {Element} element
 * @param {string} name
 * @param {string | number | null} value
 */
export function setAttribute(element, name, value) {
  if (value === null) element.removeAttribute(name);
  else if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value));
}

/**
 * Set data attributes, for style sheets and tests. The value true is written as "true", and false removes the
 * attribute.
 * @param {Element} element
 * @param {Record<string, string | number | boolean>} data
 */
export function setData(element, data) {
  for (const [name, value] of Object.entries(data)) {
    setAttribute(element, `data-${name}`, value === false ? null : String(value));
  }
}

/**
 * Set the text if it differs.
 * @param {Node} element
 * @param {string} text
 */
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * Show or hide an HTML or SVG element.
 * @param {Element} element
 * @param {boolean} isVisible
 */
export function setVisible(element, isVisible) {
  element.toggleAttribute("hidden", !isVisible);
}

/**
 * Return an id that no other widget on the page uses.
 * @param {string} prefix
 */
export function uniqueId(prefix) {
  return `${prefix}-${Math.random().toString(36).slice(2)}`;
}

/**
 * Call a function whenever the width of a visible element changes.
 * @param {Element} element
 * @param {(width: number) => void} onResize
 * @returns {() => void} a function that stops this
 */
export function followWidth(element, onResize) {
  const observer = new ResizeObserver(([entry]) => {
    const width = entry?.contentRect.width;
    if (width) onResize(width);
  });
  observer.observe(element);
  return () => observer.disconnect();
}

// Templates

/**
 * Describe elements for `fill` and `create`, in HTML with values: `<b title=${title}>${text}</b>`.
 *
 * - Values are never parsed as HTML.
 * - Content can be texts, numbers, descriptions, existing elements, and lists of these.
 * - Nothing is shown for null, undefined, false and "". So `${isNew && badge}` shows the badge only if `isNew` is true.
 * - An attribute is left out if its value is null, undefined or false. A list of classes can contain these, too.
 * - Every element needs an end tag or "/>".
 * - A line break with its indentation counts as one space between two words. Next to a tag or a value, it is ignored.
 * - A function, as in `click=${…}`, handles an event. Clicks do nothing while the element is `aria-disabled`.
 * - In a list whose items come and go, give each element a `key`. It then stays the same element when it moves.
 * - The `value` of an input field is what users see in it.
 * @param {TemplateStringsArray} strings
 * @param {...Value} values
 * @returns {Content[]}
 */
export function markup(strings, ...values) {
  return contentOf(strings, values);
}

/**
 * Create the element that a template describes.
 * @param {TemplateStringsArray} strings
 * @param {...Value} values
 * @returns {any} the element; declare its type where you store it
 */
export function create(strings, ...values) {
  const parent = BEGINS_WITH_SVG_SHAPE.test(strings[0]) ? makeSvg("g") : make("div");
  updateChildren(parent, markup(strings, ...values));
  return parent.firstElementChild;
}

/**
 * Show a template in an element: fill(element)`<b>${text}</b>`. Only what differs from the last call is changed, so the
 * focus and selected texts stay.
 * @param {Element} element
 * @returns {(strings: TemplateStringsArray, ...values: Value[]) => void}
 */
export function fill(element) {
  return (strings, ...values) => updateChildren(element, markup(strings, ...values));
}

/**
 * Make the children of an element match the content. An old child is reused if it has the same key or, in a list
 * without keys, the same position.
 * @param {Element} parent
 * @param {Content[]} content
 */
function updateChildren(parent, content) {
  const hasKeys = keyOf(content[0]) !== undefined;
  const oldChildrenByKey = hasKeys ? keepWantedChildren(parent, content) : undefined;
  /** @type {ChildNode | undefined} */
  let lastDone;
  const nextChild = () => (lastDone ? lastDone.nextSibling : parent.firstChild);
  for (const wanted of content) {
    const childHere = nextChild();
    const child = reuseOrCreate(wanted, oldChildrenByKey ? oldChildrenByKey.get(keyOf(wanted)) : childHere, parent);
    if (!hasKeys && child !== childHere) childHere?.remove();
    // A new child is completed before it joins the page, where each change makes the browser check its style rules.
    updateNode(child, wanted);
    if (child !== childHere) parent.insertBefore(child, nextChild());
    lastDone = child;
  }
  while (nextChild()) parent.lastChild?.remove();
}

/**
 * Make a node show a text or a description. If the content is an existing element, its owner updates it.
 * @param {ChildNode} node
 * @param {Content} wanted
 */
function updateNode(node, wanted) {
  if (typeof wanted === "string") setText(node, wanted);
  else if (!(wanted instanceof Node)) updateElement(/** @type {Element} */ (node), wanted);
}

/** @param {Content | undefined} content */
function keyOf(content) {
  const isDescription = typeof content === "object" && !(content instanceof Node);
  return isDescription ? content.key : undefined;
}

/**
 * Remove the children whose keys are no longer wanted, so that the others need not move.
 * @param {Element} parent
 * @param {Content[]} wanted
 * @returns {Map<string | undefined, ChildNode>} the children by key
 */
function keepWantedChildren(parent, wanted) {
  const wantedKeys = new Set(wanted.map(keyOf));
  const children = new Map([...parent.childNodes].map((child) => [descriptions.get(child)?.key, child]));
  for (const [key, child] of children) {
    if (!wantedKeys.has(key)) child.remove();
  }
  return children;
}

/**
 * Return a node that can show the content: the old one if it is of the right kind, and otherwise a new one.
 * @param {Content} wanted
 * @param {ChildNode | null | undefined} oldChild
 * @param {Element} parent
 * @returns {ChildNode}
 */
function reuseOrCreate(wanted, oldChild, parent) {
  if (wanted instanceof Node) return wanted;
  if (typeof wanted === "string") return oldChild instanceof Text ? oldChild : new Text(wanted);
  if (oldChild && descriptions.get(oldChild)?.tag === wanted.tag) return oldChild;
  if (wanted.tag === "button") return make("button", { type: "button" }); // by default, it would submit its form
  const namespace = wanted.tag === "svg" ? SVG_NAMESPACE : parent.namespaceURI;
  return document.createElementNS(namespace, wanted.tag);
}

/**
 * Make an element match its new description.
 * @param {Element} element
 * @param {Part} description
 */
function updateElement(element, description) {
  const previous = descriptions.get(element);
  if (previous === description) return;
  descriptions.set(element, description);
  if (previous) updateAttributes(element, previous.attributes, description.attributes);
  else addAttributes(element, description.attributes);
  for (const eventName in description.listeners) listen(element, eventName);
  updateChildren(element, description.content);
  // The value comes last, because a <select> needs its options first.
  updateValue(/** @type {HTMLInputElement} */ (element), description.attributes.value ?? null);
}

/**
 * @param {Element} element a new one
 * @param {Part["attributes"]} attributes
 */
function addAttributes(element, attributes) {
  for (const name in attributes) {
    if (attributes[name] !== null) element.setAttribute(name, String(attributes[name]));
  }
}

/**
 * @param {Element} element
 * @param {Part["attributes"]} previous
 * @param {Part["attributes"]} wanted
 */
function updateAttributes(element, previous, wanted) {
  for (const name in previous) {
    if (!(name in wanted)) setAttribute(element, name, null);
  }
  for (const name in wanted) {
    if (wanted[name] !== previous[name]) setAttribute(element, name, wanted[name] ?? null);
  }
}

/**
 * Set what an input field shows. Once the user has changed a field, its attribute `value` no longer does that.
 * @param {HTMLInputElement} field
 * @param {string | number | null} value null leaves the field as it is
 */
function updateValue(field, value) {
  if (value !== null && field.value !== String(value)) field.value = String(value);
}

/**
 * Pass an event to the listener in the element's latest description.
 * @param {any} element
 * @param {string} eventName
 */
function listen(element, eventName) {
  element[`on${eventName}`] ??= (/** @type {Event} */ event) => {
    if (eventName === "click" && element.getAttribute("aria-disabled") === "true") return;
    descriptions.get(element)?.listeners[eventName]?.(event);
  };
}
