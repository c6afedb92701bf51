/**
 * All that JupyterLab expects of an extension, so that ours needs no build. `plugin.js` has the extension itself.
 *
 * These files are not in a folder called "static", because browsers would keep them for a year, even after an update.
 */

(() => {
  const address = new URL("plugin.js", document.currentScript.src);
  let sharedPackages;

  async function load() {
    const [notebookPackage] = Object.values(sharedPackages["@jupyterlab/notebook"]); // by version
    const [{ pluginFor }, exportsOfPackage] = await Promise.all([import(address), notebookPackage.get()]);
    return () => ({ __esModule: true, default: pluginFor(exportsOfPackage()) });
  }

  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB["raft-lab-lessons"] = {
    init: (packages) => {
      sharedPackages = packages;
    },
    get: load,
  };
})();
