/** Show what `raft-lab lessons` has to say about a lesson, such as that it has a new version. See cli/notices.py. */

const STYLE = "position:absolute;inset:0 0 auto;z-index:10;display:flex;gap:16px;align-items:center;padding:6px 16px;" +
  "border-left:4px solid var(--jp-brand-color1);box-shadow:var(--jp-elevation-z2);" +
  "background:var(--jp-layout-color2);color:var(--jp-ui-font-color0);font:14px/1.5 var(--jp-ui-font-family)";

export function showNotice({ content: notebook, context }) {
  const settings = JSON.parse(document.getElementById("jupyter-config-data")?.textContent ?? "{}");
  const text = settings.raftLabNotices?.[context.path];
  if (!text) return;
  const notice = make("div", { className: "raft-lab-notice", role: "status", style: STYLE });
  const words = make("span", { style: "flex:1" });
  const close = make("button", { className: "jp-mod-styled jp-mod-reject", textContent: "Close" });
  for (const [number, textContent] of text.split("`").entries()) {
    const isCode = number % 2 === 1;
    words.append(isCode ? make("code", { textContent, style: "user-select:all;font-weight:700" }) : textContent);
  }
  close.onclick = () => notice.remove();
  for (const event of ["keydown", "mousedown"]) notice.addEventListener(event, (press) => press.stopPropagation());
  notice.append(words, close);
  notebook.node.prepend(notice);
}

function make(tag, properties) {
  return Object.assign(document.createElement(tag), properties);
}
