"""Previews: steps that are tried on a copy of the cluster, and go to the browser before they happen.

With a preview, the browser recognizes a run when the reader steps through it, and can play it without a kernel.
Its key in the JSON is "route", because saved notebooks contain that.
"""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.base.errors import RaftLabError
from raft_lab.sim import Cluster, Step, step_notes
from raft_lab.view.lab.encoding.frames import Recording, compress


def can_rehearse(cluster: Cluster) -> bool:
    """Return whether a copy does the same as the cluster. It has neither the wall clock nor the clients."""
    return cluster.driver is None and cluster.clients is None


def rehearse(cluster: Cluster, run: Callable[[Cluster], object]) -> list[Step]:
    """Return the steps that `run` would add, without adding them to the tape. Return none if it is refused."""
    if not can_rehearse(cluster):
        return []
    copy = Cluster.resume(cluster.world, cluster.schedule)
    try:
        run(copy)
    except RaftLabError:
        return []
    return continuation(cluster, copy)


def continuation(cluster: Cluster, copy: Cluster) -> list[Step]:
    """Return the steps of a copy as if they followed the cluster's current step.

    The copy has no past, but what the lab says about a step can depend on it.
    """
    steps = [cluster.now]
    for number, step in enumerate(copy.now.path()[1:], start=len(cluster.tape)):
        steps.append(replace(step, id=number, parent=steps[-1]))
        step_notes.copy_caption(step, steps[-1])
    return steps[1:]


def pack(preview: list[Step], recording: Recording) -> str:
    """Return the steps as one compressed chunk of a saved tape."""
    recording.steps(beyond_now=0)  # a step's patch builds on the steps before it
    return compress([recording.encoded(step) for step in preview])
