"""Moving between the steps of a run, and the run as Python code."""

from typing import TYPE_CHECKING

from raft_lab.base.showing import ShownList
from raft_lab.raft import Message
from raft_lab.sim import actions
from raft_lab.sim.arguments import plain_number, step_count
from raft_lab.sim.cluster.fates import NewsIndex
from raft_lab.sim.cluster.imports import imports_for, with_numpy_import
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.recording import Record
from raft_lab.sim.tape import Step

_BLOCK = 256  # old steps are deleted in blocks of this size

if TYPE_CHECKING:
    from raft_lab.sim.why.hop import Hop


class TimeTravel(Simulation):
    """The methods of `Cluster` that move between steps. Going back deletes nothing: a new action begins a branch."""

    def back(self, count: int = 1) -> Step:
        """Go back in the run. Nothing is deleted: if you then do something else, it begins a new branch.

        Args:
            count: how many steps, at most to the beginning.

        Raises:
            ActionRefused: `count` is not a number of steps, or real programs are using the cluster.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.step(5)
            >>> cluster.back(2).id
            3
        """
        with self.lock:
            step = self.now
            for _ in range(step_count(count)):
                if step.parent is None:  # the beginning
                    break
                step = step.parent
            return self._enter(step)

    def forward(self, count: int = 1) -> Step:
        """Go forward again after `back`, along the branch that was visited last. To make new steps, use `step`.

        Args:
            count: how many steps, at most to the end of the branch.

        Raises:
            ActionRefused: `count` is not a number of steps.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.step(5)
            >>> _ = cluster.back(3)
            >>> cluster.forward().id
            3
        """
        with self.lock:
            step = self.now
            for _ in range(step_count(count)):
                following = self.tape.onward(step)
                if following is None:  # the end of the branch
                    break
                step = following
            return self._enter(step)

    def goto(self, step: int | Step) -> Step:
        """Go to any step of any branch.

        Args:
            step: the step, or its number.

        Raises:
            UnknownName: this cluster has no such step.
            ActionRefused: real programs are using the cluster.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> crash = cluster.crash("S1")
            >>> _ = cluster.goto(0)
            >>> cluster.goto(crash)
            step 1: S1 crashes. Its term, vote and log are safe on disk. It forgets all the rest.
        """
        with self.lock:
            node = self._step(step)
            self._check_time_travel(node)
            self.tape.enter(node)
            return self._enter(node)

    def _step(self, step: int | Step) -> Step:
        """Return the step of this tape that a user means."""
        if isinstance(step, Step) and self._is_of_another_cluster(step):
            raise UnknownName(f"{step} is a step of another cluster")
        number = step.id if isinstance(step, Step) else plain_number(step)
        first, last = self.tape.first, len(self.tape) - 1
        if not (isinstance(number, int) and first <= number <= last):
            raise UnknownName(f"there is no step {number!r}; the tape holds steps {first} to {last}")
        return self.tape[number]

    def _is_of_another_cluster(self, step: Step) -> bool:
        if step.id < self.tape.first:  # our step with this number was deleted, so we cannot compare them
            return False
        return step.id >= len(self.tape) or self.tape[step.id] is not step

    def name(self, name: str, step: int | Step | None = None) -> Step:
        """Name a branch. The lab's timeline shows the name.

        Args:
            name: a line of at most 80 characters. An empty name removes the old one.
            step: a step of the branch, or its number. By default, the present step.

        Raises:
            ActionRefused: the name is not such a line.
            UnknownName: this cluster has no such step.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.crash("S1")
            >>> _ = cluster.name("without S1")
        """
        if not isinstance(name, str) or len(name) > 80 or not name.isprintable():
            raise ActionRefused(f"a name is a line of at most 80 characters, not {name!r}"[:200])
        with self.lock:
            node = self._step(self.now if step is None else step)
            self.tape.names.pop(node.id, None)
            if name.strip():
                self.tape.names[node.id] = name.strip()
            self.tell()
            return node

    @property
    def branches(self) -> list[Step]:
        """The last step of every branch."""
        return self.tape.branches()

    @property
    def history(self) -> list[Step]:
        """The steps from the beginning to the present one. After `let_go`, only those that are left."""
        return self._path.copy_into(ShownList())

    def code(self) -> str:
        """Return Python code that creates the cluster and repeats all steps up to the present one.

        It has the requests that clients and pods have sent, but does not start them again. For that, use `save`.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.step(4)
            >>> _ = cluster.crash("S2")
            >>> print(cluster.code())
            cluster = Cluster(3, seed=0)
            cluster.step(4)
            cluster.crash('S2')
        """
        commands = [step.action.op for step in self.history if isinstance(step.action, actions.Propose)]
        origin = self.origin.replace("cluster = …", "cluster = ...")  # older files have this for an unknown start
        lines = [*imports_for(commands), origin]
        for move in self.now.moves():
            if isinstance(move, Step):
                lines.append(step_code(move))
            elif move == 1:
                lines.append("cluster.step()")
            else:
                lines.append(f"cluster.step({move})")
        return with_numpy_import("\n".join(lines))

    def why(self, server: str = "", field: str = "") -> "Hop":
        """Return the step and the line of code that last changed a server's field, up to the present step.

        Without arguments, return which of your lines decided the step that differs from Raft, as the workbench does.
        The result's `marks` has their numbers. If there are none, return the line that first broke an invariant. To
        follow a value further, and across servers, click it in `cluster.lab(show="code")`.

        Args:
            server: the server's name.
            field: a field such as "commit_index", or a part of one, such as "log[3]" or "next_index[S2]".

        Raises:
            RaftLabError: there is no such server or field, or nothing has gone wrong.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.timeout("S1")
            >>> cluster.why("S1", "voted_for").line
            'self.voted_for = self.id'
        """
        from raft_lab.sim.why.asking import asked_why  # only runs whose code is shown need this

        return asked_why(self.now, server, field)

    def let_go(self, keep: int) -> bool:
        """Delete the oldest steps of a long run, but keep at least `keep`. Return whether any were deleted.

        Steps keep their numbers until the run is saved and loaded.
        They are deleted in blocks of 256, and only if no branch that stays began there.
        The present step always stays, and the handles of earlier requests keep their statuses and results.
        `violations` keeps the first violation of each invariant, and `modified` stays as it was. The run can still be
        saved, but no longer shared. `check_linearizable` gives no verdict on it, and the tables of its past refuse.

        Clients and pods can no longer go back. While one runs, such as a `keep_alive` or a watch, you can look at other
        steps, but new ones are refused there. That also applies to the steps at which one was running.
        """
        with self.lock:
            oldest_needed = min(len(self.tape) - keep, self.now.id)
            if self.clients is not None:  # they may be waiting on another branch
                oldest_needed = min(oldest_needed, self.clients.heard.id)
            start = oldest_needed // _BLOCK * _BLOCK  # the first step of its block
            if start <= self.tape.first:  # there is no whole block to delete yet
                return False
            self._paths.prepare_to_delete(self.tape.start, self.tape[start])
            self._news = NewsIndex()
            try:
                return self.tape.let_go(self.tape[start], self.now)
            finally:
                if self.tape.first == start:
                    programs = (program.after_deleting_before(start) for program in self._unsaved_programs)
                    self._unsaved_programs = tuple(filter(None, programs))
                    self.origin = f"cluster = …  # the steps before step {start} were deleted"


def step_code(step: Step) -> str:
    """Return the call that performs `step`, or '' if there is none."""
    action = step.action
    if isinstance(action, Record):  # a step that was read from logs can only be visited
        return f"cluster.goto({step.id})"
    if isinstance(action, actions.Instruct):
        return ""  # clients are not part of the code, but their requests are
    if step.is_by_servers:
        return "cluster.step()"
    if action is None or step.parent is None:
        return ""
    if isinstance(action, actions.OnMessage):
        return action.call(*_arguments_for(action.message, step.parent))
    return str(action)


def _arguments_for(message: Message, before: Step) -> list[str]:
    """Return the simplest arguments that tell a message from all others in flight."""
    ends = (message.src, message.dst)
    on_this_link = [other for other in before.world.network if (other.src, other.dst) == ends]
    if len(on_this_link) == 1:
        return [repr(message.src), repr(message.dst)]
    of_this_kind = [other for other in on_this_link if type(other) is type(message)]
    if len(of_this_kind) == 1:
        return [repr(message.src), repr(message.dst), repr(type(message).__name__)]
    in_flight = [flight.message for flight in before.schedule.flights]
    return [f"cluster.messages[{in_flight.index(message)}]"]
