import assert from "node:assert/strict";
import { countOwnCells, freshCopy, updated } from "../../../raft_lab/tools/website/static/notebook/merge.js";

const SOLVED = [{ output_type: "stream", name: "stdout", text: "Solved" }];

function notebook(sources) {
  return { cells: Object.entries(sources).map(([id, source]) => ({ id, source, outputs: [] })), metadata: {} };
}

const texts = ({ cells }) => cells.map(({ id, source }) => [id, source]);
/** Update a clone, so that a comparison with the original means something. */
const merge = (copy, fresh, answered = []) => updated(structuredClone(copy), structuredClone(fresh), answered);

Deno.test("corrections reach only the cells that the reader has left alone", () => {
  const copy = freshCopy(notebook({ intro: "tpyo", task: "draft", dropped: "old", unwanted: "x", gone: "draft" }));
  copy.cells = notebook({ intro: ["tp", "yo"], task: "mine", added: "1 + 1", dropped: "old", gone: "mine too" }).cells;
  const fresh = freshCopy(notebook({ title: "new", intro: "typo", hint: "new", task: "better draft", unwanted: "y" }));
  const merged = merge(copy, fresh);
  const expected = { title: "new", intro: "typo", hint: "new", task: "mine", added: "1 + 1", gone: "mine too" };
  assert.deepEqual(texts(merged), Object.entries(expected));
  assert.deepEqual(countOwnCells(merged), 3);
  assert.deepEqual(merge(merged, fresh), merged);
});

Deno.test("a correction keeps a solved puzzle, but a new answer drops the old verdict", () => {
  const copy = freshCopy(notebook({ puzzle: "PUZZLE", task: "first answer" }));
  for (const cell of copy.cells) cell.outputs = SOLVED;
  const fresh = freshCopy(notebook({ puzzle: "PUZZLE  # corrected", task: "second answer" }), ["task"]);
  const merged = merge(copy, fresh, ["task"]);
  assert.deepEqual(texts(merged), texts(fresh));
  assert.deepEqual(merged.cells.map(({ outputs }) => outputs), [SOLVED, []]);
});

Deno.test("a puzzle that is solved on the page reaches a cell that has run in the notebook", () => {
  const record = { output_type: "display_data", data: { "text/html": '<span hidden data-raft-lab-record-1="Abc=">' } };
  const unsolved = { output_type: "stream", name: "stdout", text: "Not solved yet" };
  const copy = freshCopy(notebook({ puzzle: "PUZZLE" }));
  const fresh = structuredClone(copy);
  copy.cells[0].outputs = [unsolved];
  fresh.cells[0].outputs = [record];
  const merged = merge(copy, fresh);
  assert.deepEqual(merged.cells[0].outputs, [unsolved, record]);
  assert.deepEqual(merge(merged, fresh), merged);
});

Deno.test("a still picture gives way to a newer one and to a result, but replaces no result", () => {
  const still = (
    hash,
  ) => [{ data: { "image/png": "" }, metadata: { raft_lab_still: hash } }];
  const outputsAfterMerging = (inCopy, published) => {
    const [copy, fresh] = [inCopy, published].map((outputs) => {
      return freshCopy({
        cells: [{ id: "lab", source: "LAB", outputs }],
        metadata: {},
      });
    });
    return merge(copy, fresh).cells[0].outputs;
  };
  assert.deepEqual(
    outputsAfterMerging(still("old"), still("new")),
    still("new"),
  );
  assert.deepEqual(outputsAfterMerging(still("old"), SOLVED), SOLVED);
  assert.deepEqual(outputsAfterMerging(SOLVED, still("new")), SOLVED);
});

Deno.test("a reset on the page leaves the answer in the notebook", () => {
  const copy = freshCopy(notebook({ task: "answer" }), ["task"]);
  copy.cells[0].outputs = SOLVED;
  const fresh = freshCopy(notebook({ task: "draft" }));
  const merged = merge(copy, fresh);
  assert.deepEqual(merged.cells, copy.cells);
  assert.deepEqual(merge(merged, fresh).cells, copy.cells);
});

Deno.test("a copy that does not remember its beginning stays as it is", () => {
  const fresh = freshCopy(notebook({ intro: "typo", task: "draft" }));
  const copy = notebook({ intro: "tpyo", task: "mine" });
  assert.deepEqual(merge(copy, fresh), copy);
  assert.deepEqual(countOwnCells(copy), null);
  assert.deepEqual(countOwnCells(merge(notebook({ intro: "typo", task: "draft" }), fresh)), 0);
});

Deno.test("when the author moves a section, the reader's cells move with it", () => {
  const copy = freshCopy(notebook({ faster: "text", extra: "draft", handler: "text", task: "draft" }));
  copy.cells = notebook({ top: "0", faster: "text", extra: "mine", note: "1", handler: "text", task: "draft" }).cells;
  const fresh = freshCopy(notebook({ handler: "text", task: "draft", rule: "new", faster: "text", extra: "draft" }));
  const merged = merge(copy, fresh);
  const expected = { top: "0", handler: "text", task: "draft", rule: "new", faster: "text", extra: "mine", note: "1" };
  assert.deepEqual(texts(merged), Object.entries(expected));
  merged.cells.reverse(); // from now on, the order is the reader's choice again
  assert.deepEqual(merge(merged, fresh), merged);
});

Deno.test("a solved puzzle stays when the author removes its cell", () => {
  const copy = freshCopy(notebook({ puzzle: "PUZZLE", lab: "scene()" }));
  copy.cells[0].outputs = [{ data: { "text/html": '<span hidden data-raft-lab-record-1="Abc=">' } }];
  copy.cells[1].outputs = SOLVED;
  assert.deepEqual(merge(copy, freshCopy(notebook({}))).cells, [copy.cells[0]]);
});
