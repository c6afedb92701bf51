/** The game's page. Its address names a level, and perhaps a friend's win; see raft_lab/game/links.py. */

import { GameModel } from "./game_model.js";
import { scrollToGame, showGame } from "./game_place.js";

/** Python refuses far shorter links, so it needs no more than this to say why. */
const MAX_CHARS_READ = 1000;

const link = location.hash.slice(1, MAX_CHARS_READ);
const checking = /** @type {HTMLElement} */ (document.querySelector(".checking"));

/**
 * Keep the present level in the address, so that a reload returns to it.
 * @param {GameState} state
 */
function updateAddress({ level, may_open_map, moves_to_beat }) {
  if (may_open_map || !checking.hidden) return;
  history.replaceState(null, "", `#${moves_to_beat === null ? level.number : link}`);
}

addEventListener("hashchange", () => location.hash !== "#main" && location.reload()); // "#main" is the skip link

const model = await showGame((recording) => new GameModel(recording, link === "main" ? "" : link, { opens_map: true }));
if (model) {
  const isUnderstood = model.link === (model.shown.may_open_map ? "" : String(model.shown.level.number));
  checking.hidden = isUnderstood;
  model.on("change:shown", () => updateAddress(model.shown));
  if (!model.shown.may_open_map && scrollY === 0) scrollToGame();
  if (isUnderstood) model.wake();
  else model.checkLink().then(() => checking.hidden = true);
}
