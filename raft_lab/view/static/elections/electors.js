/**
 * The picture of an election in Kubernetes: a scene with the path from the pods to the servers of etcd, a band with a
 * headline and the controls, and a timeline of what happened.
 */

import { create, fill, make, markup, setData } from "../common/dom.js";
import { handleShortcuts } from "../common/keyboard.js";
import { isDisconnected, listenTo } from "../common/model.js";
import { withoutPython } from "../common/notices.js";
import { initialize } from "../common/saved_widget.js";
import { bringIntoView } from "../common/scrolling.js";
import { followTheme } from "../common/theme.js";
import { Drawer } from "../lab/drawer.js";
import { podCard, serversCard } from "./cards.js";
import { ElectionSession } from "./election_session.js";
import { challengePart, Parts } from "./focus.js";
import { fullRecordPart, recordCard } from "./lease.js";
import { marksLegend } from "./marks.js";
import { printerPart } from "./printer.js";
import { ElectionQuestion } from "./question.js";
import { resourcePart } from "./resource.js";
import { sharePart } from "./share.js";
import { describeSituation } from "./situation.js";
import { TimeBar } from "./time_bar.js";
import { Timeline } from "./timeline.js";
import { createTrialForm } from "./trial.js";
import { Wires } from "./wires.js";

const KERNEL_IS_GONE = withoutPython("The kernel is gone. Run this cell again, or play what is recorded.");

class ElectorsView {
  #body = make("div", { class: "el-body" });
  /** @type {HTMLElement} */
  root = create`
    <div class="raft-lab raft-electors" tabindex="-1" role="region" aria-label="Leader election in Kubernetes">
      ${this.#body}
    </div>`;
  /**
   * What to call when the picture is closed.
   * @type {(() => void)[]}
   */
  #cleanUps;

  /**
   * @param {Model} model
   * @param {HTMLElement} container
   */
  constructor(model, container) {
    const repaint = () => this.#paint();
    const session = new ElectionSession(model, { repaint, isDisconnected: () => isDisconnected(this.root) });
    this.session = session;
    this.timeBar = new TimeBar(session, repaint);
    this.wires = new Wires(repaint);
    this.timeline = new Timeline({
      onSeek: (timeUs) => session.lookAt(timeUs),
      onRequestClicked: (mark) => session.follow(mark),
      onResize: repaint,
    });
    this.drawers = createDrawers(session);
    const asked = model.get("question");
    this.question = asked?.text ? new ElectionQuestion(asked, session) : undefined;

    handleShortcuts(this.root, ({ key }) => this.timeBar.runShortcut(key));
    container.append(this.root);
    bringIntoView(this.root);
    this.#cleanUps = [
      followTheme(this.root),
      listenTo(model, {
        "msg:custom": (content) => session.receive(content),
        "change:picture": () => session.receive({ news: { ...model.get("picture"), replaces: true } }),
      }),
      this.timeline.close,
      this.wires.close,
    ];
    if (this.question) session.lookAt(asked.at_us);
    session.send({ do: "hello" });
  }

  close() {
    this.session.close();
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.root.remove();
  }

  #paint() {
    const { session, question } = this;
    question?.update();
    const { history, shownUs, notice } = session;
    const { title, code } = history.picture;
    const { headline, reason, isDisaster = false } = describeSituation(history, shownUs);
    const isAsking = question?.isOpen ?? false;
    const parts = new Parts(history.picture, { showsMore: this.timeBar.showsMore, isAsking });
    const drawers = this.drawers.filter((drawer) => parts.shows(String(drawer.describeTitle())));
    setData(this.root, {
      brief: parts.isBrief,
      shown: Math.round(shownUs),
      now: history.nowUs,
      dead: session.hasNoKernel,
      waits: session.isWaiting,
      more: this.timeBar.showsMore,
      alarm: isDisaster,
      shop: history.picture.sells_tickets ?? false,
    });
    fill(this.#body)`
      <strong class="el-title" hidden=${!title}>${title}</strong>
      ${question && !question.isGone && question.strip.element}
      ${challengePart(history, shownUs)}
      ${this.#scenePart(parts)}
      <div class="el-band">
        <p class="el-sentence" role="status" aria-live=${session.film ? "off" : "polite"}>
          <strong class="el-headline">${headline}</strong> <span class="el-reason">${reason}</span>
        </p>
        ${this.timeBar.describe(isAsking, parts)}
      </div>
      <div class="el-said" data-needed=${notice.text !== "" || session.hasNoKernel}>
        <p class="el-lately" data-told=${notice.text !== ""} data-refused=${notice.isRefusal}>${this.#statusText()}</p>
        <code class="el-code">${code}</code>
      </div>
      ${this.timeline.element}
      <div class="el-foot">${drawers.map(({ element }) => element)}</div>`;
    this.wires.update(history, shownUs, session.travel, this.timeBar.showsMore);
    this.timeline.update(history, shownUs, session.windowUs, parts);
    for (const drawer of this.drawers) drawer.update();
  }

  /**
   * Describe the resource, the pods, the API server and the servers of etcd, with the wires between them.
   * @param {Parts} parts
   */
  #scenePart(parts) {
    const { session } = this;
    const { history, shownUs, showsPast } = session;
    /** @type {CardControls} */
    const controls = {
      // A change in the past says when it happens, and begins a new branch.
      send: (request) => session.send(showsPast ? { ...request, at: Math.round(shownUs) } : request),
      disabled: !this.#allowsChanges(),
      pauseSeconds: this.timeBar.pauseSeconds,
      shows: (label) => parts.shows(label),
    };
    const client = history.otherClient(shownUs);
    return markup`
      <div class="el-scene">
        ${history.picture.sells_tickets ? printerPart(history, shownUs) : resourcePart(history, shownUs)}
        <div class="el-floor">
          <div class="el-pods">
            ${history.picture.pods.map((pod) => podCard(pod, history, shownUs, controls))}
            <div class="el-client" data-at="client" hidden=${!client}>${client}</div>
          </div>
          ${recordCard(history, shownUs)}
          ${parts.showsEtcd && serversCard(history, shownUs, controls)}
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

  /** Return the line above the timeline: a notice or the latest event, and perhaps a hint. */
  #statusText() {
    const { history, shownUs, notice } = this.session;
    const news = notice.text || history.latestEventText(shownUs);
    return [news, this.#hint()].filter(Boolean).join(" · ") || "Run 1 s, or press Play, and watch.";
  }

  #hint() {
    const { history, hasNoKernel, showsPast, film } = this.session;
    if (hasNoKernel) return isDisconnected(this.root) ? KERNEL_IS_GONE : "";
    if (!showsPast || film || this.question?.isOpen) return "";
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
  if (session.history.picture.live) return drawers;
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
