"""What an answer may use. A notebook refuses the same as the grader, where nothing else can be loaded or opened."""

import sys

from raft_lab.check.compare.purity import OUTSIDE
from raft_lab.guard.student_code import global_names, imports_in, outside_values, package_of, student_code
from raft_lab.sim.traits import ServerTraits

NOT_ALLOWED = "an answer may use raft_lab, numpy, pandas and Python's standard library, but not {}"
LIBRARIES = frozenset({"raft_lab", "numpy", "pandas", "IPython", *sys.stdlib_module_names})
RECORDED = "__recorded_answer__"  # the module in which an answer runs that a check has recorded
_OWN_PACKAGES = frozenset({"", "__main__", RECORDED, *sys.stdlib_module_names})  # of a student's own code
_OUTSIDE_WORLD = OUTSIDE | {"open", "input", "urllib"}


def not_allowed(answer: object) -> str:
    """Return why an answer could not be graded because of what it uses, or ''."""
    if package_of(answer) not in _OWN_PACKAGES:  # it was imported from a module, not written in a notebook
        return ""
    packages = packages_used(answer)
    if foreign_packages := packages - LIBRARIES - _OWN_PACKAGES - _OUTSIDE_WORLD:
        return f"Not allowed: {NOT_ALLOWED.format(min(foreign_packages))}."
    if isinstance(answer, type):  # `refuse_impure` checks whether a class uses the outside world
        return ""
    if outside_world := (packages | _names_used(answer)) & _OUTSIDE_WORLD:
        return f"Your function uses {min(outside_world)}, but it may use only its arguments."
    return ""


def changes_the_checks(answer: type, base: type) -> str:
    """Return why a class would be checked differently from the `base` that its exercise gives it, or ''."""
    given, expected = ServerTraits(answer), ServerTraits(base)
    if given.algorithm != expected.algorithm:
        return f"{answer.__name__} runs Paxos, but this exercise is about Raft."
    if given.quorums != expected.quorums:
        return f"{answer.__name__} has its own quorum sizes, but this exercise uses majorities."
    if given.declared_promises != expected.declared_promises:
        return f"{answer.__name__} defines promises, which chooses what the lab checks. Please remove or rename it."
    return ""


def packages_used(answer: object) -> set[str]:
    """Return the packages that an answer's code imports, and those from which its outside values come."""
    code = student_code(answer)
    used = {module.split(".")[0] for module in imports_in(code.codes)}
    for function in code.functions:
        used.update(package_of(value) for value in outside_values(function).values())
    return used


def _names_used(answer: object) -> set[str]:
    """Return the global names that an answer's code uses but the student has not defined, such as built-in ones."""
    used: set[str] = set()
    for function in student_code(answer).functions:
        # A student's own `open` or `input` is harmless. But IPython also defines `open`, and that one is real.
        redefined = {name for name, value in outside_values(function).items() if package_of(value) != "IPython"}
        used.update(name for name in global_names(function.__code__) if name not in redefined)
    return used
