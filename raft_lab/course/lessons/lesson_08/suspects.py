"""Servers with one mistake each, for `FIND_THE_STEP`. Reading this file spoils the puzzle."""

from raft_lab.raft import Server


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


SUSPECTS: tuple[type[Server], ...] = (Suspect1, Suspect2, Suspect3)
