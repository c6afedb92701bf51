/** Save a lesson in time, and never over the work in another window by accident. */

import { isLesson, outputsOf } from "./lesson.js";

/** Successes that follow each other within this time, as after "Run All", share one save. */
const GATHERING_MS = 300;
/** The sign of a verdict that has passed, or the record of an answer that has earned points. */
const SUCCESS = /✓|data-raft-lab-record/;
/** The timer of the next save after a success, by the notebook's context. */
const timers = new WeakMap();

export function showsSuccess(cell) {
  return SUCCESS.test(JSON.stringify(outputsOf(cell)));
}

/** Save what the reader has just solved, unless they have turned off "Autosave Documents". */
export function saveSuccess({ content: notebook, context }, { commands, serviceManager }) {
  if (!isLesson(notebook) || !commands.isToggled("docmanager:toggle-autosave")) return;
  clearTimeout(timers.get(context));
  timers.set(context, setTimeout(() => saveWithoutDialog(context, serviceManager.contents), GATHERING_MS));
}

/** Save only if JupyterLab would have nothing to ask. It reports a conflict or a lost server at its own next save. */
async function saveWithoutDialog(context, contents) {
  try {
    await context.raftLabSaving;
    const onDisk = await contents.get(context.path, { content: false, hash: true });
    const known = context.contentsModel;
    const isUnchanged = onDisk.hash && known.hash
      ? onDisk.hash === known.hash
      : onDisk.last_modified === known.last_modified;
    if (onDisk.writable && isUnchanged && !context.isDisposed) {
      await context.save();
    }
  } catch {
    // The notebook is closed, or its file is out of reach.
  }
}

/** A reader who leaves the window may be on their way to Ctrl-C, and a busy JupyterLab puts off its own saving. */
export function saveIfChanged({ content: notebook, context }) {
  if (context.model.dirty && isLesson(notebook)) context.save().catch(() => {}); // JupyterLab reports a failure itself
}

/**
 * Let a save wait for the one that is under way. JupyterLab would take what that one has just written for another
 * window's work, and ask whether to overwrite it. Lessons are saved every few seconds, so Ctrl+S can easily meet one.
 */
export function saveOneAtATime({ context }) {
  const saveNow = context.save.bind(context);
  let running = null;
  let waiting = null; // all saves that wait become one, which fails if the running one fails or is cancelled
  context.save = function saveInTurn() { // a second view of the notebook replaces `context.save` again
    if (running) {
      waiting ??= running.finally(() => waiting = null).then(saveInTurn);
      return waiting;
    }
    running = saveNow().finally(() => running = null);
    context.raftLabSaving = running.catch(() => {});
    return running;
  };
}

/**
 * If another window has saved the same file, JupyterLab asks what to do, with the focus on "Overwrite". A reader who is
 * typing would press that with their next space. So move the focus to "Cancel".
 */
export function guardAgainstOverwriting({ context }) {
  const focusCancel = ({ target, relatedTarget }) => {
    const dialog = target.closest(".jp-Dialog");
    const hasJustOpened = dialog && !dialog.contains(relatedTarget);
    if (hasJustOpened && target.matches(".jp-mod-warn")) {
      dialog.querySelector("button.jp-mod-reject")?.focus();
    }
  };
  context.saveState.connect((_sender, stage) => {
    if (stage === "started") document.addEventListener("focusin", focusCancel);
    else document.removeEventListener("focusin", focusCancel);
  });
}
