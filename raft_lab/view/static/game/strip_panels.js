/** The panels of a strip, for a rule's card and for a shift. Python draws them; see `course/pictures/strips/`. */

import { placedPart } from "../art/pen.js";
import { facePart } from "../art/people.js";
import { fill, markup } from "../common/dom.js";

/** @typedef {{description: string, headline: string, reason: string}} Panel */
/** @typedef {{panels: Panel[], headline: string, reason: string, breaks_a_promise: boolean}} Strip */

const FACE_SCALE = 0.5;

/** @type {WeakMap<Panel, Element>} */
const drawings = new WeakMap();

/**
 * Describe the panels with their captions.
 * @param {Panel[]} panels
 * @param {string[]} svgs the drawing of each
 * @param {{parting: number, panel_width: number}} layout `parting` is the position of the panel with the blue frame
 */
export function panelsPart(panels, svgs, { parting, panel_width }) {
  const items = panels.map((panel, position) => {
    const isParting = position === parting;
    return markup`
      <li data-parting=${isParting}>
        <p class="strip-headline"><span title=${isParting && "The two runs first differ here."}>${position + 1}</span>
          ${panel.headline}</p>
        <p class="strip-reason">${panel.reason}</p>
        <div class="strip-drawing" role="img" aria-label=${panel.description}>${drawingOf(panel, svgs[position])}</div>
      </li>`;
  });
  return markup`<ol class="strip-panels" style="--strip-panel: ${panel_width}px">${items}</ol>`;
}

/**
 * Return Python's drawing of a panel, with the customers' own faces in place of its plain ones.
 * @param {Panel} panel
 * @param {string} svg
 */
function drawingOf(panel, svg) {
  const known = drawings.get(panel);
  if (known) return known;
  const drawing = new DOMParser().parseFromString(svg, "image/svg+xml").documentElement;
  drawing.classList.add("rl-art");
  drawing.setAttribute("aria-hidden", "true"); // the panel has a description
  document.adoptNode(drawing);
  for (const head of drawing.querySelectorAll("[data-customer]")) {
    const mood = /** @type {import("../art/people.js").Mood} */ (head.getAttribute("data-mood"));
    const face = facePart(head.getAttribute("data-customer") ?? "", mood);
    head.replaceChildren();
    fill(head)`${placedPart({ x: 0, y: 3, scale: FACE_SCALE }, face)}`;
  }
  drawings.set(panel, drawing);
  return drawing;
}
