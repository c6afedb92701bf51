"""A cluster behaves like a value: `copy` and `pickle` give another one with the same run."""

import copy
import threading
from typing import Any, Self

from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.saved.class_table import load_class

_NOT_COPIED = ("lock", "clients", "driver", "_listeners", "_is_changing", "_interrupt_handler", "_paths", "_news")
"""What ties a cluster to its threads, labs, handles and running programs."""


class Copying(Simulation):
    """The methods of `Cluster` that `copy` and `pickle` call. A copy has no labs, and its clock does not run by itself.

    Running clients and pods cannot be copied. So the copy gets new ones, which repeat what the old ones did.
    """

    def __getstate__(self) -> dict[str, Any]:
        with self.lock:
            state = {name: value for name, value in vars(self).items() if name not in _NOT_COPIED}
            state["now"] = self.now.id  # the tape lists each step after its parent, so pickle does not recurse there
            state["_unsaved_programs"] = self._programs_that_stay_behind()
            if self.clients is not None:
                state["patience_of_clients"] = getattr(self.clients, "patience", None)
            return state

    def __setstate__(self, state: dict[str, Any]) -> None:
        attributes = dict(state)
        patience = attributes.pop("patience_of_clients", None)
        attributes["now"] = attributes["tape"][attributes["now"]]
        vars(self).update(
            attributes, lock=threading.RLock(), clients=None, driver=None, _listeners=[], _is_changing=False
        )
        if patience is not None:
            load_class("Clients")(self, patience)  # they attach themselves to the cluster

    def __copy__(self) -> Self:
        with self.lock:
            other = type(self).__new__(type(self))
            other.__setstate__(self.__getstate__() | {"tape": self.tape.copy()})
            return other

    def __deepcopy__(self, memo: dict[int, Any]) -> Self:
        """Copy no world, because worlds never change. A `Proposal` that is copied along refers to the new steps."""
        with self.lock:
            other = copy.copy(self)
            memo.update({id(old): new for old, new in zip(self.tape, other.tape, strict=True)})
            return other
