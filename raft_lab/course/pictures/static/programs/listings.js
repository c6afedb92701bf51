/** Turn the lines of a step into the listings that every workbench draws. */

/** @import { ProgramAnswer, ProgramRun, ProgramStep } from "./types.d.ts" */

/**
 * Return a step's functions. A marked line from an earlier step takes the place of the same line in this one.
 * @param {ProgramRun} run
 * @param {ProgramStep} step
 * @param {ProgramAnswer | undefined} answer
 * @returns {Listing[]}
 */
export function listingsOf(run, step, answer) {
  const marks = answer?.marks ?? [];
  /** @type {Map<number, CodeBlock>} */
  const blocks = new Map();
  for (const index of [...step.lines, ...marks]) {
    const line = run.lines[index];
    const block = blocks.get(line.function) ?? { function: line.function, lines: {}, ran: [], effects: [] };
    const [isMarked, isWaiting] = [marks.includes(index), index === step.waits_at];
    let remark = isWaiting ? "waits here" : undefined;
    if (!step.lines.includes(index)) remark = line.step === null ? "earlier" : `in step ${line.step + 1}`;
    const values = isMarked || isWaiting || line.tests || line.error ? line.values : [];
    block.lines[line.number] = { ...line, values, remark, mark: isMarked ? "marked" : undefined };
    if (isWaiting && !answer) block.lines[line.number].mark = "guard";
    block.is_marked ||= isMarked || answer?.method === line.function;
    blocks.set(line.function, block);
  }
  return [...blocks].map(([id, block]) => {
    const source = run.functions[id];
    return { key: String(id), id, source, block, isOpen: source.rows.length > 0, hidden: new Set() };
  });
}
