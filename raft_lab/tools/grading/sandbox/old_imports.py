"""The paths that old submissions import."""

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
    "raft_lab.course.tasks": "raft_lab.course",
    "raft_lab.guard.slips": "raft_lab.guard.python_mistakes",
    "raft_lab.kube.stages": "raft_lab.kube.scenarios",
    "raft_lab.raft.errors": "raft_lab.base.errors",
    "raft_lab.raft.guard": "raft_lab.guard",
    "raft_lab.raft.values": "raft_lab.base.values",
    "raft_lab.relatives": "raft_lab.raft.relatives",
    "raft_lab.search": "raft_lab.check.search",
    "raft_lab.sim.stages": "raft_lab.sim.scenarios",
    # `from raft_lab.recordings import incidents` leads here.
    "raft_lab.view.lab.story": "raft_lab.view.lab.client_requests",
}
