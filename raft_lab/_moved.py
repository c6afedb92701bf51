"""Keep the public paths of the tools, and the module paths of earlier versions, working.

Notebooks import from them, and so do the answers that checks have recorded in a notebook's output. A public path gives
the tool's own module. An old path gives a module that hands out the names of the new one.

Editors and type checkers cannot follow this, so each documented path of a tool also has a stub, such as
`raft_lab/serve/live.py`. Python never runs these stubs, because the finders below come first.
"""

import sys
from collections.abc import Sequence
from importlib import import_module
from importlib.machinery import ModuleSpec
from importlib.util import find_spec
from types import ModuleType

PUBLIC_PATHS = {
    "raft_lab.grading": "raft_lab.tools.grading",
    "raft_lab.kube.lease": "raft_lab.tools.lease",
    "raft_lab.programs": "raft_lab.tools.programs",
    "raft_lab.recordings": "raft_lab.tools.replay",
    "raft_lab.serve": "raft_lab.tools.serve",
    "raft_lab.website": "raft_lab.tools.website",
}
"""The path by which users import each tool and its modules, and the package that has its code."""

MOVED = {
    "raft_lab.check.differences": "raft_lab.compare.differences",
    "raft_lab.check.invariants": "raft_lab.sim.invariants",
    "raft_lab.check.linearizability": "raft_lab.histories.linearizability",
    "raft_lab.check.linearizability.histories": "raft_lab.histories.history",
    "raft_lab.check.linearizability.models": "raft_lab.histories.models",
    "raft_lab.check.linearizability.recorder": "raft_lab.histories.recorder",
    "raft_lab.check.violations": "raft_lab.sim.violations",
    "raft_lab.course.breaking": "raft_lab.course.lessons.lesson_08",
    "raft_lab.course.grading": "raft_lab.tools.grading.grader",
    "raft_lab.course.grading.assign": "raft_lab.tools.grading.assign",
    "raft_lab.course.sandbox": "raft_lab.tools.grading.sandbox.sandbox",
    "raft_lab.course.site": "raft_lab.tools.website.publishing",
    "raft_lab.course.tasks": "raft_lab.course",
    "raft_lab.course.timeouts": "raft_lab.course.earlier.timeouts",
    "raft_lab.kube.stages": "raft_lab.kube.scenarios",
    "raft_lab.raft.errors": "raft_lab.base.errors",
    "raft_lab.raft.values": "raft_lab.base.values",
    "raft_lab.sim.stages": "raft_lab.sim.scenarios",
    # Users write `raft_lab.recordings.incidents`, which leads here.
    "raft_lab.tools.replay.incidents": "raft_lab.tools.replay.trouble.incidents",
}
"""Each old path, and the module that has its names now."""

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


class _PublicPaths:
    """Finds and loads the modules in and below `PUBLIC_PATHS` for Python's import system."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        for public, package in PUBLIC_PATHS.items():
            if name == public or name.startswith(f"{public}."):
                real = find_spec(package + name.removeprefix(public))
                if real is None:
                    return None
                spec = ModuleSpec(name, self, origin=real.origin, loader_state=real.name)  # type: ignore[arg-type]
                spec.submodule_search_locations = real.submodule_search_locations
                return spec
        return None

    def create_module(self, spec: ModuleSpec) -> None:
        """Import the real module before Python creates a placeholder, which other threads could see meanwhile."""
        import_module(spec.loader_state)

    def exec_module(self, placeholder: ModuleType) -> None:
        assert placeholder.__spec__ is not None
        sys.modules[placeholder.__name__] = sys.modules[placeholder.__spec__.loader_state]


class _OldPaths:
    """Finds and loads the modules in `MOVED` for Python's import system."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: ModuleType | None = None) -> ModuleSpec | None:
        if name not in MOVED:
            return None
        return ModuleSpec(name, self, is_package=True)  # type: ignore[arg-type]  # importing importlib.abc is slow

    def create_module(self, spec: ModuleSpec) -> None:
        """Let Python create an empty module."""

    def exec_module(self, old: ModuleType) -> None:
        new = import_module(MOVED[old.__name__])
        renamed = RENAMED.get(old.__name__, {})

        def find(name: str) -> object:
            return getattr(new, renamed.get(name, name))

        def names() -> list[str]:
            return dir(new)

        exported = getattr(new, "__all__", None) or [name for name in names() if not name.startswith("_")]
        old.__doc__ = f"The earlier name of `{new.__name__}`."
        vars(old).update(__getattr__=find, __dir__=names, __all__=exported)


def keep_old_paths() -> None:
    """Make the public and the old paths importable.

    The finders come first: after an update, a checkout can still contain an old folder with only `__pycache__` in it,
    which Python would take for a package.
    """
    if not any(isinstance(finder, _OldPaths) for finder in sys.meta_path):
        sys.meta_path[:0] = [_OldPaths(), _PublicPaths()]
