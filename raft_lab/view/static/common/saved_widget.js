/**
 * Connect a widget to its notebook: to the kernel, and to the file, which keeps it together with a still picture.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

import { outputsWithWidgets, STYLE_OF_SAVED_SLIDERS, writeWidgets } from "./notebook_file.js";

const REDRAW_AFTER_MS = 1000;
/** For this long after a success, the kernel may still send the steps and the picture that belong to it. */
const AFTERMATH_MS = 5000;
const CHECK_DISPLAY_AFTER_MS = 200;
/** What JupyterLab shows in place of a widget that it has not found. */
const NOT_FOUND = "Error displaying widget: model not found";

/**
 * Prepare a widget. anywidget calls this for every widget of the notebook, even for those that are not on screen.
 * @param {{model: any}} context
 */
export async function initialize({ model }) {
  const manager = model.widget_manager;
  if (!manager?.get_model) return; // a page without a notebook
  const id = model.get("own_id");
  const widget = await manager.get_model(id);
  repairConnection(widget);
  widget.on("change:_memory", () => { // after a reload, the widget gets its state from the kernel
    if (canSend(widget)) widget.send({ do: "remember", memory: widget.get("_memory") });
  });

  const isJupyterLabOrNotebook = Boolean(manager.context?.model?.setMetadata);
  if (!isJupyterLabOrNotebook) return;
  keepStillPictureFresh(widget);
  widget.on("change", () => {
    if (widget.comm_live || widget.hasChanged("_memory") || widget.hasChanged("tape")) {
      manager.context.model.dirty = manager.raftLabHasChanged = true;
    }
  });
  reportSuccesses(widget, manager.context);
  widgetsSavedBy(manager).set(id, widget);
}

/**
 * Return whether JupyterLab has closed the widget's connection. `comm_live` stays true when a notebook is closed.
 * @param {any} widget
 */
function isClosed(widget) {
  return Boolean(widget.comm?.jsServicesComm?.isDisposed);
}

/** @param {any} widget */
function canSend(widget) {
  return widget.comm_live && !isClosed(widget);
}

/**
 * Tell our extension when the reader has solved something, so that it saves the lesson.
 * @param {any} widget
 * @param {any} context JupyterLab's object for the notebook's file
 */
function reportSuccesses(widget, context) {
  let successes = countSuccesses(widget.attributes);
  let latestMs = -Infinity;
  widget.on("change", () => {
    const before = successes;
    successes = countSuccesses(widget.attributes);
    if (successes > before) latestMs = Date.now();
    if (Date.now() - latestMs < AFTERMATH_MS) {
      dispatchEvent(new CustomEvent("raft-lab-solved", { detail: context }));
    }
  });
}

/** @param {Record<string, any>} state of one of our widgets */
function countSuccesses(
  { _memory: memory = {}, _ticks: ticks = {}, progress },
) {
  const remembered = [
    memory.is_solved,
    memory.has_ended_story,
    memory.has_guessed_right,
    memory.guess?.mark?.isRight,
  ];
  return [...remembered, progress?.solved, ...Object.values(ticks)].filter((
    fact,
  ) => fact === true).length;
}

/**
 * Receive the kernel's messages without anywidget if necessary. It drops all messages to a widget whose script took
 * more than two seconds to load, as on a busy machine.
 * @param {any} widget
 */
async function repairConnection(widget) {
  try {
    await widget._handle_comm_msg?.({ content: { data: {} } }); // fails if anywidget has given up on this widget
  } catch {
    if (isClosed(widget)) return;
    const baseClass = Object.getPrototypeOf(widget.constructor.prototype);
    widget.comm?.on_msg(baseClass._handle_comm_msg.bind(widget));
    widget.comm?.send({ method: "request_state" }, {}); // ask for what we missed
  }
}

/**
 * Ask the kernel for a new still picture soon after each change.
 * @param {any} widget
 */
function keepStillPictureFresh(widget) {
  let timer = 0;
  const requestPicture = () => {
    timer = 0;
    if (canSend(widget)) widget.send({ do: "draw" });
  };
  widget.on("change msg:custom", () => {
    if (!timer) timer = setTimeout(requestPicture, REDRAW_AFTER_MS);
  });
}

/**
 * Return our widgets in a notebook, by id. The first call arranges that they are saved with it. The manager keeps them,
 * because each kind of widget has its own copy of this script.
 * @param {any} manager
 * @returns {Map<string, any>}
 */
function widgetsSavedBy(manager) {
  if (manager.raftLabWidgets) return manager.raftLabWidgets;
  const widgets = manager.raftLabWidgets = new Map();
  manager.context.saveState.connect((/** @type {unknown} */ _sender, /** @type {string} */ stage) => {
    if (stage === "started") {
      writeWidgets(manager, widgets);
      manager.raftLabHasChanged = false;
    }
    // After a save, JupyterLab calls the notebook saved, even if a lab has changed in the meantime.
    if (stage === "completed" && manager.raftLabHasChanged) manager.context.model.dirty = true;
  });
  document.head.append(Object.assign(document.createElement("style"), { textContent: STYLE_OF_SAVED_SLIDERS }));
  setTimeout(() => displayMissingWidgets(manager), CHECK_DISPLAY_AFTER_MS);
  return widgets;
}

/**
 * Display widgets again if JupyterLab gave up too early. In a reopened notebook, it looks for them for only two seconds.
 * @param {any} manager
 */
async function displayMissingWidgets(manager) {
  const notebook = manager.context.model;
  const ids = [...outputsWithWidgets(notebook)].map(({ id }) => id).filter((id) => manager.has_model?.(id) ?? true);
  await Promise.allSettled(ids.map((id) => manager.get_model(id)));
  const showsError = [...document.querySelectorAll(".jupyter-widgets")].some((node) => node.textContent === NOT_FOUND);
  if (!showsError) return;
  for (const { cell, index, output, id } of outputsWithWidgets(notebook)) {
    if (!ids.includes(id) || Object.keys((await manager.get_model(id)).views).length > 0) continue;
    const wasDirty = notebook.dirty;
    cell.updateOutputs(index, index + 1, [output]);
    notebook.dirty = wasDirty;
  }
}
