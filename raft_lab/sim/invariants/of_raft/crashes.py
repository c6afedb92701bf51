"""Raft's invariant about what a server remembers after a crash."""

from raft_lab.raft.state import Disk, State
from raft_lab.sim.actions import Crash, Restart
from raft_lab.sim.invariants.alarms import Alarm
from raft_lab.sim.invariants.registry import Change, Reasons, Scope, raft_invariant


@raft_invariant(
    "Crash Keeps the Disk",
    Scope.STEP,
    "Figure 2",
    alarm=Alarm("WRONG RESTART", "A crash left the wrong state behind.", risk="lost_write"),
)
def crash_keeps_the_disk(change: Change) -> Reasons:
    """After a crash, a server still has its current term, vote and log. Of the rest, only commit_index may be kept."""
    old, new = change.old, change.new
    if not isinstance(change.action, (Crash, Restart)):
        return
    if Disk(new.current_term, new.voted_for, new.log) != old.on_disk and not _campaigns_at_restart(change):
        yield f"After a crash, {new.id}'s term, vote or log is not what it had on disk."
    if isinstance(change.action, Crash) and _remembers_too_much(old, new):
        yield f"After a crash, {new.id} remembers more than it had on disk."


def _remembers_too_much(before_crash: State, crashed: State) -> bool:
    """Return whether a crashed server still leads, or has a commit index that it cannot have had on disk."""
    # The commit index may be on disk, too, as in etcd. But it cannot have grown, or cover other entries.
    if crashed.commit_index > before_crash.commit_index:
        return True
    if not crashed.log.same_prefix(before_crash.log, crashed.commit_index):
        return True
    return crashed.is_leader


def _campaigns_at_restart(change: Change) -> bool:
    """Return whether a server kept its log, and started an election as soon as it restarted, as TiKV does."""
    disk = change.old.on_disk
    in_later_term = isinstance(change.action, Restart) and change.new.current_term > disk.current_term
    return in_later_term and change.new.log.same_prefix(disk.log, disk.log.last_index)
