/** The page of all rules: each rule's card takes the place of its paragraph. See manual/rule_cards.py. */

import { recordedModel } from "../../../../view/static/frame/recorded_model.js";
import { drawWidget, filesOf, WIDGET } from "../drawing.js";
import { openInTurn } from "../in_turn.js";
import { fetchRecorded } from "../outputs.js";

/**
 * Draw a card. If its files do not arrive, the paragraph stays.
 * @param {HTMLElement} place
 */
async function drawCard(place) {
  const [output] = await fetchRecorded(place.dataset.recorded ?? "");
  const card = output.data?.[WIDGET];
  const files = filesOf(card);
  if (files) await drawWidget(files, recordedModel(card.state), place);
}

// The far cards are drawn, too, because the Tab key and a presenter's remote would skip them otherwise.
const places = /** @type {NodeListOf<HTMLElement>} */ (document.querySelectorAll(".rule-card"));
openInTurn([...places].map((element) => ({ element, open: () => drawCard(element).catch(console.error) })));
