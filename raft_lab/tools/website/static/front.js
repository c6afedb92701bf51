/** The first page: the first level of the game, and the cards of the lessons. */

import { fill, setText } from "../../../view/static/common/dom.js";
import { followTheme } from "../../../view/static/common/theme.js";
import { GameModel } from "./game_model.js";
import { scrollToGame, showGame } from "./game_place.js";
import { lessonPicture } from "./lesson_pictures.js";
import { onWorkChanged, ticksIn } from "./workbook/store.js";

/** The first page has room for only the first level. The others open on the game's page. */
class FirstLevel extends GameModel {
  #hasBegun = false;

  /** @param {GameRecording} recording */
  constructor(recording) {
    super(recording, "0", { repeats_tips: true }); // people show this page to their friends
  }

  /**
   * @override
   * @param {NumberedRequest} request
   */
  send(request) {
    if (!this.#hasBegun) scrollToGame();
    this.#hasBegun = true;
    if (request.do === "open") location.assign(`${document.body.dataset.game}#${request.level}`);
    else super.send(request);
  }
}

const CARDS = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-lesson]")]);

function drawPictures() {
  for (const card of CARDS) {
    const picture = /** @type {HTMLElement} */ (card.querySelector(".picture"));
    fill(picture)`${lessonPicture(card.dataset.lesson ?? "")}`;
    followTheme(picture);
  }
}

function showProgress() {
  for (const card of CARDS) {
    const [all, needed] = [card.dataset.ticks, card.dataset.needed].map((keys) => keys?.match(/\w+/g) ?? []);
    const done = ticksIn(card.dataset.lesson ?? "");
    const total = new Set([...all, ...done]).size;
    const words = needed.every((key) => done.has(key)) ? "✓ done" : `${done.size} of ${total} done`;
    setText(/** @type {Element} */ (card.querySelector(".progress")), done.size > 0 ? words : "");
  }
}

showGame((recording) => new FirstLevel(recording));
drawPictures();
showProgress();
onWorkChanged(showProgress);
