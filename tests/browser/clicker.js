// What clicker.py sees of a widget. This waits a moment for it to come to rest or, if it is patient, for long.
// deno-lint-ignore-file no-unused-expressions
(async (root, isPatient) => {
  const CONTROLS = "button, summary, input, [role=button], [role=tab], [role=radio], [role=slider]";
  const LEAVING_THE_PAGE = /full screen|download|print$/i;
  const BUSY = "[data-moving], [data-playing], [data-asking]";
  const all = (selector) => [...root.querySelectorAll(selector)];
  const wordsOf = (selector) => all(selector).map((node) => node.innerText).join(" ").trim();
  const nameOf = (node) => (node.ariaLabel || node.textContent || node.title || node.type || "").trim();
  const pause = (ms) => new Promise((done) => setTimeout(done, ms));
  const panel = globalThis.jupyterapp.shell.currentWidget;
  const isBusy = () =>
    root.matches(BUSY) || all(BUSY).length > 0 || panel.sessionContext.session.kernel.status === "busy";

  if (!panel.clickersErrors) {
    const errors = panel.clickersErrors = [];
    addEventListener("error", ({ message }) => errors.push(message));
    addEventListener("unhandledrejection", ({ reason }) => errors.push(String(reason?.stack ?? reason)));
    panel.sessionContext.iopubMessage.connect((_sender, { header, content }) => {
      if (header.msg_type === "error") errors.push(`${content.ename}: ${content.evalue}`);
      if (content.name === "stderr") errors.push(content.text);
    });
  }

  await pause(100);
  for (let tries = isPatient ? 1200 : 30; tries > 0 && isBusy(); tries--) await pause(50);

  const menu = all(".rl-menu").find((node) => node.offsetHeight);
  const controls = all(CONTROLS).flatMap((node) => {
    const name = nameOf(node);
    if (node.disabled || node.ariaDisabled === "true" || LEAVING_THE_PAGE.test(name)) return [];
    const { x: left, y: top, width, height } = node.getBoundingClientRect();
    const [x, y] = [left + width / 2, top + height / 2];
    if (!width || !node.contains(document.elementFromPoint(x, y))) return [];
    const isMain = node.matches(".rl-primary, .rl-strip-button");
    const weight = menu?.contains(node) ? 5 : 1 + 2 * isMain;
    return [{ name, x, y, weight, range: node.matches("[type=range], [role=slider]") ? width : 0 }];
  });
  const view = root.closest(".jp-WindowedPanel-outer").getBoundingClientRect();
  const menuBox = menu?.getBoundingClientRect() ?? view;
  return {
    controls,
    errors: panel.clickersErrors.splice(0),
    isBusy: isBusy(),
    words: root.innerText,
    refusal: wordsOf(".rl-alert"),
    isMenuCutOff: menuBox.top < view.top || menuBox.bottom > view.bottom,
    story: wordsOf(".rl-tour p"),
    hasEnded: all(".rl-tour[data-ended]").length > 0,
    hasLeftStory: all(".rl-tour[data-left]").length > 0,
    picture: all(".rl-drawings :is([data-server], [data-client], .rl-ledger-card, .rl-cell)").map(nameOf).sort(),
  };
});
