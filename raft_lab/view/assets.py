"""Turn the files in the folders `static/` into one module per widget, which also contains the widget's styles.

The entry `lab/lab.js` gets the style sheet `lab/lab.css` with all that this imports. An entry without a sheet of its
own gets that of the frame. An entry in another folder `static/` is named by its path in the package. `bundler/`
says which forms the files can use.
"""

import base64
import json
import zlib
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.view.script_cache import cached_script

STATIC = Path(__file__).parent / "static"

_PLACE_OF_STYLES = '{ scope: "rl-unstyled", rules: "" }'  # in frame/styles.js
_HEADING = "// raft_lab: "
_UNPACKING = """const modules = (globalThis.raftLabModules ??= new Map());
const packed = "{packed}";
const load = async () => {{
  if (packed && !modules.has("{name}")) modules.set("{name}", unpack());
  while (!modules.has("{name}")) await new Promise((wake) => setTimeout(wake, 50));
  return modules.get("{name}");
}};
async function unpack() {{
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
start, as on a busy machine, anywidget never passes on the messages of its kernel. In a saved notebook, `packed` is
empty in all but one widget of a kind, and the others wait for that one (`notebook_file.js`)."""


def bundle(entry: str | Path) -> str:
    """Return a script as one ES module, together with its styles and every script that it imports.

    Args:
        entry: an entry such as "lab/lab.js", or an absolute path.

    Raises:
        CannotBundle: if a file has a form that the bundler cannot handle. The message names the file and the line.
    """
    # Most kernels find their scripts in the cache, and never need the bundler.
    from raft_lab.view.bundler.scripts import joined_scripts
    from raft_lab.view.bundler.styles import scoped_styles

    script = file_of(entry)
    module = joined_scripts(script)
    if _PLACE_OF_STYLES not in module:
        return module
    own_sheet = script.with_suffix(".css")
    scoped = scoped_styles(own_sheet if own_sheet.exists() else STATIC / "frame/frame.css")
    return module.replace(_PLACE_OF_STYLES, json.dumps(scoped._asdict()))


def file_of(entry: str | Path) -> Path:
    """Return the file of an entry."""
    return (PACKAGE if "static" in Path(entry).parts else STATIC) / entry


def entries_in(folder: Path) -> list[str]:
    """Return the entries of all widgets in a folder of the package, and below it."""
    from raft_lab.view.bundler.scripts import has_default_export

    files = filter(has_default_export, folder.rglob("*.js"))
    return sorted(file.relative_to(STATIC if file.is_relative_to(STATIC) else PACKAGE).as_posix() for file in files)


def entry_of(script: object) -> str:
    """Return the entry of a widget's `_esm`, which anywidget may have turned into text. Return "" if it is not ours."""
    if isinstance(script, Script):
        return script.entry
    first_line = str(script).partition("\n")[0]
    return first_line.removeprefix(_HEADING) if first_line.startswith(_HEADING) else ""


@dataclass(frozen=True)
class Script:
    """A widget's script, as the value of its `_esm`. The files are read only when anywidget asks for the text.

    Attributes:
        entry: the script's entry, such as "lab/lab.js".
    """

    entry: str

    @cached_property
    def packed(self) -> str:
        """A small module that unpacks the compressed `bundle`. A saved notebook contains it once."""
        return cached_script(self.entry, self._pack)

    def _pack(self) -> str:
        code = zlib.compress(bundle(self.entry).encode(), zlib.Z_BEST_COMPRESSION)
        name = f"{self.entry} {zlib.crc32(code):08x}"
        return f"{_HEADING}{self.entry}\n" + _UNPACKING.format(name=name, packed=base64.b64encode(code).decode())

    def __str__(self) -> str:
        return self.packed
