/** The bars above a lesson: what `raft-lab lessons` has to say about it, and why its labs are only previews. */

import { codeCellsOf, outputsOf, WIDGET } from "./lesson.js";

const BAR_HEIGHT = 46; // in pixels, for two lines
const STYLE = `display:flex;gap:12px;align-items:center;min-height:${BAR_HEIGHT}px;padding:0 16px;overflow:auto;` +
  "border-left:4px solid var(--jp-brand-color1);background:var(--jp-layout-color2);" +
  "color:var(--jp-ui-font-color0);font:14px/1.4 var(--jp-ui-font-family)";
const NOT_TRUSTED = "After an upload or an upgrade, Jupyter shows saved labs only as previews. " +
  "If this notebook is your own, trust it to get them back.";

/** Return the notices of cli/notices.py, by notebook. A server without our settings gives undefined. */
export function noticesOfServer() {
  return JSON.parse(document.getElementById("jupyter-config-data")?.textContent ?? "{}").raftLabNotices;
}

export function showNotices(panel, Widget, commands) {
  const show = (text, action) => {
    const bar = new Widget({ node: make("div", { className: "raft-lab-notice", role: "status", style: STYLE }) });
    const buttons = [button("Close", "jp-mod-reject", () => bar.dispose())];
    if (action) {
      buttons.unshift(
        button(
          action.label,
          "jp-mod-accept",
          () => action.run().then(() => bar.dispose()),
        ),
      );
    }
    bar.node.append(withCode(text), ...buttons);
    panel.contentHeader.addWidget(bar);
  };
  const news = noticesOfServer()?.[panel.context.path];
  if (news) show(news);
  if (codeCellsOf(panel.content).some(hasPreview)) {
    show(NOT_TRUSTED, { label: "Trust…", run: () => commands.execute("notebook:trust") }); // Jupyter asks first
  }
}

function hasPreview(cell) {
  return !cell.model.trusted && outputsOf(cell).some((output) => output.data?.[WIDGET]);
}

/** Return a text in which the parts between backticks are code. One click selects such a part. */
function withCode(text) {
  const words = make("span", { style: "flex:1" });
  for (const [number, textContent] of text.split("`").entries()) {
    const isCode = number % 2 === 1;
    words.append(isCode ? make("code", { textContent, style: "user-select:all;font-weight:700" }) : textContent);
  }
  return words;
}

function button(textContent, look, onclick) {
  return make("button", { className: `jp-mod-styled ${look}`, textContent, onclick });
}

function make(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}
