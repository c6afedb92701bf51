"""The roles, by the names that `practice` takes. A lesson with the goal "shift-voter" has a `voter_shift.py`."""

from functools import cache
from typing import Any

from raft_lab.course.folders import lesson_folders
from raft_lab.course.shifts.role import Role

_FOLDERS = {
    goal.removeprefix("shift-"): folder
    for folder in lesson_folders()
    for goal in folder.outline.get("goals", ())
    if goal.startswith("shift-")
}
ROLES = tuple(_FOLDERS)


def role_named(name: str) -> Role[Any]:
    """Return one of the `ROLES`, without importing the others."""
    role: Role[Any] = _FOLDERS[name].load(f"{name}_shift").ROLE
    return role


@cache
def runs_by_trap(role: str) -> dict[str, list[int]]:
    """Return the numbers of some random runs that test each trap of a role. To search for one can take seconds."""
    return _FOLDERS[role].read(f"{role}_shift.toml")
