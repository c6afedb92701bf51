"""Say what random runs need to know about servers that are programs. `raft_lab.tools.programs` provides it."""

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, ClassVar

from raft_lab.check.fuzz.mixes import Mix
from raft_lab.sim import Violation
from raft_lab.sim.external import ExternalServer

if TYPE_CHECKING:
    from raft_lab.check.fuzz.report import FuzzReport


class FuzzableProgram(ExternalServer):
    """The base class of programs that `fuzz` can test.

    Attributes:
        try_levels: takes the program through its levels, given the level, the seed, the number of runs and whether to
            show progress. `program` provides it, because the levels build on `fuzz` and on this class.
    """

    try_levels: "ClassVar[Callable[[int | None, int | None, int | None, bool], FuzzReport] | None]" = None

    @classmethod
    def supported_mixes(cls) -> Sequence[Mix]:
        """Return the families of runs that this program can take part in. They replace the built-in mixes."""
        raise NotImplementedError

    @classmethod
    def is_hang(cls, violation: Violation) -> bool:
        """Return whether the program broke a run by not answering, or by a flood. Each replay takes many seconds."""
        raise NotImplementedError
