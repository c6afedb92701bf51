/** Copy text to the clipboard, also where the browser has no modern way to do so. */

/**
 * Copy a text, and return whether that has worked. Call this in the handler of a click, before anything is awaited:
 * Safari allows copying only there.
 * @param {string} text
 * @returns {Promise<boolean>}
 */
export async function copyText(text) {
  if (!navigator.clipboard) return copyFromField(text); // pages on plain http have none
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copyFromField(text); // a frame on another site may lack the permission
  }
}

/**
 * Copy a text as Ctrl+C would, from a field that nobody sees.
 * @param {string} text
 */
function copyFromField(text) {
  const focused = document.activeElement;
  const field = document.createElement("textarea");
  field.value = text;
  field.readOnly = true; // otherwise a phone opens its keyboard
  Object.assign(field.style, { position: "fixed", top: "0", opacity: "0" });
  (focused?.closest("dialog") ?? document.body).append(field); // nothing outside an open dialog can be selected
  field.focus({ preventScroll: true });
  field.setSelectionRange(0, text.length);
  const hasCopied = document.execCommand("copy");
  field.remove();
  if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  return hasCopied;
}
