// What `Shown` does in the browser. Each function costs one call from Python, where a locator would cost several.
({
  clear([page]) {
    for (const view of window.views ?? []) view.close?.();
    document.open();
    document.write(page);
    document.close();
  },

  async show([script, css, state]) {
    document.body.style.margin = "4px 0";
    await start(modules[script], css, JSON.parse(state), "");
    model.save_changes = () => {};
  },

  /** Let the widget believe in another window. To paint a real one would take three times as long. */
  pretendSize([{ width, height }]) {
    document.body.style.width = `${width}px`;
    Object.defineProperty(document.documentElement, "clientHeight", { value: height, configurable: true });
    Object.assign(window, { innerWidth: width, innerHeight: height }); // the next document gets the real ones back
    dispatchEvent(new Event("resize"));
  },

  /** Deliver the kernel's messages. Return the widget's, and whether it is busy. */
  exchange([news, busy]) {
    for (const { method, content, state } of JSON.parse(news)) {
      if (method === "custom") kernel(content);
      else for (const [name, value] of Object.entries(state)) model.set(name, value);
    }
    return [model.sent.splice(0), document.querySelector(busy) !== null];
  },

  /** Like `exchange`, but also paint. While the widget is busy without waiting for its kernel, let time pass. */
  async hurry([news, busy, stepMs = 800, paintEveryMs = stepMs]) {
    const MOST_STEPS = 20; // then the browser gets a turn, for example to load a script
    const [requests] = this.exchange([news, busy]);
    await clock.paint();
    const isPlaying = () => !requests.length && !model.sent.length && document.querySelector(busy);
    for (let steps = 0; steps < MOST_STEPS && isPlaying(); steps++) await clock.run(stepMs, paintEveryMs);
    const [laterRequests, isBusy] = this.exchange(["[]", busy]);
    return [[...requests, ...laterRequests], isBusy];
  },

  /** Like `exchange`, but let this much time pass in between. */
  async wait([news, busy, ms, paintEveryMs]) {
    const [requests] = this.exchange([news, busy]);
    await clock.run(ms, paintEveryMs);
    const [laterRequests, isBusy] = this.exchange(["[]", busy]);
    return [[...requests, ...laterRequests], isBusy];
  },

  /** The widget that the reader sees. A prologue takes the place of its lab. */
  root: () => [...document.querySelectorAll(".raft-lab")].find((root) => root.offsetHeight),

  /** Return the visible, enabled controls that fit a selector, and whose names fit a pattern. */
  controls([selector, pattern]) {
    const isOffered = (control) => control.checkVisibility({ visibilityProperty: true }) && !control.disabled;
    const nameOf = (control) => control.ariaLabel ?? control.textContent.replace(/\s+/g, " ").trim();
    const hasName = (control) => new RegExp(pattern).test(nameOf(control));
    const controls = [...this.root().querySelectorAll(selector)];
    return controls.filter((control) => isOffered(control) && control.ariaDisabled !== "true" && hasName(control));
  },

  count(wanted) {
    return this.controls(wanted).length;
  },

  /** Click the first of these controls, unless something covers it. Return whether there is one. */
  click(wanted) {
    const [control] = this.controls(wanted);
    if (!control) return false;
    const isReached = (block) => {
      control.scrollIntoView({ block });
      const [{ x, y, width, height }] = control.getClientRects(); // words may wrap
      return (control.closest("label") ?? control).contains(document.elementFromPoint(x + width / 2, y + height / 2));
    };
    if (!["nearest", "center"].some(isReached)) throw new Error(`something covers ${control.outerHTML}`);
    control.focus();
    control.click();
    return true;
  },

  /** Give the keys to the widget, and return whether it has steps. */
  focus() {
    this.root().focus();
    return "step" in this.root().dataset;
  },
});
