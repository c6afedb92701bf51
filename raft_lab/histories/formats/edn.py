"""Parse EDN, the data format of Clojure, in which Jepsen writes its histories. With other tokens, parse JSON, too.

Unlike `json.loads`, this parser knows the line of each value, which error messages need. Lists, vectors and sets all
become lists. A keyword becomes a string with its colon, such as ":read". Tags are ignored.
"""

import contextlib
import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from raft_lab.base.values import freeze
from raft_lab.histories.errors import WrongFile

_TOKENS = r"""
      [\s{separators}]+                     # space between words
    | ;[^\n]*                               # a comment
    | (?P<word>
          "(?:[^"\\]|\\.)*"?                # a string; `atom` complains if it is not closed
        | \#\{{ | [\[\](){{}}]              # a bracket
        | [^\s{separators};\[\](){{}}"]+    # a number, keyword, symbol or tag
      )
"""
EDN_TOKENS = re.compile(_TOKENS.format(separators=","), re.DOTALL | re.VERBOSE)
JSON_TOKENS = re.compile(_TOKENS.format(separators=",:"), re.DOTALL | re.VERBOSE)

_CLOSING_BRACKET_OF = {"[": "]", "(": ")", "{": "}", "#{": "}"}
_CLOSING_BRACKETS = frozenset(_CLOSING_BRACKET_OF.values())
_DEEPEST_NESTING = 50

_NUMBER = re.compile(r"\+?(?P<digits>-?\d{1,30}(\.\d+)?([eE][+-]?\d+)?)[NM]?")  # N and M mean arbitrary precision
_SYMBOL = re.compile(r"[\w:*!?$%&=<>+./#'-]+")


class _Collection(NamedTuple):
    """A list, set or map: its opening bracket, the line of that bracket, and the items that have been read so far."""

    bracket: str
    line: int
    items: list[Any]

    @property
    def is_map(self) -> bool:
        return self.bracket == "{"


def read_values(text: str, tokens: re.Pattern[str]) -> Iterator[tuple[int, Any]]:
    """Yield `(line, value)` for each value in a text, where `line` is the number of the line in which it begins.

    A file can have its records one after another, or in one list. So the items of an outermost list are yielded one by
    one, and the list itself is not.
    """
    unclosed: list[_Collection] = []
    atoms: dict[str, Any] = {}  # most words occur many times
    for line, word in _words(text, tokens):
        if word in _CLOSING_BRACKET_OF:
            _open(unclosed, word, line)
            continue

        if word in _CLOSING_BRACKETS:
            collection = _close(unclosed, word, line)
            if not unclosed and not collection.is_map:
                continue  # the outermost list has ended, and its items have been yielded
            first_line, value = collection.line, _value_of(collection)
        else:
            if word not in atoms:
                atoms[word] = atom(word, line)
            first_line, value = line, atoms[word]

        in_outermost_list = len(unclosed) == 1 and not unclosed[0].is_map
        if not unclosed or in_outermost_list:
            yield first_line, value
        else:
            unclosed[-1].items.append(value)

    if unclosed:
        innermost = unclosed[-1]
        closing = _CLOSING_BRACKET_OF[innermost.bracket]
        raise WrongFile(f"a {innermost.bracket!r} is not closed by {closing!r}", innermost.line)


def _words(text: str, tokens: re.Pattern[str]) -> Iterator[tuple[int, str]]:
    """Yield `(line, word)` for each bracket and atom of a text. Skip space, comments and tags."""
    line = 1
    for token in tokens.finditer(text):
        if word := token["word"]:
            if word.startswith("#_"):  # as a tag, it would be skipped, and what it cancels would be read
                raise WrongFile("#_ is not understood: delete it and the value after it", line)
            is_tag = word[0] == "#" and not word.startswith(("#{", "##"))  # #{ opens a set, and ##NaN is a number
            if not is_tag:
                yield line, word
        line += token[0].count("\n")


def _open(unclosed: list[_Collection], bracket: str, line: int) -> None:
    if len(unclosed) == _DEEPEST_NESTING:
        raise WrongFile("it is nested too deeply", line)
    unclosed.append(_Collection(bracket, line, []))


def _close(unclosed: list[_Collection], bracket: str, line: int) -> _Collection:
    if not unclosed or _CLOSING_BRACKET_OF[unclosed[-1].bracket] != bracket:
        raise WrongFile(f"{bracket!r} has no opening bracket", line)
    return unclosed.pop()


def _value_of(collection: _Collection) -> list[Any] | dict[Any, Any]:
    if not collection.is_map:
        return collection.items
    keys = collection.items[::2]
    values = collection.items[1::2]
    if len(keys) != len(values):
        raise WrongFile("a map needs a value for each key", collection.line)
    fields = dict(zip(map(freeze, keys), values, strict=True))
    if len(fields) < len(keys):  # if two events have lost the brackets between them, one would vanish
        raise WrongFile("a map has the same key twice", collection.line)
    return fields


def _parse_float(text: str) -> int | float:
    """Return a whole number as an `int`, because some programs write 25 as 25.0."""
    number = float(text)
    return int(number) if number.is_integer() else number


def _parse_constant(name: str) -> str:
    """Return JSON's NaN or Infinity as a text like EDN's `##NaN`. As a float, NaN would differ from itself."""
    return f"##{name}"


_JSON = json.JSONDecoder(strict=False, parse_float=_parse_float, parse_constant=_parse_constant)


def atom(word: str, line: int = 0) -> Any:
    """Return the value of a number, string, `nil`, `true` or `false`. Keywords and symbols remain text."""
    if word == "nil":
        return None
    number = _NUMBER.fullmatch(word)
    with contextlib.suppress(ValueError):  # numbers, strings, `true` and `false` are written as in JSON
        return _JSON.decode(number["digits"] if number else word)
    if not _SYMBOL.fullmatch(word):
        raise WrongFile(f"{word[:30]!r} is not understood", line)
    return word
