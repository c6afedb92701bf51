"""Moving between the steps of a run, and the run as Python code."""

from raft_lab.sim import actions
from raft_lab.sim.arguments import plain_number, step_count
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.tape import Step


class History(Simulation):
    """Going back deletes nothing. An action in the past begins a new branch."""

    def back(self, count: int = 1) -> Step:
        """Go back `count` steps, at most to the beginning."""
        with self.lock:
            step = self.now
            for _ in range(min(step_count(count), len(self.tape))):
                step = step.parent or step
            return self._enter(step)

    def forward(self, count: int = 1) -> Step:
        """Go forward again `count` steps, along the branch that was visited last."""
        with self.lock:
            step = self.now
            for _ in range(min(step_count(count), len(self.tape))):
                step = self.tape.onward(step) or step
            return self._enter(step)

    def goto(self, step: int | Step) -> Step:
        """Go to any step of any branch."""
        with self.lock:
            node = self._step(step)
            self.tape.enter(node)
            return self._enter(node)

    def _step(self, step: int | Step) -> Step:
        first, end = self.tape.first, len(self.tape)
        if isinstance(step, Step) and first <= step.id and (step.id >= end or self.tape[step.id] is not step):
            raise UnknownName(f"{step} is a step of another cluster")
        number = step.id if isinstance(step, Step) else plain_number(step)
        if not isinstance(number, int) or not first <= number < end:
            raise UnknownName(f"there is no step {number!r}; the tape holds steps {first} to {end - 1}")
        return self.tape[number]

    def name(self, name: str, step: int | Step | None = None) -> Step:
        """Name the branch of `step`, or of the present step. An empty name removes the old one."""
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
        """The steps from the beginning to the present one."""
        return self.now.path()

    def code(self) -> str:
        """Return Python code that creates the cluster and repeats all steps up to the present one."""
        moves = self.now.moves()
        lines = [step_code(m) if isinstance(m, Step) else f"cluster.step({m if m > 1 else ''})" for m in moves]
        return "\n".join([self.origin, *lines])

    def let_go(self, keep: int) -> bool:
        """Delete the oldest steps of a long run, but keep at least `keep`. Return whether any were deleted.

        Steps keep their numbers. They are deleted in blocks of 256, and only if no branch that stays began there.
        """
        with self.lock:
            start = (len(self.tape) - keep) // 256 * 256
            if start <= self.tape.first:
                return False
            gone = self.tape.let_go(self.tape[start], self.world.ghosts.let_go(self.world), self.now)
            if gone:
                self.origin = f"cluster = …  # the steps before step {start} were deleted"
            return gone


def step_code(step: Step) -> str:
    """Return the call that performs `step`. It names a message by its two ends where that is enough."""
    action, parent = step.action, step.parent
    if action is not None and action.verb == "record":
        return f"cluster.goto({step.id})"
    if isinstance(action, actions.Instruct):
        return ""  # clients are not part of the code, but their requests are
    if step.is_by_servers or action is None or parent is None:
        return "cluster.step()" if step.is_by_servers else ""
    if isinstance(action, actions.OnMessage):
        m = action.message
        here = [other for other in parent.world.network if (other.src, other.dst) == (m.src, m.dst)]
        alike = [other for other in here if type(other) is type(m)]
        if len(here) == 1:
            return action.call(repr(m.src), repr(m.dst))
        if len(alike) == 1:
            return action.call(repr(m.src), repr(m.dst), repr(type(m).__name__))
        flights = [flight.message for flight in parent.schedule.flights]
        return action.call(f"cluster.messages[{flights.index(m)}]")
    return str(action)
