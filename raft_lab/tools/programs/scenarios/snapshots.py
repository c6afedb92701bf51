"""The scenarios of level 5, snapshots. A snapshot's data shows only in answers, so most stories end with reads."""

from raft_lab.base.words import names
from raft_lab.check.fuzz.recovery.liveness import ANSWERS
from raft_lab.raft import Message
from raft_lab.sim import Violation, actions as act
from raft_lab.tools.programs.scenarios.crashes import try_crashes
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5, WentWrong
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import (
    SPARE_KEY,
    expect_answers,
    expect_leader,
    expect_progress,
    insist,
    read_at,
)
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(ANSWERS)
SNAPSHOTS_ARE_TAKEN = "Snapshots Are Taken"
SNAPSHOTS_ARE_INSTALLED = "Snapshots Are Installed"
LONG_GAP = 30  # a leader may keep fewer entries than this behind its snapshot, without reporting them


def count_up(number: int) -> tuple[str, str]:
    """Return two commands that raise x from `number - 1` to `number`, if each is applied exactly once and in order.

    A write can be lost or repeated without a trace, but these cannot: a server that misses them never gets to a higher
    number, and one that applies them again spoils x.
    """
    return f"cas x {number} 999", f"cas x {number - 1} {number}"


@PLAYBOOK.add("A snapshot is taken and installed")
def taken_and_installed(director: ProgramDirector) -> None:
    """Two servers take snapshots, and the third catches up from there and serves the data as leader."""
    leader = expect_leader(director, director.running)
    follower, behind = director.others(leader)
    majority = [leader, follower]
    expect_answers(director, majority, "set x 1", "set y 1")
    expect_progress(director, majority)
    for server in majority:
        expect_snapshot(director, server, majority)
    if not _catches_up_by_snapshot(director, behind):
        _expect_snapshot_after_long_gap(director, majority, behind)
    read_at(director, [behind])


def _catches_up_by_snapshot(director: ProgramDirector, server: str) -> bool:
    """Let all servers catch up. Return whether this one then has a snapshot of entries that it lacked before."""
    last_index = director.state(server).log.last_index
    for message in director.world.network:
        if message.dst == server:  # it may have entries from before the snapshots
            director.perform(act.Drop(message))
    director.hold_back()
    expect_progress(director, director.running)
    return director.state(server).log.snapshot.last_included_index > last_index


def _expect_snapshot_after_long_gap(director: ProgramDirector, majority: list[str], behind: str) -> None:
    """Check that a server gets a snapshot if it lacks more entries than a leader may keep for slow followers."""
    director.append_writes(expect_leader(director, majority), LONG_GAP, key=SPARE_KEY)
    expect_progress(director, majority)
    for server in majority:
        if director.is_possible(act.Compact(server)):
            director.perform(act.Compact(server))
    compacted = min(director.state(server).log.snapshot.last_included_index for server in majority)
    missing = compacted - director.state(behind).log.last_index
    if missing >= LONG_GAP and not _catches_up_by_snapshot(director, behind):
        reason = (
            f"{behind} lacked {missing} entries that {names(majority)} have replaced with snapshots, "
            'according to their "snapshot_index". But it caught up without installing a snapshot.'
        )
        raise WentWrong(Violation(SNAPSHOTS_ARE_INSTALLED, reason))


def expect_snapshot(director: ProgramDirector, server: str, majority: list[str]) -> None:
    """Check that a server with committed entries takes its first snapshot when the lab asks for it."""
    at_start = director.start.servers[server].log.snapshot.last_included_index  # a library may start with a snapshot

    def compact(_leader: str) -> None:
        if director.is_possible(act.Compact(server)):
            director.perform(act.Compact(server))

    def has_snapshot() -> bool:
        return director.state(server).log.snapshot.last_included_index > at_start

    problem = f'its "snapshot_index" stays {at_start}'
    reason = f"{server} has committed entries and gets `compact` again and again, but {problem}."
    insist(director, has_snapshot, majority, Violation(SNAPSHOTS_ARE_TAKEN, reason), compact)


@PLAYBOOK.add("A snapshot below entries that are lost")
def below_lost_entries(director: ProgramDirector) -> None:
    """Servers take snapshots while their last entries are not committed, and a new leader replaces those."""
    director.begin_with_leader(S1)
    director.append(S1, "set y 7", "set x 7")
    director.compact(S1)
    director.elect(S2, by=[S3])
    director.append(S2, *count_up(2))
    director.compact(S2)  # its last applied entry is from an earlier term than the server and its log
    director.sync(S2)
    director.restart(S1)
    read_at(director, [S1])


@PLAYBOOK.add("A snapshot below entries that stay")
def below_kept_entries(director: ProgramDirector) -> None:
    """A leader and a follower take snapshots before they know that their last entries are committed, and restart."""
    director.begin_with_leader(S1)
    director.compact(S1, S2)  # the second snapshot then begins in the middle of the history
    director.append(S1, "set y 7")
    director.sync(S1, on=[S2])
    director.append(S1, *count_up(2))
    director.replicate(S1, to=[S2])
    director.compact(S1, S2)
    director.sync(S1, on=[S2])
    expect_answers(director, [S1, S2], "get x")
    director.restart(S1, S2)
    read_at(director, [S2, S1])


@PLAYBOOK.add("A snapshot that is sent later")
def sent_later(director: ProgramDirector) -> None:
    """A leader applies more entries after its snapshot, and then sends it to a follower, which restarts."""
    director.begin_with_leader(S1)
    director.append(S1, "set y 7", *count_up(2))
    director.sync(S1, on=[S2])
    director.compact(S1)
    director.append(S1, *count_up(3))
    director.sync(S1, on=[S2])
    director.sync(S1, on=[S3])
    read_at(director, [S3])
    director.restart(S3)
    read_at(director, [S3])


@PLAYBOOK.add("A snapshot is passed on", servers=5)
def passed_on(director: ProgramDirector) -> None:
    """A follower installs a snapshot, becomes leader, and sends it to a server that has never had an entry."""
    director.elect(S1, by=[S2, S3])
    director.append(S1, "set x 1")
    director.commit(S1, on=[S2, S3])
    director.compact(S1)
    director.sync(S1, on=[S4])
    director.elect(S4, by=[S2, S3])
    director.append(S4, *count_up(2))
    director.commit(S4, on=[S2, S3])
    director.replicate(S4, to=[S5])
    director.elect(S5, by=[S2, S3])
    expect_answers(director, [S5, S2, S3], "get x")


@PLAYBOOK.add("An old snapshot arrives late")
def old_snapshot(director: ProgramDirector) -> None:
    """A snapshot arrives again when the follower has confirmed later entries, applied them, and replaced them."""
    director.begin_with_leader(S1)
    director.append(S1, "set y 7")
    director.commit(S1, on=[S2])
    director.compact(S1)
    director.replicate(S1, to=[S3])
    director.append(S1, *count_up(2))
    director.commit(S1, on=[S3])
    director.redeliver_backwards(S3)
    director.sync(S1, on=[S3])
    director.redeliver_backwards(S3)
    director.compact(S3)
    director.redeliver_backwards(S3)
    director.hold_back()
    director.redeliver(S1)
    read_at(director, [S3])


def _let_entries_overtake_snapshot(director: ProgramDirector) -> list[Message]:
    """Let S3 get entries from S1 that go beyond a snapshot which is on its way. Return the snapshot's messages."""
    director.begin_with_leader(S1)
    director.append(S1, "set y 7")
    director.replicate(S1, to=[S2])
    confirmations = director.hold_back(to=S1)
    director.append(S1, *count_up(2))
    director.perform(act.Heartbeat(S1))
    entries = director.hold_back(to=S3)
    director.release(confirmations)
    director.compact(S1)
    director.perform(act.Heartbeat(S1))
    snapshot = director.hold_back(to=S3)
    director.release(entries)
    director.deliver_fresh(S3, to=[S1])
    return snapshot


@PLAYBOOK.add("A snapshot of what the follower has")
def snapshot_of_stored_entries(director: ProgramDirector) -> None:
    """Entries overtake a snapshot, which then covers only the first of the entries that the follower has confirmed."""
    snapshot = _let_entries_overtake_snapshot(director)
    director.hold_back()
    director.release(snapshot)
    expect_progress(director, [S3, S2])
    read_at(director, [S3])


@PLAYBOOK.add("A snapshot of what the follower has applied")
def snapshot_of_applied_entries(director: ProgramDirector) -> None:
    """Entries overtake a snapshot, which arrives when the follower has applied more than it contains."""
    snapshot = _let_entries_overtake_snapshot(director)
    director.sync(S1, on=[S3])
    director.release(snapshot)
    read_at(director, [S3])


@PLAYBOOK.add("A snapshot replaces a longer log")
def replaces_longer_log(director: ProgramDirector) -> None:
    """A deposed leader with many leftover entries and waiting clients installs a snapshot of its successor."""
    director.begin_with_leader(S1)
    try_crashes(director)
    director.compact(S1)
    director.append_writes(S1, 5, key="y")
    director.elect(S2, by=[S3])
    director.append(S2, *count_up(2))
    director.commit(S2, on=[S3])
    director.compact(S2)
    director.heartbeat(S1, to=[S3])
    director.replicate(S2, to=[S1])
    director.elect(S1, by=[S3])
    read_at(director, [S1])


@PLAYBOOK.add("An election after a snapshot")
def election_after_snapshot(director: ProgramDirector) -> None:
    """A server whose whole log is in its snapshot must refuse an outdated candidate, and must be able to win."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.sync(S1, on=[S2])
    director.compact(S1, S2)
    director.campaign(S3, [S2])
    director.restart(S2)
    director.campaign(S3, [S2])
    expect_progress(director, [S2, S3])
    director.compact(S2, S3)
    director.restart(S2, S3)
    director.campaign(S1, [S3])
    expect_answers(director, [S1, S3], "get x")


@PLAYBOOK.add("A lost reply to a snapshot")
def lost_reply(director: ProgramDirector) -> None:
    """A follower installs a snapshot, but its confirmation is lost, and the leader then needs it for a majority."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.commit(S1, on=[S2])
    director.compact(S1)
    director.replicate(S1, to=[S3])
    director.hold_back()
    for message in director.world.network:
        director.perform(act.Drop(message))
    expect_progress(director, [S1, S3])


@PLAYBOOK.add("A late reply to a snapshot")
def late_reply(director: ProgramDirector) -> None:
    """A follower confirms a snapshot, while the leader has later entries that only it has stored."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.commit(S1, on=[S2])
    director.compact(S1)
    director.replicate(S1, to=[S3])
    confirmations = director.hold_back(to=S1)
    director.append_writes(S1, 2)
    director.release(confirmations)
    director.hold_back()
    director.commit(S1, on=[S2])
    director.compact(S1)
    director.redeliver(S1)
    director.hold_back()
    expect_progress(director, [S1, S3])


@PLAYBOOK.add("A snapshot below leftover entries")
def below_leftover_entries(director: ProgramDirector) -> None:
    """Late refusals make a leader send its snapshot to a follower, whose log goes on with entries that must go."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.sync(S1)
    director.compact(S1)
    director.elect(S2, by=[S3])
    director.append_writes(S2, 4)
    director.elect(S1, by=[S3])
    director.append_writes(S1, 2)
    director.heartbeat(S2, to=[S3])
    term = director.state(S1).current_term
    director.redeliver(S2, only=lambda message: message.src == S1 and message.term < term)
    director.deliver_fresh(S2, to=[S1])
    director.sync(S1, on=[S2])
