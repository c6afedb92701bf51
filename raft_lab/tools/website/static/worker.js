/** Python in a Web Worker. python.js starts it. */

const HOME = "/home/reader";
const NOT_FOUND = 404;

/**
 * Python keeps looking into this buffer for a signal, and never finds one. WebKit cannot end a worker while that runs
 * only WebAssembly, so an endless loop would occupy a processor long after Stop. A call of `JSON.parse` lets it do so.
 */
const NO_SIGNAL = {
  get 0() {
    return JSON.parse("0");
  },
  set 0(_signal) {
    // The value is not needed.
  },
};

/** @param {PythonNews} news */
function tell(news) {
  postMessage(JSON.stringify(news));
}

/**
 * Say why a file of Python has not arrived. The files have a hash in their names, so one that is gone was replaced.
 * @param {number} status that of the answer, or 0 if there is none
 */
function whyMissing(status) {
  if (status === NOT_FOUND) return "The site has been updated since you opened this page. Please reload it.";
  return "Its files did not arrive. You may be offline, or a firewall may block them.";
}

/** @param {unknown} error */
function fail(error) {
  tell({ failed: error instanceof Error ? error.message.trim().split("\n").at(-1) : String(error) });
}

/** @param {Promise<Response>} request */
async function arrived(request) {
  const response = await request.catch(() => undefined);
  if (!response?.ok) throw new Error(whyMissing(response?.status ?? 0));
  return response;
}

/**
 * Notice if one of Pyodide's files cannot be loaded. Pyodide itself only logs that, and may then wait forever. This
 * also puts up with a server that does not know the media type of WebAssembly.
 */
function watchDownloads() {
  const reported = (/** @type {unknown} */ error) => {
    fail(error);
    return /** @type {Promise<never>} */ (new Promise(() => {})); // the page ends this worker
  };
  const plainFetch = fetch;
  globalThis.fetch = (...request) => arrived(plainFetch(...request)).catch(reported);

  const { instantiateStreaming } = WebAssembly;
  WebAssembly.instantiateStreaming = async (request, imports) => {
    const response = await request;
    const isKnown = response.headers.get("Content-Type") === "application/wasm";
    if (isKnown) return await instantiateStreaming(response, imports).catch(reported);
    return await WebAssembly.instantiate(await response.arrayBuffer(), imports).catch(reported);
  };
}

/**
 * Import a module. A failed import does not say why, so a plain request finds that out.
 * @param {string} address
 */
async function imported(address) {
  try {
    return await import(address);
  } catch (error) {
    await fetch(address);
    throw error;
  }
}

/**
 * Download a pack at once, because an import cannot wait for a promise.
 * @param {string} address
 * @returns {Uint8Array | string} the pack, or a message that says why it is missing
 */
function downloadNow(address) {
  const request = new XMLHttpRequest();
  request.open("GET", address, false);
  request.responseType = "arraybuffer";
  try {
    request.send();
  } catch {
    // The status is 0 then.
  }
  if (request.status === 200) return new Uint8Array(request.response);
  return whyMissing(request.status);
}

/**
 * @param {string} role
 * @param {SiteFacts["python"]} files with full addresses
 * @returns {Promise<(request: string) => void>} the function that carries out a request
 */
async function loadPython(role, { pyodide: folder, lock, packs }) {
  if (typeof WebAssembly === "undefined") throw new Error("This browser has WebAssembly switched off.");
  watchDownloads();
  const { loadPyodide } = await imported(`${folder}pyodide.mjs`);
  tell({ begun: true });
  const pyodide = await loadPyodide({
    indexURL: folder,
    stdLibURL: packs.boot,
    lockFileContents: lock,
    env: { HOME, PYTHONHASHSEED: "0", RAFT_LAB_ON_A_PAGE: "1" },
  }).catch(async (/** @type {unknown} */ error) => {
    await imported(`${folder}pyodide.asm.mjs`);
    throw error;
  });
  if (role === "cells") pyodide.setInterruptBuffer(NO_SIGNAL);
  const download = (/** @type {string} */ name) => downloadNow(packs[name]);
  return pyodide.pyimport("raft_lab.tools.website.kernel.start").start(role, postMessage.bind(globalThis), download);
}

/**
 * Load Python, and then carry out all requests in their order.
 * @param {string} role
 * @param {SiteFacts["python"]} files
 * @param {MessageEvent[]} early the requests that arrive in the meantime
 */
export async function start(role, files, early) {
  try {
    const receive = await loadPython(role, files);
    const carryOut = (/** @type {MessageEvent} */ { data }) => {
      try {
        receive(data);
      } catch (error) {
        if (/** @type {any} */ (error).pyodide_fatal_error) tell({ crashed: true });
        else console.error(error); // a widget has failed, and the others can go on
      }
    };
    tell({ ready: true });
    globalThis.onmessage = carryOut;
    early.forEach(carryOut);
  } catch (error) {
    fail(error);
  }
}
