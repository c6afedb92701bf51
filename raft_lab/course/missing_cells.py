"""Tell a student which earlier cell must run first, instead of failing with a `NameError`."""

import sys

from raft_lab.base.browser import on_a_page
from raft_lab.base.errors import RaftLabError


class EarlierCellNeeded(RaftLabError):
    """A cell continues another one, which has not run since the kernel started."""

    def _render_traceback_(self) -> list[str]:
        """Let a notebook show only the message. No code is at fault, so a traceback would mislead."""
        return [str(self)]


def needs(*variables: str, made_in: str) -> None:
    """Check that an earlier cell of the notebook has made the variables that this cell uses.

    Args:
        *variables: their names.
        made_in: the heading of the section whose cell makes them.

    Raises:
        EarlierCellNeeded: a `RaftLabError`, if one of them is missing, as after a restart of the kernel. The message
            names the section.
        TypeError: if there is no name, or something other than a name.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.course import needs
        >>> shop = Cluster(3)
        >>> needs("shop", made_in="Ada opens her shop")
    """
    if not variables or not all(isinstance(name, str) and name.isidentifier() for name in variables):
        raise TypeError('give the name of each variable in quotes, as in needs("shop", "store", made_in="A heading")')
    cell = sys._getframe(1)  # `inspect.stack` would look through all loaded modules
    for variable in variables:
        if variable in cell.f_globals or variable in cell.f_locals:
            continue
        if on_a_page():  # the page has run that cell, but the reader has changed it
            raise EarlierCellNeeded(f"This needs `{variable}`, which the code under “{made_in}” must define.")
        raise EarlierCellNeeded(
            f"This cell continues an earlier one. Run the cell under “{made_in}”, which makes `{variable}`. "
            "Then run this cell again."
        )
