"""Going back in time with pods, and saving and sharing their runs."""

from itertools import groupby
from os import PathLike
from typing import Self

from raft_lab.base.defaults import Default
from raft_lab.base.errors import TraceError
from raft_lab.base.usage_warnings import only_on_the_class
from raft_lab.base.values import Value
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import duration_us, to_us
from raft_lab.kube.pods.lifecycle import PodLifecycle
from raft_lab.kv.seconds import as_argument, counts_seconds, in_seconds
from raft_lab.raft import Server
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Instruct, OnMessage, Propose, Wait
from raft_lab.sim.cluster.history import step_code
from raft_lab.sim.cluster.imports import imports_for, with_numpy_import

_ONE_SECOND: float = Default(1)


class Branch(Value):
    """One of the ways in which a run went on. Give it to `Electors.goto` to go to its end.

    Attributes:
        last_step: the cluster's step at its end.
        last_action: the latest thing that a user did in it, with its time.
    """

    last_step: Step
    last_action: str

    def __repr__(self) -> str:
        return f"<Branch until {self.last_step.schedule.now_us / SECOND:.2f} s, after {self.last_action}>"


class PodHistory(PodLifecycle):
    """Going back deletes nothing. An action in the past begins a new branch of the cluster's tape."""

    def goto(self, seconds: float | Branch | None = None, *, ms: float | None = None) -> None:
        """Go to a time of the present branch. What you do there begins a new branch.

        Args:
            seconds: the cluster's time. The run goes to its last step that is not later. Or one of `branches`, to go
                to its end.
            ms: the cluster's time in milliseconds, instead of `seconds`.

        Raises:
            ActionRefused: the run has not reached this time.
            TypeError: both arguments were given, or neither.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.run(5)
            >>> electors.crash("pod-a")
            >>> electors.goto(4)
            >>> electors["pod-a"].state
            'running'
        """
        if isinstance(seconds, Branch):
            if ms is not None:
                raise TypeError("give either a branch or a time, as in electors.goto(ms=500)")
            self.cluster.goto(seconds.last_step)
            return
        seconds = in_seconds("electors.goto", ms=ms, seconds=seconds, may_be_zero=True)
        us = to_us(seconds)
        steps = self._branch()
        first_us, last_us = steps[0].schedule.now_us, steps[-1].schedule.now_us
        if not first_us <= us <= last_us:
            span = f"from {first_us / SECOND:g} to {last_us / SECOND:g} s"
            raise ActionRefused(f"this run goes {span}, so there is no {seconds:g} s in it")
        self.cluster.goto(next(step for step in reversed(steps) if step.schedule.now_us <= us))

    @counts_seconds
    def back(self, seconds: float = _ONE_SECOND, *, ms: float | None = None) -> None:
        """Go back in time. Nothing is deleted: if you then do something else, it begins a new branch.

        Args:
            seconds: how far, at most to the beginning of the run. It goes to the last step that is not later.
            ms: the same in milliseconds, instead of `seconds`.

        Raises:
            ValueError: `seconds` is not a positive number.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.run(5)
            >>> electors.crash("pod-a")
            >>> electors.back(2)
            >>> electors["pod-a"].state
            'running'
        """
        seconds = in_seconds("electors.back", ms=ms, seconds=seconds)
        first_us = self.cluster.history[0].schedule.now_us
        self.goto(max(first_us, self.now_us - duration_us(seconds, "the time to go back")) / SECOND)

    @property
    def branches(self) -> list[Branch]:
        """All branches of the run. Each is named by its end and by the latest action in it."""
        return [Branch(step, self._last_action(step)) for step in self.cluster.branches]

    def _last_action(self, end: Step) -> str:
        step = next((step for step in reversed(end.path()[1:]) if is_chosen(step)), None)
        if step is None:
            return "no action"
        return f"{self._action_code(step).removeprefix('# ')} at {step.schedule.now_us / SECOND:.2f} s"

    def undo(self) -> None:
        """Go back to the moment before the latest action on pods or servers.

        Raises:
            ActionRefused: there has been no action since the election began.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> electors.crash("pod-a")
            >>> electors.undo()
            >>> electors["pod-a"].state
            'running'
        """
        last = next(filter(is_chosen, reversed(self._steps())), None)
        if last is None or last.parent is None:
            raise ActionRefused("there is nothing to undo")
        self.cluster.goto(last.parent)

    def to_present(self) -> None:
        """Go to the end of the present branch, after a look at its past."""
        self.cluster.goto(self._branch()[-1])

    @property
    def present_us(self) -> int:
        """The cluster's time at the end of the present branch, in microseconds."""
        return self._branch()[-1].schedule.now_us

    def _branch(self) -> list[Step]:
        """Return the steps of the branch that was visited last."""
        steps = self.cluster.history
        while (after := self.cluster.tape.onward(steps[-1])) is not None:
            steps.append(after)
        return steps

    def _steps(self, since: Step | None = None) -> list[Step]:
        """Return the steps after `since`, up to the present one.

        If `since` is None or on another branch, return the steps after the one that began the election.
        """
        path = self.cluster.history
        if since is not None and since in path:
            return path[path.index(since) + 1 :]
        for index, step in enumerate(path):
            if isinstance(step.action, Instruct) and step.action.client == self.name:
                return path[index + 1 :]
        return []

    def code(self, since: Step | int | None = None) -> str:
        """Return Python code that repeats what users did.

        Args:
            since: a step of the cluster, or its number. The code begins after it, or by default with the election.

        Example:
            >>> from raft_lab.kube import scenarios
            >>> electors = scenarios.three_pods()
            >>> now = electors.cluster.history[-1]
            >>> electors.pause("pod-a", 30)
            >>> electors.cut("pod-b")
            >>> print(electors.code(since=now))
            electors.pause('pod-a', 30)
            electors.cut('pod-b')
        """
        steps = self._steps(since if isinstance(since, Step | None) else self.cluster._step(since))
        instructions = [step.action for step in steps if isinstance(step.action, Instruct)]
        arguments = [(own.how.by_place, own.how.by_name) for own in instructions if own.client == self.name]
        commands = [step.action.op for step in steps if is_chosen(step) and isinstance(step.action, Propose)]
        lines = imports_for([*arguments, *commands])
        for are_chosen, group in groupby(steps, key=is_chosen):
            if are_chosen:
                lines += map(self._action_code, group)
            else:
                lines += self._time_code(list(group))
        return with_numpy_import("\n".join(lines))

    def _time_code(self, steps: list[Step]) -> list[str]:
        """Return the calls that let these steps happen. `run` cannot stop between two steps at the same time."""
        assert steps[0].parent is not None
        begin_us = steps[0].parent.schedule.now_us
        left_over = 0
        lines = []
        for step in reversed(steps):
            if step.schedule.now_us > begin_us and not self._is_more_due_at(step):
                lines.append(f"electors.run({as_argument((step.schedule.now_us - begin_us) / SECOND)})")
                break
            left_over += 1
        for timed, group in groupby(steps[len(steps) - left_over :], key=lambda step: step.timed):
            if timed:
                lines.append(f"electors.cluster.step({len(list(group))})")
            else:
                lines += map(self._action_code, group)
        return lines

    def _is_more_due_at(self, step: Step) -> bool:
        due = step.schedule.next(step.world)
        is_due_for_servers = due is not None and due.at_us <= step.schedule.now_us
        return is_due_for_servers or step.id in self._clients._steps_before_requests

    def _action_code(self, step: Step) -> str:
        """Return the call that did this, or a comment if another client or election did it."""
        action = step.action
        if isinstance(action, OnMessage):
            return f"electors.{step_code(step)}".replace("(cluster.messages[", "(electors.cluster.messages[")
        if not isinstance(action, Instruct):
            return f"electors.{step_code(step)}"
        if action.client != self.name:
            return "# " + " ".join(str(step.sentence).splitlines())
        return f"electors.{action.what}({action.how})"

    # Files

    def share(self, *, site: str | None = None) -> str:
        """Return the run up to the present step as a short line of text or as a link, for `from_share`.

        Args:
            site: the address of a site that `raft-lab site` has built, for a link to that site's playground.

        Raises:
            TraceError: the run contains something that cannot be written, such as an elector of your own. Or it is too
                long for a link.
            ValueError: `site` is not an address.

        Example:
            >>> from raft_lab.kube import Electors, scenarios
            >>> line = scenarios.three_pods().share()
            >>> Electors.from_share(line).leader
            'pod-a'
        """
        return self.cluster.share(with_clients=True, site=site)

    @only_on_the_class
    @classmethod
    def from_share(cls, text: str, *servers: type[Server]) -> Self:
        """Repeat a shared run, and return its pods.

        Args:
            text: the line or the link that `share()` returned.
            *servers: your own subclasses of `Server`, if the run uses any; see `Cluster.from_share`.

        Raises:
            TraceError: the text is damaged, has a newer version, or contains no pods.
        """
        return cls._of_cluster(Cluster.from_share(text, *servers))

    def save(self, path: str | PathLike[str]) -> None:
        """Write the run with all its branches to a file for `load`.

        With an elector of your own, the file has only the steps that the pods took. Open it with `Cluster.load`.

        Args:
            path: the file to write. It may replace only an earlier run.

        Raises:
            TraceError: the file cannot be written, or the run contains something that cannot be saved.
        """
        self.cluster.save(path)

    @only_on_the_class
    @classmethod
    def load(cls, path: str | PathLike[str], *servers: type[Server]) -> Self:
        """Repeat a saved run, and return its pods.

        Args:
            path: the file that `save` wrote.
            *servers: your own subclasses of `Server`, if the run uses any; see `Cluster.load`.

        Raises:
            TraceError: the file cannot be read, is damaged, has a newer version, or contains no pods.
        """
        return cls._of_cluster(Cluster.load(path, *servers))

    @classmethod
    def _of_cluster(cls, cluster: Cluster) -> Self:
        for step in (*cluster.history, *cluster.tape):  # prefer an election that has begun at the present step
            if isinstance(step.action, Instruct) and step.action.what == "elect":
                return cls._in_cluster(cluster, step.action.client, *step.action.how.by_place)
        if cluster._unsaved_programs:
            raise TraceError(f"{cluster._unsaved_programs[0]} To see these steps, open it with Cluster.load.")
        raise TraceError("there are no pods in this run, only servers: open it with Cluster.load or Cluster.from_share")


def is_chosen(step: Step) -> bool:
    """Return whether a user chose this step, such as a crash, and did not only let time pass."""
    return not step.timed and not isinstance(step.action, Wait)
