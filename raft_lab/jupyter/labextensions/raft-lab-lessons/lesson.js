/** Read a notebook, and tell a lesson from the notebooks that we must leave alone. */

export const WIDGET = "application/vnd.jupyter.widget-view+json";
/** Ours import the course. An instructor's own lesson imports a task from its module of checks. */
const IMPORTS_THE_COURSE = /^from (raft_lab\.course\b|raft_lab import .*\bcourse\b|checks_\w+ import [A-Z_\d]+$)/m;

export function codeOf(cell) {
  return cell.model.sharedModel.getSource();
}

export function outputsOf(cell) {
  return cell.model.sharedModel.getOutputs();
}

export function codeCellsOf(notebook) {
  return notebook.widgets.filter((cell) => cell.model.type === "code");
}

export function isLesson(notebook) {
  return codeCellsOf(notebook).some((cell) => IMPORTS_THE_COURSE.test(codeOf(cell)));
}

/** Return the cell that an element is part of. */
export function cellAround(element, notebook) {
  return notebook.widgets.find((cell) => cell.node.contains(element));
}
