/** Keep the page's address and its run the same: a new address opens its run, and each step changes the address. */

/** Safari throws an error if a page changes its address more than 100 times in 30 seconds. */
const REST_MS = 350;
const SKIP_LINK = "main";

/** @param {import("./run_place.js").RunPlace} place */
export function tieToAddress(place) {
  /** What followed the "#" when the run was opened. */
  let first = "";
  /** What follows it now, as far as this script knows. */
  let present = "";
  let isResting = false;

  const open = () => {
    first = present = location.hash === `#${SKIP_LINK}` ? "" : location.hash.slice(1);
    place.open(first);
  };

  /** @param {string} text */
  const write = (text) => {
    present = text;
    history.replaceState(null, "", text ? `#${text}` : location.pathname + location.search);
  };

  const update = () => {
    const { text } = place.link;
    const isAboutToChange = location.hash.slice(1) !== present; // "hashchange" comes a moment later
    if (place.state !== "open" || !text || isAboutToChange) return false;
    const wanted = text === place.firstLink ? first : text; // the name of a starting point is shorter than its link
    if (wanted === present) return false;
    write(wanted);
    return true;
  };

  const updateUnlessResting = () => {
    if (isResting || !update()) return;
    isResting = true;
    setTimeout(() => {
      isResting = false;
      updateUnlessResting();
    }, REST_MS);
  };

  place.addEventListener("change", updateUnlessResting);
  // The browser's Back button must lead to the last step, so write that before a link leaves it.
  addEventListener("click", ({ target }) => target instanceof Element && target.closest("a") && update(), true);
  addEventListener("hashchange", () => location.hash === `#${SKIP_LINK}` ? write(present) : open());
  open();
}
