/** The dialog that searches the manual. It loads the index when it first opens. */

import { excerptOf, search } from "./search.js";

const MAX_RESULTS = 30;

const dialog = /** @type {HTMLDialogElement} */ (document.querySelector(".manual-search"));
const input = /** @type {HTMLInputElement} */ (dialog.querySelector("input"));
const status = /** @type {HTMLElement} */ (dialog.querySelector("[role=status]"));
const results = /** @type {HTMLElement} */ (dialog.querySelector("ol"));

/** @type {ManualSection[] | null} */
let sections = null;

async function open() {
  dialog.showModal();
  input.select();
  if (sections) return;
  status.textContent = "Loading the manual…";
  try {
    const response = await fetch(dialog.dataset.index ?? "");
    sections = await response.json();
  } catch {
    status.textContent = "The search could not be loaded. Check your connection, and reload this page.";
  }
  showResults();
}

/**
 * Return an element with a text in which the words that were found are marked.
 * @param {string} tag
 * @param {string} text
 * @param {RegExp[]} patterns
 */
function marked(tag, text, patterns) {
  const element = document.createElement(tag);
  const anyWord = new RegExp(`(${patterns.map(({ source }) => source).join("|")})`, "iu");
  for (const [position, piece] of text.split(anyWord).entries()) {
    const isMatch = position % 2 === 1;
    element.append(isMatch ? Object.assign(document.createElement("mark"), { textContent: piece }) : piece);
  }
  return element;
}

/**
 * @param {ManualSection} section
 * @param {RegExp[]} patterns
 */
function resultFor({ page, heading, address, text }, patterns) {
  const link = Object.assign(document.createElement("a"), { href: address });
  link.append(marked("strong", heading, patterns), " ");
  if (page !== heading) link.append(Object.assign(document.createElement("small"), { textContent: page }), " ");
  link.append(marked("span", excerptOf(text, patterns), patterns));
  const item = document.createElement("li");
  item.append(link);
  return item;
}

/** @param {number} count */
function summaryOf(count) {
  if (count === 0) return "No section has all of these words. Try fewer words, or other ones.";
  if (count === 1) return "1 section";
  return count > MAX_RESULTS ? `The best ${MAX_RESULTS} of ${count} sections` : `${count} sections`;
}

function showResults() {
  if (!sections) return;
  const { found, patterns } = search(sections, input.value);
  results.replaceChildren(...found.slice(0, MAX_RESULTS).map((section) => resultFor(section, patterns)));
  results.scrollTop = 0;
  status.textContent = patterns.length > 0 ? summaryOf(found.length) : "Type a few words, a command or a name.";
}

/** @param {KeyboardEvent} event */
function onKeyInDialog(event) {
  if (event.isComposing) return;
  const stops = [input, ...results.querySelectorAll("a")];
  const position = stops.findIndex((stop) => stop === event.target);
  if (event.key === "ArrowDown") stops[position + 1]?.focus();
  else if (event.key === "ArrowUp") stops[position - 1]?.focus();
  else if (event.key === "Enter" && event.target === input) stops[1]?.click();
  else if (event.key === "Escape") dialog.close(); // the browser would first empty the field
  else return;
  event.preventDefault();
}

/** Let the button and the key / open the dialog. */
export function offerSearch() {
  document.querySelector(".open-search")?.addEventListener("click", open);
  addEventListener("keydown", (event) => {
    if (event.key !== "/" || event.ctrlKey || event.metaKey || dialog.open) return;
    event.preventDefault();
    open();
  });
  input.addEventListener("input", showResults);
  dialog.addEventListener("keydown", onKeyInDialog);
  dialog.addEventListener("click", ({ target }) => {
    const isOnBackdrop = target === dialog;
    if (isOnBackdrop || (target instanceof Element && target.closest("a, button"))) dialog.close();
  });
}
