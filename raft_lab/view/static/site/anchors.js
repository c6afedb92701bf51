/**
 * Keeps the heading that the address names on screen while the pictures above it are drawn.
 * Some browsers do that by themselves, but Safari does not.
 */

const READER_TAKES_OVER = ["wheel", "touchstart", "pointerdown", "keydown"];

/** @returns {Element | null} */
function namedElement() {
  try {
    return document.getElementById(decodeURIComponent(location.hash.slice(1)));
  } catch {
    return null; // the address has a stray %
  }
}

function holdAnchor() {
  const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  const target = namedElement();
  if (!target || navigation?.type !== "navigate") return; // a reader who returns gets the place where they were
  const observer = new ResizeObserver(() => {
    target.scrollIntoView();
    if ("drawn" in document.documentElement.dataset) observer.disconnect();
  });
  observer.observe(document.body);
  for (const event of [...READER_TAKES_OVER, "hashchange"]) {
    addEventListener(event, () => observer.disconnect(), { once: true, passive: true });
  }
}

holdAnchor();
