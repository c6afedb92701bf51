/** Helpers for the model of a widget, through which it talks to its kernel. */

/**
 * Listen to a widget's model.
 * @param {Pick<Model, "on" | "off">} model
 * @param {ModelListeners} listeners
 * @returns {() => void} a function that stops this
 */
export function listenTo(model, listeners) {
  for (const [event, listener] of Object.entries(listeners)) model.on(event, listener);
  return () => {
    for (const [event, listener] of Object.entries(listeners)) model.off(event, listener);
  };
}

/**
 * Has Jupyter marked the widget around this element as having no kernel?
 * @param {Element} element
 */
export function isDisconnected(element) {
  return element.closest(".jupyter-widgets-disconnected") !== null;
}
