/**
 * Write widgets into the notebook file, in the format of ipywidgets, so that it shows them without a kernel.
 *
 * JupyterLab saves widgets only if a setting says so, and even then it drops those that have no kernel. So we save ours
 * ourselves, and also the sliders beside them, which would otherwise reopen as an error.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

const VIEW_MIME_TYPE = "application/vnd.jupyter.widget-view+json";
const STATE_MIME_TYPE = "application/vnd.jupyter.widget-state+json";
/** The line of view/assets.py that has a widget's compressed code. */
const PACKED_CODE = /^const packed = ".+";$/m;
/** How a widget names one of its parts, or a widget in its output. */
const REFERENCE = /"(?:IPY_MODEL_|model_id":")([\w-]+)"/g;
const SAVED_BY_US = "raft-lab-saved";
/** Without a kernel, ipywidgets marks each part of a slider with a broken chain, which looks like an error. */
export const STYLE_OF_SAVED_SLIDERS = `
.${SAVED_BY_US}.jupyter-widgets-disconnected::before { display: none; }
.${SAVED_BY_US}.jupyter-widgets-disconnected.widget-interact::after { content: "To use the slider, run this cell."; }`;

/** @typedef {{model_name: string, model_module: string, model_module_version: string, state: any}} SavedModel */

/**
 * Find the outputs that show a widget. Older versions wrote its id as a number.
 * @param {any} notebook
 */
export function* outputsWithWidgets(notebook) {
  for (const { sharedModel: cell } of notebook.cells ?? []) { // a closed notebook has no cells
    for (const [index, output] of (cell.getOutputs?.() ?? []).entries()) {
      const view = output.data?.[VIEW_MIME_TYPE];
      if (view) yield { cell, index, output, id: String(view.model_id) };
    }
  }
}

/**
 * Write the state of all shown widgets into the notebook's metadata, and a new still picture into the outputs of ours.
 * @param {any} manager the notebook's manager of widgets
 * @param {Map<string, any>} ours our widgets, by id
 */
export function writeWidgets(manager, ours) {
  const notebook = manager.context.model;
  if (notebook.isDisposed) return;
  const outputs = [...outputsWithWidgets(notebook)];
  const metadata = notebook.getMetadata("widgets");
  /** @type {Record<string, SavedModel>} */
  const earlier = metadata?.[STATE_MIME_TYPE]?.state ?? {};
  const showsOthers = outputs.some(({ id }) => !ours.has(id));
  const known = { ...earlier, ...showsOthers && slidersOf(manager) };
  for (const [id, widget] of ours) known[id] = savedModelOf(widget.attributes);

  // What no output shows is dropped. But if JupyterLab has saved other widgets, we cannot know what those need.
  const notOurs = Object.entries(earlier).filter(([, model]) => !model.state?.own_id);
  const kept = notOurs.every(([, model]) => isPartOfSlider(model)) ? [] : notOurs;
  const shown = withEachScriptOnce(partsOf(outputs.map(({ id }) => id), known), ours);
  const state = { ...Object.fromEntries(kept), ...shown };
  const saved = { version_major: 2, version_minor: 0, ...metadata?.[STATE_MIME_TYPE], state };
  notebook.setMetadata("widgets", { ...metadata, [STATE_MIME_TYPE]: saved });
  for (const { cell, index, output, id } of outputs.filter(({ id }) => ours.has(id))) {
    const { "image/svg+xml": _alsoInHtml, ...data } = { ...output.data, ...ours.get(id).get("still") };
    cell.updateOutputs(index, index + 1, [{ ...output, data }], "silent-change"); // so it is not displayed again
  }
}

/**
 * Return the sliders that have a kernel, with their boxes and outputs. Other widgets may be large, or contain a password.
 * @param {any} manager
 * @returns {Record<string, SavedModel>}
 */
function slidersOf(manager) {
  const all = Object.entries(manager.get_state_sync?.({ drop_defaults: true }).state ?? {});
  const sliders = all.filter(([, model]) => isPartOfSlider(model));
  for (const [, { state, model_name }] of sliders) {
    const classes = new Set([...state._dom_classes ?? [], SAVED_BY_US]);
    if (!/(Layout|Style)Model$/.test(model_name)) state._dom_classes = [...classes];
  }
  return Object.fromEntries(sliders);
}

/** @param {SavedModel} model */
function isPartOfSlider({ model_module, model_name }) {
  return model_module?.startsWith("@jupyter-widgets/") && /(Slider|Box|Output|Layout|Style)Model$/.test(model_name);
}

/**
 * @param {Record<string, any>} attributes of one of our widgets
 * @returns {SavedModel}
 */
function savedModelOf({ layout: _layout, still: _still, ...state }) {
  const { _model_name, _model_module, _model_module_version } = state;
  return { model_name: _model_name, model_module: _model_module, model_module_version: _model_module_version, state };
}

/**
 * Return some widgets with all that they consist of. One that lacks a part could not be opened, and is left out.
 * @param {string[]} ids
 * @param {Record<string, SavedModel>} known
 */
function partsOf(ids, known) {
  const wholes = ids.map((id) => {
    const parts = new Set([id]);
    for (const part of parts) { // this also visits those that are added on the way
      const { state = {} } = known[part] ?? {};
      const searched = state.own_id ? [state.layout] : state; // the texts in our widgets refer to nothing
      for (const [, reference] of JSON.stringify(searched).matchAll(REFERENCE)) parts.add(reference);
    }
    return [...parts].every((part) => part in known) ? [...parts] : [];
  });
  return Object.fromEntries(wholes.flat().map((id) => [id, known[id]]));
}

/**
 * Leave each of our scripts to the first widget that uses it, and let the others wait for that one.
 * @param {Record<string, SavedModel>} models
 * @param {Map<string, any>} ours they include deleted widgets, one of which may be the only one with a whole script
 */
function withEachScriptOnce(models, ours) {
  /** @type {string[]} */
  const scripts = [...ours.values()].map((widget) => widget.get("_esm"));
  const wholeScripts = new Map(scripts.filter((one) => PACKED_CODE.test(one)).map((one) => [withoutCode(one), one]));
  for (const [id, model] of Object.entries(models).filter(([id]) => ours.has(id))) {
    const shortScript = withoutCode(model.state._esm);
    models[id] = { ...model, state: { ...model.state, _esm: wholeScripts.get(shortScript) ?? shortScript } };
    wholeScripts.delete(shortScript);
  }
  return models;
}

/** @param {string} script */
function withoutCode(script) {
  return script.replace(PACKED_CODE, 'const packed = "";');
}
