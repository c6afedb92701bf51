"""Read the cells of the lessons, and run one of them without a notebook."""

import ast
import inspect
import re
from importlib import import_module
from pathlib import Path

import nbformat
import pytest

LESSONS = sorted((Path(__file__).parents[2] / "lessons").glob("*.ipynb"))
TOUR = LESSONS[0]
"""Unlike the other lessons, it has its imports in its first cell, and is stored with pictures."""
_IMPORTED_BY_THE_TOUR = ("start", "tour")


def code_cells(lesson):
    """Return the code cells of the notebook at this path."""
    return [cell for cell in nbformat.read(lesson, as_version=4).cells if cell.cell_type == "code"]


def with_its_scenes(source):
    """Return the source of a cell, followed by that of the scenes that it calls."""
    scenes = []
    for topic in {*re.findall(r"from raft_lab\.course\.scenes import (\w+)", source), *_IMPORTED_BY_THE_TOUR}:
        module = import_module(f"raft_lab.course.scenes.{topic}")
        scenes += [getattr(module, name) for name in re.findall(rf"\b{topic}\.(\w+)\(", source)]
    return "\n".join([source, *map(inspect.getsource, scenes)])


def run_alone(source):
    """Run a cell with no names from other cells, and return the value that a notebook would show."""
    names = {"__name__": "__main__"}
    module = ast.parse(source)
    last = module.body.pop() if isinstance(module.body[-1], ast.Expr) else None
    exec(compile(module, "<cell>", "exec"), names)
    return last and eval(compile(ast.Expression(last.value), "<cell>", "eval"), names)


def experiment(number, first_seed=0):
    """Run the trials of a lesson's experiment, and return the variables of its cells, such as `results` and `trial`.

    Args:
        number: the lesson's number, such as "01".
        first_seed: where the seeds begin. The lesson itself begins at 0.
    """
    (lesson,) = (path for path in LESSONS if path.name.startswith(number))
    cells = [cell for cell in code_cells(lesson) if cell.id.endswith(("-experiment-trial", "-experiment-table"))]
    source, loops = re.subn(
        r"for seed in range\((\d+)\)",
        rf"for seed in range({first_seed}, {first_seed} + \1)",
        "\n".join(cell.source for cell in cells),
    )
    assert loops, f"{lesson.name} has no loop over seeds"
    names = {"__name__": "__main__"}
    exec(compile(source, "<experiment>", "exec"), names)
    assert names["results"].seed.min() == first_seed
    return names


def marks_of(lesson: Path) -> list[pytest.MarkDecorator]:
    """Return the marks for a test that runs a lesson. Those on etcd and Kubernetes use tools."""
    return [pytest.mark.tools] if lesson.name.startswith(("00-", "06-", "07-")) else []
