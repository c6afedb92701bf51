// The page of lab_page.py: a fake kernel's model, and views of one widget.
//
// Tests in a row get new documents in the same window, because loading and compiling a widget's script takes longer
// than most tests. So this script runs many times in a window, and deletes what earlier tests have left in it.

window.modules ??= {}; // by the names of their scripts
window.raftLabModules ??= new Map(); // where packed scripts keep their modules; see raft_lab/view/assets.py
window.originals ??= Object.getOwnPropertyDescriptors(window);
for (const name of Object.keys(window)) {
  if (name in originals) Object.defineProperty(window, name, originals[name]);
  else if (name !== "originals") delete window[name];
}

window.views = [];

window.Model = class {
  constructor(state) {
    this.state = state;
    this.calls = {};
    this.sent = [];
  }
  get(name) {
    return this.state[name];
  }
  set(name, value) {
    this.state[name] = value;
    this.emit("change:" + name);
  }
  on(event, call) {
    (this.calls[event] ??= []).push(call);
  }
  off(event, call) {
    this.calls[event] = (this.calls[event] ?? []).filter((one) => one !== call);
  }
  emit(event, ...args) {
    for (const call of this.calls[event] ?? []) call(...args);
  }
  send(content) {
    if (this.closed) throw new Error("Cannot send");
    this.sent.push(content);
  }
  save_changes() {
    throw new Error("the browser never writes to the kernel's traits");
  }
};

function importCode(code) {
  return import(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
}

/** Give a widget a new model, and show it. */
async function start(module, css, state, width) {
  const style = document.createElement("style");
  style.textContent = css;
  document.head.append(style);
  window.module = module;
  window.model = new Model(state);
  await view(width);
}

/** Add a view of the latest model. */
async function view(width) {
  const el = document.createElement("div");
  el.style.width = width + "px";
  document.body.append(el);
  const close = await module.default.render({ model, el });
  views.push({ el, close });
}

/** Send a message from the kernel. */
function kernel(content) {
  model.emit("msg:custom", content, []);
}
