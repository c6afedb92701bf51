/** Start the site's service worker, and ask it to keep files for use without a network. */

/** JupyterLite registers the worker under this address. With another one, the two would replace each other. */
const WORKER_ADDRESS = "service-worker.js?enableCache=true";

/**
 * Register the service worker, and wait until its newest version is in charge.
 * @returns {Promise<ServiceWorker | null>} null if the browser allows none, as on a site without HTTPS
 */
export async function startServiceWorker() {
  try {
    const registration = await navigator.serviceWorker.register(WORKER_ADDRESS);
    if (!registration.installing) await registration.update().catch(() => {}); // it fails without a network
    const newest = registration.installing ?? registration.waiting ?? registration.active;
    while (newest && !["activated", "redundant"].includes(newest.state)) {
      await new Promise((resolve) => newest.addEventListener("statechange", resolve, { once: true }));
    }
    return registration.active;
  } catch {
    return null;
  }
}

/**
 * Let the service worker download a group of files. Afterwards, the root element has `data-kept-GROUP`. It also has
 * `data-kept-python` if an earlier visit has kept Python.
 * @param {"pages" | "python" | "notebook"} group
 * @returns {Promise<boolean>} whether that worked
 */
export async function keepOffline(group) {
  const { port1, port2 } = new MessageChannel();
  const worker = await startServiceWorker();
  if (!worker) return false;
  worker.postMessage({ keep: group }, [port2]);
  const { data } = await new Promise((resolve) => port1.onmessage = resolve);
  const kept = typeof data === "object" ? data : { [group]: data }; // an earlier build's worker may still be in charge
  for (const name in kept) document.documentElement.toggleAttribute(`data-kept-${name}`, kept[name]);
  return kept[group];
}
