/** The model of a lab that lives inside another widget. Its messages travel inside that widget's, under the key "lab". */

/**
 * @param {Model} outer
 * @param {Record<string, unknown>} state the lab's tape and options
 * @returns {Model}
 */
export function innerLabModel(outer, state) {
  /**
   * The listener that the outer model has for each of the lab's listeners to messages.
   * @type {Map<Function, (content: any) => void>}
   */
  const unwrapping = new Map();
  return {
    get: (name) => state[name],
    set: () => {}, // the notebook keeps the strips, and not this lab
    send: (content) => outer.send({ lab: content }),
    on(event, listener) {
      if (event === "comm_live_update") outer.on(event, listener);
      if (event !== "msg:custom") return;
      const unwrap = (/** @type {any} */ content) => content?.lab && listener(content.lab);
      unwrapping.set(listener, unwrap);
      outer.on(event, unwrap);
    },
    off(event, listener) {
      outer.off(event, unwrapping.get(listener) ?? listener);
    },
    get comm_live() {
      return outer.comm_live;
    },
    is_patient: outer.is_patient,
  };
}
