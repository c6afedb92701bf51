/** The playground: a run with its starting points, Raft's rules as switches, and buttons that share it. */

import { setText } from "../../../../view/static/common/dom.js";
import { tieToAddress } from "./address.js";
import { offerOwnLogs } from "./own_logs.js";
import { PREPARED, RunPlace } from "./run_place.js";
import { offerSharing } from "./sharing.js";
import { showSwitches } from "./switches.js";

const FROM_A_LINK = "This run comes from a link. You can go on from here.";
const FROM_LOGS = "This run comes from your logs. You can go on from here.";

const find = (/** @type {string} */ selector) => /** @type {HTMLElement} */ (document.querySelector(selector));
const place = new RunPlace(find(".run-place"));
const starts = [...find(".play-starts").querySelectorAll("a")];
/** The step at which the lab was opened. */
let firstStep = 0;

function showInvitation() {
  const chosen = place.showsLogs ? find("#own-logs") : starts.find((start) => start.hash === `#${place.opened}`);
  for (const start of starts) start.ariaCurrent = String(start === chosen);
  setText(find("#invitation"), invitationText(chosen));
  if (place.link.text === place.firstLink) firstStep = place.session?.cursor ?? 0;
  find("#replay").hidden = Boolean(chosen) || place.state !== "open" || firstStep === 0;
}

/** @param {HTMLElement | undefined} start the link to the starting point, if one was opened */
function invitationText(start) {
  const { state, link, firstLink } = place;
  const hasOutgrownAddress = firstLink !== "" && link.text === "";
  if (hasOutgrownAddress) return `${link.whyNot} The address has stopped following it.`;
  if (start) return start.dataset.invitation ?? "";
  if (state !== "open") return "";
  if (place.opened.startsWith("logs:")) return FROM_LOGS;
  return place.isPrepared ? PREPARED : FROM_A_LINK;
}

function showRules() {
  const { session, state } = place;
  const section = find(".play-rules");
  section.inert = state !== "open";
  if (state !== "opening" || place.showsLogs) section.hidden = !session?.hasRules;
  if (session) showSwitches(find("#rules"), session, switchRule);
}

/**
 * @param {string} rule
 * @param {boolean} on
 */
function switchRule(rule, on) {
  place.session?.request({ do: "act", verb: "switch", args: [rule, on] });
  place.outputs.status.waitFor(place.outputs.connect());
}

place.addEventListener("change", () => {
  showInvitation();
  showRules();
  if (place.state === "open") place.outputs.connect(); // visitors come here to play, so Python need not wait for a click
});
find("#replay").addEventListener("click", () => place.session?.playBetween(0, firstStep));
offerSharing(place);
offerOwnLogs(place);
tieToAddress(place);
