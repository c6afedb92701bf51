"""The example of lessons/manual/your-own-tasks.md, and students who work on it."""

import contextlib
import json
import re
import sys
from pathlib import Path

from course.answer_cells import between
from course.kernel import Kernel
from grading.handed_in import notebook
from lessons.originals import LESSONS

PAGE = (LESSONS / "manual" / "your-own-tasks.md").read_text(encoding="utf-8")


def blocks(language: str) -> list[str]:
    return re.findall(rf"^```{language}\n(.*?)^```", PAGE, re.MULTILINE | re.DOTALL)


EXAMPLE = "\n\n".join(blocks("python"))
OWN_CELL = 'display("One of three servers crashes. Can the others elect a leader?")'


def write_example(folder: Path, code: str = EXAMPLE) -> Path:
    """Write the page's file of tasks, and the notebook that the page describes."""
    output = {"output_type": "stream", "name": "stdout", "text": "an output of the instructor"}
    cells = [
        {"cell_type": "markdown", "metadata": {}, "source": "# Elections"},
        {"cell_type": "markdown", "metadata": {}, "source": blocks("text")[0]},
        {"cell_type": "code", "metadata": {}, "source": OWN_CELL, "execution_count": 1, "outputs": [output]},
    ]
    (folder / "my-elections.ipynb").write_text(notebook(cells), encoding="utf-8")
    (folder / "my_tasks.py").write_text(code, encoding="utf-8")
    return folder / "my_tasks.py"


def filled_in(file: Path, answers: dict[str, str]) -> dict:
    """Return a notebook with these answers between the marks of their tasks."""
    content = json.loads(file.read_text(encoding="utf-8"))
    for cell in content["cells"]:
        cell["source"] = "".join(cell["source"])
        if answer := answers.get(cell["metadata"].get("nbgrader", {}).get("grade_id")):
            cell["source"] = between(cell["source"], answer)
    return content


def hand_in(file: Path, content: dict) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(content), encoding="utf-8")


@contextlib.contextmanager
def kernel_in(folder: Path):
    """Start a student's kernel that can import the modules in a folder."""
    sys.path.insert(0, str(folder))
    try:
        with Kernel() as kernel:
            yield kernel
    finally:
        sys.path.remove(str(folder))
        for module in folder.glob("*.py"):
            sys.modules.pop(module.stem, None)
