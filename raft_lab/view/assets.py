"""Join the browser's scripts into one module per widget, without a build step or Node.

The scripts are in folders under `static/`. Each imports what it needs with lines such as `import { keep, make } from
"../common/dom.js";`. They can use only named exports of each other, and no script may import itself through others.
"""

import base64
import json
import os
import re
import zlib
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

STATIC = Path(__file__).parent / "static"
PARTS_OF_THE_LAB = ("frame", "stage", "tabs", "lab", "playback", "quiz")
_IMPORT = re.compile(r'^import (\{[^}]*\}) from "(\..*)";$', flags=re.MULTILINE)
_EXPORT = re.compile(r"^export (?=(?:async )?(?:function\*?|class|const) (\w+))", flags=re.MULTILINE)
_DOC_COMMENT = re.compile(r"^ */\*\*(?:(?!\*/).)*\*/\n", flags=re.MULTILINE | re.DOTALL)
"""A JSDoc comment on lines of its own."""

_SCRIPT_WITH_STYLES = "frame/styles.js"
_STYLES = re.compile(r"^const STYLES = .*;$", flags=re.MULTILINE)
_CSS_IMPORT = re.compile(r'^@import "(\..*)";$', flags=re.MULTILINE)
_CSS_FILLING = re.compile(r"/\*.*?\*/|^ +", flags=re.MULTILINE | re.DOTALL)
_KEYFRAMES = re.compile(r"^@keyframes .*?^}$", flags=re.MULTILINE | re.DOTALL)

_UNPACKING = """const modules = (globalThis.raftLabModules ??= new Map());
const load = () => {{
  if (!modules.has("{name}")) modules.set("{name}", unpack("{packed}"));
  return modules.get("{name}");
}};
async function unpack(packed) {{
  const bytes = Uint8Array.from(atob(packed), (letter) => letter.charCodeAt(0));
  const code = new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream("deflate")));
  const url = URL.createObjectURL(new Blob([await code.text()], {{ type: "text/javascript" }}));
  const {{ default: widget }} = await import(url);
  URL.revokeObjectURL(url);
  return widget;
}}
export default {{
  initialize: (context) => void load().then((widget) => widget.initialize(context)),
  render: async (context) => (await load()).render(context),
}};
"""
"""The widgets of a page share their module. It is loaded in the background: if a widget takes more than two seconds to
start, as on a busy machine, anywidget never passes on the messages of its kernel."""

_CONFINING_OLD_STYLES = """{
  const scope = "@scope (div:has(> .raft-lab .rl-ring))";
  const confine = () => {
    for (const sheet of document.querySelectorAll("style#raft-lab-style:not([data-confined])")) {
      sheet.dataset.confined = "";
      if (sheet.textContent.includes(".rl-ring")) sheet.textContent = `${scope} {${sheet.textContent}}`;
    }
  };
  confine();
  new MutationObserver(confine).observe(document.head, { childList: true });
}"""
"""A saved lab that draws a ring brings its own style sheet, which uses some of our classes and stays on the page. This
limits that sheet to such labs. A browser that lacks `@scope` ignores the sheet."""


def bundle(entry: str) -> str:
    """Return a script, such as "lab/lab.js", as one ES module together with every script that it imports.

    Each imported script becomes a function that returns its exports, so that it has its own scope, as in an ES module.
    """
    scripts = {path: _with_look_ups(path, source) for path, source in _read_with_imports(entry).items()}
    if _SCRIPT_WITH_STYLES in scripts:
        written = f"const STYLES = {json.dumps(scoped_styles(entry))};"
        scripts[_SCRIPT_WITH_STYLES] = _STYLES.sub(lambda _: written, scripts[_SCRIPT_WITH_STYLES])
    main_script = scripts.pop(entry)
    imported = [_in_own_scope(path, source) for path, source in scripts.items()]
    return "".join(["const scripts = {};\n", *imported, main_script])


def scoped_styles(entry: str) -> dict[str, str]:
    """Return the `rules` of the style sheet beside a script, and the class, or `scope`, inside which they apply."""
    sheet = entry.removesuffix(".js") + ".css"
    text = "".join(_read_with_imports(sheet if (STATIC / sheet).exists() else "frame/frame.css").values())
    text = _CSS_IMPORT.sub("", text)
    scope = f"rl-styles-{zlib.crc32(text.encode()):08x}"
    rules = f":where(.{scope}) {{{_KEYFRAMES.sub('', text)}}}" + "".join(_KEYFRAMES.findall(text))
    return {"scope": scope, "rules": _CSS_FILLING.sub("", rules)}


def _read_with_imports(entry: str) -> dict[str, str]:
    """Return the text of a script and of all that it needs, by path. Each comes after those that it imports."""
    sources: dict[str, str] = {}

    def read(path: str) -> None:
        if path in sources:
            return
        source = (STATIC / path).read_text(encoding="utf-8")
        for relative_path in [found for _, found in _IMPORT.findall(source)] + _CSS_IMPORT.findall(source):
            read(_resolve(relative_path, importer=path))
        sources[path] = source

    read(entry)
    return sources


def _resolve(relative_path: str, importer: str) -> str:
    """Return the path in `static/` that an import refers to."""
    return Path(os.path.relpath((STATIC / importer).parent / relative_path, STATIC)).as_posix()


def _with_look_ups(path: str, source: str) -> str:
    """Return a script in which each import is replaced by a look-up in the object `scripts`."""

    def look_up(line: re.Match[str]) -> str:
        names, relative_path = line.groups()
        return f'const {names} = scripts["{_resolve(relative_path, importer=path)}"];'

    return _IMPORT.sub(look_up, source)


def _in_own_scope(path: str, source: str) -> str:
    """Return code that runs a script inside a function, and stores its exports in `scripts`."""
    exports = ", ".join(_EXPORT.findall(source))
    body = _EXPORT.sub("", source).replace("export default {", "void {")  # only the main script is the widget
    return f'scripts["{path}"] = (() => {{\n{body}return {{ {exports} }};\n}})();\n'


@dataclass(frozen=True)
class Script:
    """A widget's script, as the value of its `_esm`. The files are read only when anywidget asks for the text.

    Attributes:
        entry: the script's path in `static/`, such as "lab/lab.js".
        style: a style sheet that the script adds to the page once. anywidget would do so for each widget, without
            compression.
    """

    entry: str
    style: str = ""

    def module(self) -> str:
        """Return the module of `bundle` with the style sheet, and without JSDoc, which would add a third to it."""
        module = _DOC_COMMENT.sub("", bundle(self.entry))
        if self.style:
            module += f"document.head.append(make('style', {{ id: 'raft-lab-style' }}, {json.dumps(self.style)}));"
            module += _CONFINING_OLD_STYLES
        return module

    @cached_property
    def packed(self) -> str:
        """A small module that unpacks the compressed `module()`. Each widget in a saved notebook contains it."""
        code = zlib.compress(self.module().encode())
        name = f"{self.entry} {zlib.crc32(code):08x}"
        return _UNPACKING.format(name=name, packed=base64.b64encode(code).decode())

    def __str__(self) -> str:
        return self.packed


def styles(*more_folders: str) -> str:
    """Return all style sheets of the lab, followed by those in `more_folders`, as one text."""
    sheets = []
    for folder in (*PARTS_OF_THE_LAB, *more_folders):
        sheets += sorted((STATIC / folder).glob("*.css"))
    return _CSS_IMPORT.sub("", "\n".join(sheet.read_text(encoding="utf-8") for sheet in sheets))


def explorable_styles() -> str:
    """Return the style sheets of the pictures in `explorables/`, which look like a lab but need none on the page."""
    sheets = (STATIC / "frame" / "theme.css", STATIC / "explorables" / "explorables.css")
    return "\n".join(sheet.read_text(encoding="utf-8") for sheet in sheets)
