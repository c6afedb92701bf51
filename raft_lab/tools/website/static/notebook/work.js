/**
 * The reader's copy of one lesson in JupyterLite's storage: open it, save it, download it, and start again.
 *
 * JupyterLab's own objects have no types here, so they are declared as `any`.
 */

import { notebookWithWork } from "../workbook/notebook.js";
import { withProgress } from "../workbook/progress.js";
import { readItems, savedFiles } from "../workbook/store.js";
import { countOwnCells, differingCells, freshCopy, updated } from "./merge.js";

/** How long after the last change the notebook is saved. */
const SAVE_AFTER_MS = 500;

export class Work {
  /**
   * The notebook in JupyterLab, once it is open.
   * @type {any}
   */
  panel;
  /** What the reader should know about their copy, or "". */
  remark = "";
  #timer = 0;
  #saving = Promise.resolve();
  #hasUnsavedChanges = false;

  /**
   * @param {any} app JupyterLab's application
   * @param {string} lesson such as "01-leader-election"
   */
  constructor(app, lesson) {
    this.app = app;
    this.contents = app.serviceManager.contents;
    this.lesson = lesson;
    this.path = `${lesson}.ipynb`;
  }

  /** Bring the copy up to date, open it, and save each change from now on. */
  async open() {
    await this.#update();
    await this.#addTicks();
    this.panel = await this.app.commands.execute("docmanager:open", { path: this.path });
    await Promise.all([this.panel.revealed, this.panel.context.ready]);
    this.#saveOneAtATime();
    this.panel.context.model.contentChanged.connect(() => {
      this.#hasUnsavedChanges = true;
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => this.save(), SAVE_AFTER_MS);
    });
  }

  /** Save the latest changes now. If that fails, JupyterLab tells the reader. */
  async save() {
    clearTimeout(this.#timer);
    const context = this.panel?.context;
    if (this.#hasUnsavedChanges && !context.isDisposed) {
      this.#hasUnsavedChanges = false;
      context.save().catch(() => {});
    }
    await this.#saving;
  }

  /** Offer the notebook as a file, with all that the reader has typed. */
  async download() {
    const notebook = withProgress(await this.#present(), this.lesson);
    const file = new Blob([JSON.stringify(notebook, null, 1)], { type: "application/x-ipynb+json" });
    Object.assign(document.createElement("a"), { href: URL.createObjectURL(file), download: this.path }).click();
  }

  /** Replace the copy with a fresh one. Keep the old one in another file, and return that file's name. */
  async reset() {
    const { fresh } = await this.#fromThePage();
    await this.save();
    const { content: files } = await this.contents.get("", { content: true });
    const taken = new Set(files.map((/** @type {any} */ file) => file.name));
    let number = 1;
    while (taken.has(`${this.lesson} (before reset ${number}).ipynb`)) number++;
    const backup = `${this.lesson} (before reset ${number}).ipynb`;
    await this.#write(backup, await this.#present());
    await this.#write(this.path, fresh);
    if (this.panel.context.path === this.path && !this.panel.isDisposed) await this.panel.context.revert();
    this.remark = "";
    return backup;
  }

  /** Return a fresh copy with the work from the lesson's page, and the ids of the cells that were changed there. */
  async #fromThePage() {
    const lesson = await notebookWithWork(this.lesson);
    const drafts = readItems("draft", `${this.lesson} `);
    /** @type {string[]} */
    const ids = lesson.cells.map((/** @type {any} */ cell) => cell.id);
    const answered = ids.filter((id) => drafts.has(id));
    return { fresh: freshCopy(lesson, answered), answered };
  }

  /** Return the copy as it is now. The reader may have closed its tab. */
  async #present() {
    if (!this.panel.isDisposed && this.panel.context.path === this.path) return this.panel.context.model.toJSON();
    return (await this.contents.get(this.path, { content: true })).content;
  }

  /** Give the copy the lesson's corrections, and the answers from the lesson's page. */
  async #update() {
    const published = await (await fetch(`files/${this.path}`, { cache: "no-cache" })).json();
    const { fresh, answered } = await this.#fromThePage();
    const { content: stored } = await this.contents.get(this.path, { content: true });
    const isFirstVisit = JSON.stringify(stored) === JSON.stringify(published); // JupyterLite then returns that file
    const copy = isFirstVisit ? fresh : updated(stored, fresh, answered);
    // Another tab may have this file open, and would take each write for a conflict.
    if (JSON.stringify(copy) !== JSON.stringify(stored)) await this.#write(this.path, copy);
    this.remark = remarkOn(copy, fresh, answered);
  }

  /** Add the files with the ticks that the reader has earned on the pages. Files that are there already stay. */
  async #addTicks() {
    /** @param {string} path */
    const exists = (path) => this.contents.get(path, { content: false }).then(() => true, () => false);
    for (const [path, content] of Object.entries(savedFiles())) {
      const parts = path.split("/");
      for (let depth = 1; depth < parts.length; depth++) {
        const folder = parts.slice(0, depth).join("/");
        if (!(await exists(folder))) await this.contents.save(folder, { type: "directory", format: "json" });
      }
      if (!(await exists(path))) await this.contents.save(path, { type: "file", format: "text", content });
    }
  }

  /**
   * @param {string} path
   * @param {object} content
   */
  #write(path, content) {
    return this.contents.save(path, { type: "notebook", format: "json", content });
  }

  /** When two saves overlap, JupyterLab takes the first for another program's, and asks which version to keep. */
  #saveOneAtATime() {
    const { context } = this.panel;
    const save = context.save.bind(context);
    context.save = () => {
      const saved = this.#saving.then(save);
      this.#saving = saved.catch(() => {});
      return saved;
    };
  }
}

/**
 * Return what the reader should know about their copy, or "".
 * @param {import("./merge.js").Notebook} copy
 * @param {import("./merge.js").Notebook} fresh
 * @param {string[]} answered the ids of the cells that the reader has changed on the lesson's page
 */
function remarkOn(copy, fresh, answered) {
  const own = countOwnCells(copy);
  if (own === null) {
    return "This is your saved copy of an earlier version. “Reset” opens the current lesson, and keeps this copy.";
  }
  const sentences = [];
  if (own > 0) sentences.push(`Your saved work is here, in ${own} ${own === 1 ? "cell" : "cells"}.`);
  if (differingCells(copy, fresh).some((id) => answered.includes(id))) {
    sentences.push("Where you changed a cell both here and on the lesson's page, you see the version from here.");
  } else if (answered.length > 0) {
    sentences.push("Your answers from the lesson's page are filled in.");
  }
  return sentences.join(" ");
}
