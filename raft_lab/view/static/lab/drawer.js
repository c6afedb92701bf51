import { copyText } from "../common/clipboard.js";
import { fill, make, markup, setText } from "../common/dom.js";
import { iconPart } from "../common/icons.js";

/** A part of the lab that users can open. Its content is painted only while it is open. */
export class Drawer {
  /**
   * @param {string} className
   * @param {() => string | Content[]} describeTitle
   * @param {(drawer: Element) => Content[]} describeContent
   */
  constructor(className, describeTitle, describeContent) {
    this.describeTitle = describeTitle;
    this.describeContent = describeContent;
    this.element = make("details", { class: className });
    this.element.addEventListener("toggle", () => this.update());
  }

  update() {
    fill(this.element)`
      <summary>${this.describeTitle()}</summary>
      ${this.element.open && this.describeContent(this.element)}`;
  }
}

/**
 * Describe a button that copies a text, and reports the result in its drawer's status line. If the browser does not
 * allow copying, it selects the text.
 * @param {string} label
 * @param {string} text
 * @param {string} selector finds the element in the drawer that shows the text
 * @param {string} [success] what the status line says after copying
 */
export function copyButton(label, text, selector, success = "Copied.") {
  /** @param {any} event */
  const copy = async (event) => {
    const drawer = event.currentTarget.closest("details");
    const status = drawer.querySelector("[role=status]");
    if (await copyText(text)) return setText(status, success);
    const shown = drawer.querySelector(selector);
    shown.hidden = false;
    getSelection()?.selectAllChildren(shown);
    setText(status, "Selected: press Ctrl+C to copy.");
  };
  return markup`<button class="rl-button" aria-disabled=${!text} click=${copy}>${iconPart("copy")}${label}</button>`;
}
