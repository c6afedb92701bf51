"""Our patterns mean the same in every Python that we support.

In early releases of Python 3.11, such as Debian 12's, `(?:…)*+` can keep the characters that its last, failed round has
read. `(?>…)*+` does not. So a possessive repetition may follow only an atomic group.
"""

import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

SOURCE = Path(__file__).parents[1] / "raft_lab"
BRACKET_OR_OTHER = re.compile(r"\\.|\[(?:\\.|[^\]\\])*\]|(?P<opening>\((?:\?>)?)|(?P<closing>\)(?:[*+?]\+)?)")


def has_an_unsafe_repetition(line):
    open_groups = []
    for found in BRACKET_OR_OTHER.finditer(line):
        if found["opening"]:
            open_groups.append(found["opening"])
        elif found["closing"]:
            opening = open_groups.pop() if open_groups else "("
            if found["closing"] != ")" and opening != "(?>":
                return True
    return False


@pytest.mark.parametrize(
    ("pattern", "unsafe"),
    [(r"(?:a|(?!b).)*+", True), (r"(ab)++", True), (r"(?>a|(?!b)[(]\))*+", False), (r"(?:a|b)*c++", False)],
)
def test_an_unsafe_repetition_is_recognized(pattern, unsafe):
    assert has_an_unsafe_repetition(pattern) == unsafe


def test_only_atomic_groups_are_repeated_possessively():
    lines = [line for path in SOURCE.rglob("*.py") for line in path.read_text(encoding="utf-8").splitlines()]
    assert [line for line in lines if has_an_unsafe_repetition(line)] == []
