"""Join JSON objects that are spread over several lines, as `jq` and `json.dumps(indent=2)` write them."""

import re
from collections.abc import Iterator

from raft_lab.tools.replay.files.limits import MAX_LINE_BYTES
from raft_lab.tools.replay.files.logs import RawLine

_BEFORE_ITEM = re.compile(r"[\s\[,]*+(?=\{)")  # an item of a list may follow the list's bracket, or a comma
_FIRST_LINE = re.compile(r'[\s\[,]*+\{\s*"|.*\{\s*$')
_STRING_OR_BRACE = re.compile(r'"(?>[^"\\]|\\.)*+"?|[{}]')
_FIELD_OR_END = re.compile(r'\s*+(?:"[^"]*"\s*:|[}\]]|$)')
_VALUE = re.compile(r'\s*+(?:["{\[,]|(?:-?\d[\d.eE+-]*|true|false|null)\s*(?:[,\]}]|$))')


class _OpenObject:
    """An object whose closing brace has not appeared yet."""

    def __init__(self, number: int, indent: int) -> None:
        self._number = number
        self._indent = indent
        self._size = 0
        self._parts: list[str] = []
        self._depth = 0

    def continues_with(self, text: str) -> bool:
        """Return whether a line belongs to this object. If not, the object was cut off."""
        if self._size > MAX_LINE_BYTES:
            return False
        return bool(_FIELD_OR_END.match(text) or (_indent_of(text) > self._indent and _VALUE.match(text)))

    def add(self, text: str) -> int | None:
        """Add a line. If it closes the object, add only that part, and return where the rest begins."""
        for token in _STRING_OR_BRACE.finditer(text):
            self._depth += {"{": 1, "}": -1}.get(token[0], 0)
            if token[0] == "}" and self._depth == 0:
                self._parts.append(text[: token.end()].strip())
                return token.end()
        self._parts.append(text.strip())
        self._size += len(text) + 1
        return None

    def joined(self) -> RawLine:
        """Return the object as one line."""
        return RawLine(self._number, _without_list_syntax(" ".join(self._parts)))


def with_json_joined(lines: Iterator[RawLine]) -> Iterator[RawLine]:
    """Yield each object as one line, with the number of its first line. Yield all other lines as they are."""
    open_object = None
    for line in lines:
        text = line.text
        if open_object and not open_object.continues_with(text):
            yield open_object.joined()
            open_object = None
        if open_object:
            end = open_object.add(text)
            if end is None:
                continue
            yield open_object.joined()
            open_object = None
            text = " " * _indent_of(text) + text[end:]  # as in "}, {"
            if not text.strip(" \t,]"):
                continue
        if _opens_object(text):
            open_object = _OpenObject(line.number, _indent_of(text))
            open_object.add(text)
        else:
            yield RawLine(line.number, _without_list_syntax(text))
    if open_object:
        yield open_object.joined()


def _opens_object(text: str) -> bool:
    is_unbalanced = text.count("{") > text.count("}")  # a quick test, which also counts the braces in strings
    if not (is_unbalanced and _FIRST_LINE.match(text)):
        return False
    return _OpenObject(number=0, indent=0).add(text) is None


def _without_list_syntax(text: str) -> str:
    """Remove what precedes an item of a list. It would be mistaken for the name of a process."""
    before_item = _BEFORE_ITEM.match(text)
    return text[before_item.end() :] if before_item else text


def _indent_of(text: str) -> int:
    return len(text) - len(text.lstrip())
