/**
 * All that JupyterLab expects of an extension, so that ours needs no build. `plugin.js` has the extension itself.
 *
 * These files are not in a folder called "static", because browsers would keep them for a year, even after an update.
 */

(() => {
  const address = new URL("plugin.js", document.currentScript.src);
  let sharedPackages;

  async function exportsOf(name) {
    const [shared] = Object.values(sharedPackages[name]); // by version
    const factory = await shared.get();
    return factory();
  }

  async function load() {
    const { pluginFor } = await import(address);
    const plugin = pluginFor(
      await exportsOf("@jupyterlab/notebook"),
      await exportsOf("@lumino/widgets"),
    );
    return () => ({ __esModule: true, default: plugin });
  }

  globalThis._JUPYTERLAB ??= {};
  globalThis._JUPYTERLAB["raft-lab-lessons"] = {
    init: (packages) => {
      sharedPackages = packages;
    },
    get: load,
  };
})();
