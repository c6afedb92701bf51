"""One command corrects the output that examples show."""

import importlib

import pytest

from manual.examples import ExampleError
from manual.outputs import renewed, renewed_line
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
        ("S1  1\nS2  2\n", "S1 7\nS9 2\n", "S1  7\nS9  2\n"),
        ("S1  1\nS2  2\n", "S1 1\nS2 2\nS3 3\n", "S1  1\nS2  2\n"),
    ],
)
def test_only_the_words_that_differ_are_changed(shown, printed, corrected):
    assert renewed(shown, printed, gap="…") == corrected


def test_a_row_is_never_corrected_into_another():
    assert renewed_line("S2  follower  3", "S1  follower  3\nS2  leader  4") == "S2  leader 4"


def renewed_docstring(examples, folder, monkeypatch):
    """Return these examples after they have been renewed in a module's docstring."""
    file = folder / f"{folder.name}.py"
    file.write_text(f'"""\n{examples}"""\n')
    monkeypatch.syspath_prepend(folder)
    renew_docstrings(importlib.import_module(file.stem))
    return file.read_text().split('"""')[1].removeprefix("\n")


def test_of_two_equal_examples_only_the_wrong_one_changes(tmp_path, monkeypatch):
    examples = ">>> x = 1\n>>> x\n1\n>>> x = 2\n>>> x\n{}\n"
    assert renewed_docstring(examples.format(1), tmp_path, monkeypatch) == examples.format(2)


@pytest.mark.parametrize(
    "examples",
    [
        ">>> 1 / 0\nTraceback (most recent call last):\nZeroDivisionError: other words\n",
        ">>> print(chr(92))\nno backslash\n",
        ">>> list(range(10))\n[0, ..., 8]\n",
    ],
    ids=["error", "backslash", "gap"],
)
def test_what_cannot_be_corrected_safely_stays_and_is_named(examples, tmp_path, monkeypatch, capsys):
    assert renewed_docstring(examples, tmp_path, monkeypatch) == examples
    assert "Repair this by hand" in capsys.readouterr().out


def test_a_page_gets_the_real_output_but_an_example_that_fails_stays_an_error(tmp_path):
    page = tmp_path / "page.md"
    page.write_text('```python\nprint("S2 leads term 3")\n```\n```text\nS2 follows term …\n```\n', encoding="utf-8")
    check_page(page, tmp_path, renew=True)
    assert page.read_text(encoding="utf-8").endswith("```text\nS2 leads term …\n```\n")

    page.write_text("```python\n1 / 0\n```\n```text\n0\n```\n")
    with pytest.raises(ExampleError, match="ZeroDivisionError"):
        check_page(page, tmp_path, renew=True)
