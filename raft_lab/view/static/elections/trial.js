/**
 * A form for the user's own lease settings. The kernel pauses a leader that uses them, and the picture shows the run.
 */

import { create, markup } from "../common/dom.js";

const SETTINGS = [
  { name: "lease_duration", label: "lease duration", unit: "s", usual: 15 },
  { name: "renew_deadline", label: "renew deadline", unit: "s", usual: 10 },
  { name: "retry_period", label: "retry period", unit: "s", usual: 2 },
  { name: "clock", label: "speed of the leader's clock", unit: "×", usual: 1 },
  { name: "pause", label: "pause of the leader", unit: "s", usual: 30 },
];

/**
 * @param {SendRequest} send
 * @returns {HTMLFormElement}
 */
export function createTrialForm(send) {
  const fields = SETTINGS.map(({ name, label, unit, usual }) =>
    markup`
      <label>
        <span>${label}</span>
        <input type="number" min="0" max="3600" step="any" required="" name=${name} value=${usual} class="rl-input" />
        <span>${unit}</span>
      </label>`
  );
  /** @param {any} event */
  const submit = (event) => {
    event.preventDefault();
    const settings = [...new FormData(event.target)].map(([name, value]) => [name, Number(value)]);
    send({ do: "try", ...Object.fromEntries(settings) });
  };
  return create`
    <form class="re-trial" submit=${submit}>${fields}<button type="submit" class="rl-button">Try</button></form>`;
}
