/** Two searches of an earlier lesson 09, on one scale. Beside each is Ben, whom it has harmed or not. */

import { personPart } from "../../../../view/static/art/people.js";
import { fill, markup } from "../../../../view/static/common/dom.js";
import { initialize } from "../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../view/static/frame/frame.js";
import { chartPart, keyOf, pileParts, scaleFor } from "../../../../view/static/pictures/searches/piles.js";

/**
 * @typedef {object} Attack
 * @property {string} claim
 * @property {number[]} levels how many states it first reached after 0, 1, 2 and more steps
 * @property {boolean} is_refuted whether the last state refutes the claim
 * @property {string} headline
 * @property {string} reason
 */

const PILE = { width: 30, height: 120 };

/**
 * @param {Attack} attack
 * @param {import("../../../../view/static/pictures/searches/piles.js").Scale} scale
 */
function attackPart({ claim, levels, is_refuted: isRefuted, headline, reason }, scale) {
  return markup`
    <div class="rf-attack" data-refuted=${isRefuted}>
      <svg class="rl-art" viewBox="-50 -160 100 166" aria-hidden="true">
        ${personPart("Ben", isRefuted ? "shocked" : "calm", 1)}
      </svg>
      <div>
        <p class="rf-claim">“${claim}”</p>
        <p><strong>${headline}</strong> ${reason}</p>
      </div>
      ${chartPart(pileParts(levels, scale, isRefuted ? "found" : "finished"))}
    </div>`;
}

/** @param {{model: Pick<Model, "get">, el: HTMLElement}} context */
function render({ model, el }) {
  /** @type {Attack[]} */
  const attacks = model.get("data").searches;
  const frame = new WidgetFrame(el, { label: "What the searches found" });
  const scale = scaleFor(attacks.flatMap(({ levels }) => levels), PILE);
  fill(frame.picture)`${attacks.map((attack) => attackPart(attack, scale))}`;
  frame.caption.show({
    headline: "The search refutes the claim, but not its correction.",
    reason: keyOf(scale, "state"),
  });
  return () => frame.close();
}

export default { initialize, render };
