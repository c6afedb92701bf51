/** Save a lesson in time, and never over the work in another window by accident. */

import { isLesson } from "./lesson.js";

/** A reader who leaves the window may be on their way to Ctrl-C, and a busy JupyterLab puts off its own saving. */
export function saveIfChanged({ content: notebook, context }) {
  if (context.model.dirty && isLesson(notebook)) context.save().catch(() => {}); // JupyterLab reports a failure itself
}

/**
 * If another window has saved the same file, JupyterLab asks what to do, with the focus on "Overwrite". A reader who is
 * typing would press that with their next space. So move the focus to "Cancel".
 */
export function guardAgainstOverwriting({ context }) {
  const focusCancel = ({ target, relatedTarget }) => {
    const dialog = target.closest(".jp-Dialog");
    const hasJustOpened = dialog && !dialog.contains(relatedTarget);
    if (hasJustOpened && target.matches(".jp-mod-warn")) dialog.querySelector("button.jp-mod-reject")?.focus();
  };
  context.saveState.connect((_sender, stage) => {
    if (stage === "started") document.addEventListener("focusin", focusCancel);
    else document.removeEventListener("focusin", focusCancel);
  });
}
