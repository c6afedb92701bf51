"""What fencing must prevent."""

from raft_lab.kube.pods.guarded import Guarded, Write


def interleaved(guarded: Guarded) -> list[Write]:
    """Return the writes of an earlier turn that came after writes of a later one."""
    newest_turn = 0
    late_writes = []
    for write in guarded.writes:
        if write.turn < newest_turn:
            late_writes.append(write)
        newest_turn = max(newest_turn, write.turn)
    return late_writes
