/** Ravi, who sends the patches of lesson 08. */

import { personPart } from "../../../../../view/static/art/people.js";
import { markup } from "../../../../../view/static/common/dom.js";

/**
 * Describe Ravi, who says something.
 * @param {string} words
 */
export function raviPart(words) {
  return markup`
    <div class="rf-ravi">
      <p>${words}</p>
      <svg class="rl-art" viewBox="-65 -152 130 160" width="130" aria-hidden="true">
        ${personPart("Ravi", "happy", -1)}
      </svg>
      <b>Ravi</b>
    </div>`;
}
