/** Put the game into its place on a page; see tools/website/templates/game_place.html. */

import { make } from "../../../view/static/common/dom.js";
import { prefersReducedMotion } from "../../../view/static/common/theme.js";
import { drawWidget } from "./drawing.js";
import { SITE } from "./facts.js";

const PLACE = /** @type {HTMLElement} */ (document.querySelector(".game-place"));

/**
 * Load the recording, and draw the game. If its files do not arrive, say so in its place.
 * @template {import("./game_model.js").GameModel} Kind
 * @param {(recording: GameRecording) => Kind} modelFor
 * @returns {Promise<Kind | undefined>}
 */
export async function showGame(modelFor) {
  try {
    const response = await fetch(PLACE.dataset.recording ?? "");
    const model = modelFor(await response.json());
    const element = make("div");
    PLACE.append(model.status.element, element);
    await drawWidget(SITE.widgets[PLACE.dataset.kind ?? ""], model, element);
    return model;
  } catch (error) {
    console.error(error);
    PLACE.replaceChildren(make("p", { role: "alert" }, "The game could not be loaded. Please reload the page."));
    return undefined;
  }
}

/** Show the whole game. It fits the window, but on a small screen, the page's top must make way for it. */
export function scrollToGame() {
  PLACE.scrollIntoView({ block: "nearest", behavior: prefersReducedMotion() ? "instant" : "smooth" });
}
