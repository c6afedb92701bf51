// For still_camera.py: a function that returns what an output says about itself, as sentences for a screen reader.
// It reads only what is on the screen, so it cannot give away an answer that the picture hides.
(output) => {
  // A still has no controls. But the button at the start of a log names its server. A strip's captions tell its run.
  const SILENT = "button:not(th *, [role=rowheader] *), select, summary, style, .rl-band-buttons, .strip-drawing, [aria-hidden=true]";
  const NAMED = "[aria-label]:is(button, td, li, [role=button], [role=img], [role=cell])";
  const CHART_WORDS = { "A chart": ".gtitle", "Its axes": ".xtitle, .ytitle", "Its rows": ".ytick", "Its legend": ".legendtext" };
  const BREAK = "\n";

  const linesOf = (words) => words.split(BREAK).map((line) => line.replace(/\s+/g, " ").trim()).filter(Boolean);
  const asOneLine = (parts) => BREAK + parts.flatMap(linesOf).join(", ") + BREAK;

  function wordsOf(node) {
    if (node.nodeType === Node.TEXT_NODE) return node.data.replace(/\s+/g, " ");
    if (!(node instanceof Element) || node.matches(SILENT)) return "";
    const { display, visibility } = getComputedStyle(node);
    if (display === "none" || visibility === "hidden") return "";
    if (node.matches("g[role=button]:has(> title)")) return BREAK + node.querySelector("title").textContent + BREAK;
    if (node.matches(NAMED)) return BREAK + node.ariaLabel + BREAK;
    const parts = [...node.childNodes].map(wordsOf);
    if (node.matches("tr, li")) return asOneLine(parts);
    if (node.matches(":has(> .re-hat)")) return asOneLine(parts.toReversed()); // a pod's name comes before its role
    if (node.matches(".rl-choices")) return `${BREAK}The choices are: ${parts.join("").trim()}${BREAK}`;
    if (display === "inline" && !node.matches("text")) return parts.join("");
    return display.startsWith("inline") ? ` ${parts.join("")} ` : BREAK + parts.join("") + BREAK;
  }

  function wordsOfChart(chart) {
    const lines = Object.entries(CHART_WORDS).map(([name, selector]) => {
      const words = [...chart.querySelectorAll(selector)].map((element) => element.textContent).join(", ");
      return words && `${name}: ${words}`;
    });
    return lines.join(BREAK);
  }

  function allWords() {
    if (output.matches(".plot-container")) return wordsOfChart(output);
    return (output.ariaLabel ?? "A table") + BREAK + wordsOf(output);
  }

  return linesOf(allWords()).map((line) => (/[.?!:]$/.test(line) ? line : `${line}.`)).join(" ");
};
