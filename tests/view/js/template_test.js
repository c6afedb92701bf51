import assert from "node:assert/strict";
import { contentOf } from "../../../raft_lab/view/static/common/template.js";

const read = (strings, ...values) => contentOf(strings, values);

Deno.test("a value never becomes markup", () => {
  const hostile = '"><script>$&';
  const [{ attributes, content }] = read`<p title="Say ${hostile}">${hostile}</p>`;
  assert.deepEqual([attributes, content], [{ title: `Say ${hostile}` }, [hostile]]);
});

Deno.test("lists are flattened, and zero is the only empty value that is shown", () => {
  assert.deepEqual(read`${[false, null, undefined, "", [0, "a"]]}`, ["0", "a"]);
});

Deno.test("keys and listeners are kept apart from attributes", () => {
  const onclick = () => {};
  const [part] = read`<g key=${7} onclick=${onclick} class=${["a", false, "b"]} hidden=${false} x=${0}/>`;
  assert.deepEqual([part.key, part.listeners], [7, { onclick }]);
  assert.deepEqual(part.attributes, { class: "a b", hidden: null, x: 0 });
});

Deno.test("a line break is a space only between words", () => {
  const [{ content }] = read`
    <p>
      one
      two ${"three"}
    </p>`;
  assert.deepEqual(content, ["one two ", "three"]);
});

Deno.test("each use of a template has its own values", () => {
  const parts = ["S1", "S2"].flatMap((name) => read`<b>${name}</b>`);
  assert.deepEqual(parts.map(({ content }) => content), [["S1"], ["S2"]]);
});
