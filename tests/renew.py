"""Renew every copy of the package's words and numbers: `python -m renew` in the folder `tests`.

It corrects the output that the examples in docstrings and in the manual show, and writes the generated pages again.
An example that prints something wrong gets that output, too, so read the changes with `git diff`.
"""

import doctest
import os
import subprocess
import sys
import tempfile
import textwrap
from concurrent.futures import ThreadPoolExecutor
from contextlib import chdir
from importlib import import_module
from pathlib import Path
from types import ModuleType

from docstring_examples import FLAGS, modules_with_examples
from manual.examples import ExampleError
from manual.links import pages_of_the_manual
from manual.outputs import renewed
from manual.running import ROOT, TESTS, check_page

GENERATORS = ("manual.reference", "course.test_instructors", "lessons.figure_2")
MAX_LINE_CHARS = 120


class Differences(doctest.DocTestRunner):
    """Runs examples, and collects for each that differs the output that it shows, and the one that it should show."""

    def __init__(self) -> None:
        super().__init__(optionflags=FLAGS)
        self.outputs: list[tuple[doctest.Example, str]] = []

    def report_failure(self, out: object, test: doctest.DocTest, example: doctest.Example, got: str) -> None:
        self.outputs.append((example, renewed(example.want, got, gap="...")))


def renew_docstrings(module: ModuleType) -> None:
    """Run a module's examples in an empty folder, and correct their output in its file."""
    file, differences = Path(module.__file__), Differences()
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        for test in doctest.DocTestFinder().find(module, globs={}):
            differences.run(test)
    before = after = file.read_text(encoding="utf-8")
    for example, output in differences.outputs:
        after = with_output(after, example, output)
    if after != before:
        file.write_text(after, encoding="utf-8")
        print(f"Renewed the examples in {file.name}.")


def with_output(source: str, example: doctest.Example, output: str) -> str:
    """Return a file's text with another output for one of its examples. Lines that are too long get broken."""
    indent, code_end = " " * example.indent, example.source.splitlines()[-1]
    lines = [
        textwrap.fill(line, MAX_LINE_CHARS, subsequent_indent=indent) if len(line) > MAX_LINE_CHARS else line
        for line in textwrap.indent(output, indent).splitlines()
    ]
    return source.replace(f"{code_end}\n{textwrap.indent(example.want, indent)}", "\n".join([code_end, *lines, ""]), 1)


def renew_page(page: Path) -> None:
    """Run the examples of one of the manual's pages, and correct their output. Say what needs a repair by hand."""
    before = page.read_bytes()
    with tempfile.TemporaryDirectory() as folder:
        try:
            check_page(page, Path(folder), renew=True)
        except ExampleError as error:
            print(f"Repair this by hand: {error}")
    if page.read_bytes() != before:
        print(f"Renewed the examples in {page.name}.")


def main() -> None:
    for module in modules_with_examples():
        renew_docstrings(import_module(module))
    for generator in GENERATORS:  # in new processes, which see the new docstrings
        subprocess.run([sys.executable, "-m", generator], cwd=TESTS, check=True)
    pages = [ROOT / "lessons" / "manual" / page for page in pages_of_the_manual()]
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        list(threads.map(renew_page, pages))


if __name__ == "__main__":
    main()
