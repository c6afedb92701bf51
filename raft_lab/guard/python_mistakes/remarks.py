"""Find what deserves a remark in an answer, even if it passes."""

import dis
from collections.abc import Iterator
from typing import Any

from raft_lab.guard.student_code import global_names, student_code

_BREAKPOINT = (
    "A check calls your code thousands of times, so it does not stop at `breakpoint()`. Use `print(…)` instead: "
    "if the answer is wrong, you see what it has printed in the wrong step, beside your lines."
)
_LENGTH_OF_THE_LOG = (
    "`len(self.log)` equals the last index only until the log is compacted, in lesson 03. "
    "If you mean the last index, write `self.log.last_index`."
)


def remark_on_breakpoints(answer: Any) -> str:
    """Say what to do instead, if an answer calls `breakpoint()`. Otherwise, return ''."""
    uses_one = any("breakpoint" in global_names(code) for code in student_code(answer).codes.values())
    return _BREAKPOINT if uses_one else ""


def remark_on_the_length(answer: Any) -> str:
    """Warn that `len(self.log)` is not the last index, if an answer uses it. Otherwise, return ''."""
    for code in student_code(answer).codes.values():
        steps = list(_names_and_calls(code))
        if any(steps[start : start + 4] == ["len", "self", "log", "()"] for start in range(len(steps))):
            return _LENGTH_OF_THE_LOG
    return ""


def _names_and_calls(code: Any) -> Iterator[object]:
    """Yield what a function loads, in order, and "()" for each call."""
    for instruction in dis.get_instructions(code):
        if instruction.opname == "CALL":
            yield "()"
        elif instruction.opname.startswith("LOAD_"):
            yield instruction.argval
