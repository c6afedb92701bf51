"""Join style sheets, and limit their rules to one kind of widget.

A notebook can show widgets of several kinds and versions, which use the same classes. So each kind's rules are nested
in a class whose name has a hash of these rules. `static/frame/styles.js` gives that class to the widget's container.
"""

import re
import zlib
from pathlib import Path
from typing import NamedTuple

from raft_lab.view.bundler.sources import Language, SourceFile, read_with_imports

_STRING = r""""(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'"""
_IMPORT = re.compile(r'^@import "(?P<path>\.[^"]*\.css)";[ ]*$', re.MULTILINE)
_COMMENT = re.compile(rf"(?P<string>{_STRING})|/\*.*?\*/", re.DOTALL)
_KEYFRAMES = re.compile(r"^@keyframes (?P<name>[\w-]+) \{(?:[^{}]*\{[^{}]*\})*\s*\}", re.MULTILINE)
_ANIMATION = re.compile(r"(?:@keyframes |animation(?:-name)?:)[^;{}]*")
_NEEDLESS_SPACE = re.compile(rf"({_STRING})|;?\s*(\}})\s*|\s*([{{;,])\s*|(:)\s+|(\s)\s*")
"""Of each match, only the group stays."""

_REFUSED = {
    r"@import": 'write each import as `@import "./file.css";`, on a line of its own',
    r"""url\((?!["']?(?:#|data:))""": "a bundle has no files beside it, so use a `data:` address",
}
_REFUSED_IN_A_SCOPE = {
    r"@keyframes": "write `@keyframes` outside all other rules",
    r"@(?!(?:media|container|supports|starting-style)\b)": "this at-rule cannot be nested in a widget's scope",
    r":root\b|:host\b|(?:^|,) *(?:html|body)(?![\w-])": "a widget's rules apply only inside it, so this never matches",
}


class ScopedStyles(NamedTuple):
    """The style sheet of one kind of widget.

    Attributes:
        scope: the class of the elements inside which the rules apply.
        rules: the text of the style sheet.
    """

    scope: str
    rules: str


def joined_styles(entry: Path) -> str:
    """Return a style sheet for a whole page, with all that it imports, and without comments or needless spaces.

    Raises:
        CannotBundle: if a sheet needs a file that cannot be included, or if its braces do not match.
    """
    return _compact("".join(sheet.text for sheet in _read(entry)))


def scoped_styles(entry: Path) -> ScopedStyles:
    """Return a style sheet like `joined_styles`, but for a widget. Each selector keeps its specificity.

    Raises:
        CannotBundle: also if a rule would have no effect inside a scope.
    """
    sheets = _read(entry)
    for sheet in sheets:
        sheet.without(_KEYFRAMES).without(re.compile(_STRING)).refuse(_REFUSED_IN_A_SCOPE)
    text = "\n".join(sheet.text for sheet in sheets)
    digest = f"{zlib.crc32(text.encode()):08x}"
    text = _with_own_animations(text, digest)
    keyframes = "".join(match[0] for match in _KEYFRAMES.finditer(text))
    scope = f"rl-styles-{digest}"
    return ScopedStyles(scope, _compact(f":where(.{scope}) {{ {_KEYFRAMES.sub('', text)} }} {keyframes}"))


def _read(entry: Path) -> list[SourceFile]:
    sheets = [sheet.without(_IMPORT) for sheet in read_with_imports(entry, Language(_IMPORT, _COMMENT))]
    for sheet in sheets:
        sheet.refuse(_REFUSED)
        _check_braces(sheet)
    return sheets


def _check_braces(sheet: SourceFile) -> None:
    """Refuse a stray brace. It would swallow the following sheets, or let their rules out of the scope."""
    unclosed = []
    for token in re.finditer(rf"{_STRING}|[{{}}]", sheet.text):
        if token[0] == "{":
            unclosed.append(token)
        elif token[0] == "}":
            if not unclosed:
                raise sheet.error_at(token, "this brace closes nothing")
            unclosed.pop()
    if unclosed:
        raise sheet.error_at(unclosed[-1], "this brace is never closed")


def _with_own_animations(text: str, suffix: str) -> str:
    """Add a suffix to the names of keyframes. They cannot be nested, so all sheets of a page share these names."""
    new_names = {name: f"{name}-{suffix}" for name in _KEYFRAMES.findall(text)}

    def renamed(animation: re.Match[str]) -> str:
        return re.sub(r"[\w-]+", lambda word: new_names.get(word[0], word[0]), animation[0])

    return _ANIMATION.sub(renamed, text)


def _compact(text: str) -> str:
    return _NEEDLESS_SPACE.sub(r"\1\2\3\4\5", text).strip()
