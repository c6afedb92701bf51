/**
 * A lab that lives inside another widget. Its messages travel inside that widget's, under the key "lab".
 *
 * The lab's script is large, and nearly every page and notebook has it already. So the outer widget has no copy of it,
 * and loads it only when the reader asks for the lab.
 */

/** @typedef {(entry: string) => Promise<any>} ImportEntry how a page of the site loads a widget's script */

/**
 * Return the lab's widget: from the site, or else from the script that the kernel has sent.
 * @param {ImportEntry | undefined} importEntry
 * @param {string} script
 */
export async function labWidget(importEntry, script) {
  if (importEntry) return (await importEntry("lab/lab.js")).default;
  const url = URL.createObjectURL(new Blob([script], { type: "text/javascript" }));
  const { default: widget } = await import(url);
  URL.revokeObjectURL(url);
  return widget;
}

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
