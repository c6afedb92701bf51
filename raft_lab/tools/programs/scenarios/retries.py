"""The scenarios of level 7, retries. Their clients keep the page's promise: they go on only after a result."""

import itertools
from collections.abc import Sequence
from typing import NamedTuple, cast

from raft_lab.base.words import names
from raft_lab.check.fuzz.recovery.liveness import ANSWERS
from raft_lab.sim import Violation, actions as act
from raft_lab.tools.programs.lines.clients import ProgramRecorder
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import (
    REQUESTS_ARE_ANSWERED,
    expect_answers,
    expect_leader,
    give_own_entry,
    insist,
    read_at,
)
from raft_lab.tools.programs.scenarios.scenario import Playbook
from raft_lab.tools.programs.scenarios.snapshots import expect_snapshot

PLAYBOOK: Playbook = Playbook(ANSWERS)
HEARTBEATS_PER_COPY = 5  # how long a client waits before it sends its request again


class SessionRequest(NamedTuple):
    """A request in a client's session."""

    client: str
    sequence: int
    command: str


# Three requests that `_ask_three` sends in this order. If any of them is carried out again later, clients can tell.
WRITE = SessionRequest("alice", 2, "set x 7")
SWAP = SessionRequest("bob", 1, "cas x 7 8")
FAILING_SWAP = SessionRequest("carol", 1, "cas x 9 10")


def _send(director: ProgramDirector, server: str, *requests: SessionRequest) -> None:
    """Send one copy of each request to a server."""
    for request in requests:
        director.perform(act.Propose(server, request.command, request.client, request.sequence))


def _expect_results(director: ProgramDirector, group: Sequence[str], *requests: SessionRequest) -> None:
    """Check that the leader of a majority answers these requests, one after the other, even if it has before."""
    for request in requests:
        _expect_result(director, group, request)


def _expect_result(director: ProgramDirector, group: Sequence[str], request: SessionRequest) -> None:
    clients = cast("ProgramRecorder", director.stepper.clients)
    begun = clients.moment
    heartbeats = itertools.count()

    def send_from_time_to_time(leader: str) -> None:
        if next(heartbeats) % HEARTBEATS_PER_COPY == 0:
            give_own_entry(director, leader)
            _send(director, leader, request)

    reason = (
        f"{names(group)} hear each other, and {request.client} keeps sending request {request.sequence}, "
        f'"{request.command}", to their leader. None of these copies gets a result.'
    )
    violation = Violation(REQUESTS_ARE_ANSWERED, reason)
    insist(director, lambda: clients.last_result_at(request.client) > begun, group, violation, send_from_time_to_time)


def _ask_three(director: ProgramDirector, group: Sequence[str]) -> None:
    """Get the first results of the three requests, and let the whole group apply them."""
    _expect_results(director, group, WRITE, SWAP, FAILING_SWAP)
    expect_answers(director, group, "set x 9")
    leader = expect_leader(director, group)
    director.sync(leader, on=[name for name in group if name != leader])


def _repeat_three(director: ProgramDirector, group: Sequence[str]) -> None:
    """Send the three requests again, as if their answers were lost. Check each alone, so that the report names it."""
    for request in (WRITE, SWAP, FAILING_SWAP):
        _expect_results(director, group, request)
        expect_answers(director, group, "get x")
        director.check_answers()


def _repeat_after_overwrite(director: ProgramDirector, group: Sequence[str], write: SessionRequest) -> None:
    """Send a write again after its key has changed, so that a program which ignores sessions earns no credit."""
    key = write.command.split()[1]
    expect_answers(director, group, f"set {key} 9")
    _expect_results(director, group, write)
    expect_answers(director, group, f"get {key}")


@PLAYBOOK.add("An answer is lost")
def answer_is_lost(director: ProgramDirector) -> None:
    """A write, a cas that succeeded and a cas that failed reach the same leader again, after x has changed."""
    _ask_three(director, director.running)
    _repeat_three(director, director.running)


@PLAYBOOK.add("Two copies before the commit")
def copies_before_commit(director: ProgramDirector) -> None:
    """A write reaches the leader twice before it is committed, with another client's cas in between."""
    director.begin_with_leader(S1)
    _send(director, S1, WRITE, SWAP, WRITE)
    director.sync(S1)
    expect_answers(director, director.running, "get x")  # now, because repeating both would hide a repeated write
    _expect_results(director, director.running, WRITE, SWAP)
    expect_answers(director, director.running, "get x")


@PLAYBOOK.add("A late copy of an older request")
def late_copy(director: ProgramDirector) -> None:
    """A client has gone on to other requests when copies of its earlier ones arrive."""
    everyone = director.running
    first = SessionRequest("alice", 1, "set x 7")
    second = SessionRequest("alice", 2, "set x 8")
    read = SessionRequest("alice", 5, "get x")
    _expect_results(director, everyone, first, second, read, read)
    leader = expect_leader(director, everyone)
    _send(director, leader, first)
    expect_answers(director, everyone, "set y 1", "get x")
    director.check_answers()
    previous = SessionRequest("alice", 6, "set y 2")
    latest = SessionRequest("alice", 7, "cas x 7 9")
    _expect_results(director, everyone, previous)
    _send(director, leader, previous, latest, second)  # the latest must not get the answer to one of the others
    director.sync(leader)
    _expect_results(director, everyone, latest)
    expect_answers(director, everyone, "get x")


@PLAYBOOK.add("A retry at the next leader")
def retry_at_next_leader(director: ProgramDirector) -> None:
    """Requests that one leader has answered reach its successor, which has applied them as a follower."""
    director.begin_with_leader(S1)
    _ask_three(director, director.running)
    director.elect(S2, by=[S3])
    _repeat_three(director, [S2, S3])


@PLAYBOOK.add("A new leader inherits the first copy")
def inherited_copy(director: ProgramDirector) -> None:
    """A new leader gets a second copy while the first is in its log, and it does not know yet that it is committed."""
    director.begin_with_leader(S1)
    _send(director, S1, WRITE, SWAP)
    director.commit(S1, on=[S2])
    director.elect(S2, by=[S3])
    _send(director, S2, WRITE)
    for request in (WRITE, SWAP):
        _expect_results(director, [S2, S3], request)
        expect_answers(director, [S2, S3], "get x")


@PLAYBOOK.add("The first copy is lost")
def first_copy_is_lost(director: ProgramDirector) -> None:
    """A leader's entry for a request is overwritten, and the request reaches it again as follower and as leader."""
    director.begin_with_leader(S1)
    _send(director, S1, WRITE)
    director.elect(S2, by=[S3])
    director.append_writes(S2, 2, key="y")
    director.sync(S2)
    _send(director, S1, WRITE)
    director.elect(S1, by=[S3])
    _expect_results(director, [S1, S3], WRITE)
    expect_answers(director, [S1, S3], "get x")
    _repeat_after_overwrite(director, [S1, S3], WRITE)


@PLAYBOOK.add("A retry after a restart")
def retry_after_restart(director: ProgramDirector) -> None:
    """All servers restart and apply their logs again, and then the requests arrive again."""
    _ask_three(director, director.running)
    director.restart(S1, S2, S3)
    _repeat_three(director, director.running)


@PLAYBOOK.add("A retry after a snapshot")
def retry_after_snapshot(director: ProgramDirector) -> None:
    """All servers replace the first copies with snapshots and restart, and then the requests arrive again."""
    _ask_three(director, director.running)
    for server in director.running:
        expect_snapshot(director, server, director.running)
    director.restart(S1, S2, S3)
    _repeat_three(director, director.running)


@PLAYBOOK.add("A retry at a server that installed a snapshot")
def retry_after_installing(director: ProgramDirector) -> None:
    """A server knows the first copies only from its leader's snapshot, becomes leader, and gets them again."""
    director.begin_with_leader(S1)
    _expect_results(
        director, director.running, SessionRequest("alice", 1, "set y 1")
    )  # S3 will have an outdated row for her
    director.sync(S1)
    _ask_three(director, [S1, S2])
    director.compact(S1)
    director.sync(S1)
    director.elect(S3, by=[S2])
    _repeat_three(director, [S3, S2])


@PLAYBOOK.add("A request after the snapshot")
def request_after_snapshot(director: ProgramDirector) -> None:
    """Servers that begin with an earlier snapshot must not take a later request for a copy, and skip it."""
    director.begin_with_leader(S1)
    _expect_results(director, [S1, S2], SessionRequest("alice", 1, "set y 1"))
    director.compact(S1)
    later = SessionRequest("alice", 2, "set y 2")
    _expect_results(director, [S1, S2], later)
    director.sync(S1)
    read_at(director, [S3], keys="y")
    director.restart(S1)
    read_at(director, [S1], keys="y")
    _repeat_after_overwrite(director, director.running, later)
