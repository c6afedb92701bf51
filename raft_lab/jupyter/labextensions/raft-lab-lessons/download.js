/**
 * "Download my work", for a server that keeps nothing, as on Binder. The file is the notebook, with the whole folder
 * my_raft in its metadata. course/progress/carrying.py puts that back after an upload.
 */

import { codeOf } from "./lesson.js";

/** As in the notes of binder/add_notes.py. Only a notebook with such a note gets the button. */
const NOTE = "**Download my work**";
const FOLDER = "my_raft";
const WANTED = /^(my_raft\.py|sections\.json|(lesson|part)_\w+\.(py|json))$/;
/** Some browsers read the file a while after the click. */
const RELEASE_AFTER_MS = 60_000;
const LONGEST_WAIT_MS = 5000;

export function addDownloadButton(
  panel,
  Widget,
  { serviceManager: { contents } },
) {
  if (
    !panel.content.widgets.some((cell) => cell.model.type === "markdown" && codeOf(cell).includes(NOTE))
  ) return;
  const node = Object.assign(document.createElement("button"), {
    className: "raft-lab-download",
    textContent: "Download my work",
  });
  // The server may be gone by the time of the click, so read the folder after each save, too.
  const known = new Map();
  const refresh = () =>
    readFolder(contents, panel.context.path.replace(/[^/:]*$/, ""), known)
      .catch(() => {});
  panel.context.saveState.connect((_sender, stage) => stage === "completed" && refresh());
  refresh();
  node.addEventListener("click", async () => {
    // Labs write their progress into the notebook when a save starts, even if it then fails.
    await Promise.race([
      Promise.allSettled([panel.context.save(), refresh()]),
      new Promise((resolve) => setTimeout(resolve, LONGEST_WAIT_MS)),
    ]);
    download(panel.context, known);
  });
  panel.toolbar.insertItem(0, "raft-lab-download", new Widget({ node }));
}

/** Bring `known` up to date. It has the text of each file, and when that was changed, by its path from `home`. */
async function readFolder(contents, home, known) {
  for (const folder of [FOLDER, `${FOLDER}/ticks`]) {
    const files = (await contents.get(home + folder)).content.filter((
      { name },
    ) => WANTED.test(name));
    // A file that cannot be read must not keep the others out.
    await Promise.allSettled(
      files.map(async ({ name, path, last_modified: changed }) => {
        if (known.get(`${folder}/${name}`)?.changed === changed) return;
        const { content: text } = await contents.get(path, {
          content: true,
          type: "file",
          format: "text",
        });
        known.set(`${folder}/${name}`, { changed, text });
      }),
    );
  }
}

function download({ model, path }, known) {
  const notebook = model.toJSON();
  const files = Object.fromEntries(
    [...known].map(([name, { text }]) => [name, text]),
  );
  const uploaded = notebook.metadata.raft_lab_files;
  notebook.metadata.raft_lab_files = {
    ...(typeof uploaded === "object" ? uploaded : {}),
    ...files,
  };
  const text = JSON.stringify(notebook, null, 1) + "\n";
  const href = URL.createObjectURL(
    new Blob([text], { type: "application/x-ipynb+json" }),
  );
  Object.assign(document.createElement("a"), {
    href,
    download: path.split(/[/:]/).at(-1),
  }).click();
  setTimeout(() => URL.revokeObjectURL(href), RELEASE_AFTER_MS);
}
