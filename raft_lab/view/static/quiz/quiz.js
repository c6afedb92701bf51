/** A question in a cell of its own. */

import { isDisconnected } from "../common/model.js";
import { initialize } from "../common/saved_widget.js";
import { WidgetFrame } from "../frame/frame.js";
import { KernelLink } from "../frame/kernel_link.js";
import { SimpleQuestion } from "../frame/simple_question.js";

/** @param {{model: any, el: HTMLElement}} context */
function render({ model, el }) {
  const frame = new WidgetFrame(el, { label: "Quiz", kind: "rl-quiz" });
  const question = new SimpleQuestion({ text: model.get("question"), answers: model.get("answers") }, {
    onChoose,
    onRun,
  });
  const link = new KernelLink({ onMessage, onChange: showNotice });
  /** Only "See it happen" needs the kernel, so nothing is said about it before that. */
  let needsKernel = false;

  /** @param {number} number */
  function onChoose(number) {
    model.set("chosen", number);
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
  frame.showNotice(link.notice); // screen readers announce only changes to a status that is already there
  frame.picture.append(question.element);
  link.attach(model, () => isDisconnected(frame.root), { "change:chosen": showChosen });
  return () => {
    link.detach(model);
    frame.close();
  };
}

export default { initialize, render };
