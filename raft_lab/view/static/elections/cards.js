/** The pods, the API server and the servers of etcd as cards, for elections and for the demo. Hats show the roles. */

import { candidateHatPart, leaderHatPart, plainHatPart } from "../art/hats.js";
import { markup } from "../common/dom.js";
import { hueOf } from "../common/theme.js";

/** The room for a hat, in pixels. */
const HAT = { width: 104, height: 23 };

/**
 * @typedef {object} PodLook
 * @property {string} name
 * @property {string} state "new", "down", or the word on its hat: "works", "leads", "believes", "paused" or "waits"
 * @property {string} note the words beside its name
 * @property {string} hue
 * @property {number} [waitLeft] how full its stopwatch is, from 0 to 1, if it has one
 */

/**
 * Describe a pod.
 * @param {PodLook} look
 * @param {Value} content what its card has below the name
 */
export function podPart({ name, state, note, hue, waitLeft }, content) {
  return markup`
    <div class="re-pod" role="group" aria-label=${name} data-state=${state}>
      ${hatPicture(podHat(state, waitLeft !== undefined), waitLeft)}
      <div class="re-card" data-at=${name} data-hue=${hue}>
        <div class="re-card-head"><strong>${name}</strong><span class="re-note">${note}</span></div>
        ${content}
      </div>
    </div>`;
}

/**
 * @param {string} state
 * @param {boolean} hasStopwatch
 */
function podHat(state, hasStopwatch) {
  switch (state) {
    case "works":
    case "leads":
      return leaderHatPart(state, HAT.width, false);
    case "believes":
      return candidateHatPart(state, HAT.width, true);
    case "paused":
      return plainHatPart(state, HAT.width, "pause");
    case "waits":
      return plainHatPart(state, HAT.width, hasStopwatch ? "stopwatch" : "");
    default:
      return [];
  }
}

/** @typedef {{name: string, value: string | number, meaning?: string}} RecordField */

/**
 * Describe the election record.
 * @param {{title: string, fields: RecordField[], hue: string, isHeld: boolean}} record
 * @param {Value} [footer]
 */
export function recordPart({ title, fields, hue, isHeld }, footer) {
  const rows = fields.map(({ name, value, meaning }) =>
    markup`
      <tr title=${meaning} data-field=${name}>
        <th scope="row">${name}</th>
        <td><span class="re-field-text">${value}</span></td>
      </tr>`
  );
  return markup`
    <section class="re-card re-record" data-hue=${hue} aria-label="The record in etcd">
      <div class="re-card-head"><strong>${title}</strong></div>
      <div class="re-lease" data-named=${isHeld}>
        <table class="re-facts" aria-label="The record" hidden=${!fields.length}><tbody>${rows}</tbody></table>
        <p class="rl-quiet" hidden=${fields.length > 0}>There is no record yet.</p>
        ${footer}
      </div>
    </section>`;
}

/**
 * Describe the API server, which stores nothing, and behind it etcd's floor with the record.
 * @param {Value} record
 * @param {Value} servers without them, the floor has only etcd's name
 */
export function storagePart(record, servers) {
  return markup`
    <div class="re-api" data-at="api" data-hue="none">API server</div>
    <div class="re-store" data-at="etcd">${servers || etcdNamePart(true)}${record}</div>`;
}

/** @param {boolean} hasLeader */
function etcdNamePart(hasLeader) {
  return markup`<p class="re-etcd-name"><strong>etcd</strong> on Raft${!hasLeader && ": no leader"}</p>`;
}

/**
 * Describe the servers of etcd: their leader next to the API server, and its followers behind it.
 * @param {EtcdServer[]} servers
 * @param {Value} buttons
 */
export function etcdPart(servers, buttons) {
  const hasLeader = servers.some(({ what }) => what === "leads");
  return markup`
    <section class="re-etcd" aria-label="The servers of etcd" style="--followers:${Math.max(1, servers.length - 1)}">
      ${etcdNamePart(hasLeader)}
      <div class="re-servers" data-led=${hasLeader}>${servers.map(serverCard)}</div>
      <div class="re-acts">${buttons}</div>
    </section>`;
}

/** @param {EtcdServer} server */
function serverCard({ id, what, term }) {
  const termWords = term > 0 && `term ${term}`;
  return markup`
    <div class="re-server" role="group" aria-label=${id} data-state=${what}>
      ${hatPicture(serverHat(what))}
      <div class="re-card" data-at=${id} data-hue=${hueOf(term)}>
        <div class="re-card-head"><strong>${id}</strong></div>
        <div class="re-server-term">${what === "crashed" ? "✕ crashed" : termWords}</div>
      </div>
    </div>`;
}

/** @param {string} what */
function serverHat(what) {
  if (what === "crashed") return [];
  if (what === "leads" || what === "stale") return leaderHatPart("leader", HAT.width, false);
  if (what === "candidate") return candidateHatPart(what, HAT.width, false);
  return plainHatPart("follower", HAT.width, "");
}

/**
 * Describe a hat as a picture that stands on a card.
 * @param {Content[]} hat
 * @param {number} [timeLeft] how full its stopwatch is, from 0 to 1
 */
function hatPicture(hat, timeLeft = 0) {
  const { width, height } = HAT;
  return markup`
    <svg class="rl-art re-hat" width=${width} height=${height} viewBox="${-width / 2} ${1 - height} ${width} ${height}"
      style="--percent-spent:${Math.round(100 - 100 * timeLeft)}px">${hat}</svg>`;
}
