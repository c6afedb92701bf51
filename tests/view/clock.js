// The clock of our plain pages. Left alone, it is the browser's. But a test need not wait for it: `paint` does at once
// what the next paintings would do, and `run` lets time pass in no time. Otherwise, tests would mostly wait and watch.

window.clock ??= (() => {
  const MOST_ROUNDS = 4; // a layout comes to rest after this many paintings, but an animation goes on
  const real = {
    now: performance.now.bind(performance),
    setTimeout: setTimeout.bind(window),
    clearTimeout: clearTimeout.bind(window),
    requestFrame: requestAnimationFrame.bind(window),
    ResizeObserver,
  };
  const timers = new Map();
  const frames = new Map();
  const observers = new Set();
  const readings = new Set();
  let [lastId, skippedMs, paintedWindow] = [0, 0, []];

  // Timers

  /** Timers never run faster, so that a lab waits for its kernel as long as usual. */
  const timersNow = () => skippedMs + (clock.speed ? real.now() : 0);

  function startTimer(id, timer) {
    const handle = clock.speed && real.setTimeout(fire, timer.ms, id);
    timers.set(id, { ...timer, dueMs: timersNow() + timer.ms, handle });
    return id;
  }

  function stopTimer(id) {
    real.clearTimeout(timers.get(id)?.handle);
    timers.delete(id);
  }

  function fire(id) {
    const timer = timers.get(id);
    stopTimer(id);
    if (timer.repeats) startTimer(id, timer);
    timer.call();
  }

  /** Jump ahead, and fire each timer on the way at its own time. */
  async function skip(ms) {
    const endMs = timersNow() + ms;
    while (true) {
      const [id, timer] = [...timers].sort(([, one], [, other]) => one.dueMs - other.dueMs)[0] ?? [];
      skippedMs += Math.max(0, Math.min(endMs, timer?.dueMs ?? endMs) - timersNow());
      if (!timer || timer.dueMs > endMs) return;
      await fire(id);
    }
  }

  // Paintings

  function draw(id, timeMs) {
    const call = frames.get(id);
    frames.delete(id);
    call?.(timeMs);
  }

  function contentRectOf(element) {
    const style = getComputedStyle(element);
    const inner = (size, ...paddings) => Math.max(0, paddings.reduce((rest, one) => rest - parseFloat(one), size));
    const width = inner(element.clientWidth, style.paddingLeft, style.paddingRight);
    return new DOMRect(0, 0, width, inner(element.clientHeight, style.paddingTop, style.paddingBottom));
  }

  /** Also reports a change of size when the clock paints. The browser reports it again, in its own painting. */
  class EagerResizeObserver extends real.ResizeObserver {
    #sizes = new Map();
    #onResize;

    constructor(onResize) {
      super(onResize);
      this.#onResize = onResize;
    }

    observe(element, options) {
      super.observe(element, options);
      this.#sizes.set(element, "0 x 0");
      observers.add(this);
    }

    disconnect() {
      super.disconnect();
      this.#sizes.clear();
      observers.delete(this);
    }

    /** Report what has changed, and return whether anything has. */
    report() {
      const sizeOf = (element) => `${element.clientWidth} x ${element.clientHeight}`;
      const changed = [...this.#sizes.keys()].filter((element) => this.#sizes.get(element) !== sizeOf(element));
      for (const element of changed) this.#sizes.set(element, sizeOf(element));
      if (changed.length) this.#onResize(changed.map((target) => ({ target, contentRect: contentRectOf(target) })));
      return changed.length > 0;
    }
  }

  /** Only the browser's own painting tells widgets that they are in view, and that the window has changed. */
  async function paintNewWindow() {
    const present = [document.body, visualViewport.width, visualViewport.height, document.fullscreenElement];
    if (present.every((part, place) => part === paintedWindow[place])) return;
    paintedWindow = present;
    await new Promise(real.requestFrame);
    await new Promise((done) => real.setTimeout(done));
  }

  /** A widget unpacks its runs in the background, and does not say that it is busy. */
  async function finishReadings() {
    while (readings.size) {
      await Promise.allSettled(readings);
      await new Promise((done) => real.setTimeout(done));
    }
  }

  for (const name of ["text", "json"]) {
    const read = Response.prototype[name];
    Response.prototype[name] = function () {
      const reading = read.call(this).finally(() => readings.delete(reading));
      readings.add(reading);
      return reading;
    };
  }

  /** Run animation frames and report sizes, until the layout is at rest. */
  async function paint() {
    await finishReadings();
    await paintNewWindow();
    for (let round = 0; round < MOST_ROUNDS; round++) {
      const due = [...frames.keys()];
      for (const id of due) await draw(id, performance.now());
      const resized = await [...observers].filter((observer) => observer.report());
      if (!resized.length && frames.size <= due.length && (round > 0 || !due.length)) return;
    }
  }

  performance.now = () => skippedMs + clock.speed * real.now();
  Object.assign(window, {
    ResizeObserver: EagerResizeObserver,
    setTimeout: (call, ms = 0) => startTimer(++lastId, { call, ms }),
    setInterval: (call, ms) => startTimer(++lastId, { call, ms, repeats: true }),
    clearTimeout: stopTimer,
    clearInterval: stopTimer,
    cancelAnimationFrame: (id) => frames.delete(id),
    requestAnimationFrame(call) {
      const id = ++lastId;
      frames.set(id, call);
      if (clock.speed) real.requestFrame((timeMs) => draw(id, skippedMs + clock.speed * timeMs));
      return id;
    },
  });

  return {
    /** How fast animations play by themselves. At 0, they and all timers wait for `run`. Set it before they start. */
    speed: 1,
    paint,
    /** Let time pass, and paint at intervals. */
    async run(ms, intervalMs = ms) {
      for (let passedMs = 0; passedMs < ms; passedMs += intervalMs) {
        await skip(intervalMs);
        await paint();
      }
    },
    /** Forget what earlier widgets have started. */
    clear() {
      for (const id of timers.keys()) stopTimer(id);
      for (const observer of observers) observer.disconnect();
      frames.clear();
    },
  };
})();
clock.clear();
