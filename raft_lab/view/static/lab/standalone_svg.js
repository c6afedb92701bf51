/** Copy a piece of SVG from the page so that it looks the same in a file of its own, also on another computer. */

import { setAttribute } from "../common/dom.js";

/** The properties that our style sheets set on SVG elements, and that children inherit. */
const INHERITED_PROPERTIES = `fill fill-opacity stroke stroke-width stroke-opacity stroke-dasharray stroke-linecap
  stroke-linejoin font-family font-size font-weight font-style text-anchor paint-order`.split(/\s+/);
const ATTRIBUTE_FOR_PAGE_ONLY = /^(class|style|tabindex|role|aria-.*|data-.*)$/;
/** How browsers write mixed colours. The groups are red, green, blue and perhaps opacity, each from 0 to 1. */
const SRGB_COLOUR = /color\(srgb ([\d.e-]+) ([\d.e-]+) ([\d.e-]+)(?: \/ ([\d.e-]+))?\)/g;
const TRANSPARENT = "rgba(0, 0, 0, 0)";

/**
 * Copy an element with its children, and write their computed styles into attributes. Tooltips are left out.
 * @param {SVGElement} element must be on the page
 * @param {CSSStyleDeclaration} [inherited] the style that the copy will inherit, and so need not repeat
 * @returns {SVGElement | undefined} undefined if it is invisible
 */
export function standaloneCopy(element, inherited) {
  const style = getComputedStyle(element);
  if (style.display === "none" || style.visibility === "hidden" || style.opacity === "0") return undefined;
  const copy = /** @type {SVGElement} */ (element.cloneNode(false));
  for (const name of copy.getAttributeNames()) {
    if (ATTRIBUTE_FOR_PAGE_ONLY.test(name)) copy.removeAttribute(name);
  }
  for (const name of INHERITED_PROPERTIES) {
    const value = style.getPropertyValue(name);
    setAttribute(copy, name, value === inherited?.getPropertyValue(name) ? null : withPlainColours(value));
  }
  setAttribute(copy, "opacity", style.opacity === "1" ? null : style.opacity);
  if (element instanceof SVGTextElement) keepWidth(element, copy);
  for (const child of element.childNodes) {
    if (child instanceof SVGTitleElement) continue;
    const childCopy = child instanceof SVGElement ? standaloneCopy(child, style) : child.cloneNode();
    if (childCopy) copy.append(childCopy);
  }
  return copy;
}

/**
 * Make the copy of a text as wide as the text is here, so that it still fits on a computer with other fonts.
 * @param {SVGTextElement} text
 * @param {SVGElement} copy
 */
function keepWidth(text, copy) {
  const width = text.getComputedTextLength();
  if (!width || text.hasAttribute("textLength")) return;
  setAttribute(copy, "textLength", width.toFixed(1));
  setAttribute(copy, "lengthAdjust", "spacingAndGlyphs");
}

/**
 * Write the colours in a style as rgb(…), which every program reads.
 * @param {string} value
 */
function withPlainColours(value) {
  if (value === TRANSPARENT) return "none";
  return value.replaceAll(SRGB_COLOUR, (_match, red, green, blue, opacity) => {
    const channels = [red, green, blue].map((channel) => Math.round(Number(channel) * 255)).join(",");
    return opacity === undefined ? `rgb(${channels})` : `rgba(${channels},${opacity})`;
  });
}
