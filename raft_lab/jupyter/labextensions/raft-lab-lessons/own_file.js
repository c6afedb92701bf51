/** Open the student's file my_raft.py at a section that a verdict links to, or at a line that a workbench names. */

const FILE = "my_raft/my_raft.py";

/** Handle a click on a link of `course/own_raft/passing.py`. Its line may have moved, so look for its heading. */
export function followLink(app, panel, event) {
  const heading = event.target.closest?.("a[data-raft-lab-heading]")?.dataset.raftLabHeading;
  if (!heading) return;
  event.preventDefault();
  event.stopPropagation();
  const placeIn = (text) => {
    const line = text.split("\n").findIndex((each) => each.trim() === `# --- ${heading} ---`);
    return { line: Math.max(line, 0), column: 0 };
  };
  openOwnFile(app, panel, placeIn);
}

/** Put the cursor where `placeIn` finds a place in the file's text. Return whether it has found one. */
export async function openOwnFile(app, panel, placeIn) {
  const path = panel.context.path.replace(/[^/:]*$/, FILE);
  const asText = { type: "file", format: "text", content: true };
  const saved = await app.serviceManager.contents.get(path, asText).catch(() => undefined);
  const placeOnDisk = saved && placeIn(saved.content);
  if (!placeOnDisk) return false;
  const { context, content, revealed } = await app.commands.execute("docmanager:open", { path, factory: "Editor" });
  await revealed;
  // An open editor does not notice that a pass has changed its file.
  if (!context.model.dirty && context.model.toString() !== saved.content) await context.revert();
  const place = placeIn(context.model.toString()) ?? placeOnDisk;
  content.editor.setCursorPosition(place);
  content.editor.focus();
  showNearTheTop(content.editor, place);
  return true;
}

/** Scroll so that the lines below a place can be read, too. */
function showNearTheTop(editor, place) {
  const view = editor.editor; // CodeMirror's
  const effects = view.constructor.scrollIntoView(editor.getOffsetAt(place), { y: "start", yMargin: 120 });
  view.dispatch({ effects });
}
