"""Say what random runs need to know about servers that are programs. `raft_lab.programs` provides it."""

from collections.abc import Sequence

from raft_lab.check.fuzz.mixes import Mix
from raft_lab.sim import Violation
from raft_lab.sim.external import ExternalServer


class FuzzableProgram(ExternalServer):
    """The base class of programs that `fuzz` can test."""

    @classmethod
    def supported_mixes(cls) -> Sequence[Mix]:
        """Return the families of runs that this program can take part in. They replace the built-in mixes."""
        raise NotImplementedError

    @classmethod
    def is_hang(cls, violation: Violation) -> bool:
        """Return whether the program broke a run by not answering. Each replay of such a run takes many seconds."""
        raise NotImplementedError
