/** Highlights the server or message under the pointer, or with the focus, in all parts of the lab at once. */
export class Highlight {
  /** The id of that server or message, or "". */
  #id = "";

  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    for (const type of ["pointerover", "pointerleave", "focusin"]) {
      root.addEventListener(type, (event) => this.#moveTo(/** @type {Element} */ (event.target)));
    }
  }

  /** Highlight the right elements. Call this after painting, since the elements may have changed. */
  update() {
    for (const element of this.root.querySelectorAll(".rl-lit")) element.classList.remove("rl-lit");
    if (!this.#id) return;
    const id = CSS.escape(this.#id);
    const selector = `[data-about="${id}"], [data-message="${id}"], [data-server="${id}"]`;
    for (const element of this.root.querySelectorAll(selector)) element.classList.add("rl-lit");
  }

  /** @param {Element} target */
  #moveTo(target) {
    /** @type {HTMLElement | null} */
    const element = target.closest("[data-message], [data-server], [data-about]");
    const { message, server, about } = element?.dataset ?? {};
    const id = message ?? server ?? about ?? "";
    if (id === this.#id) return;
    this.#id = id;
    this.update();
  }
}
