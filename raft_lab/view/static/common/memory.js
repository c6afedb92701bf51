/**
 * What a widget remembers of its reader, such as a guess. The notebook's file and the kernel both get it
 * (`saved_widget.js`), so it outlives a reload and a night. Outside of Jupyter, nothing is remembered.
 *
 * When the fact `is_solved` becomes true, the lesson is saved at once.
 */

/** @typedef {Pick<Model, "get" | "set"> | undefined} Rememberer */

/**
 * @param {Rememberer} model
 * @param {string} name
 * @returns {any} undefined if there is no such fact
 */
export function recall(model, name) {
  return model?.get("_memory")?.[name];
}

/**
 * @param {Rememberer} model
 * @param {Record<string, unknown>} facts they replace the earlier facts of the same names
 */
export function remember(model, facts) {
  const memory = model?.get("_memory");
  if (memory) model?.set("_memory", { ...memory, ...facts });
}
