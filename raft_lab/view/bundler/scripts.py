"""Join scripts into one ES module.

Each imported script runs inside a function, so that it keeps its own scope. Its exports become constants of the whole
module, which makes the imports unnecessary:

    const [make, fill] = (() => { ...; return [make, fill]; })();

If another script uses one of these words for something else, the constant gets a number, as in `fill$3`. The scripts
that import it then say `const fill = fill$3;`.

The bundler goes by lines. So a line inside a template literal must not look like an import, an export or a comment,
or end like `; // a comment`.
"""

import re
from collections import Counter
from pathlib import Path
from typing import NamedTuple

from raft_lab.view.bundler.sources import Language, SourceFile, read_with_imports

_NAME = re.compile(r"[\w$]+")
_IMPORT = re.compile(r'^import \{(?P<names>(?:\s*[\w$]+,)*\s*[\w$]*\s*)\} from "(?P<path>\.[^"]*\.js)";$', re.MULTILINE)
_EXPORT = re.compile(r"^export (?=(?:async )?(?:function\*?|class|const) ([\w$]+))", re.MULTILINE)
_DEFAULT_EXPORT = re.compile(r"^export default (?=\{|[\w$]+[(;])", re.MULTILINE)
_KNOWN_FORMS = re.compile(f"{_IMPORT.pattern}|{_EXPORT.pattern}|{_DEFAULT_EXPORT.pattern}", re.MULTILINE)
_COMMENT_LINES = re.compile(r"^ *(?:/\*\*[^*]*\*+(?:[^/*][^*]*\*+)*/|// .*)$", re.MULTILINE)
_TYPE_CAST = re.compile(r"/\*\* @type \{[^*\n]*\} \*/ ?")
_COMMENT_AFTER_CODE = re.compile(r"""(?<=[;{,]) // (?:[^"'`*\n]|\b'\b)*$""", re.MULTILINE)
"""A quotation mark or a star could end a string or a block comment around the slashes, so such a line stays whole."""

_REFUSED = {
    r"^ *import(?: *[{*\"']| [\w$]+(?: from|, [{*]))": (
        'write each import as `import { a, b } from "./file.js";`, without `as` or a comment'
    ),
    r"^ *export[ {*]": "write `export` only before `const NAME`, `function NAME`, `class NAME` or `default {`",
    r"; *(?:import|export) +(?:[{*\"]|const |let |function |class )": "begin a new line for each import and export",
    r"import(?<!\{import)\([\"'`]\.[^)]*\)(?!\.[A-Z])": "a bundle has no files beside it, so import this at the top",
    r"import\.meta": "a bundle has no address, so it cannot use `import.meta`",
}
"""Patterns for what must not be left beside the known forms. A type such as `import("./tape.js").Tape` is allowed."""
_REFUSED_IF_IMPORTED = {r"^(?! |.*\basync\b)[^\"`/\n]*\bawait\b": "only the entry can use `await` outside a function"}


class _Export(NamedTuple):
    """A name that a script exports."""

    path: Path
    name: str


def joined_scripts(entry: Path) -> str:
    """Return one module with the exports of `entry`, without type casts and most comments.

    Raises:
        CannotBundle: if a script has a form that cannot be joined, or imports something that does not exist.
    """
    sources = read_with_imports(entry, Language(_IMPORT, _COMMENT_LINES))
    *imported, main = sources
    for source in sources:
        _check_forms(source, is_entry=source is main)
    constants = _name_constants(sources)
    return "".join(_in_own_scope(source, constants) for source in imported) + _without_imports(main, constants)


def has_default_export(script: Path) -> bool:
    """Return whether a script is the entry of a widget."""
    return _DEFAULT_EXPORT.search(script.read_text(encoding="utf-8")) is not None


def _check_forms(source: SourceFile, *, is_entry: bool) -> None:
    """Refuse what cannot be joined. The first widget waits for this, so the patterns run only where they may match."""
    rest = source.without(_KNOWN_FORMS)
    if "import" in rest.text or "export" in rest.text:
        rest.refuse(_REFUSED)
    if "await" in rest.text and not is_entry:
        rest.refuse(_REFUSED_IF_IMPORTED)


def _imported_by(statement: re.Match[str], source: SourceFile) -> list[_Export]:
    path = source.target_of(statement)
    return [_Export(path, name) for name in _NAME.findall(statement["names"])]


def _count_importers(sources: list[SourceFile]) -> Counter[_Export]:
    """Return how many scripts import each export, and check that it exists."""
    exports = {_Export(source.path, name) for source in sources for name in _EXPORT.findall(source.text)}
    importers: Counter[_Export] = Counter()
    for source in sources:
        for statement in _IMPORT.finditer(source.text):
            for wanted in _imported_by(statement, source):
                if wanted not in exports:
                    reason = f"{statement['path']} has no `export` of its own for `{wanted.name}`"
                    raise source.error_at(statement, reason)
                importers[wanted] += 1
    return importers


def _name_constants(sources: list[SourceFile]) -> dict[Path, dict[str, str]]:
    """Return the module's constant for each export that is used, by its script and its name."""
    mentions = Counter(word for source in sources for word in set(_NAME.findall(source.text)))
    constants: dict[Path, dict[str, str]] = {source.path: {} for source in sources}
    numbers = {path: number for number, path in enumerate(constants)}
    for (path, name), importer_count in _count_importers(sources).items():
        has_one_meaning = mentions[name] == importer_count + 1
        constants[path][name] = name if has_one_meaning else f"{name}${numbers[path]}"
    return constants


def _without_imports(source: SourceFile, constants: dict[Path, dict[str, str]]) -> str:
    """Return a script that uses the module's constants in place of its imports."""

    def aliases(statement: re.Match[str]) -> str:
        needed = {name: constants[path][name] for path, name in _imported_by(statement, source)}
        return "".join(f"const {name} = {constant};" for name, constant in needed.items() if name != constant)

    return _with_less_space(_COMMENT_AFTER_CODE.sub("", _TYPE_CAST.sub("", _IMPORT.sub(aliases, source.text))))


def _with_less_space(script: str) -> str:
    """Remove indentation and empty lines, because a saved notebook has a copy of the module for each widget.

    Spaces matter in a template literal, so all lines between the first and the last unpaired backtick stay as they are.
    """
    lines = script.splitlines(keepends=True)
    unpaired = [number for number, line in enumerate(lines) if line.count("`") % 2]
    kept = range(unpaired[0] + 1, unpaired[-1] + 1) if unpaired else range(0)
    return "".join(line if number in kept else line.lstrip() for number, line in enumerate(lines))


def _in_own_scope(source: SourceFile, constants: dict[Path, dict[str, str]]) -> str:
    """Return code that runs a script inside a function, and keeps its exports in the module's constants."""
    body = _EXPORT.sub("", _without_imports(source, constants))
    body = _DEFAULT_EXPORT.sub("void ", body)  # only the entry is the widget
    exports = constants[source.path]
    return f"const [{', '.join(exports.values())}] = (() => {{\n{body}\nreturn [{', '.join(exports)}];\n}})();\n"
