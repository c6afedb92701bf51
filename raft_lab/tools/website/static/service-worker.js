/**
 * The service worker, which keeps the site for use without a network. `tools/website/offline.py` puts it together.
 *
 * A file whose name changes with its content comes from the cache. All others, such as pages, come from the network
 * if it answers, so that a correction arrives with the next visit. The cache holds each version of a file under a key
 * of its own. So the files of two builds never replace each other, and unchanged files are downloaded only once.
 *
 * A service worker's own objects have no types here, so they are declared as `any`.
 */

/**
 * @typedef {object} Build
 * @property {Record<string, string>} digests the start of each file's SHA-256, by path
 * @property {string} fixed a pattern for the paths that change whenever the content does
 * @property {Record<string, string[]>} groups the files that a page can ask us to keep, by the name of their group
 * @property {string} cdn the start of the addresses from which the notebook loads Pyodide
 */

const worker = /** @type {any} */ (globalThis);
/** @type {Build} */
const build = worker.raftLabBuild;
const FIXED = new RegExp(build.fixed);
/** @type {string} */
const HOME = worker.registration.scope;
/** Sites on one origin share their caches, so each needs a name of its own. */
const CACHE_NAME = `raft_lab ${HOME}`;
/** How long a page waits for the network if the cache has it, too. */
const PATIENCE_MS = 4000;
/** The key of a note in the cache: the ids of the tabs that may still need an earlier build. */
const EARLIER_TABS = `${HOME}?note=earlier-tabs`;

/** Groups are downloaded one after the other, so that they leave room for what the reader waits for. */
let downloads = Promise.resolve(true);

// The cache

/**
 * Return the path on this site that an address names, or "" if the address is elsewhere.
 * @param {string} address
 */
function pathOf(address) {
  const { origin, pathname } = new URL(address);
  const file = origin + pathname.replace(/\/$/, "/index.html");
  if (!file.startsWith(HOME)) return "";
  try {
    return decodeURIComponent(file.slice(HOME.length));
  } catch {
    return "";
  }
}

/** @param {string} path */
function addressOf(path) {
  return new URL(path.split("/").map(encodeURIComponent).join("/"), HOME).href;
}

/**
 * Return the key under which the cache holds this build's version of a file.
 * @param {string} path
 */
function keyOf(path) {
  return FIXED.test(path) ? addressOf(path) : `${addressOf(path)}?version=${build.digests[path]}`;
}

/**
 * Return the key of the note which says that a group has been kept.
 * @param {string} group
 */
function noteOn(group) {
  return `${HOME}?note=kept-${group}`;
}

/**
 * Look for a key in the cache. If the browser denies us its storage, the site must still work online.
 * @param {string} key
 */
function lookUp(key) {
  return caches.match(key, { cacheName: CACHE_NAME, ignoreVary: true }).catch(() => undefined);
}

/**
 * @param {string} key
 * @param {Response} response
 */
async function put(key, response) {
  const cache = await caches.open(CACHE_NAME);
  await cache.put(key, response);
}

/**
 * Store a response if it is this build's version of the file, and return whether it is.
 * @param {string} path
 * @param {Response} response
 */
async function store(path, response) {
  const content = await response.arrayBuffer();
  const hash = new Uint8Array(await crypto.subtle.digest("SHA-256", content));
  const digest = Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("");
  if (!digest.startsWith(build.digests[path])) return false;
  const headers = { "Content-Type": response.headers.get("Content-Type") ?? "application/octet-stream" };
  await put(keyOf(path), new Response(content, { headers }));
  return true;
}

/**
 * Download those files of a group that the cache lacks.
 * @param {string} group
 * @throws if a file cannot be downloaded, or the server has another build by now
 */
async function keep(group) {
  for (const path of build.groups[group]) {
    if (await lookUp(keyOf(path))) continue;
    const response = await fetch(addressOf(path), { cache: FIXED.test(path) ? "default" : "no-cache" });
    if (!(await store(path, response))) throw new Error(`The server has another version of ${path}.`);
  }
  await put(noteOn(group), new Response());
}

// Answering requests

/**
 * Answer with a file that never changes. It may belong to an earlier build, whose page is still open.
 * @param {any} event
 * @param {string} path
 */
async function cacheFirst(event, path) {
  const cached = await lookUp(keyOf(path));
  if (cached) return cached;
  const response = await fetch(event.request);
  if (response.ok && Object.hasOwn(build.digests, path)) event.waitUntil(store(path, response.clone()));
  return response;
}

/**
 * Answer with the newest version of a file, or with the cached one if the server fails.
 * @param {any} event
 * @param {string} path
 */
async function networkFirst(event, path) {
  const cached = await lookUp(keyOf(path));
  const fresh = fetch(event.request, { cache: "no-cache" }); // GitHub Pages lets browsers reuse a file for 10 minutes
  if (!cached) {
    const response = await fresh;
    if (response.ok) event.waitUntil(store(path, response.clone()));
    return response;
  }
  const answers = [fresh.then((response) => response.status < 500 ? response : cached, () => cached)];
  if (event.request.mode === "navigate") {
    answers.push(new Promise((resolve) => setTimeout(() => resolve(cached), PATIENCE_MS)));
  }
  return Promise.race(answers);
}

/**
 * Answer with a file of Pyodide's CDN, whose addresses name a version.
 * @param {any} event
 */
async function fromCdn(event) {
  const cached = await lookUp(event.request.url);
  if (cached) return cached;
  const response = await fetch(event.request);
  if (response.status === 200) event.waitUntil(put(event.request.url, response.clone()));
  return response;
}

/** @param {any} event */
function onFetch(event) {
  const { method, url } = event.request;
  if (method !== "GET") return;
  const path = pathOf(url);
  if (url.startsWith(build.cdn)) event.respondWith(fromCdn(event));
  else if (FIXED.test(path)) event.respondWith(cacheFirst(event, path));
  else if (Object.hasOwn(build.digests, path)) event.respondWith(networkFirst(event, path));
}

// From one build to the next

/** Bring the kept groups up to date. If that fails, the earlier worker stays in charge, with all of its files. */
async function install() {
  for (const group of Object.keys(build.groups)) {
    if (await lookUp(noteOn(group))) await keep(group);
  }
}

/** @returns {Promise<any[]>} the tabs and frames that show this site */
async function openTabs() {
  const all = await worker.clients.matchAll({ type: "window", includeUncontrolled: true });
  return all.filter((/** @type {any} */ tab) => tab.url.startsWith(HOME));
}

async function activate() {
  await worker.clients.claim();
  const tabs = await openTabs();
  await put(EARLIER_TABS, new Response(JSON.stringify(tabs.map((tab) => tab.id))));
}

/** Remove the files of earlier builds, unless a tab may still need them. */
async function tidyUp() {
  const note = await lookUp(EARLIER_TABS);
  if (!note) return;
  const earlier = await note.json();
  const isStillOpen = (await openTabs()).some((tab) => earlier.includes(tab.id));
  const cache = await caches.open(CACHE_NAME);
  const stored = await cache.keys();
  const isNextBuildComing = worker.registration.installing || worker.registration.waiting;
  if (isStillOpen || isNextBuildComing) return;
  const needed = new Set([...Object.keys(build.digests).map(keyOf), ...Object.keys(build.groups).map(noteOn)]);
  const unneeded = stored.filter(({ url }) => !needed.has(url) && !url.startsWith(build.cdn));
  await Promise.all(unneeded.map((request) => cache.delete(request)));
}

/**
 * Keep the group that a page names. Then tell the page whether that worked, and whether Python is kept.
 * @param {any} event
 */
function onMessage(event) {
  const group = event.data?.keep;
  if (!Object.hasOwn(build.groups, group)) return;
  downloads = downloads.then(tidyUp).then(() => keep(group)).then(() => true, () => false);
  event.waitUntil(downloads.then(async (isKept) => {
    event.ports[0]?.postMessage({ python: Boolean(await lookUp(noteOn("python"))), [group]: isKept });
  }));
}

worker.addEventListener(
  "install",
  (/** @type {any} */ event) => event.waitUntil(install().then(() => worker.skipWaiting())),
);
worker.addEventListener("activate", (/** @type {any} */ event) => event.waitUntil(activate()));
worker.addEventListener("fetch", onFetch);
worker.addEventListener("message", onMessage);
