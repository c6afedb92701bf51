"""Servers with one mistake each, which readers must find. Reading this file spoils the puzzle."""

from raft_lab.raft import Server
from raft_lab.sim.shop.server import Shop


class Suspect1(Server):
    """Raft with one mistake."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        return last_log_index >= self.log.last_index


class Suspect2(Server):
    """Raft with one mistake."""

    def conflicts(self, index: int, entry: object) -> bool:
        return True


class Suspect3(Server):
    """Raft with one mistake."""

    def may_commit(self, index: int) -> bool:
        return True


class SuspectShop1(Suspect1, Shop):
    """A shop whose servers have the mistake of `Suspect1`."""


class SuspectShop2(Suspect2, Shop):
    """A shop whose servers have the mistake of `Suspect2`."""


class SuspectShop3(Suspect3, Shop):
    """A shop whose servers have the mistake of `Suspect3`."""


SUSPECTS: tuple[type[Server], ...] = (Suspect1, Suspect2, Suspect3)
SUSPECT_SHOPS: tuple[type[Server], ...] = (SuspectShop1, SuspectShop2, SuspectShop3)
