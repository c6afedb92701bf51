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
 * Let the service worker download a group of files. Afterwards, the root element has `data-kept-GROUP`.
 * @param {"pages" | "python" | "notebook"} group
 */
export async function keepOffline(group) {
  const { port1, port2 } = new MessageChannel();
  port1.onmessage = ({ data: isKept }) => document.documentElement.toggleAttribute(`data-kept-${group}`, isKept);
  const worker = await startServiceWorker();
  worker?.postMessage({ keep: group }, [port2]);
}
