// For fit.py: a function that lists all that a reader cannot see of a widget at once. `view` is the visible area.
(widget, view, smallestText) => {
  const TOLERANCE = 2;
  const zoom = Number(getComputedStyle(widget).getPropertyValue("--rl-zoom")) || 1;
  const problems = new Set();
  const nameOf = (element) => `${element.localName}.${element.classList[0] ?? ""}`;
  const excess = (box, bounds) =>
    Math.round(Math.max(bounds.top - box.top, box.bottom - bounds.bottom, bounds.left - box.left, box.right - bounds.right));
  const isShown = (element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  const clips = (element) => getComputedStyle(element).overflow !== "visible";
  const knownClippers = new Map([[widget, [widget]]]);

  /** Return the elements around this one, and itself, that cut off what sticks out of them. */
  function clippersOf(element) {
    if (!knownClippers.has(element)) {
      knownClippers.set(element, [...(clips(element) ? [element] : []), ...clippersOf(element.parentElement)]);
    }
    return knownClippers.get(element);
  }

  function sizeOfText(element) {
    const { a, b } = element.getScreenCTM?.() ?? { a: zoom * (element.currentCSSZoom ?? 1), b: 0 };
    return parseFloat(getComputedStyle(element).fontSize) * Math.hypot(a, b);
  }

  const outside = excess(widget.getBoundingClientRect(), view);
  if (outside > TOLERANCE) problems.add(`${outside} px are out of view`);

  for (const element of widget.querySelectorAll(":not(svg *)")) {
    if (!isShown(element) || !/auto|scroll/.test(getComputedStyle(element).overflow)) continue;
    const hidden = Math.max(element.scrollHeight - element.clientHeight, element.scrollWidth - element.clientWidth);
    if (hidden > TOLERANCE) problems.add(`${nameOf(element)} hides ${hidden} px behind a scroll bar`);
  }

  const texts = document.createTreeWalker(widget, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  while (texts.nextNode()) {
    const element = texts.currentNode.parentElement;
    const words = texts.currentNode.data.trim().slice(0, 30);
    if (!words || !isShown(element)) continue;
    range.selectNode(texts.currentNode);
    // For condensed text in a drawing, a range reports the width that it would have otherwise.
    const box = (element.hasAttribute("textLength") ? element : range).getBoundingClientRect();
    const clippers = clippersOf(element);
    const isOnlySpoken = clippers.some((clipper) => clipper.clientWidth === 1);
    if (!box.width || isOnlySpoken) continue;
    if (sizeOfText(element) < smallestText) problems.add(`"${words}" has ${sizeOfText(element).toFixed(1)} px`);
    const cutter = clippers.find((clipper) => excess(box, clipper.getBoundingClientRect()) > TOLERANCE * zoom);
    if (cutter) problems.add(`"${words}" is cut off by ${nameOf(cutter)}`);
  }
  return [...problems];
};
