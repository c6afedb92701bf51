"""Renew every copy of the package's words and numbers: `python -m renew` in the folder `tests`.

It writes the narration's transcripts and the generated pages again, and corrects the output that the examples in
docstrings and in the manual show.
An example that prints something wrong gets that output, too, so read the changes with `git diff`.
"""

import argparse
import ast
import doctest
import os
import subprocess
import sys
import tempfile
import textwrap
import traceback
from concurrent.futures import ThreadPoolExecutor
from contextlib import chdir
from importlib import import_module
from pathlib import Path

from docstring_examples import FLAGS, modules_with_examples
from manual.examples import ExampleError
from manual.links import pages_of_the_manual
from manual.outputs import renewed
from manual.running import ROOT, TESTS, check_page
from sim.transcribing import renew_transcripts

GENERATORS = (
    "course.front_door",
    "lessons.shipping",
    "manual.reference",
    "course.test_instructors",
    "lessons.figure_2",
    "lessons.rules_page",
)
MAX_LINE_CHARS = 120


class Differences(doctest.DocTestRunner):
    """Runs a docstring's examples, and collects those that differ, each with what it printed."""

    def __init__(self) -> None:
        super().__init__(optionflags=FLAGS)
        self.found: list[tuple[doctest.Example, str]] = []
        self.has_raised = False

    def report_failure(self, out: object, test: doctest.DocTest, example: doctest.Example, got: str) -> None:
        self.found.append((example, got))

    def report_unexpected_exception(
        self, out: object, test: doctest.DocTest, example: doctest.Example, exc_info: tuple
    ) -> None:
        self.has_raised = True
        self.found.append((example, "".join(traceback.format_exception_only(exc_info[1]))))


def docstrings_in(source: str) -> list[ast.Constant]:
    """Return a module's docstrings, the last one first. doctest's own finder gives wrong lines for properties."""
    statements = (node.value for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Expr))
    texts = [node for node in statements if isinstance(node, ast.Constant) and isinstance(node.value, str)]
    return sorted(texts, key=lambda text: text.lineno, reverse=True)


def differences_in(docstring: str) -> Differences:
    """Run a docstring's examples in an empty folder."""
    differences = Differences()
    test = doctest.DocTestParser().get_doctest(docstring, {"__name__": "__main__"}, "example", None, 0)
    with tempfile.TemporaryDirectory() as folder, chdir(folder):
        differences.run(test)
    return differences


def renew_docstrings(file: Path) -> bool:
    """Correct the output of a module's examples, and name those that need a repair by hand.

    Returns:
        Whether all examples are right now.
    """
    source = file.read_text(encoding="utf-8")
    lines = source.splitlines(keepends=True)
    is_right = True
    for docstring in docstrings_in(source):
        differences = differences_in(docstring.value)
        for example, printed in reversed(differences.found):
            prompt = docstring.lineno - 1 + example.lineno
            start = prompt + example.source.count("\n")
            place = slice(start, start + example.want.count("\n"))
            is_as_written = (  # it is not, if the docstring has escapes such as \n
                lines[prompt].strip() == f">>> {example.source.splitlines()[0]}"
                and "".join(lines[place]) == textwrap.indent(example.want, " " * example.indent)
            )
            output = corrected(example, printed)
            if output and is_as_written and not differences.has_raised:  # after an error, all output is suspect
                lines[place] = output.splitlines(keepends=True)
                file.write_text("".join(lines), encoding="utf-8")
                print(f"Renewed the example at {file.name}:{prompt + 1}.")
            else:
                print(f"Repair this by hand: the example at {file.name}:{prompt + 1} prints\n{printed}")
                is_right = False
    return is_right


def corrected(example: doctest.Example, printed: str) -> str:
    """Return an example's output as its docstring should have it, or '' if more than plain words would change."""
    if example.exc_msg or any(special in printed for special in ("\\", '"""', "\n\n")):
        return ""
    output = renewed(example.want, printed, gap="...")
    if not doctest.OutputChecker().check_output(output, printed, FLAGS):
        return ""
    indent = " " * example.indent
    wrapper = textwrap.TextWrapper(
        MAX_LINE_CHARS, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False
    )
    return "".join(f"{wrapper.fill(indent + line)}\n" for line in output.splitlines())


def renew_page(page: Path) -> bool:
    """Correct the output of a page's examples, up to one that needs a repair by hand.

    Returns:
        Whether all examples are right now.
    """
    before = page.read_bytes()
    is_right = True
    with tempfile.TemporaryDirectory() as folder:
        try:
            check_page(page, Path(folder), renew=True)
        except ExampleError as error:
            print(f"Repair this by hand: {error}")
            is_right = False
    if page.read_bytes() != before:
        print(f"Renewed the examples in {page.name}.")
    return is_right


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m renew", description=__doc__)
    parser.add_argument("--transcripts", action="store_true", help="renew only sim/transcripts, which takes a second")
    options = parser.parse_args()
    if not renew_transcripts():
        sys.exit("Nothing was renewed; see above.")
    if options.transcripts:
        return
    print("Running all examples. This takes about three minutes.", flush=True)
    are_right = [renew_docstrings(Path(import_module(module).__file__)) for module in modules_with_examples()]
    for generator in GENERATORS:  # in new processes, which see the new docstrings
        subprocess.run([sys.executable, "-m", generator], cwd=TESTS, check=True)
    pages = [ROOT / "lessons" / "manual" / page for page in pages_of_the_manual()]
    with ThreadPoolExecutor(os.cpu_count()) as threads:
        are_right += threads.map(renew_page, pages)
    if not all(are_right):
        sys.exit("Some examples need a repair by hand; see above.")


if __name__ == "__main__":
    main()
