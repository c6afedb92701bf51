"""Every example in the manual does what its page says. `examples.py` explains how to write one."""

from __future__ import annotations

from pathlib import Path

import pytest

from manual.examples import ExampleError, examples_of, missing_line
from manual.links import pages_of_the_manual
from manual.running import ROOT, check_page

pytestmark = pytest.mark.slow

PAGES = [ROOT / "lessons" / "manual" / page for page in pages_of_the_manual()]
MAX_LINE_CHARS = 88


def in_ci_unless_costly(page: Path):
    """One page takes as long as all others. In CI, `journeys/test_student.py` types its main commands."""
    return pytest.param(page, marks=[pytest.mark.nightly] if page.name == "grading.md" else [])


@pytest.mark.at_night(0)  # test_grading_examples.py follows grading.md at night, with a download from Moodle
@pytest.mark.parametrize("page", [in_ci_unless_costly(page) for page in PAGES], ids=lambda page: page.name)
def test_the_examples_of_a_page_work(page: Path, tmp_path: Path) -> None:
    check_page(page, tmp_path)


@pytest.mark.parametrize("page", PAGES, ids=lambda page: page.name)
def test_code_fits_on_the_page(page: Path) -> None:
    examples = examples_of(page.read_text(encoding="utf-8"))
    code = [example.code for example in examples if example.language in ("python", "sh")]
    lines = [line for block in code for line in block.splitlines()]
    assert [line for line in lines if len(line) > MAX_LINE_CHARS] == []


def check(markdown: str, folder: Path) -> None:
    """Check a page, in which `~~~` is the fence."""
    page = folder / "a-page.md"
    page.write_text(markdown, encoding="utf-8")
    check_page(page, folder)


GOOD_PAGE = """\
<!-- file: numbers/one.txt -->
~~~text
41
~~~

1. In a list:

   ~~~python
   number = int(open("numbers/one.txt").read())
   ~~~

~~~python
print("The answer is near.")
number + 1
~~~
~~~text
The answer …
42
~~~

<!-- raises: ZeroDivisionError -->
~~~python
number / 0
~~~

<!-- only raft-lab: the folder exists -->
~~~sh
mkdir numbers
python3 raft_lab \\
    --version > version.txt  # a comment
~~~

~~~python
print(open("version.txt").read())
~~~

It prints:

<!-- output -->
~~~text
raft-lab …
~~~

<!-- tested in: tests/serve/test_etcdctl.py -->
~~~sh
raft-lab serve etcd &
~~~
"""


def test_a_page_may_use_files_errors_and_commands(tmp_path: Path) -> None:
    check(GOOD_PAGE, tmp_path)
    assert (tmp_path / "version.txt").exists()


@pytest.mark.parametrize(
    ("markdown", "complaint"),
    [
        ("~~~python\n1 / 0\n~~~", "ZeroDivisionError"),
        ("~~~python\nraise SystemExit(0)\n~~~", "SystemExit"),
        ("> ~~~python\n> 1 + 1\n> ~~~\n> ~~~text\n> 3\n> ~~~", "The page shows this line:\n3"),
        ("<!-- raises: KeyError -->\n~~~python\n1\n~~~", "It raised no KeyError"),
        ("<!-- exit: 1 -->\n~~~sh\nraft-lab --version\n~~~", "ended with 0, not 1"),
        ("~~~py\n1 / 0\n~~~", "not `py`"),
        ("~~~bash\nraft-lab --version\n~~~", "not `bash`"),
        ("Words.\n\n    raft-lab --version\n", "not ``"),
        ("~~~sh\nraft_lab --version\n~~~", "Nothing tests this line"),
        ("~~~sh\nraft-lab lessons\n~~~", "cannot run here"),
        ("~~~sh\nraft-lab --version | head\n~~~", "cannot run here"),
        ("<!-- not run: slow -->\n~~~sh\ncat a | raft-lab replay - --colour\n~~~", "unrecognized arguments"),
        ("<!-- not run -->\n~~~python\n1\n~~~", "needs a colon"),
        ("<!-- tested in: tests/test_nothing.py -->\n~~~python\n1\n~~~", "There is no test"),
        ("<!-- exit: 1 -->\n\nWords.\n", "No block follows"),
    ],
)
def test_a_wrong_or_untested_example_is_reported(markdown: str, complaint: str, tmp_path: Path) -> None:
    with pytest.raises(ExampleError, match=complaint):
        check(markdown, tmp_path)


@pytest.mark.parametrize(
    ("shown", "missing"),
    [
        (["S1 leads", "term 13"], None),
        (["…", "S1 …", "", "… 13"], None),
        (["term 13", "S1 leads"], "S1 leads"),
        (["term 1"], "term 1"),
        (["S1 leads", "S1 leads"], "S1 leads"),
    ],
)
def test_output_is_compared_by_whole_lines_in_order(shown: list[str], missing: str | None) -> None:
    assert missing_line(shown, "S1  leads\nS2 follows\nterm 13\n") == missing
