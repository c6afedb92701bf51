"""The clients that a file cannot contain. It has the steps that they took, and says that they cannot go on.

Clients and pods are saved as the instructions that users gave them, which they carry out again after a load. That needs
the beginning of the run, and instructions without code: a user's own program or elector is code.
"""

from collections.abc import Callable, Iterable

from raft_lab.base.values import Value
from raft_lab.sim.actions import Instruct
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.values import Unsavable
from raft_lab.sim.tape import Step


class UnsavedProgram(Value):
    """A program of which a file has only the steps.

    Attributes:
        what: how a message calls it, such as "the program count".
        first_step: the number of the step at which it began.
        last_step: that of the step at which it ended, or None if it did not. On other branches, it may still run.
    """

    what: str
    first_step: int
    last_step: int | None = None

    def runs_after(self, has_step: Callable[[int], bool]) -> bool:
        """Return whether it runs at the end of a run. `has_step` says whether that run passes through a step."""
        return has_step(self.first_step) and not (self.last_step is not None and has_step(self.last_step))

    def after_deleting_before(self, number: int) -> "UnsavedProgram | None":
        """Return the program on a tape that now begins with this step, or None if it has ended by then."""
        if self.last_step is not None and self.last_step <= number:
            return None
        return UnsavedProgram(self.what, max(self.first_step, number), self.last_step)

    def __str__(self) -> str:
        return f"This run has only the past steps of {self.what}, which cannot go on."


def unsavable_instructions(
    steps: Iterable[Step], end_of: Callable[[Step], int | None]
) -> tuple[set[int], list[UnsavedProgram]]:
    """Return the numbers of the instructions that a file must leave out, and the programs that these have started.

    Args:
        steps: all steps of a tape.
        end_of: returns the step at which the program of an instruction has ended, or None.
    """
    instructions = [(step, step.action) for step in steps if isinstance(step.action, Instruct)]
    elections = {action.client for _, action in instructions if action.what == "elect"}
    left_out, unsaved_elections, programs = set(), set(), {}
    for step, action in instructions:
        try:
            Encoder()(action.how)
        except Unsavable as error:
            left_out.add(step.id)
            programs[step.id] = UnsavedProgram(error.what, step.id, end_of(step))
            unsaved_elections |= elections & {action.client}
    for step, action in instructions:
        if action.client in unsaved_elections:  # each pod affects the others, so none of them could repeat its part
            left_out.add(step.id)
            programs.pop(step.id, None)
            if action.what == "elect":
                programs[step.id] = UnsavedProgram("the pods with your own code", step.id)
    return left_out, list(programs.values())
