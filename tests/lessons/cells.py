"""Read the cells of the lessons, and run one of them without a notebook."""

import ast
import functools
import inspect
import re
from pathlib import Path

import nbformat
import pytest

from lessons import originals
from raft_lab.course import scenes
from repetitions import repetitions

LESSONS = sorted(originals.LESSONS.glob("[0-9][0-9]-*.ipynb"))
TOUR = LESSONS[0]
COURSE = LESSONS[1:8]
CARD = re.compile(r"course\.rule\(([^()]*)\)")
PART_2 = re.compile(r"(?m)^#+ Part 2\b")
TOPICS = dir(scenes)


@functools.cache
def code_cells(lesson):
    """Return the code cells of the notebook at this path."""
    return [cell for cell in nbformat.read(lesson, as_version=4).cells if cell.cell_type == "code"]


@functools.cache
def parts_of(lesson):
    """Return the cells of each part of a lesson. Without a heading that begins with "Part 2", it has only one."""
    parts = [[]]
    for cell in nbformat.read(lesson, as_version=4).cells:
        if cell.cell_type == "markdown" and PART_2.search(cell.source):
            parts.append([])
        parts[-1].append(cell)
    return parts


def rules_in(source):
    """Return the names of the rules that some code shows, alone or in a chooser."""
    return [name for arguments in CARD.findall(source) for name in re.findall(r'"([^"]+)"', arguments)]


def ungraded_code(cells):
    return [cell for cell in cells if cell.cell_type == "code" and "nbgrader" not in cell.metadata]


def imports_of(part):
    """Return the lines with which a part imports its names. They are in its first code cell that is not graded."""
    first = ungraded_code(part)[0]
    return "\n".join(re.findall(r"(?m)^(?:from|import) .*", first.source))


def source_of(cell_id):
    """Return the code of a cell such as "l2-drive", after the imports of its part."""
    [(part, cell)] = [
        (part, cell) for path in LESSONS for part in parts_of(path) for cell in part if cell.id == cell_id
    ]
    return f"{imports_of(part)}\n{cell.source}"


def changed(source, old, new):
    """Return code with the one change that a lesson asks for."""
    assert source.count(old) == 1
    return source.replace(old, new)


def with_its_scenes(source):
    """Return the source of a cell, followed by that of the scenes that it calls."""
    calls = re.findall(rf"(?<![\w.])({'|'.join(TOPICS)})\.(\w+)\(", source)
    functions = [getattr(getattr(scenes, topic), name, None) for topic, name in calls]
    return "\n".join([source, *map(inspect.getsource, filter(None, functions))])  # `etcd` can also be a variable


def run_alone(source):
    """Run a cell with no names from other cells, and return the value that a notebook would show."""
    return _run(source, {"__name__": "__main__"})


def _run(source, names):
    module = ast.parse(source)
    last = module.body.pop() if isinstance(module.body[-1], ast.Expr) else None
    exec(compile(module, "<cell>", "exec"), names)
    return last and eval(compile(ast.Expression(last.value), "<cell>", "eval"), names)


def experiment(number, first_seed=0, change=()):
    """Run a lesson's experiment, and return its variables, such as `results` and `trial`.

    What the cell shows is among them, too, as `table` and `chart`.

    Args:
        number: the lesson's number, such as "01".
        first_seed: where the seeds begin. The lesson itself begins at 0.
        change: the old and the new text of a change, such as the one that "Your turn" asks for. More pairs may follow.
    """
    source = source_of(f"l{int(number)}-experiment-chart")
    for old, new in zip(change[::2], change[1::2], strict=True):
        source = changed(source, old, new)
    if first_seed:
        source, loops = re.subn(r"seed in range\((\d+)\)", rf"seed in range({first_seed}, {first_seed} + \1)", source)
        assert loops, f"lesson {number} has no loop over seeds"
    names = {"__name__": "__main__", "display": lambda table: names.update(table=table)}
    names["chart"] = _run(source, names)
    return names


FIRST_SEEDS = [0, 100, *repetitions(200)]


@functools.cache
def unchanged_experiment(number, first_seed):
    """Like `experiment`, but tests share the result."""
    return experiment(number, first_seed)


def marks_of(lesson: Path) -> list[pytest.MarkDecorator]:
    """Return the marks for a test that runs a lesson. Those on etcd and Kubernetes use tools."""
    return [pytest.mark.tools] if lesson.name.startswith(("00-", "06-", "07-")) else []
