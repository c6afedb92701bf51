"""The page about Figure 2 has the card's words, and names only code that exists."""

import inspect
import re
from pathlib import Path

import pytest

from lessons.figure_2 import FIGURE_2, with_current_quotations
from raft_lab import Server, raft
from raft_lab.raft import messages
from raft_lab.raft.state import Progress

pytestmark = pytest.mark.slow

PAGE = FIGURE_2.read_text(encoding="utf-8")


def test_every_method_that_it_names_has_source_to_show() -> None:
    names = set(re.findall(r"\bServer\.(\w+)", PAGE))

    assert len(names) > 20
    assert [name for name in sorted(names) if not hasattr(Server, name)] == []
    assert all(f"def {name}(" in inspect.getsource(getattr(Server, name)) for name in names)


def test_every_field_and_file_that_it_names_exists() -> None:
    files = {path.name for path in Path(raft.__file__).parent.iterdir()}

    assert set(re.findall(r"`Progress\.(\w+)`", PAGE)) <= Progress.__dataclass_fields__.keys()
    assert set(re.findall(r"`(\w+\.py)`", PAGE)) <= files


def test_the_messages_have_the_fields_that_it_lists() -> None:
    rows = re.findall(r"(?m)^\| `([A-Z]\w+)` \|(.*)", PAGE)

    assert len(rows) == 4
    for message, fields in rows:
        assert set(re.findall(r"`(\w+)`", fields)) <= getattr(messages, message).__dataclass_fields__.keys()


def test_it_has_the_words_of_the_card() -> None:
    assert with_current_quotations(PAGE) == PAGE, "run `python -m lessons.figure_2` in tests"
