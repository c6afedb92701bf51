"""The import paths in answers that earlier versions have stored: in submissions, in records and in `my_raft`."""

import re

MOVED = {
    "raft_lab.check.differences": "raft_lab.check.compare.differences",
    "raft_lab.check.invariants": "raft_lab.sim.invariants",
    "raft_lab.check.linearizability": "raft_lab.histories.linearizability",
    "raft_lab.check.linearizability.histories": "raft_lab.histories.history",
    "raft_lab.check.linearizability.models": "raft_lab.histories.models",
    "raft_lab.check.linearizability.recorder": "raft_lab.histories.recorder",
    "raft_lab.check.stories": "raft_lab.check.directed_runs",
    "raft_lab.check.violations": "raft_lab.sim.violations",
    "raft_lab.clauses": "raft_lab.course.clauses",
    "raft_lab.compare": "raft_lab.check.compare",
    "raft_lab.course.breaking": "raft_lab.course.lessons.breaking.tasks",
    "raft_lab.course.tasks": "raft_lab.course",
    "raft_lab.guard.slips": "raft_lab.guard.python_mistakes",
    "raft_lab.kube.lease": "raft_lab.tools.lease",
    "raft_lab.kube.stages": "raft_lab.kube.scenarios",
    "raft_lab.raft.errors": "raft_lab.base.errors",
    "raft_lab.raft.guard": "raft_lab.guard",
    "raft_lab.raft.values": "raft_lab.base.values",
    "raft_lab.recordings": "raft_lab.tools.replay",
    "raft_lab.relatives": "raft_lab.raft.relatives",
    "raft_lab.search": "raft_lab.check.search",
    "raft_lab.sim.stages": "raft_lab.sim.scenarios",
    "raft_lab.view.lab.story": "raft_lab.view.lab.client_requests",
}
"""Each old path, and where its module is now. The modules below an old path have moved with it."""

_IMPORTED = re.compile(r"^([ \t]*(?:from|import) )(raft_lab[\w.]+)(?= import | as )", re.MULTILINE)


def with_new_paths(program: str) -> str:
    """Return a stored answer whose imports name today's modules. Its lines keep their numbers."""
    return _IMPORTED.sub(lambda match: match[1] + _new_path(match[2]), program)


def _new_path(module: str) -> str:
    package, _, name = module.rpartition(".")
    return MOVED.get(module) or (f"{_new_path(package)}.{name}" if package else module)
