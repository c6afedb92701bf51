"""What an answer may use. A notebook refuses the same as the grader, where nothing else can be loaded or opened."""

import sys
from typing import Any

from raft_lab.compare.purity import OUTSIDE
from raft_lab.raft.guard.student_code import global_names, imports_in, outside_values, package_of, student_code

NOT_ALLOWED = "an answer may use raft_lab, numpy, pandas and Python's standard library, but not {}"
LIBRARIES = frozenset({"raft_lab", "numpy", "pandas", "IPython", *sys.stdlib_module_names})
RECORDED = "__recorded_answer__"  # the module in which an answer runs that a check has recorded
_HOMEWORK = frozenset({"", "__main__", RECORDED, *sys.stdlib_module_names})
_OUTSIDE = OUTSIDE | {"open", "input", "urllib"}


def not_allowed(answer: Any) -> str:
    """Return why an answer could not be graded because of what it uses, or ''."""
    if package_of(answer) not in _HOMEWORK:  # it belongs to a package of its author
        return ""
    used, code = set[str](), student_code(answer)
    for function in code.functions:
        outside = outside_values(function)
        used |= {package_of(value) for value in outside.values()}
        own = {name for name, value in outside.items() if package_of(value) != "IPython"}  # which has its own `open`
        used |= _OUTSIDE.intersection(global_names(function.__code__)) - own
    used |= {module.partition(".")[0] for module in imports_in(code.codes)}
    if foreign := sorted(used - LIBRARIES - _HOMEWORK - _OUTSIDE):
        return f"Not allowed: {NOT_ALLOWED.format(foreign[0])}."
    if not isinstance(answer, type) and (outside_world := sorted(used & _OUTSIDE)):  # for classes, see `purity.py`
        return f"Your function uses {outside_world[0]}, but it may use only its arguments."
    return ""
