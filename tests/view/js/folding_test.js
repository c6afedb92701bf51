/** Which lines the workbench folds. */

import assert from "node:assert/strict";
import { foldedToFit } from "../../../raft_lab/view/static/workbench/folding.js";

/** Return a function of ten lines that have all run. */
function listing(name, file, marked = 0) {
  const rows = Array.from({ length: 11 }, (_, place) => ({ number: place + 1, text: "x = 1", statement: place + 1 }));
  const lines = Object.fromEntries(
    rows.slice(1).map(({ number }) => [number, number === marked ? { mark: "marked" } : {}]),
  );
  const block = { lines, effects: [], is_marked: marked > 0 };
  return { key: name, source: { name, file, rows }, block, isOpen: true, hidden: new Set() };
}

Deno.test("at no height is a student's line folded while our code is open", () => {
  for (const marksOurs of [false, true]) {
    const listings = [
      listing("on_append_entries_reply", "figure_2.py", marksOurs ? 5 : 0),
      listing("holders", ""),
      listing("advance_commit_index", "", marksOurs ? 0 : 9),
    ];
    for (let height = 40; height < 700; height += 10) {
      const [ours, ...own] = foldedToFit(listings, { columns: 80, height, row: 17, values: 18 }, () => false).toSorted(
        (a, b) => b.source.file.length - a.source.file.length,
      );
      const isOursOpen = ours.source.file !== "" && ours.isOpen;
      assert.ok(own.every(({ isOpen, hidden }) => (isOpen ? hidden.size === 0 : !isOursOpen)), `at ${height} px`);
      assert.ok(own.at(-1).isOpen);
    }
  }
});
