/** The workbench's picture. For the lab, it is a picture of the cluster, but one in which nothing moves. */

import { ClusterPicture } from "../cluster_picture/cluster_picture.js";
import { fill, followWidth, make, setData } from "../common/dom.js";
import { clamp } from "../common/numbers.js";
import { Lanes, lanesHeight } from "./lanes.js";
import { Pane } from "./pane.js";
import { leastServersHeight, SERVERS_WIDTH, serversPart } from "./servers.js";

/** As in workbench.css. In a narrower lab, the servers are above the code. */
const NARROWEST_WITH_COLUMNS = 700;
const MARGINS = { width: 6, height: 8 };
const STAGE_HEIGHT = { lowest: 200, highest: 420, stacked: 560 };

export class BenchPicture extends ClusterPicture {
  #room = { width: 996, height: 400 };
  /** @type {Set<string> | null} */
  #chosen = null;
  #bench;
  #lanes;
  #pane;

  /** @param {import("./bench.js").Bench} bench */
  constructor(bench) {
    super(() => {});
    this.close(); // the network is not drawn, so its width does not matter
    this.#bench = bench;
    this.#lanes = new Lanes(bench);
    this.#pane = new Pane(bench, (steps) => this.#lanes.ring(steps), () => this.#paint());
    this.svg.replaceChildren();
    this.svg.removeAttribute("aria-describedby");
    this.svg.setAttribute("class", "rl-art rl-wb-servers");
    this.element = make("div", { class: "rl-wb" }, this.svg, this.#pane.element, this.#lanes.element);
    this.close = followWidth(this.element, (width) => requestAnimationFrame(() => this.#resize({ width })));
  }

  /** @override */
  show() {
    this.#bench.followCursor();
    this.#paint();
  }

  /**
   * @override
   * @param {number} height
   */
  limitHeight(height) {
    this.#resize({ height });
  }

  /**
   * @override
   * @param {Set<string> | null} chosen
   */
  mark(chosen) {
    if (!chosen && !this.#chosen) return;
    this.#chosen = chosen;
    this.#paint();
  }

  /** @override */
  glide() {}

  /** @override */
  showOnlyClients() {}

  /**
   * Move the focus to the next line of code, or to the one before.
   * @param {1 | -1} direction
   */
  moveFocus(direction) {
    return this.#pane.moveFocus(direction);
  }

  /** @param {Partial<Room>} change */
  #resize(change) {
    const room = { ...this.#room, ...change };
    if (!room.width || (room.width === this.#room.width && room.height === this.#room.height)) return;
    this.#room = room;
    this.#paint();
  }

  #paint() {
    const { session, lab } = this.#bench;
    if (!session.isReady) return;
    const { width } = this.#room;
    const isStacked = width < NARROWEST_WITH_COLUMNS;
    const hadFocus = this.element.matches(":focus-within");
    const lanes = lanesHeight(session.frame);
    const aboveLanes = this.#room.height - lanes - MARGINS.height;
    const least = leastServersHeight(this.#bench, isStacked);
    const hasShortLanes = !isStacked && least > aboveLanes; // then the servers also get the room beside the lanes
    const height = isStacked
      ? STAGE_HEIGHT.stacked
      : Math.max(hasShortLanes ? least - lanes : least, clamp(aboveLanes, STAGE_HEIGHT.lowest, STAGE_HEIGHT.highest));
    const serversRoom = isStacked
      ? { width: Math.min(width - 16, 420), height: least }
      : { width: SERVERS_WIDTH, height: hasShortLanes ? height + lanes : height };
    setData(this.element, { stacked: isStacked, "short-lanes": hasShortLanes, loading: this.#bench.isLoading });
    this.element.style.setProperty("--rl-wb-height", `${height}px`);
    this.svg.setAttribute("width", String(serversRoom.width));
    this.svg.setAttribute("height", String(serversRoom.height));
    fill(this.svg)`${serversPart(this.#bench, serversRoom, this.#chosen)}`;
    this.#pane.update(
      { width: width - MARGINS.width - (isStacked ? MARGINS.width : SERVERS_WIDTH), height },
      isStacked,
    );
    this.#lanes.update(hasShortLanes ? width - SERVERS_WIDTH : width);
    if (hadFocus && !this.element.matches(":focus-within")) lab.root.focus({ preventScroll: true });
  }
}
