"""One command corrects the output that examples show."""

import importlib

import pytest

from manual.examples import ExampleError
from manual.outputs import renewed
from manual.running import check_page
from renew import renew_docstrings

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("shown", "printed", "corrected"),
    [
        ("S1 starts an\nelection.\n", "S1 calls an election.", "S1 calls an\nelection.\n"),
        (
            "S1 starts an election for term 1: …",
            "S1 calls a vote for term 1: it asks.",
            "S1 calls a vote for term 1: …",
        ),
        ("S1 now leads.", "S1 leads.", "S1 leads."),
        ("S1 leads.", "S1 now leads.", "S1 now leads."),
        ("S1 leads.", "Now S1 leads.", "Now S1 leads."),
        ("Now S1 leads.", "S1 leads.", "S1 leads."),
    ],
)
def test_only_the_words_that_differ_are_changed(shown, printed, corrected):
    assert renewed(shown, printed, gap="…") == corrected


def test_a_docstring_gets_the_real_output(tmp_path, monkeypatch):
    file = tmp_path / "greeting.py"
    file.write_text('def greet():\n    """Greet.\n\n    >>> print("Hello, Ben")\n    Hello, Ada\n    """\n')
    monkeypatch.syspath_prepend(tmp_path)

    renew_docstrings(importlib.import_module("greeting"))

    assert file.read_text() == 'def greet():\n    """Greet.\n\n    >>> print("Hello, Ben")\n    Hello, Ben\n    """\n'


def test_a_page_gets_the_real_output_but_an_example_that_fails_stays_an_error(tmp_path):
    page = tmp_path / "page.md"
    page.write_text('```python\nprint("S2 leads term 3")\n```\n```text\nS1 leads …\n```\n', encoding="utf-8")
    check_page(page, tmp_path, renew=True)
    assert page.read_text(encoding="utf-8").endswith("```text\nS2 leads …\n```\n")

    page.write_text("```python\n1 / 0\n```\n```text\n0\n```\n")
    with pytest.raises(ExampleError, match="ZeroDivisionError"):
        check_page(page, tmp_path, renew=True)
