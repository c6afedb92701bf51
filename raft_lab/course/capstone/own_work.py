"""Refuse a page that lets our own page or our engine do its work."""

from collections.abc import Iterator

from raft_lab.guard.student_code import functions_in, imports_in, package_of, student_code

_OURS = "raft_lab"


def borrowed(page: type) -> str:
    """Return a sentence that names what a page takes from raft_lab, or ''. It may take our tuples for messages."""
    if package_of(page) == _OURS:
        return f"This is raft_lab's own class {page.__name__}. Please write your own."
    for base in page.__mro__:
        if package_of(base) == _OURS:
            return f"Your class inherits from raft_lab's {base.__name__}. Please write all of its methods yourself."
    if name := min(_our_names_in(page), default=""):
        return f"Your class uses {name}, which comes from raft_lab. Please use only your own code and self.host."
    return ""


def _our_names_in(page: type) -> Iterator[str]:
    code = student_code(page)
    for module in imports_in(code.codes):
        if module.partition(".")[0] == _OURS:
            yield module
    for binding in code.bindings:
        # In the grader, an empty lambda of ours stands in for IPython's `display`.
        is_stand_in = binding.name == "display" and getattr(binding.value, "__name__", "") == "<lambda>"
        if _has_our_code(binding.value) and not is_stand_in:
            yield binding.name


def _has_our_code(value: object) -> bool:
    cls = value if isinstance(value, type) else type(value)
    if issubclass(cls, tuple) and hasattr(cls, "_fields"):
        return False
    return any(package_of(part) == _OURS for part in (value, *cls.__mro__, *functions_in(value)))
