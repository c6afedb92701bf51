"""One command corrects the output that examples show."""

import pytest

from manual.examples import ExampleError
from manual.outputs import renewed, renewed_line
from manual.running import check_page
from renew import renew_docstrings, renew_page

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
        ("S1 wins term 1: …", "S1 wins term 1, with two votes.", "S1 wins term 1, …"),
        ("S1 … two votes.", "S1 wins with two ballots.", "S1 … two ballots."),
        ("S1 … votes.", "S1 wins with two ballots.", "S1 … ballots."),
        ("S1 wins …", "S1 leads.", "S1 leads."),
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


def renewed_docstring(examples, folder):
    """Return these examples after they have been renewed in a module's docstring."""
    file = folder / "module.py"
    file.write_text(f'"""\n{examples}"""\n')
    renew_docstrings(file)
    return file.read_text().split('"""')[1].removeprefix("\n")


def test_of_two_equal_examples_only_the_wrong_one_changes(tmp_path):
    examples = ">>> x = 1\n>>> x\n1\n>>> x = 2\n>>> x\n{}\n"
    assert renewed_docstring(examples.format(1), tmp_path) == examples.format(2)


def test_the_output_of_a_property_s_example_is_written_into_its_docstring(tmp_path):
    source = 'import os\n\nclass A:\n    @property\n    def x(self):\n        """\n        >>> 1 + 1\n{}        """\n'
    file = tmp_path / "module.py"
    file.write_text(source.format(""))
    assert renew_docstrings(file)
    assert file.read_text() == source.format("        2\n")


@pytest.mark.parametrize(
    "examples",
    [
        ">>> 1 / 0\nTraceback (most recent call last):\nZeroDivisionError: other words\n",
        ">>> print(chr(92))\nno backslash\n",
        ">>> list(range(10))\n[0, ..., 8]\n",
        ">>> seats = []\n>>> seats.apend(14)\n>>> len(seats)\n1\n",
        ">>> print(1, '', 2, sep=chr(10))\n1\n<BLANKLINE>\n3\n",
        "An escape: \\n\n>>> 1 + 1\n>>> x = 1\n",
    ],
    ids=["error", "backslash", "gap", "after an error", "empty line", "shifted lines"],
)
def test_what_cannot_be_corrected_safely_stays_and_is_named(examples, tmp_path, capsys):
    assert renewed_docstring(examples, tmp_path) == examples
    assert "Repair this by hand" in capsys.readouterr().out


def test_a_page_gets_the_real_output_but_an_example_that_fails_stays_an_error(tmp_path):
    page = tmp_path / "page.md"
    page.write_text('```python\nprint("S2 leads term 3")\n```\n```text\nS2 follows term …\n```\n', encoding="utf-8")
    check_page(page, tmp_path, renew=True)
    assert page.read_text(encoding="utf-8").endswith("```text\nS2 leads term …\n```\n")

    page.write_text("```python\n1 / 0\n```\n```text\n0\n```\n")
    with pytest.raises(ExampleError, match="ZeroDivisionError"):
        check_page(page, tmp_path, renew=True)


def block(code, output):
    return f"```python\n{code}\n```\n```text\n{output}\n```\n"


@pytest.mark.parametrize(
    "text",
    [
        block("print('The run passed.')", "The run passed.\nThe seat was sold."),
        "# Twice\n" + block("x = globals().get('x', 0) + 1; print('x', x)", "x 1") * 2,
    ],
    ids=["a line is gone", "two equal examples"],
)
def test_a_page_that_cannot_be_corrected_safely_stays(text, tmp_path):
    page = tmp_path / "page.md"
    page.write_text(text)
    assert not renew_page(page)
    assert page.read_text() == text
