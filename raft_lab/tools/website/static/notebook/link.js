/** On a lesson's page: say beside the link to the notebook that this browser has a copy of it. */

/** JupyterLite names its database after the site's folder, and stores each file under its path. */
const DATABASE = `JupyterLite Storage - ${new URL(".", location.href).pathname}`;
const STORE = "files";

/** @param {HTMLElement} notice */
function revealIfSaved(notice) {
  const opening = indexedDB.open(DATABASE);
  opening.onupgradeneeded = () => opening.transaction?.abort(); // there is no database, and we must not create it
  opening.onerror = (event) => event.preventDefault();
  opening.onsuccess = () => {
    const database = opening.result;
    if (database.objectStoreNames.contains(STORE)) {
      const counting = database.transaction(STORE).objectStore(STORE).count(notice.dataset.savedCopy);
      counting.onsuccess = () => notice.hidden = counting.result === 0;
    }
    database.close();
  };
}

for (const notice of document.querySelectorAll("[data-saved-copy]")) revealIfSaved(/** @type {HTMLElement} */ (notice));
