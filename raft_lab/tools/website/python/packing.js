/** For runtime.py: start Pyodide in Deno, and let it make the packs. The arguments are Pyodide's folder and a work folder. */

import { pathToFileURL } from "node:url";

const [core, work] = Deno.args;
const { loadPyodide } = await import(pathToFileURL(`${core}/pyodide.mjs`).href);
const env = {
  PYTHONHASHSEED: "0", // so that the same files give the same packs
  PYTHONNODEBUGRANGES: "1", // the columns for tracebacks would add a third to the bytecode
};
const pyodide = await loadPyodide({ indexURL: `${core}/`, env });
pyodide.FS.writeFile("/tmp/packages.zip", Deno.readFileSync(`${work}/packages.zip`));

const packs = pyodide.runPython(`
import importlib, site, sys, zipfile
sys.dont_write_bytecode = True
zipfile.ZipFile("/tmp/packages.zip").extractall(site.getsitepackages()[0])
importlib.invalidate_caches()

from raft_lab.tools.website.kernel import packing, stand_ins
stand_ins.install()
list(packing.make_packs().items())
`);
for (const [name, content] of packs.toJs()) Deno.writeFileSync(`${work}/${name}.pack`, content);
