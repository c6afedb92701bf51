"""The scenarios of level 6, members.

A program need not report which members it uses. That shows in whom it sends heartbeats to, and in whom it counts.
"""

from collections.abc import Sequence

from raft_lab.base.words import names
from raft_lab.check.fuzz.recovery.liveness import ANSWERS
from raft_lab.sim import Violation
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import (
    expect_answers,
    expect_leader,
    expect_progress,
    give_own_entry,
    insist,
    read_at,
)
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(ANSWERS)
MEMBERS_CHANGE = "Members Change"
WITH_SNAPSHOTS = ("snapshots",)


def _expect_change(director: ProgramDirector, members: Sequence[str], group: Sequence[str]) -> None:
    """Check that a group which hears each other commits a change to these members."""

    def ask_if_needed(leader: str) -> None:
        give_own_entry(director, leader)
        if director.state(leader).log.configuration.voters != set(members):
            director.reconfigure(leader, members)

    def is_committed() -> bool:
        committed = director.world.ghosts.committed.configuration
        return committed.voters == set(members) and not committed.is_joint

    reason = f"A client keeps asking the leader to make {names(members)} the members, but that is never committed."
    insist(director, is_committed, group, Violation(MEMBERS_CHANGE, reason), ask_if_needed)


def _try_to_commit(director: ProgramDirector, leader: str, on: Sequence[str]) -> None:
    """Let a leader get confirmations of a new write from servers that are not enough to commit it."""
    director.propose(leader, director.new_write())
    for _ in range(2):
        director.heartbeat(leader, to=on)


@PLAYBOOK.add("A server is added")
def server_is_added(director: ProgramDirector) -> None:
    """A fourth server is added, catches up, is needed for a majority, and serves the data as leader."""
    expect_answers(director, director.running, "set x 1", "set y 1")
    director.boot(S4)
    _expect_change(director, [S1, S2, S3, S4], group=director.running)
    expect_progress(director, director.running)
    leader = expect_leader(director, director.running)
    follower = director.others(leader, S4)[0]
    _try_to_commit(director, leader, on=[follower])
    expect_progress(director, [leader, follower, S4])
    read_at(director, [S4])


@PLAYBOOK.add("A server is removed", servers=4)
def server_is_removed(director: ProgramDirector) -> None:
    """One of four servers is removed; its confirmations and votes stop counting, and two others are a majority."""
    expect_progress(director, director.running)
    leader = expect_leader(director, director.running)
    removed, follower, other = director.others(leader)
    _expect_change(director, [leader, follower, other], group=director.running)
    expect_progress(director, [leader, follower, other])
    _try_to_commit(director, leader, on=[removed])
    expect_progress(director, [leader, follower])
    director.restart(follower)
    director.campaign(follower, [removed])
    expect_progress(director, [follower, other])


@PLAYBOOK.add("The leader removes itself", servers=4)
def leader_removes_itself(director: ProgramDirector) -> None:
    """The leader commits its own removal without counting itself, steps down, and is added again later."""
    expect_progress(director, director.running)
    leader = expect_leader(director, director.running)
    remaining = director.others(leader)
    director.append_members(leader, remaining)  # it may refuse, and leave its removal to a successor (4.2.2)
    _try_to_commit(director, leader, on=remaining[:1])
    _expect_change(director, remaining, group=director.running)
    expect_progress(director, remaining)
    _expect_change(director, director.running, group=director.running)
    expect_progress(director, director.running)


@PLAYBOOK.add("A change counts at once")
def change_counts_at_once(director: ProgramDirector) -> None:
    """A leader, and a follower that then restarts and campaigns, have a change that is not committed yet."""
    director.begin_with_leader(S1)
    director.boot(S4)
    director.append_members(S1, [S1, S2, S3, S4])
    director.replicate(S1, to=[S2])
    _try_to_commit(director, S1, on=[S2])
    director.campaign(S2, [S3])
    director.restart(S2)
    director.campaign(S2, [S3])
    expect_progress(director, [S2, S3, S4])  # S4 must vote, although it does not know that it is a member


@PLAYBOOK.add("Two changes at once")
def two_changes(director: ProgramDirector) -> None:
    """A leader is asked for a second change before the first is committed, and so is its successor."""
    director.begin_with_leader(S1)
    director.boot(S4)
    director.boot(S5)
    director.append_members(S1, [S1, S2, S3, S4])
    director.append_writes(S1)
    director.reconfigure(S1, [S1, S2, S3, S4, S5])
    director.replicate(S1, to=[S2])
    director.elect(S2, by=[S3, S4])
    director.reconfigure(S2, [S1, S2, S3, S4, S5])
    director.reconfigure(S3, [S1, S2, S3, S5])


@PLAYBOOK.add("The bug in single-server changes", servers=4)
def single_server_bug(director: ProgramDirector) -> None:
    """A new leader is asked for a change before it has committed an entry, while a rival holds another change."""
    director.begin_with_leader(S1)
    director.append_members(S1, [S1, S2, S3])
    director.elect(S2, by=[S3, S4])
    director.reconfigure(S2, [S2, S3, S4])
    director.append_writes(S2)
    director.reconfigure(S2, [S2, S3, S4])
    director.heartbeat(S2, to=[S4])
    if director.campaign(S1, [S3]):
        director.append_writes(S1)
        director.sync(S1, on=[S3])


@PLAYBOOK.add("A change is overwritten", servers=4)
def change_is_overwritten(director: ProgramDirector) -> None:
    """A leader's change is deleted from its log, and it must campaign and lead with the earlier members."""
    director.begin_with_leader(S1)
    director.append_members(S1, [S1, S2, S3])
    director.elect(S2, by=[S3, S4])
    director.append_writes(S2)
    director.sync(S2)
    director.campaign(S1, [S3])
    director.elect(S1, by=[S3, S4])
    _try_to_commit(director, S1, on=[S3])
    _expect_change(director, [S1, S3, S4], group=[S1, S3, S4])


@PLAYBOOK.add("A second change is overwritten")
def second_change_is_overwritten(director: ProgramDirector) -> None:
    """A change is deleted from a log that has an earlier one, whose members count again, and not the first ones."""
    director.begin_with_leader(S1)
    director.boot(S4)
    _expect_change(director, [S1, S2, S3, S4], group=director.running)
    director.sync(S1)
    director.append_members(S1, [S1, S3, S4])
    director.elect(S2, by=[S3, S4])
    director.append_writes(S2)
    director.sync(S2)
    director.campaign(S1, [S3])


@PLAYBOOK.add("A removed leader campaigns")
def removed_leader_campaigns(director: ProgramDirector) -> None:
    """A leader restarts before its removal is committed, and must not count its own vote."""
    director.begin_with_leader(S1)
    director.append_members(S1, [S2, S3])
    director.restart(S1)
    director.campaign(S1, [S2])


@PLAYBOOK.add("A leader that a follower does not know")
def unknown_leader(director: ProgramDirector) -> None:
    """A new server needs the vote and the confirmations of a follower that has missed its addition."""
    director.begin_with_leader(S1)
    director.boot(S4)
    _expect_change(director, [S1, S2, S3, S4], group=[S1, S2, S4])
    director.sync(S1, on=[S2, S4])
    director.append_writes(S1)
    director.replicate(S1, to=[S4])
    expect_progress(director, [S4, S2, S3])


@PLAYBOOK.add("A snapshot after a change", needs=WITH_SNAPSHOTS)
def snapshot_after_change(director: ProgramDirector) -> None:
    """Only snapshots say who the members are: on servers that took one, installed one, and restarted."""
    director.begin_with_leader(S1)
    director.boot(S4)
    _expect_change(director, [S1, S2, S3, S4], group=[S1, S2, S4])
    director.sync(S1, on=[S2, S4])
    director.compact(S1, S2)
    director.sync(S1)
    director.restart(S2)
    for server in (S3, S2):
        director.elect(server)
        director.append_writes(server)
        director.heartbeat(server)
        director.sync(server)
    director.restart(S3)
    read_at(director, [S3], keys="x")


@PLAYBOOK.add("A second snapshot after a change", needs=WITH_SNAPSHOTS)
def second_snapshot_after_change(director: ProgramDirector) -> None:
    """A snapshot replaces the earlier one that named the members, and its server restarts and campaigns."""
    director.begin_with_leader(S1)
    director.boot(S4)
    _expect_change(director, [S1, S2, S3, S4], group=director.running)
    for _ in range(2):
        director.append_writes(S1)
        director.sync(S1)
        director.compact(S1, S2, S4)
    for server in (S2, S4):
        director.restart(server)
        director.campaign(server, [S3])
        read_at(director, [server], keys="x")


@PLAYBOOK.add("A snapshot during a change", servers=4, needs=WITH_SNAPSHOTS)
def snapshot_during_change(director: ProgramDirector) -> None:
    """A leader takes a snapshot while its change is not committed, and the change is then overwritten."""
    director.begin_with_leader(S1)
    director.append_members(S1, [S1, S2, S3])
    director.compact(S1)
    director.elect(S2, by=[S3, S4])
    director.append_writes(S2)
    director.sync(S2)
    director.campaign(S1, [S3])
    director.restart(S1)
    director.campaign(S1, [S3])


@PLAYBOOK.add("A new server gets a snapshot", needs=WITH_SNAPSHOTS)
def new_server_gets_snapshot(director: ProgramDirector) -> None:
    """A leader takes a snapshot below the change that adds a server, which installs it and becomes leader."""
    director.begin_with_leader(S1)
    director.boot(S4)
    director.append_members(S1, [S1, S2, S3, S4])
    director.compact(S1)
    _try_to_commit(director, S1, on=[S2])
    director.sync(S1)
    director.compact(S4)
    director.restart(S4)
    read_at(director, [S4], keys="x")
    director.heartbeat(S4)
