import assert from "node:assert/strict";
import { shortName } from "../../../raft_lab/view/static/common/short_names.js";

function shortNames(...ids) {
  const servers = Object.fromEntries(ids.map((id) => [id, {}]));
  return ids.map((id) => shortName(servers, id));
}

Deno.test("long names keep the part that tells them apart", () => {
  assert.deepEqual(shortNames("eu-west-1a-etcd-0", "eu-west-1a-etcd-1"), ["…etcd-0", "…etcd-1"]);
  assert.deepEqual(shortNames("a.example.org", "b.example.org"), ["a.exam…", "b.exam…"]);
});

Deno.test("etcd's ids are cut to four digits only if these differ", () => {
  assert.deepEqual(shortNames("8e9e05c52164694d", "91bc3c398fb3c146"), ["8e9e", "91bc"]);
  assert.notEqual(...shortNames("8e9e05c52164694d", "8e9e3c398fb3c146"));
});

Deno.test("short names and the names of clients stay whole", () => {
  assert.deepEqual(shortNames("etcd-10", "etcd-11"), ["etcd-10", "etcd-11"]);
  assert.deepEqual(shortName({ S1: {} }, "Bartholomew"), "Bartholomew");
});
