/** A question in a cell of its own. */

import { isDisconnected } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { KernelLink } from "../frame/kernel_link.js";
import { SimpleQuestion } from "../frame/simple_question.js";
import { showStrip } from "../frame/strip.js";
import { addNote, whenChartIsSeen } from "./chart_watch.js";

const KEPT = "We keep your guess. The chart of the experiment below decides.";

/** @param {{model: any, el: HTMLElement}} context */
function render({ model, el }) {
  const frame = new WidgetFrame(el, { label: "Quiz", kind: "rl-quiz" });
  const question = new SimpleQuestion({ text: model.get("question"), answers: model.get("answers") }, {
    model,
    onChoose,
    onRun,
    whileKept: model.get("waits_for_chart") ? KEPT : undefined,
  });
  const link = new KernelLink({ onMessage, onChange: showNotice });
  /** Only "See it happen" needs the kernel, so nothing is said about it before that. */
  let needsKernel = false;
  let stopWaiting = () => {};

  /** @param {number} number */
  function onChoose(number) {
    model.set("chosen", number);
    model.save_changes();
    waitForChart();
  }

  function waitForChart() {
    stopWaiting();
    if (model.get("waits_for_chart") && model.get("chosen") >= 0) stopWaiting = whenChartIsSeen(frame.root, decide);
  }

  /** @param {Element} chart */
  function decide(chart) {
    question.mark();
    addNote(chart, question.verdict);
    model.set("waits_for_chart", false);
    model.save_changes();
  }

  /** @param {number} number */
  function onRun(number) {
    needsKernel = true;
    link.clearNotice();
    link.request({ do: "run", answer: number });
  }

  /** @param {{type: string, text: string}} content */
  function onMessage({ type, text }) {
    if (type === "said") link.showNotice("", text);
  }

  function showNotice() {
    if (needsKernel) frame.showNotice(link.notice);
  }

  function showChosen() {
    question.choose(model.get("chosen"));
  }

  showChosen();
  waitForChart();
  frame.showNotice(link.notice); // screen readers announce only changes to a status that is already there
  showStrip(frame, question.strip);
  frame.picture.append(question.element);
  link.attach(model, () => isDisconnected(frame.root), { "change:chosen": showChosen });
  return () => {
    stopWaiting();
    link.detach(model);
    frame.close();
  };
}

export default { initialize, render };
