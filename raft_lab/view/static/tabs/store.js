/**
 * The tab "Store": the keys of the cluster's key-value store with their revisions, its leases, the latest request, and
 * watches.
 */

import { create, fill, markup } from "../common/dom.js";
import { US_PER_SECOND } from "../common/numbers.js";
import { counted } from "../common/words.js";

const COLUMNS = ["key", "value", "create", "mod", "version", "lease"];

/** @implements {View} */
export class StoreView {
  /** @type {HTMLElement} */
  element = create`
    <div class="rl-fields-scroll rl-store" tabindex="0" role="region" aria-label="The key-value store" />`;

  /**
   * Is this a cluster with a key-value store?
   * @param {Frame} frame
   */
  fits(frame) {
    return frame.store !== undefined;
  }

  /**
   * @param {Frame} frame
   * @param {Frame | undefined} before
   */
  update(frame, before) {
    const { store } = frame;
    if (!store) return;
    const names = Object.keys(store.keys).sort();
    const rows = names.map((name) => keyRow(name, store.keys[name], before?.store?.keys[name]));
    fill(this.element)`
      <p class="rl-store-members">${revisionsText(store, frame.servers)}</p>
      <p class="rl-store-last">${lastRequestText(store)}</p>
      ${listSection("Watches", watchItems(store))}
      <table class="rl-fields rl-store-keys">
        <caption class="rl-sr">Keys with their revisions</caption>
        <thead><tr>${COLUMNS.map((name) => markup`<th scope="col">${name}</th>`)}</tr></thead>
        <tbody>${rows}</tbody>
      </table>
      <p class="rl-quiet">${textBelowKeys(store)}</p>
      ${listSection("Leases", leaseItems(store, frame.time_us))}
      ${listSection("Reads in progress", readItems(frame))}`;
  }
}

/**
 * Say whose store is shown, and how far the others are.
 * @param {Store} store
 * @param {Frame["servers"]} servers
 */
function revisionsText(store, servers) {
  const members = Object.entries(store.revisions).map(([id, revision]) => {
    return servers[id]?.crashed ? `${id} down` : `${id} ${revision}`;
  });
  const facts = [`Revision ${store.revision} on ${store.member}`, members.join(", ")];
  if (store.compacted > 0) facts.push(`compacted at ${store.compacted}`);
  return facts.join(" · ");
}

/** @param {Store} store */
function lastRequestText({ last }) {
  if (!last.text) return "";
  return last.outcome ? `Last applied: ${last.text} → ${last.outcome}` : `Last applied: ${last.text}`;
}

/** @param {Store} store */
function textBelowKeys({ hidden, keys }) {
  if (hidden) return `and ${hidden} more keys`;
  return Object.keys(keys).length ? "" : "No keys yet.";
}

/**
 * @param {string} name
 * @param {StoredKey} key
 * @param {StoredKey | undefined} before the same key before this step
 */
function keyRow(name, key, before) {
  const oldTexts = before ? columnTexts(before) : [];
  const cells = columnTexts(key).map((text, column) =>
    markup`<td data-changed=${oldTexts[column] !== text}><span class="rl-field-text">${text}</span></td>`
  );
  return markup`<tr><th scope="row">${name}</th>${cells}</tr>`;
}

/** @param {StoredKey} key */
function columnTexts({ value, create_revision, mod_revision, version, lease }) {
  return [value, create_revision, mod_revision, version, lease || "–"].map(String);
}

/**
 * Describe a list with its title, or nothing if it is empty.
 * @param {string} title
 * @param {Content[][]} items
 */
function listSection(title, items) {
  if (!items.length) return null;
  return markup`<section><h4>${title}</h4><ul class="rl-store-list">${items}</ul></section>`;
}

/**
 * @param {Store} store
 * @param {number} nowUs
 */
function leaseItems(store, nowUs) {
  return Object.entries(store.leases).map(([id, { ttl, deadline_us, keys }]) => {
    const secondsLeft = Math.max(0, deadline_us - nowUs) / US_PER_SECOND;
    const time = secondsLeft ? `${secondsLeft.toFixed(1)} of ${ttl} s left` : "expired, but not removed yet";
    const words = keys ? `${id}: ${time}, holds ${keys}` : `${id}: ${time}`;
    return markup`
      <li><span>${words}</span><i class="rl-store-left" aria-hidden="true" style="--left:${secondsLeft / ttl}" /></li>`;
  });
}

/** @param {Store} store */
function watchItems(store) {
  return Object.entries(store.watches).map(([id, { what, member, revision, events }]) => {
    const state = member ? `at ${member}, notified up to revision ${revision}` : "no member serves it";
    return markup`<li><span>${id}: ${what} · ${state}</span><small>${events.join("\n")}</small></li>`;
  });
}

/**
 * Describe what each read waits for: a majority must answer the round of heartbeats that began after the read.
 * @param {Frame} frame
 */
function readItems(frame) {
  const items = [];
  const needed = frame.relative?.commit;
  let enough = needed ? counted(needed, "server has", "servers have") : "a majority has";
  if (frame.has_own_quorums) enough = "a quorum has";
  for (const [id, { reads, progress }] of Object.entries(frame.servers)) {
    const answers = Object.entries(progress).map(([peer, { acked_round = 0 }]) => `${peer} ${acked_round}`).join(", ");
    for (const [read, round] of Object.entries(reads ?? {})) {
      const words = `${read} at ${id}: waits until ${enough} answered round ${round}; answered so far: ${answers}`;
      items.push(markup`<li><span>${words}</span></li>`);
    }
  }
  return items;
}
