import assert from "node:assert/strict";
import { KernelLink, NO_MESSAGE } from "../../../raft_lab/view/static/frame/kernel_link.js";
import { recordedModel } from "../../../raft_lab/view/static/frame/recorded_model.js";

/**
 * Return a link whose kernel and clock the test controls. Declare it with `using`, which brings back the real clock.
 * @param {Partial<Model>} [host] how the model differs from that of a running notebook
 */
function linked(host = {}) {
  /** @type {ModelListeners} */
  const listeners = {};
  /** @type {unknown[]} */
  const sent = [];
  /** @type {boolean[]} */
  const answers = [];
  /** @type {(() => void) | undefined} */
  let timer;
  const real = { setTimeout, clearTimeout, document: globalThis.document };
  Object.assign(globalThis, {
    setTimeout: (/** @type {() => void} */ callback) => timer = callback,
    clearTimeout: () => timer = undefined,
    document: { body: { dataset: {} } },
  });
  /** @type {Model} */
  const model = {
    ...recordedModel({}),
    comm_live: true,
    send: (content) => sent.push(content),
    on: (event, listener) => listeners[event] = listener,
    ...host,
  };
  const link = new KernelLink({ onMessage: (_, isAnswer) => answers.push(isAnswer), stillPossible: "You can look." });
  link.attach(model, () => false);
  const restore = () => void Object.assign(globalThis, real);
  return { link, model, listeners, sent, answers, waitLong: () => timer?.(), [Symbol.dispose]: restore };
}

Deno.test("the link waits until the kernel has heard the latest request", () => {
  using kernel = linked();
  kernel.link.request({ do: "run" });
  kernel.link.request({ do: "stop" });
  assert.deepEqual(kernel.sent, [{ do: "run", n: 1 }, { do: "stop", n: 2 }]);
  for (const heard of [1, 2, 2]) kernel.listeners["msg:custom"]({ heard });
  assert.deepEqual(kernel.answers, [false, true, false]);
});

Deno.test("a message that two views pass on is read once", () => {
  using kernel = linked();
  const message = { heard: 0 };
  kernel.link.receive(message);
  kernel.link.receive(message);
  assert.equal(kernel.answers.length, 1);
});

Deno.test("another window's numbers neither answer a later request nor reopen an earlier one", () => {
  using kernel = linked();
  kernel.link.receive({ heard: 50 });
  kernel.link.request({ do: "run" });
  assert.ok(kernel.link.isWaiting);
  kernel.link.receive({ heard: kernel.link.request({ do: "run" }) });
  kernel.link.receive({ heard: 1 });
  assert.ok(!kernel.link.isWaiting);
});

Deno.test("an overdue answer brings a notice, which ends when the answer comes", () => {
  using kernel = linked();
  kernel.link.request({ do: "run" });
  kernel.waitLong();
  assert.match(kernel.link.notice.text, /^The kernel has not answered yet.* You can look\.$/);
  kernel.link.receive({ heard: 1 });
  assert.equal(kernel.link.notice.text, "");
});

Deno.test("a patient host gets no notice", () => {
  using kernel = linked({ is_patient: true });
  kernel.link.request({ do: "run" });
  kernel.waitLong();
  assert.equal(kernel.link.notice.text, "");
});

Deno.test("without a kernel, no request is sent until the connection returns", () => {
  using kernel = linked({ comm_live: false });
  assert.equal(kernel.link.request({ do: "run" }), NO_MESSAGE);
  assert.equal(kernel.link.notice.kind, "gone");
  kernel.model.comm_live = true;
  kernel.listeners.comm_live_update();
  assert.equal(kernel.link.request({ do: "run" }), 1);
  assert.equal(kernel.link.notice.kind, "");
});

Deno.test("a closed connection ends the waiting", () => {
  using kernel = linked({ send: () => assert.fail("The connection is closed.") });
  assert.equal(kernel.link.request({ do: "run" }), NO_MESSAGE);
  assert.ok(!kernel.link.isWaiting);
});
