// Drag a picture with lanes through all positions of one side, and return what is wrong at each.
((widget, expected) => {
  const slider = widget.querySelector("input");
  const boxOf = (element) => element.getBoundingClientRect().toJSON();
  /** A text's box is higher than its letters. */
  const lettersOf = (text) => {
    const { left, right, top, bottom, height } = boxOf(text);
    return { left, right, top: top + height / 5, bottom: bottom - height / 5 };
  };
  const overlap = (a, b) =>
    a.left + 1 < b.right && b.left + 1 < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom;
  const pairsOf = (list) => list.flatMap((one, index) => list.slice(index + 1).map((other) => [one, other]));
  const knownLines = new Map(); // most arrows are the same at the next position
  const pointsOf = (line) => {
    const toScreen = line.getScreenCTM();
    if (!knownLines.has(line.outerHTML)) {
      const length = Math.ceil(line.getTotalLength() / 3);
      knownLines.set(line.outerHTML, Array.from({ length }, (_, step) => line.getPointAtLength(step * 3)));
    }
    return knownLines.get(line.outerHTML).map((point) => point.matrixTransform(toScreen)).map(({ x, y }) => ({ x, y }));
  };

  return expected.flatMap(({ words, headline, arrows }, position) => {
    slider.value = position;
    slider.dispatchEvent(new Event("input", { bubbles: true }));
    const svg = widget.querySelector(".pic-dragged > svg");
    const frame = boxOf(svg);
    const texts = [...svg.querySelectorAll("text")].map((text) => ({
      text: text.textContent,
      box: lettersOf(text),
      isOnPlate: Boolean(text.closest(".pic-load")), // arrows pass behind it
    }));
    const lines = [...svg.querySelectorAll(".pic-arrow")];
    const points = lines.flatMap(pointsOf);
    const slips = [...svg.querySelectorAll(".pic-slip > rect")].map(boxOf);
    const written = texts.map(({ text }) => text).join(" ");
    const isCrossed = ({ box, isOnPlate }) =>
      !isOnPlate && points.some(({ x, y }) => box.left < x && x < box.right && box.top < y && y < box.bottom);
    const isOutside = ({ box }) => box.left < frame.left || box.right > frame.right || box.bottom > frame.bottom;
    const problems = [
      ...words.filter((text) => !written.includes(text)).map((text) => `"${text}" is missing`),
      ...pairsOf(texts).filter(([a, b]) => overlap(a.box, b.box)).map(([a, b]) => `"${a.text}" covers "${b.text}"`),
      ...texts.filter(isCrossed).map(({ text }) => `an arrow crosses "${text}"`),
      ...texts.filter(isOutside).map(({ text }) => `"${text}" is outside`),
      pairsOf(slips).some(([a, b]) => overlap(a, b)) && "a slip covers another",
      lines.length !== arrows && `${lines.length} arrows instead of ${arrows}`,
      widget.querySelector(".rl-headline").textContent !== headline && "the headline is another run's",
      widget.querySelector("[data-crowded]") && "the caption scrolls",
      boxOf(widget).height > innerHeight && "the widget is too high",
    ];
    return problems.filter(Boolean).map((problem) => `${position}: ${problem}`);
  });
});
