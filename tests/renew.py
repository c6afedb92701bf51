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
    """Runs examples. For each that differs, it collects the index of its first line of output, and what it printed."""

    def __init__(self) -> None:
        super().__init__(optionflags=FLAGS)
        self.found: list[tuple[int, doctest.Example, str]] = []

    def report_failure(self, out: object, test: doctest.DocTest, example: doctest.Example, got: str) -> None:
        self.found.append(((test.lineno or 0) + example.lineno + example.source.count("\n"), example, got))


def renew_docstrings(module: ModuleType) -> None:
    """Run a module's examples in an empty folder, and correct their output in its file, or say that it cannot."""
    file, differences = Path(module.__file__), Differences()
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        for test in doctest.DocTestFinder().find(module, globs={}):
            differences.run(test)
    lines = file.read_text(encoding="utf-8").splitlines(keepends=True)
    for start, example, printed in sorted(differences.found, key=lambda found: found[0], reverse=True):
        place = slice(start, start + example.want.count("\n"))
        is_as_written = "".join(lines[place]) == textwrap.indent(example.want, " " * example.indent)
        if is_as_written and (output := corrected(example, printed)):
            lines[place] = output.splitlines(keepends=True)
            file.write_text("".join(lines), encoding="utf-8")
            print(f"Renewed the example at {file.name}:{start}.")
        else:
            print(f"Repair this by hand: the example at {file.name}:{start} prints\n{printed}")


def corrected(example: doctest.Example, printed: str) -> str:
    """Return an example's output as its docstring should have it, or '' if more than plain words would change."""
    if example.exc_msg or "\\" in printed or '"""' in printed:
        return ""
    output = renewed(example.want, printed, gap="...")
    if not doctest.OutputChecker().check_output(output, printed, FLAGS):
        return ""
    indent = " " * example.indent
    wrapper = textwrap.TextWrapper(
        MAX_LINE_CHARS, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False
    )
    return "".join(f"{wrapper.fill(indent + line)}\n" for line in output.splitlines())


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
