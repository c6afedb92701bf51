/** Put the parts of a lab in their places, and show only those that were chosen. lab.css has their sizes. */

import { make, setData, setVisible } from "../common/dom.js";
import { TAB_NAMES } from "../tabs/tabs.js";
import { followOverflow } from "./overflow.js";

/** @typedef {import("./lab.js").Lab} Lab */

export class Layout {
  goal = make("section", { class: "rl-ask rl-goal", "aria-label": "Task" });
  #desk = make("div", { class: "rl-desk" });
  #side = make("div", { class: "rl-desk-side" });
  /** Holds the controls while they are below the task. */
  #taskControls = make("div", { class: "rl-task-controls", hidden: "" });
  #foot = make("footer", { class: "rl-foot" });

  /** @param {Lab} lab */
  constructor(lab) {
    const { stage, prediction, transport, sentence, tabs, controls, events, invariants, drawers } = lab;
    this.lab = lab;
    const { root, head, picture, aside, buttons, below } = lab.widgetFrame;
    picture.append(tabs.largeLogs, stage.element);
    this.#side.append(sentence.footnote, controls.element);
    this.#desk.append(this.#side, controls.formElement, tabs.element);
    this.#foot.append(invariants.element, ...drawers.map(({ element }) => element));
    aside.append(this.goal, prediction.element, this.#taskControls);
    this.close = followOverflow(aside);
    head.append(lab.tour.element);
    buttons.append(transport.element);
    below.append(transport.toolbar.element, sentence.element, this.#desk, events.element, this.#foot);
    root.append(make("p", { class: "rl-quiet rl-waiting" }, "Waiting for the cluster…"), lab.menu.element);
  }

  /** Show the chosen parts, and leave out the others. */
  arrange() {
    const { root, parts, stage, tabs, events } = this.lab;
    setData(root, { open: parts.showsAll, "large-logs": parts.hasLargeLogs });
    setVisible(this.#desk, parts.has(...TAB_NAMES, "commands", "network", "members"));
    setVisible(events.element, parts.has("events"));
    setVisible(this.#foot, parts.has("invariants"));
    tabs.setLarge(parts.hasLargeLogs);
    stage.showOnlyClients(parts.hasLargeLogs);
    stage.setNetworkClickable(parts.has("network"));
    this.#placeControls();
  }

  /** Put the controls below a task that changes the members. Many servers would push them out of the window. */
  #placeControls() {
    const { parts, controls } = this.lab;
    const belongToTask = !this.goal.hidden && parts.has("members") && !parts.showsAll && !parts.hasLargeLogs;
    if (belongToTask === this.#taskControls.contains(controls.element)) return;
    setVisible(this.#taskControls, belongToTask);
    if (belongToTask) {
      this.#taskControls.append(controls.element, controls.formElement);
    } else {
      this.#side.append(controls.element);
      this.#side.after(controls.formElement);
    }
  }

  /**
   * Give large logs the whole width if there are no clients to draw beside them.
   * @param {Frame} frame
   */
  update({ shop, clients = {} }) {
    const hasClients = shop !== undefined || Object.keys(clients).length > 0;
    setVisible(this.lab.stage.element, hasClients || !this.lab.parts.hasLargeLogs);
    this.#placeControls();
  }
}
