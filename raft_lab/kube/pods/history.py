"""Going back in time with pods, and saving and sharing their runs."""

from os import PathLike
from typing import Self

from raft_lab.base.errors import TraceError
from raft_lab.base.slips import warns_on_instances
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import to_us
from raft_lab.kube.pods.lifecycle import PodLifecycle
from raft_lab.kv.clients.clients import clients_of
from raft_lab.raft import Server
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Instruct, Wait
from raft_lab.sim.cluster.history import step_code


class PodHistory(PodLifecycle):
    """Going back deletes nothing. An action in the past begins a new branch of the cluster's tape."""

    def goto(self, seconds: float) -> None:
        """Go to this time of the present branch."""
        us, steps = to_us(seconds), self._branch()
        first_us, last_us = steps[0].schedule.now_us, steps[-1].schedule.now_us
        if not first_us <= us <= last_us:
            span = f"from {first_us / SECOND:g} to {last_us / SECOND:g} s"
            raise ActionRefused(f"this run goes {span}, so there is no {seconds:g} s in it")
        self.cluster.goto(next(step for step in reversed(steps) if step.schedule.now_us <= us))

    def undo(self) -> None:
        """Go back to the moment before the latest action on pods or servers."""
        last = next(filter(is_chosen, reversed(self._steps())), None)
        if last is None or last.parent is None:
            raise ActionRefused("there is nothing to undo")
        self.cluster.goto(last.parent)

    def to_present(self) -> None:
        """Go to the end of the present branch, after a look at its past."""
        self.cluster.goto(self._branch()[-1])

    @property
    def present_us(self) -> int:
        """The time at the end of the present branch."""
        return self._branch()[-1].schedule.now_us

    def _branch(self) -> list[Step]:
        """Return the steps of the branch that was visited last."""
        steps = self.cluster.history
        while (after := self.cluster.tape.onward(steps[-1])) is not None:
            steps.append(after)
        return steps

    def _steps(self, since: Step | None = None) -> list[Step]:
        """Return the steps after this one, up to the present one; by default, those after the election began."""
        path = self.cluster.history
        begins = (step for step in path if isinstance(step.action, Instruct) and step.action.client == self.name)
        first = since if since in path else next(begins, path[-1])
        return path[path.index(first) + 1 :]

    def code(self, since: Step | None = None) -> str:
        """Return Python code that repeats what users did after this step; by default, since the election began."""
        lines, passed_us = list[str](), 0
        for step in self._steps(since):
            assert step.parent is not None
            passed_us += step.schedule.now_us - step.parent.schedule.now_us
            if is_chosen(step):
                lines += [_run(passed_us), self._call(step)]
                passed_us = 0
        return "\n".join(line for line in [*lines, _run(passed_us)] if line)

    def _call(self, step: Step) -> str:
        """Return the call that did this, or a comment if another client or election did it."""
        action = step.action
        if not isinstance(action, Instruct):
            return f"electors.{step_code(step)}"
        return f"electors.{action.what}({action.how})" if action.client == self.name else f"# {step.sentence}"

    # Files

    def share(self) -> str:
        """Return the run up to the present step as a short line of text for `from_share`.

        Raise a `TraceError` if the run contains something that cannot be written, such as an elector of your own.
        """
        return self.cluster.share(with_clients=True)

    @warns_on_instances
    @classmethod
    def from_share(cls, text: str, *servers: type[Server]) -> Self:
        """Return the pods whose `share()` returned `text`, after repeating the run; see `Cluster.from_share`.

        Raise a `TraceError` if the text is damaged, has a newer version, or contains no pods.
        """
        return cls._in(Cluster.from_share(text, *servers))

    def save(self, path: str | PathLike[str]) -> None:
        """Write the run with all its branches to a file for `load`, or raise a `TraceError`; see `share`."""
        self.cluster.save(path, with_clients=True)

    @warns_on_instances
    @classmethod
    def load(cls, path: str | PathLike[str], *servers: type[Server]) -> Self:
        """Return the pods that `save` wrote to a file; see `Cluster.load`, and `from_share` for errors."""
        return cls._in(Cluster.load(path, *servers))

    @classmethod
    def _in(cls, cluster: Cluster) -> Self:
        for electors in clients_of(cluster).elections.values():
            if isinstance(electors, cls):
                return electors
        raise TraceError("there are no pods in this run, only servers: open it with Cluster.load or Cluster.from_share")


def is_chosen(step: Step) -> bool:
    """Return whether a user did something, and did not only let time pass."""
    return not step.timed and not isinstance(step.action, Wait)


def _run(us: int) -> str:
    return f"electors.run({us / SECOND:.12g})" if us else ""
