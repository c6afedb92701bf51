/** A lesson is stored with still pictures (`STILL` in course/copies/notebook_files.py). Their cells have not run. */

/**
 * Return the outputs that come from running a cell.
 * @param {{outputs?: any[]}} cell
 */
export function resultsOf({ outputs = [] }) {
  return outputs.filter((output) => !output.metadata?.raft_lab_still);
}
