"""Keep the import paths and the scenes' names of earlier versions working.

Notebooks use them, and so do the answers that checks have recorded in a notebook's output. Editors and type checkers
do not know the old paths, so the manual uses only the new ones. This module imports nothing from raft_lab, and any
layer may use it.
"""

import sys
from collections.abc import Callable, Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from types import ModuleType
from typing import Any

MOVED = {
    "raft_lab.check.differences": "raft_lab.check.compare.differences",
    "raft_lab.check.invariants": "raft_lab.sim.invariants",
    "raft_lab.check.linearizability": "raft_lab.histories.linearizability",
    "raft_lab.check.linearizability.histories": "raft_lab.histories.history",
    "raft_lab.check.linearizability.models": "raft_lab.histories.models",
    "raft_lab.check.linearizability.recorder": "raft_lab.histories.recorder",
    "raft_lab.check.stories": "raft_lab.check.directed_runs",
    "raft_lab.check.violations": "raft_lab.sim.violations",
    "raft_lab.clauses": "raft_lab.sim.clauses",
    "raft_lab.compare": "raft_lab.check.compare",
    "raft_lab.course.breaking": "raft_lab.course.lessons.lesson_08",
    "raft_lab.course.grading": "raft_lab.tools.grading.grader",
    "raft_lab.course.grading.assign": "raft_lab.tools.grading.assign",
    "raft_lab.course.sandbox": "raft_lab.tools.grading.sandbox.sandbox",
    "raft_lab.course.site": "raft_lab.tools.website.publishing",
    "raft_lab.course.tasks": "raft_lab.course",
    "raft_lab.course.timeouts": "raft_lab.earlier.timeouts",
    "raft_lab.grading": "raft_lab.tools.grading",
    "raft_lab.guard.slips": "raft_lab.guard.python_mistakes",
    "raft_lab.kube.lease": "raft_lab.tools.lease",
    "raft_lab.kube.stages": "raft_lab.kube.scenarios",
    "raft_lab.programs": "raft_lab.tools.programs",
    "raft_lab.raft.errors": "raft_lab.base.errors",
    "raft_lab.raft.guard": "raft_lab.guard",
    "raft_lab.raft.values": "raft_lab.base.values",
    "raft_lab.recordings": "raft_lab.tools.replay",
    "raft_lab.relatives": "raft_lab.raft.relatives",
    "raft_lab.search": "raft_lab.check.search",
    "raft_lab.serve": "raft_lab.tools.serve",
    "raft_lab.sim.stages": "raft_lab.sim.scenarios",
    # `from raft_lab.recordings import incidents` leads here.
    "raft_lab.tools.replay.incidents": "raft_lab.tools.replay.trouble.incidents",
    "raft_lab.view.lab.story": "raft_lab.view.lab.client_requests",
    "raft_lab.website": "raft_lab.tools.website",
}
"""Each old path, and where its module is now. The modules below an old path have moved with it."""

RENAMED = {
    # These scenarios began at step 0. Their old names now belong to the scenarios that show the whole story.
    "raft_lab.sim.stages": {
        "figure_7": "figure_7_start",
        "figure_8": "figure_8_start",
        "log_conflict": "log_conflict_start",
        "snapshot_of_the_talk": "snapshot_of_the_talk_start",
        "stray_tail": "stray_tail_start",
    }
}
"""For an old path, the names that changed when they moved."""


def new_path(old: str) -> str | None:
    """Return where a module is now, or None if it has not moved."""
    if old in MOVED:
        return MOVED[old]
    package, _, name = old.rpartition(".")
    moved_package = new_path(package) if package else None
    return f"{moved_package}.{name}" if moved_package else None


class _OldPaths:
    """Finds and loads modules by their old paths, for Python's import system.

    An old path gives the new module itself. If that cannot be, because names have changed or the old package had other
    modules, it gives a stand-in that hands out the new module's names.
    """

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        new = new_path(name)
        real = _spec_of(new) if new else None
        if real is None:
            return None
        # The ignored error would need a base class from importlib.abc, which is slow to import.
        spec = ModuleSpec(name, self, origin=real.origin, loader_state=new)  # type: ignore[arg-type]
        spec.submodule_search_locations = [] if _needs_a_stand_in(name) else real.submodule_search_locations
        return spec

    def create_module(self, spec: ModuleSpec) -> None:
        """Import the new module before Python creates an empty one, which other threads could see meanwhile."""
        import_module(spec.loader_state)

    def exec_module(self, old: ModuleType) -> None:
        assert old.__spec__ is not None
        new = sys.modules[old.__spec__.loader_state]
        if _needs_a_stand_in(old.__name__):
            _stand_in_for(new, old)
        else:
            sys.modules[old.__name__] = new


def _spec_of(module: str) -> ModuleSpec | None:
    try:
        return find_spec(module)
    except ModuleNotFoundError:  # what was a package is a plain module now
        return None


def _needs_a_stand_in(old: str) -> bool:
    return old in RENAMED or any(other.startswith(f"{old}.") for other in MOVED)


def _stand_in_for(new: ModuleType, old: ModuleType) -> None:
    """Let the empty module `old` hand out the names of `new`."""
    renamed = RENAMED.get(old.__name__, {})

    def find(name: str) -> object:
        return getattr(new, renamed.get(name, name))

    def names() -> list[str]:
        return dir(new)

    exported = getattr(new, "__all__", None) or [name for name in names() if not name.startswith("_")]
    old.__doc__ = f"The earlier name of `{new.__name__}`."
    vars(old).update(__getattr__=find, __dir__=names, __all__=exported)


def keep_old_paths() -> None:
    """Make the old paths importable.

    Our finder comes first: after an update, a checkout can still contain an old folder with only `__pycache__` in it,
    which Python would take for a package.
    """
    if not any(isinstance(finder, _OldPaths) for finder in sys.meta_path):
        sys.meta_path.insert(0, _OldPaths())


def earlier_scenes(module: str) -> Callable[[str], Any]:
    """Return the `__getattr__` for a module of scenes. It looks in the module of that name in `earlier/scenes/`."""

    def find(name: str) -> Any:
        if not name.startswith("_"):  # tools probe for such names, which must not load the old scenes
            earlier = import_module(module.replace(".course.scenes.", ".earlier.scenes."))
            if hasattr(earlier, name):
                return getattr(earlier, name)
        raise AttributeError(f"module {module!r} has no attribute {name!r}")

    return find
