"""Run the examples of a page, as `examples.py` describes: `python -m manual.running PAGE.md` in an empty folder.

Each page gets a process of its own, because an example may add an invariant or change a class. If a page needs files
that it does not show, `prepared/NAME.py` has a function `prepare(folder)`. NAME is the page's, with `_` for `-`.
"""

from __future__ import annotations

import ast
import contextlib
import csv
import importlib
import io
import linecache
import os
import re
import subprocess
import sys
import traceback
from pathlib import Path
from types import ModuleType
from typing import Any

from manual.commands import commands_in, complaint_about, lines_of, needs_its_own_test, run_command
from manual.examples import Example, ExampleError, examples_of, missing_line
from manual.outputs import renewed_line

TESTS = Path(__file__).parents[1]
ROOT = TESTS.parent
PATIENCE_S = 300

_HOW_TO_RENEW = "If that output is right, run: cd tests && python -m renew"
_SAY_WHY = "Put `<!-- tested in: tests/FILE.py -->` or `<!-- not run: WHY -->` before the block."


def check_page(page: Path, folder: Path, renew: bool = False) -> None:
    """Check the form of a page's examples, and run them in a new process. With `renew`, correct their output.

    Raises:
        ExampleError: an example is wrong, or would be skipped without a reason.
    """
    examples = examples_of(page.read_text(encoding="utf-8"))
    for example in examples:
        _check_form(example)
    if not any(example.runs for example in examples):
        return
    settings = {
        "PYTHONPATH": os.pathsep.join([str(ROOT), str(TESTS)]),
        "PYTHONUTF8": "1",
        "PLOTLY_RENDERER": "json",  # otherwise, `show()` waits for a browser
        "COLUMNS": "120",
    }
    done = subprocess.run(
        [sys.executable, "-m", "manual.running", str(page), *(["--renew"] if renew else [])],
        cwd=folder,
        env=os.environ | settings,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        timeout=PATIENCE_S,
        check=False,
    )
    if done.returncode != 0:
        raise ExampleError(f"{page.name}: {done.stderr}")


def _check_form(example: Example) -> None:
    for comment in ("file", "uncomment in", "fill in", "exit", "raises", "only raft-lab", "tested in", "not run"):
        if example.comments.get(comment) == "":
            raise example.error(f"The comment `{comment}` needs a colon and a value.")
    for test in example.named_tests:
        _check_named_test(example, test)
    if not example.is_code:
        return
    if example.runs and example.language not in ("python", "sh"):
        raise example.error(f"Only `python` and `sh` can run, not `{example.language}`. {_SAY_WHY}")
    if example.language != "python":
        _check_commands(example)


def _check_named_test(example: Example, test: str) -> None:
    name, _, function = test.partition("::")
    if not (ROOT / name).is_file():
        raise example.error(f"There is no test {name}.")
    if function and f"def {function}(" not in (ROOT / name).read_text(encoding="utf-8"):
        raise example.error(f"{name} has no test {function}.")


def _check_commands(example: Example) -> None:
    for line in lines_of(example):
        commands = commands_in(line)
        for command in commands:
            if complaint := complaint_about(command):
                raise example.error(complaint)
            if example.runs and (needs_its_own_test(command) or not command.is_alone):
                raise example.error(f"This line cannot run here: {' '.join(line)}\n{_SAY_WHY}")
        if example.runs and not commands and "only raft-lab" not in example.comments:
            advice = f"{_SAY_WHY} With `<!-- only raft-lab: WHY -->`, its `raft-lab` lines still run."
            raise example.error(f"Nothing tests this line: {' '.join(line)}\n{advice}")


def _run_page(page: Path, renew: bool) -> None:
    name = page.stem.replace("-", "_")
    if (TESTS / "manual" / "prepared" / f"{name}.py").exists():
        importlib.import_module(f"manual.prepared.{name}").prepare(Path.cwd())
    notebook = sys.modules["__main__"] = ModuleType("__main__")  # as in Jupyter, classes belong to `__main__`
    vars(notebook)["display"] = lambda *things: print(*map(repr, things), sep="\n")
    for number, example in enumerate(examples_of(page.read_text(encoding="utf-8"))):
        if "file" in example.comments:
            _write_file(example)
        elif "uncomment in" in example.comments:
            _uncomment(example)
        elif "fill in" in example.comments:
            _fill_in(example)
        elif example.runs:
            is_python = example.language == "python"
            printed = (
                _run_python(example, f"<example {number}>", vars(notebook)) if is_python else _run_commands(example)
            )
            if renew:
                _renew(page, example, printed)
            _compare(example, printed, advice="" if renew else _HOW_TO_RENEW)


def _write_file(example: Example) -> None:
    path = Path(example.comments["file"])
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(example.code, encoding="utf-8")
    if example.code.startswith("#!"):
        path.chmod(0o755)
    importlib.invalidate_caches()


def _uncomment(example: Example) -> None:
    path = Path(example.comments["uncomment in"])
    text = path.read_text(encoding="utf-8")
    for line in example.code.splitlines():
        text, count = re.subn(rf"(?m)^# (?={re.escape(line)}\s)", "", text)
        if count != 1:
            raise example.error(f"{path} has {count} comments with the line: {line}")
    path.write_text(text, encoding="utf-8")


def _fill_in(example: Example) -> None:
    path = Path(example.comments["fill in"])
    lines = list(csv.DictReader(io.StringIO(path.read_text(encoding="utf-8-sig"))))
    for typed in csv.DictReader(io.StringIO(example.code), skipinitialspace=True):
        column, name = next(iter(typed.items()))
        [line] = [line for line in lines if line[column] == name]
        line.update({title: cell for title, cell in typed.items() if not cell.endswith("…”")})
    with path.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file).writerows([lines[0].keys(), *(line.values() for line in lines)])


def _run_python(example: Example, name: str, namespace: dict[str, Any]) -> str:
    """Run a block of Python, and return what it has printed."""
    expected_error = example.comments.get("raises")
    printed = io.StringIO()
    try:
        with contextlib.redirect_stdout(printed), contextlib.redirect_stderr(printed):
            _run_as_cell(example.code, name, namespace)
    except (Exception, SystemExit) as error:
        if expected_error not in [kind.__name__ for kind in type(error).__mro__]:
            raise example.error(traceback.format_exc()) from None
        return f"{printed.getvalue()}{type(error).__name__}: {error}"
    if expected_error:
        raise example.error(f"It raised no {expected_error}.")
    return printed.getvalue()


def _run_as_cell(code: str, name: str, namespace: dict[str, Any]) -> None:
    """Run code, and print the value of its last expression."""
    linecache.cache[name] = (len(code), None, code.splitlines(keepends=True), name)  # reports quote a handler's source
    module = ast.parse(code, name)
    last = module.body.pop() if module.body and isinstance(module.body[-1], ast.Expr) else None
    exec(compile(module, name, "exec", dont_inherit=True), namespace)
    if isinstance(last, ast.Expr):
        value = eval(compile(ast.Expression(last.value), name, "eval", dont_inherit=True), namespace)
        if value is not None:
            print(repr(value))


def _run_commands(example: Example) -> str:
    """Run the `raft-lab` commands of a block, and return what they have printed."""
    expected_code = int(example.comments.get("exit", 0))
    printed = ""
    for line in lines_of(example):
        for command in commands_in(line):
            code, text = run_command(command)
            if code != expected_code:
                raise example.error(f"`{' '.join(line)}` ended with {code}, not {expected_code}:\n{text}")
            printed += text
    return printed


def _renew(page: Path, example: Example, printed: str) -> None:
    """Correct the lines of an example's output that were not printed, there and on the page, if it then passes."""
    lines = [line if missing_line([line], printed) is None else renewed_line(line, printed) for line in example.output]
    if lines == example.output or missing_line(lines, printed) is not None:
        return
    shown, corrected = _block_of(example.output), _block_of(lines)
    before, code, after = page.read_text(encoding="utf-8").partition(f"\n{example.code}```")
    if shown not in after or code in after:
        raise example.error(f"Its output differs, but its place on the page is not clear. It prints:\n{printed}")
    page.write_text(before + code + after.replace(shown, corrected, 1), encoding="utf-8")
    example.output = lines


def _block_of(output: list[str]) -> str:
    """Return these lines as a page has them, from the opening fence on."""
    return "```text\n" + "".join(f"{line}\n" for line in output)


def _compare(example: Example, printed: str, advice: str) -> None:
    if (line := missing_line(example.output, printed)) is not None:
        raise example.error(f"The page shows this line:\n{line}\n\nBut the output is:\n{printed}\n{advice}")


if __name__ == "__main__":
    this_module = sys.modules["__main__"]  # keeps it alive when the page's namespace takes its name
    try:
        _run_page(Path(sys.argv[1]), renew="--renew" in sys.argv)
    except ExampleError as wrong:
        sys.exit(str(wrong))
