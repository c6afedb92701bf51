/** The reader's way through the picture. */

/** @import { Past, Place } from "./types.d.ts" */

/** @type {Record<Place["stage"], string>} */
export const INSTRUCTIONS = {
  now: "Each change gets a revision. *Drag the frame into the past.*",
  past: "Each bar is one version of a key. *Drag the frame to another revision.*",
  numbers: "A read also returns three numbers for each key. *Drag the frame: which of them change?*",
  watch: "Suppose that a watching page has fallen behind. *Drag the cut: how much may etcd forget?*",
  cancelled: "Your cut has overtaken the watch. *Help the page to catch up.*",
  recovered: "The page is up to date. The cut was only a trial, and has not changed your store.",
};

/**
 * Return the stages that this store is large enough for, each with the label of the button that leads there.
 * @param {Past} past
 */
export function movesOf({ first, latest, lanes, watch }) {
  const earlier = Math.max(first, latest - 1);
  /** @type {(Place & {label: string})[]} */
  const moves = [{ stage: "now", revision: latest, label: "Start again" }];
  if (earlier < latest) moves.push({ stage: "past", revision: earlier, label: `Read at ${earlier}` });
  if (lanes.length) moves.push({ stage: "numbers", revision: earlier, label: "Show the numbers" });
  if (watch) {
    const cut = watch.start + 1;
    moves.push(
      { stage: "watch", revision: first, label: "Add a watch" },
      { stage: "cancelled", revision: cut, label: `Compact at ${cut}` },
      { stage: "recovered", revision: cut, label: "Read the keys again" },
    );
  }
  return moves;
}

/** @param {Place} place */
export function hasCut({ stage }) {
  return stage === "watch" || stage === "cancelled" || stage === "recovered";
}

/**
 * Return the nearest place that is true for the store, after a drag or a change of the store.
 * @param {Past} past
 * @param {Place} place
 * @returns {Place}
 */
export function settled({ first, latest, lanes, watch }, place) {
  const revision = Math.max(first, Math.min(place.revision, latest));
  if (watch && hasCut(place)) {
    if (revision <= watch.start) return { stage: "watch", revision };
    return { stage: place.stage === "recovered" ? "recovered" : "cancelled", revision };
  }
  if (place.stage === "numbers" && lanes.length) return { stage: "numbers", revision };
  if (place.stage === "past" && first < latest) return { stage: "past", revision };
  return { stage: "now", revision: latest };
}
