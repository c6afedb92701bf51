/**
 * Keep a widget in the notebook file, so that a reopened notebook shows it without a kernel.
 *
 * JupyterLab saves widgets only if a setting says so, and even then it drops those that have no kernel. So each widget
 * saves itself, together with a new still picture for places that cannot show widgets.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

const VIEW_MIME_TYPE = "application/vnd.jupyter.widget-view+json";
const STATE_MIME_TYPE = "application/vnd.jupyter.widget-state+json";
const REDRAW_AFTER_MS = 1000;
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
  allowMessagesWhileCellsRun(widget);
  repairConnection(widget);

  const isJupyterLabOrNotebook = Boolean(manager.context?.model?.setMetadata);
  if (!isJupyterLabOrNotebook) return;
  keepStillPictureFresh(widget);
  saveWithNotebook(widget, id, manager.context);
  setTimeout(() => displayAgainIfMissing(widget, id, manager.context.model), CHECK_DISPLAY_AFTER_MS);
}

/**
 * Ask JupyterLab to deliver our messages even while a cell runs. It does so only on request, since not every widget
 * allows it.
 * @param {any} widget
 */
function allowMessagesWhileCellsRun(widget) {
  const comm = widget.comm?.jsServicesComm;
  if (comm) comm.commsOverSubshells = "perCommTarget";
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
    if (widget.comm_live) widget.send({ do: "draw" });
  };
  widget.on("change msg:custom", () => {
    if (!timer) timer = setTimeout(requestPicture, REDRAW_AFTER_MS);
  });
}

/**
 * Mark the notebook as unsaved when the widget changes, and add the widget whenever the notebook is saved.
 * @param {any} widget
 * @param {string} id
 * @param {any} context
 */
function saveWithNotebook(widget, id, { model: notebook, saveState }) {
  widget.on("change", () => {
    if (widget.comm_live) notebook.dirty = true;
  });
  saveState.connect((/** @type {unknown} */ _sender, /** @type {string} */ stage) => {
    if (stage === "started") writeToNotebook(notebook, id, widget.attributes);
  });
}

/**
 * Display the widget again if JupyterLab gave up too early. In a reopened notebook, it looks for a widget for only two
 * seconds.
 * @param {any} widget
 * @param {string} id
 * @param {any} notebook
 */
function displayAgainIfMissing(widget, id, notebook) {
  const showsError = [...document.querySelectorAll(".jupyter-widgets")].some((node) => node.textContent === NOT_FOUND);
  if (!showsError || Object.keys(widget.views).length > 0) return;
  const wasDirty = notebook.dirty;
  for (const { cell, index, output } of outputsShowing(notebook, id)) cell.updateOutputs(index, index + 1, [output]);
  notebook.dirty = wasDirty;
}

/**
 * Find the outputs that show a widget.
 * @param {any} notebook
 * @param {string} id
 */
function* outputsShowing(notebook, id) {
  for (const { sharedModel: cell } of notebook.cells) {
    const outputs = cell.getOutputs?.() ?? [];
    for (const [index, output] of outputs.entries()) {
      if (String(output.data?.[VIEW_MIME_TYPE]?.model_id) === id) yield { cell, index, output };
    }
  }
}

/**
 * Write the widget's state into the notebook's metadata, and its still picture into each output that shows it.
 * @param {any} notebook
 * @param {string} id
 * @param {Record<string, any>} attributes
 */
function writeToNotebook(notebook, id, attributes) {
  const { layout: _layout, still: stillPicture, ...state } = attributes;
  const metadata = notebook.getMetadata("widgets");
  const saved = { version_major: 2, version_minor: 0, ...metadata?.[STATE_MIME_TYPE] };

  // The loop adds the widget again, but only if an output still shows it.
  const models = withoutOurCopy(saved.state ?? {}, id);
  for (const { cell, index, output } of outputsShowing(notebook, id)) {
    models[id] = {
      model_name: state._model_name,
      model_module: state._model_module,
      model_module_version: state._model_module_version,
      state,
    };
    // JupyterLab does not display an output again after a silent change.
    cell.updateOutputs(index, index + 1, [withStillPicture(output, stillPicture, id)], "silent-change");
  }
  notebook.setMetadata("widgets", { ...metadata, [STATE_MIME_TYPE]: { ...saved, state: models } });
}

/**
 * Return the saved widgets without the copy of this widget that we saved earlier. Our copies have no layout. A copy
 * with a layout was saved by JupyterLab, perhaps as a part of another widget, so it stays.
 * @param {Record<string, any>} models by id
 * @param {string} id
 * @returns {Record<string, any>}
 */
function withoutOurCopy(models, id) {
  const { [id]: earlierCopy, ...others } = models;
  const wasSavedByJupyterLab = Boolean(earlierCopy?.state.layout);
  return wasSavedByJupyterLab ? { ...others, [id]: earlierCopy } : others;
}

/**
 * Return an output that shows the widget in JupyterLab, and the still picture elsewhere.
 *
 * nbconvert and GitHub leave a gap if they find the widget in the file. If its id is a number, they do not find it and
 * show the picture. JupyterLab still finds it.
 * @param {any} output
 * @param {Record<string, string>} stillPicture by MIME type
 * @param {string} id
 */
function withStillPicture(output, stillPicture, id) {
  const view = { ...output.data[VIEW_MIME_TYPE], model_id: Number(id) };
  return { ...output, data: { ...output.data, ...stillPicture, [VIEW_MIME_TYPE]: view } };
}
