/** The page that other sites show in a frame: one run, and a link that opens it in the playground. */

import { setText } from "../../../../view/static/common/dom.js";
import { addressOf } from "../../../../view/static/lab/link.js";
import { PREPARED, RunPlace } from "./run_place.js";

const place = new RunPlace(/** @type {HTMLElement} */ (document.querySelector(".run-place")));
const wayBack = /** @type {HTMLAnchorElement} */ (document.getElementById("in-playground"));
const caveat = /** @type {HTMLElement} */ (document.getElementById("caveat"));
const open = () => place.open(location.hash.slice(1));

place.addEventListener("change", () => {
  const { link, firstLink, opened } = place;
  wayBack.href = addressOf(link.text && link.text !== firstLink ? link.text : opened);
  setText(caveat, place.isPrepared ? PREPARED : "");
});
addEventListener("hashchange", open);
open();
