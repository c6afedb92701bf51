// For fit.py: a function that lists the texts of a widget that are shortened, covered, or printed over each other.
(widget) => {
  /** These end in an ellipsis on purpose: they open a form, or say that more will follow. */
  const UNFINISHED = /^(but|Wait|More|Members|Partition|One moment)…$/;
  /** The browser is asked what lies on a text at points that are this far apart. */
  const SPACING = 7;
  const problems = new Set();
  const wordsOf = (node) => node.textContent.trim().replace(/\s+/g, " ").slice(0, 30);
  const isShown = (element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true });
  const alphaOf = (colour) =>
    /^(none|url)/.test(colour) ? 0 : Number(colour.match(/(?:rgba\(.*,|\/) ([\d.]+)\)/)?.[1] ?? 1);
  const around = (element) => element === widget ? [] : [element, ...around(element.parentElement)];
  const opacityOf = (element) => around(element).reduce((all, one) => all * getComputedStyle(one).opacity, 1);
  const followsTheReader = (element) => around(element).some((one) => getComputedStyle(one).position === "sticky");

  function isOpaque(element) {
    const { fill, fillOpacity, backgroundColor } = getComputedStyle(element);
    const alpha = element instanceof SVGGeometryElement ? alphaOf(fill) * fillOpacity : alphaOf(backgroundColor);
    return alpha * opacityOf(element) > 0.6;
  }

  /** Return each line of a text, as its size and the matrix that leads from there to the window. */
  function linesOf(node) {
    const element = node.parentElement;
    if (element instanceof SVGTextContentElement) return [{ box: element.getBBox(), matrix: element.getScreenCTM() }];
    const range = document.createRange();
    range.selectNode(node);
    return [...range.getClientRects()].map((box) => ({ box, matrix: new DOMMatrix() }));
  }

  /** Return points along the top and the bottom of a line's small letters. */
  function pointsOn({ box: { x, y, width, height }, matrix }) {
    const count = Math.ceil((width - 4) / SPACING);
    const xs = Array.from({ length: count + 1 }, (_, number) => x + 2 + (width - 4) * number / (count || 1));
    return xs.flatMap((x) => [0.35, 0.7].map((part) => new DOMPoint(x, y + part * height).matrixTransform(matrix)));
  }

  const boxOf = ({ box, matrix }) => {
    const { p1, p2, p3, p4 } = DOMQuad.fromRect(box);
    return new DOMQuad(...[p1, p2, p3, p4].map((corner) => corner.matrixTransform(matrix))).getBounds();
  };
  const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

  /** Is this point among the letters of a line? Its box also has the space above and below them. */
  function isOn({ box, matrix }, point) {
    const { x, y } = point.matrixTransform(matrix.inverse());
    return x > box.x && x < box.x + box.width && Math.abs((y - box.y) / box.height - 0.52) < 0.3;
  }

  /** Return what the browser paints at a point, from front to back. It only answers for points in the window. */
  function layersAt({ x, y }) {
    const shift = y > 0 && y < innerHeight - 1 ? 0 : Math.floor(y / (innerHeight - 2)) * (innerHeight - 2) - 1;
    widget.style.translate = `0 ${-shift}px`;
    return document.elementsFromPoint(x, y - shift).filter((element) => widget.contains(element));
  }

  const lines = [];
  const texts = document.createTreeWalker(widget, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    const element = node.parentElement;
    if (!wordsOf(node) || !isShown(element) || around(element).some((one) => one.clientWidth === 1)) continue;
    const text = node.data.trim();
    if (/\S…$|^…\S/.test(text) && !UNFINISHED.test(text)) problems.add(`"${text}" is shortened`);
    if (opacityOf(element) < 0.2 || followsTheReader(element)) continue;
    lines.push(...linesOf(node).map((line) => ({ ...line, node, element, bounds: boxOf(line) })));
  }

  for (const { node, element, bounds } of lines) {
    const button = element.closest("button:not(:has(svg))")?.getBoundingClientRect();
    const sticksOut = button && (bounds.left < button.left - 1 || bounds.right > button.right + 1);
    if (sticksOut) problems.add(`"${wordsOf(node)}" sticks out of its button`);
  }

  const surfaces = [...widget.querySelectorAll("*")]
    .map((element) => ({ element, bounds: element.getBoundingClientRect() }))
    .filter(({ element, bounds }) =>
      bounds.width && isOpaque(element) && isShown(element) && !followsTheReader(element)
    );
  /** In a drawing, only what comes later can cover a text. */
  const mayCover = (surface, { element }) => {
    const comesLater = element.compareDocumentPosition(surface) & Node.DOCUMENT_POSITION_FOLLOWING;
    return !surface.contains(element) && (comesLater || !surface.ownerSVGElement?.contains(element));
  };

  const sheet = new CSSStyleSheet();
  sheet.replaceSync("* { pointer-events: visibleFill !important }");
  document.adoptedStyleSheets.push(sheet);
  for (const line of lines) {
    const rivals = lines.filter((other) =>
      wordsOf(other.node) !== wordsOf(line.node) && meet(line.bounds, other.bounds)
    );
    const covers = surfaces.filter(({ element, bounds }) => meet(line.bounds, bounds) && mayCover(element, line));
    for (const point of pointsOn(line)) {
      const rival = rivals.find((other) => isOn(other, point));
      const near = covers.filter(({ bounds }) => meet(bounds, new DOMRect(point.x, point.y))).map(({ element }) =>
        element
      );
      if (!rival && !near.length) continue;
      const layers = layersAt(point);
      const depth = layers.indexOf(line.element);
      const cover = layers.slice(0, Math.max(0, depth)).find((element) => near.includes(element));
      const isBelowRival = rival && layers.slice(0, Math.max(0, depth)).includes(rival.element);
      if (cover) {
        const name = cover.closest("[class]").classList[0];
        problems.add(`"${wordsOf(line.node)}" is covered by ${cover.localName} in .${name}`);
      } else if (isBelowRival) {
        problems.add(`"${wordsOf(rival.node)}" is printed over "${wordsOf(line.node)}"`);
      }
      if (cover || isBelowRival) break;
    }
  }
  document.adoptedStyleSheets.pop();
  widget.style.translate = "";
  return [...problems];
};
