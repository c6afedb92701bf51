const PACKAGE = new URL("../../../raft_lab/", import.meta.url);

/** Yield the address of each script in a folder and below it. */
function* scriptsIn(folder) {
  for (const { name, isDirectory } of Deno.readDirSync(folder)) {
    if (isDirectory) yield* scriptsIn(new URL(`${name}/`, folder));
    else if (name.endsWith(".js")) yield new URL(name, folder);
  }
}

Deno.test("every script loads without a page, so that its functions can be tested here", async () => {
  for (const folder of ["view/", "course/", "tools/serve/"]) {
    for (const script of scriptsIn(new URL(folder, PACKAGE))) await import(script);
  }
});
