/** Copy a piece of SVG from the page so that it looks the same in a file of its own. */

/** The properties that our style sheets set on SVG elements. */
const STYLE_PROPERTIES = `fill fill-opacity stroke stroke-width stroke-opacity stroke-dasharray stroke-linecap
  stroke-linejoin opacity font-size font-weight font-style text-anchor paint-order`.split(/\s+/);
const ATTRIBUTE_FOR_PAGE_ONLY = /^(class|tabindex|role|aria-.*|data-.*)$/;
/** How browsers write mixed colours. The groups are red, green, blue and perhaps opacity, each from 0 to 1. */
const SRGB_COLOUR = /color\(srgb ([\d.e-]+) ([\d.e-]+) ([\d.e-]+)(?: \/ ([\d.e-]+))?\)/g;

/**
 * Copy an element with its children, and write their computed styles into them. Tooltips are left out.
 * @param {SVGElement} element
 * @returns {SVGElement | undefined} undefined if it is invisible
 */
export function standaloneCopy(element) {
  const style = getComputedStyle(element);
  if (style.display === "none" || style.visibility === "hidden") return undefined;
  const copy = /** @type {SVGElement} */ (element.cloneNode(false));
  for (const name of copy.getAttributeNames()) {
    if (ATTRIBUTE_FOR_PAGE_ONLY.test(name) || STYLE_PROPERTIES.includes(name)) copy.removeAttribute(name);
  }
  for (const name of STYLE_PROPERTIES) {
    const value = style.getPropertyValue(name);
    if (value) copy.style.setProperty(name, withPlainColours(value));
  }
  for (const child of element.childNodes) {
    if (child instanceof SVGTitleElement) continue;
    const childCopy = child instanceof SVGElement ? standaloneCopy(child) : child.cloneNode();
    if (childCopy) copy.append(childCopy);
  }
  return copy;
}

/**
 * Write the colours in a style as rgb(…), which every program reads.
 * @param {string} value
 */
function withPlainColours(value) {
  return value.replaceAll(SRGB_COLOUR, (_match, red, green, blue, opacity) => {
    const channels = [red, green, blue].map((channel) => Math.round(Number(channel) * 255)).join(",");
    return opacity === undefined ? `rgb(${channels})` : `rgba(${channels},${opacity})`;
  });
}
