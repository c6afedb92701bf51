/**
 * The election record: its main fields on a card and, in a drawer, all fields and the value that etcd stores.
 */

import { markup } from "../common/dom.js";
import { counted, secondsText } from "../common/words.js";
import { recordPart } from "./cards.js";
import { podHue } from "./hues.js";

/** The main fields. In the records of 2016, the number of transitions has another name. */
const MAIN_FIELDS = ["holderIdentity", "renewTime", "leaseDurationSeconds", "leaseTransitions", "leaderTransitions"];
const BRIEF_FIELDS = ["holderIdentity", "renewTime"];

/**
 * Describe the record at a time.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 * @param {boolean} isBrief
 */
export function recordCard(history, timeUs, isBrief) {
  const names = isBrief ? BRIEF_FIELDS : MAIN_FIELDS;
  const version = history.version(timeUs);
  const fields = (version?.fields ?? [])
    .filter(([name]) => names.includes(name))
    .map(([name, value, meaning]) => ({ name, value: readableValue(name, value, history, timeUs), meaning }));
  if (version && fields.length && history.picture.sells_tickets) {
    const meaning = "etcd's revision at the last write of this record";
    fields.push({ name: "resourceVersion", value: String(version.revision), meaning });
  }
  // Each revision has another key and thus a new element, whose animation starts again.
  const flash = markup`<span class="re-flash" key=${version?.revision ?? 0} />`;
  const title = history.picture.focus ? "Lease: who may print?" : history.picture.object;
  const isHeld = Boolean(version?.holder);
  return recordPart(
    { title, fields, hue: podHue(version?.holder ?? "", history), isHeld },
    markup`<div>${flash}</div>`,
  );
}

/**
 * Describe all fields of the record at a time, and its value in etcd.
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
export function fullRecordPart(history, timeUs) {
  const { object, key } = history.picture;
  const versions = history.versionsUpTo(timeUs);
  const version = versions.at(-1);
  const oldValues = new Map(versions.at(-2)?.fields.map(([name, value]) => [name, value]));
  const rows = (version?.fields ?? []).map(([name, value, meaning]) =>
    markup`
      <tr>
        <th scope="row">${name}</th>
        <td data-changed=${oldValues.get(name) !== value}>
          <span class="re-field-text">${value}</span><small>${meaning}</small>
        </td>
      </tr>`
  );
  const facts = version
    ? `mod_revision ${version.revision} · written ${counted(versions.length, "time")} · last written by ${version.by}`
    : "There is no such key yet.";
  return markup`
    <div class="re-full">
      <section data-card="record">
        <h4>${object}${version && `, resourceVersion ${version.revision}`}</h4>
        <table class="re-fields" aria-label="The record, field by field"><tbody>${rows}</tbody></table>
      </section>
      <section>
        <h4>The same record in etcd</h4>
        <code class="re-key">${key}</code>
        <p class="rl-quiet">${facts}</p>
        <pre class="re-value" tabindex="0" aria-label="The value in etcd">${version && indented(version.stored)}</pre>
      </section>
    </div>`;
}

/**
 * Return a field's value as people would say it: a time as "2.0 s ago", and a name without quotes.
 * @param {string} name
 * @param {string} value as JSON
 * @param {ElectionHistory} history
 * @param {number} timeUs
 */
function readableValue(name, value, history, timeUs) {
  if (name === "renewTime") {
    const renewedAtUs = history.renewedAtUs(timeUs) ?? timeUs;
    return `${secondsText(timeUs - renewedAtUs)} ago`;
  }
  const unquoted = value.replaceAll('"', "");
  if (name === "leaseDurationSeconds") return `${unquoted} s`;
  return unquoted || "nobody";
}

/**
 * Format JSON with one field per line. Any other text stays as it is.
 * @param {string} text
 */
function indented(text) {
  try {
    return JSON.stringify(JSON.parse(text), null, 1);
  } catch {
    return text;
  }
}
