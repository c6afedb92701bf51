/** A puzzle: spread servers over three cities, so that a majority survives a power failure in any one of them. */

import { customerPicture } from "../../../../../view/static/art/hall.js";
import { smallServerPicture } from "../../../../../view/static/art/small_server.js";
import { fill, markup } from "../../../../../view/static/common/dom.js";
import { clamp } from "../../../../../view/static/common/numbers.js";
import { initialize } from "../../../../../view/static/common/saved_widget.js";
import { WidgetFrame } from "../../../../../view/static/frame/frame.js";
import { showStrip } from "../../../../../view/static/frame/strip.js";
import { rendererOf, WIDE } from "../../../../pictures/static/picture.js";

/** @typedef {{name: string, racks: boolean[]}} City each rack has a server, or is empty */

const TASK = "*Get Ben his ticket, whichever city loses power.* Click + to add a server, or a server to remove it.";
const RACKS_IN_A_CITY = 4;
/** A solution with more servers than this is right, but the reader is asked for a cheaper one. */
const BUDGET = 5;
const RACK = { narrowest: 52, widest: 96, height: 56 };
/** What a narrow picture needs beside each rack. */
const RACK_MARGIN = 12;

/** @param {City} city */
function serversIn({ racks }) {
  return racks.filter(Boolean).length;
}

class Cities {
  /**
   * @param {HTMLElement} container
   * @param {{servers: Record<string, number>}} data how many servers each city starts with
   */
  constructor(container, { servers }) {
    /** @type {City[]} */
    this.cities = Object.entries(servers).map(([name, count]) => {
      return { name, racks: Array.from({ length: RACKS_IN_A_CITY }, (_, rack) => rack < count) };
    });
    this.frame = new WidgetFrame(container, { label: "Servers in three cities", onRoom: () => this.#paint() });
  }

  get #total() {
    return this.cities.reduce((sum, city) => sum + serversIn(city), 0);
  }

  get #majority() {
    return Math.floor(this.#total / 2) + 1;
  }

  #paint() {
    const { picture, caption } = this.frame;
    showStrip(this.frame, { tag: "Try it", words: TASK });
    fill(picture)`<div class="pic-cities">${this.cities.map((city) => this.#cityPart(city))}</div>`;
    caption.show(this.#caption());
  }

  /** @param {City} city */
  #survivesWithout(city) {
    return this.#total - serversIn(city) >= this.#majority;
  }

  /** @param {City} city */
  #cityPart(city) {
    const sells = this.#survivesWithout(city);
    const scale = this.frame.room.width >= WIDE ? 0.68 : 0.46;
    return markup`
      <div class="pic-city" role="group" aria-label=${city.name}>
        <div class="pic-racks"><b>${city.name}</b>${city.racks.map((_, rack) => this.#rackButton(city, rack))}</div>
        <div class="pic-outage" data-closed=${!sells}>
          <p class="pic-condition">If ${city.name} loses power:</p>
          ${customerPicture("Ben", sells ? "happy" : "sad", sells ? "14" : "", scale)}
          <p>
            <span>${this.#total - serversIn(city)} of ${this.#total} left.</span>
            <strong>${sells ? "The shop sells." : "The shop is closed."}</strong>
          </p>
        </div>
      </div>`;
  }

  /**
   * @param {City} city
   * @param {number} rack
   */
  #rackButton({ name, racks }, rack) {
    const toggle = () => {
      racks[rack] = !racks[rack];
      this.#paint();
    };
    const racksInARow = 2 * this.cities.length;
    const width = clamp(Math.floor(this.frame.room.width / racksInARow) - RACK_MARGIN, RACK.narrowest, RACK.widest);
    return markup`
      <button aria-label="Server ${rack + 1} in ${name}" aria-pressed="${racks[rack]}" click=${toggle}
        style="width: ${width}px; height: ${RACK.height}px">
        ${racks[rack] ? smallServerPicture({ name: "", width, height: RACK.height }, "server") : "+"}
      </button>`;
  }

  #caption() {
    const total = this.#total;
    if (total === 0) return { headline: "The shop has no servers." };
    const critical = this.cities.filter((city) => !this.#survivesWithout(city));
    if (critical.length === 0) {
      const challenge = total > BUDGET ? ` But Ada will pay for only ${BUDGET}. Can you manage with those?` : "";
      return {
        headline: "Any one city can fail, and Ben still gets his ticket.",
        reason: `Each city has fewer than half of the ${total} servers.${challenge}`,
      };
    }
    const names = critical.map(({ name }) => name).join(" and on ");
    const hasExactlyHalf = 2 * serversIn(critical[0]) === total;
    return {
      headline: `The shop depends on ${names}.`,
      reason: `A majority of ${total} is ${this.#majority}.${hasExactlyHalf ? " Half is not enough." : ""}`,
    };
  }
}

export default { initialize, render: rendererOf(Cities) };
