"""Put a record into a cell's output, and find it in a saved file.

The record is an attribute of an invisible HTML element. Every editor saves HTML output, and it also survives when a
notebook is exported as a web page. Base64 protects it from the different ways in which they escape text.
"""

import ast
import base64
import contextlib
import json
import re
from collections.abc import Iterable
from dataclasses import field

from raft_lab.base.values import Value

MAX_CODE_CHARS = 100_000  # the length of the longest program that is recorded; an answer usually has under 2,000
_ATTRIBUTE = "data-raft-lab-record-1"  # the number is the version of the format
_RECORD = re.compile(rf"{_ATTRIBUTE}=\W{{1,2}}([\w=-]+)(?:\W{{2,3}}data-share=\W{{1,2}}(0\.\d{{1,4}}))?")
_FAILED_WITH = "data-raft-lab-failed-with"
_FAILURE = re.compile(rf"{_FAILED_WITH}=\W{{1,2}}([\w ]+)")


class Record(Value):
    """What a check has noted about an answer that earned points.

    Attributes:
        task: the name of the exercise, such as "request-vote".
        program: Python code whose last line is an expression for the answer; '' if it could not be written.
        python: the version of Python in the notebook, such as "3.13".
        warning: why the grader may not be able to run the answer, as the student was told; otherwise ''.
        share: how much of the task's points the check gave, from 0 to 1. A lesson's page shows it to the reader. The
            grader gives no points for it, but tells the instructor if a capstone earns less.
    """

    task: str
    program: str
    python: str = ""
    warning: str = ""
    share: float = field(default=1.0, compare=False)

    @property
    def line(self) -> str:
        """The puzzle's solution that the program consists of, or ''. The program is not run."""
        with contextlib.suppress(SyntaxError, ValueError, RecursionError, MemoryError):
            match ast.parse(self.program).body:
                case [ast.Expr(ast.Constant(str(line)))]:
                    return line
        return ""

    def html(self) -> str:
        """Return an invisible element that contains this record."""
        content = json.dumps([self.task, self.program, self.python, self.warning])
        encoded = base64.urlsafe_b64encode(content.encode()).decode()
        share = f' data-share="{self.share:.4f}"' if self.share < 1 else ""
        return f'<span hidden {_ATTRIBUTE}="{encoded}"{share}></span>'


def records_in(output: str) -> tuple[Record, ...]:
    """Return the different records in a cell's output, as HTML or as JSON. Leave out those that are damaged."""
    records = (_decoded(text, float(share or 1)) for text, share in dict.fromkeys(_RECORD.findall(output)))
    return tuple(record for record in records if record is not None)


def note_of_failure(helpers: Iterable[str]) -> str:
    """Return an invisible element that says that an answer with these names from outside its notebook has failed."""
    return f'<span hidden {_FAILED_WITH}="{" ".join(helpers)}"></span>'


def failures_in(output: str) -> set[str]:
    """Return the names in all such notes in a cell's output."""
    return {name for names in _FAILURE.findall(output) for name in names.split()}


def _decoded(text: str, share: float) -> Record | None:
    try:
        content = json.loads(base64.urlsafe_b64decode(text))
        json.dumps(content, ensure_ascii=False).encode()  # half of a surrogate pair could not be saved in a result
    except (ValueError, RecursionError):
        return None
    match content:
        case [str(task), str(program), str(python), str(warning)] if len(program) <= MAX_CODE_CHARS:
            return Record(task, program, python[:10], warning[:500], share)
    return None
