/** A question in a cell of its own. */

import { listenTo } from "../common/model.js";
import { withoutPython } from "../common/notices.js";
import { initialize } from "../common/saved_widget.js";
import { bringIntoView } from "../common/scrolling.js";
import { MultipleChoice } from "./answers.js";

/** @param {{model: any, el: HTMLElement}} context */
function render({ model, el }) {
  const quiz = new MultipleChoice(model.get("question"), model.get("answers"), { onChoose, onRun });

  /** @param {string} [status] */
  function update(status = "") {
    quiz.update(model.get("chosen"), status);
  }

  /** @param {number} number */
  function onChoose(number) {
    model.set("chosen", number);
    model.save_changes();
  }

  function onRun() {
    update();
    try {
      model.send({ do: "run", answer: model.get("chosen") });
    } catch {
      update(withoutPython("There is no kernel: run this cell first."));
    }
  }

  /** @param {{type: string, text: string}} content */
  function onMessage({ type, text }) {
    if (type === "said") update(text);
  }

  update();
  el.append(quiz.element);
  bringIntoView(el);
  return listenTo(model, { "change:chosen": () => update(), "msg:custom": onMessage });
}

export default { initialize, render };
