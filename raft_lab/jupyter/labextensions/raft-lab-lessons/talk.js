/** Tell a talk which code the room should see. The talk itself is in view/static/frame/talk.js. */

import { codeCellsOf, codeOf } from "./lesson.js";

/** Note the code of each cell that readers are asked to change. JupyterLab draws only the editors that are in view. */
export function noteCodeForTalk({ content: notebook }) {
  for (const cell of codeCellsOf(notebook)) {
    if (!cell.model.getMetadata("tags")?.includes("editable")) continue;
    const note = () => cell.node.setAttribute("data-raft-lab-code", codeOf(cell));
    cell.model.contentChanged.connect(note, cell);
    note();
  }
}
