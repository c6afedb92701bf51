/**
 * The picture of an election in Kubernetes: a scene with the path from the pods to the servers of etcd, a band with a
 * headline and the controls, and a timeline of what happened.
 */

import { ignoreSecondClicks } from "../common/clicks.js";
import { fill, markup, setData } from "../common/dom.js";
import { isDisconnected } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { showStrip } from "../frame/strip.js";
import { Drawer } from "../lab/drawer.js";
import { storagePart } from "./cards.js";
import { ElectionSession } from "./election_session.js";
import { Parts } from "./focus.js";
import { stationHue } from "./hues.js";
import { mustSaveHeight } from "./layout.js";
import { fullRecordPart, recordCard } from "./lease.js";
import { marksLegend } from "./marks.js";
import { printerPart } from "./printer.js";
import { ElectionRemote } from "./remote.js";
import { resourcePart } from "./resource.js";
import { sharePart } from "./share.js";
import { describeStatus } from "./status.js";
import { podCard, serversCard } from "./stations.js";
import { TimeBar } from "./time_bar.js";
import { Timeline } from "./timeline.js";
import { createTrialForm } from "./trial.js";
import { Wires, wiresAt } from "./wires.js";

class ElectorsView {
  /**
   * The room of the whole frame, without its notice.
   * @type {Room}
   */
  #room = { width: 0, height: 0 };

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    const repaint = () => this.#paint();
    const session = new ElectionSession(model, { repaint, isDisconnected: () => isDisconnected(container) });
    this.session = session;
    this.timeBar = new TimeBar(session, repaint);
    this.wires = new Wires(repaint);
    this.timeline = new Timeline({
      onSeek: (timeUs) => session.lookAt(timeUs),
      onRequestClicked: (mark) => session.follow(mark),
      onResize: repaint,
    });
    this.drawers = createDrawers(session);
    /** @type {ElectionRemote} */
    this.remote = new ElectionRemote(
      session,
      this.timeBar,
      () => this.frame.strip.querySelector(".rl-main:not([data-quiet])"),
    );

    /** @type {WidgetFrame} */
    this.frame = new WidgetFrame(container, {
      label: "Leader election in Kubernetes",
      kind: "rl-electors",
      onRoom: () => this.#fit(),
      onKey: ({ key }) => this.timeBar.runShortcut(key),
      remote: {
        back: () => this.remote.back(),
        forward: () => this.remote.forward(),
      },
    });
    ignoreSecondClicks(this.frame.picture);
    session.connect();
    this.#paint();
    this.frame.measure();
  }

  close() {
    for (const part of [this.session, this.timeline, this.wires, this.frame]) part.close();
  }

  #fit() {
    const { root, height, notice } = this.frame;
    this.#room = { width: root.clientWidth, height: height - notice.offsetHeight };
    this.#paint();
  }

  #paint() {
    const { session, frame, timeBar } = this;
    const { history, shownUs } = session;
    const { showsMore } = timeBar;
    const parts = new Parts(history.picture, showsMore);
    this.remote.isHandsOn = parts.isHandsOn;
    const { isBrief } = parts;
    const isLow = mustSaveHeight(this.#room, { isBrief, showsMore });
    setData(frame.root, {
      brief: isBrief,
      low: isLow,
      more: showsMore,
      shop: history.picture.sells_tickets ?? false,
      shown: Math.round(shownUs),
      now: history.nowUs,
      playing: session.film !== undefined,
    });
    this.#fillPlaces(parts);
    this.#paintCaption(parts);
    const strip = timeBar.strip(parts, () => this.remote.startAgain());
    showStrip(frame, { ...strip, controls: !isBrief && timeBar.runButtonsPart(parts) });
    fill(frame.buttons)`${timeBar.describe(parts, strip.main && strip.main.label)}`;
    frame.showNotice(session.link.notice);
    this.timeline.update(history, shownUs, session.windowUs, { isBrief, isLow });
    for (const drawer of this.drawers) drawer.update();
    this.#paintWires(parts, [showsMore, isLow]);
  }

  /**
   * Put the parts into the frame.
   * @param {Parts} parts
   */
  #fillPlaces(parts) {
    const { frame, timeBar } = this;
    const drawers = this.drawers.filter((drawer) => parts.shows(String(drawer.describeTitle())));
    const branches = !parts.isBrief && timeBar.describeBranches();
    const foot = markup`<div class="re-foot">${drawers.map(({ element }) => element)}${branches}</div>`;
    const details = !parts.isBrief && [timeBar.describeSettings(), this.#statusPart()];
    fill(frame.picture)`${this.#scenePart(parts)}`;
    fill(frame.below)`${details}${this.timeline.element}${foot}`;
  }

  /** @param {Parts} parts */
  #paintCaption(parts) {
    const { history, shownUs, film, isRunning, isHurrying } = this.session;
    const status = describeStatus(history, shownUs);
    const { isDisaster = false } = status;
    this.frame.showDisaster(isDisaster);
    this.frame.caption.show({
      ...this.#captionWords(status, parts),
      isLoud: isDisaster,
      isFleeting: !isHurrying && (film !== undefined || isRunning),
    });
  }

  /**
   * Return as much as there is time to read.
   * @param {import("./status.js").Status} status
   * @param {Parts} parts a brief picture has no status line, so its caption shows the session's remark
   */
  #captionWords({ headline, reason }, { isBrief }) {
    const { isHurrying, isRunning } = this.session;
    const remark = isBrief ? this.session.remark : "";
    if (isHurrying) return { headline: isRunning ? headline : remark };
    return { headline, reason: remark || reason };
  }

  /**
   * @param {Parts} parts
   * @param {boolean[]} look all that decides how the cards look
   */
  #paintWires({ showsEtcd }, look) {
    const { history, shownUs, travel } = this.session;
    const causes = [
      look,
      history.podsWith("paused", shownUs),
      history.picture.clocks,
      history.version(shownUs)?.fields.length,
    ];
    const hueOf = (/** @type {string} */ station) => stationHue(station, history, shownUs);
    this.wires.update(wiresAt(history, shownUs, showsEtcd), causes, travel && { ...travel, hueOf });
  }

  /**
   * Describe the resource, the pods, the API server and the servers of etcd, with the wires between them.
   * @param {Parts} parts
   */
  #scenePart(parts) {
    const { session } = this;
    const { history, shownUs } = session;
    /** @type {CardControls} */
    const controls = {
      send: (request) => session.act(request),
      disabled: !this.#allowsChanges(),
      pauseSeconds: this.timeBar.pauseSeconds,
      shows: (label) => parts.shows(label),
    };
    const servers = parts.showsEtcd && serversCard(history, shownUs, controls);
    const client = history.otherClient(shownUs);
    return markup`
      <div class="re-scene">
        ${history.picture.sells_tickets ? printerPart(history, shownUs) : resourcePart(history, shownUs)}
        <div class="re-floor">
          <div class="re-pods">
            ${history.picture.pods.map((pod) => podCard(pod, history, shownUs, controls))}
            <div class="re-client" data-at="client" hidden=${!client}>${client}</div>
          </div>
          ${storagePart(recordCard(history, shownUs, parts.isBrief), servers)}
        </div>
        ${this.wires.element}
      </div>`;
  }

  /** Can users change something at the time on screen? */
  #allowsChanges() {
    const { history, shownUs, hasNoKernel, showsPast } = this.session;
    if (hasNoKernel) return false;
    if (!showsPast) return true;
    if (history.picture.live) return false; // a cluster that runs in real time cannot go back
    const [firstPod = ""] = history.picture.pods;
    return history.hasStarted(firstPod, shownUs); // without pods there is no election
  }

  /** Describe the line above the timeline: a remark or the latest event, a hint, and the latest line of Python. */
  #statusPart() {
    const { history, shownUs, remark, isHurrying } = this.session;
    const news = remark || history.latestEventText(shownUs);
    const text = [news, this.#hint()].filter(Boolean).join(" · ");
    return markup`
      <div class="re-said" data-told=${remark !== ""}>
        <p class="re-lately">${isHurrying ? remark : text}</p>
        <code class="re-code">${history.picture.code}</code>
      </div>`;
  }

  #hint() {
    const { history, hasNoKernel, showsPast, film } = this.session;
    if (hasNoKernel || !showsPast || film) return "";
    if (history.picture.live) return "You are looking at the past. Press Now to go on.";
    return "A change here begins a new branch.";
  }
}

/** @param {ElectionSession} session */
function createDrawers(session) {
  const drawers = [
    new Drawer("", () => "What the marks mean", () => marksLegend(session.history)),
    new Drawer("", () => "All fields of the record", () => fullRecordPart(session.history, session.shownUs)),
    new Drawer("", () => "Share", () => sharePart(session)),
  ];
  if (session.history.picture.live || session.link.isRecording) return drawers;
  const form = createTrialForm((request) => session.stopAndSend(request));
  return [new Drawer("", () => "Try your own lease settings", () => [form]), ...drawers];
}

export default {
  initialize,
  /** @param {{model: Model, el: HTMLElement}} context */
  render({ model, el }) {
    const view = new ElectorsView(model, el);
    return () => view.close();
  },
};
