"""Let old submissions, and the answers recorded in them, import from the paths that raft_lab had then."""

import sys
from types import ModuleType

from raft_lab.course.records.old_paths import MOVED

# In raft_lab.sim.stages, these scenarios began at step 0. Their names now belong to those that show the whole story.
_BEGAN_AT_STEP_0 = ("figure_7", "figure_8", "log_conflict", "snapshot_of_the_talk", "stray_tail")


def add_old_paths() -> None:
    """Enter the loaded modules under their old paths, too. A confined process can only import from `sys.modules`."""
    loaded = dict(sys.modules)
    for old_path, new_path in MOVED.items():
        if new_path not in loaded:
            continue
        for name, module in loaded.items():
            if name.startswith(f"{new_path}."):
                sys.modules[old_path + name.removeprefix(new_path)] = module
        module = _stages(loaded[new_path]) if old_path == "raft_lab.sim.stages" else loaded[new_path]
        sys.modules[old_path] = module
        package, _, name = old_path.rpartition(".")
        if package in sys.modules:
            vars(sys.modules[package]).setdefault(name, module)


def _stages(scenarios: ModuleType) -> ModuleType:
    def find(name: str) -> object:
        return getattr(scenarios, f"{name}_start" if name in _BEGAN_AT_STEP_0 else name)

    stages = ModuleType("raft_lab.sim.stages")
    vars(stages).update(__getattr__=find)
    return stages
