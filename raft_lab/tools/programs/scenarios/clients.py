"""The scenarios of level 4, clients. The end of each checks that all answers are linearizable."""

from raft_lab.check.fuzz.recovery.liveness import ANSWERS
from raft_lab.sim import Violation, actions as act
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import (
    REQUESTS_ARE_ANSWERED,
    expect_answers,
    expect_leader,
    insist,
    read_at,
)
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(ANSWERS)


@PLAYBOOK.add("Every request is answered")
def every_request_is_answered(director: ProgramDirector) -> None:
    """The leader gives every answer that a write, a read and a cas can have, and a follower answers, too."""
    everyone = director.running
    expect_answers(director, everyone, "set x 1", "get y", "cas y 1 2", "get y", "get x")
    expect_answers(director, everyone, "cas x 2 3", "get x", "cas x 1 2", "cas x 1 3", "set y 5", "get x", "get y")
    leader = expect_leader(director, everyone)
    director.sync(leader)
    follower = director.others(leader)[0]
    director.propose(follower, "set x 4")
    request = director.stepper.clients.requests[-1]
    reason = f'A client asks the follower {follower} for "set x 4", and gets neither a result nor `error` 11.'
    insist(director, lambda: request.returned is not None, everyone, Violation(REQUESTS_ARE_ANSWERED, reason))
    expect_answers(director, everyone, "get x")


@PLAYBOOK.add("Many requests at once")
def many_requests(director: ProgramDirector) -> None:
    """Several requests wait at the leader, and one confirmation commits them all."""
    director.begin_with_leader(S1)
    director.propose(S1, "cas x 1 2", "cas x 1 3", "get x", "set y 1", "cas y 1 2", "get y")
    director.hold_back()
    director.sync(S1)
    # A read that bypasses the log may have depended on the messages that were held back.
    in_the_log = [request for request in director.stepper.clients.requests if request.kind != "get"]

    def all_are_answered() -> bool:
        return all(request.returned is not None for request in in_the_log)

    if director.state(S1).is_leader:
        reason = "S1 gets several requests at once, stays leader and commits its whole log, but does not answer all."
        insist(director, all_are_answered, director.running, Violation(REQUESTS_ARE_ANSWERED, reason))
    expect_answers(director, director.running, "get x", "get y")


@PLAYBOOK.add("A deposed leader reads", servers=5)
def deposed_leader_reads(director: ProgramDirector) -> None:
    """A leader that has been replaced gets requests, and then old and new confirmations from a minority."""
    director.begin_with_leader(S1)
    expect_answers(director, director.running, "get x")
    director.sync(S1)
    director.propose(S1, "get x")
    director.perform(act.Heartbeat(S1))
    director.deliver_fresh(S1, to=[S2, S3, S4, S5])
    director.elect(S5, by=[S3, S4])
    expect_answers(director, [S3, S4, S5], "set x 7", "set y 7")
    director.propose(S1, "get x", "get y", "cas x 7 8", "cas y 7 8", "cas x 1 1")
    director.propose(S2, "get x")
    director.heartbeat(S1, to=[S2])
    director.heartbeat(S1, to=[S2])
    director.redeliver(S1, only=lambda message: message.src != S5)
    director.heartbeat(S1, to=[S2, S3, S4])  # refusals confirm nothing


@PLAYBOOK.add("A new leader reads at once")
def new_leader_reads(director: ProgramDirector) -> None:
    """A new leader gets requests before it knows that the last write of its predecessor is committed."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 4, key="y")
    director.append(S1, "set x 7")
    director.commit(S1, on=[S2])
    director.elect(S2, by=[S3])
    director.hold_back()
    director.propose(S2, "get x")
    director.heartbeat(S2, to=[S3])
    director.propose(S2, "get x", "cas x 7 8")
    director.sync(S2, on=[S3])
    expect_answers(director, [S2, S3], "get x")


@PLAYBOOK.add("A request is overwritten")
def request_is_overwritten(director: ProgramDirector) -> None:
    """Clients wait at a leader whose entries are replaced, partly by equal commands, and it is then elected again."""
    director.begin_with_leader(S1)
    director.propose(S1, "set y 5", "cas x 1 2", "cas x 1 2", "set y 6", "set y 7", "set y 8", "get x")
    director.elect(S2, by=[S3])
    director.append(S2, "set z 1", "cas x 1 2")
    director.sync(S2)
    director.elect(S1, by=[S3])
    director.append(S1, "set z 2", "set z 3", "set z 4")
    expect_answers(director, [S1, S3], "get y", "get x")


@PLAYBOOK.add("A request outlives its leader")
def request_outlives_leader(director: ProgramDirector) -> None:
    """A leader steps down while clients wait, and its successor commits their entries."""
    director.begin_with_leader(S1)
    director.append(S1, "set x 7", "set y 7")
    director.replicate(S1, to=[S2])
    director.elect(S2, by=[S3])
    director.heartbeat(S1, to=[S3])
    expect_answers(director, director.running, "get x", "get y")


@PLAYBOOK.add("A deleted request comes back", servers=5)
def deleted_request_comes_back(director: ProgramDirector) -> None:
    """A leader's entry is overwritten while its client waits, but another copy of the entry is committed later."""
    director.elect(S1, by=[S2, S3])
    director.append(S1, "set x 7")
    director.replicate(S1, to=[S2])
    director.elect(S5, by=[S3, S4])
    director.append(S5, "set y 8")
    director.replicate(S5, to=[S1])
    director.elect(S2, by=[S3, S4])
    expect_answers(director, [S2, S3, S4], "get x", "get y")


@PLAYBOOK.add("A read waits for a second reign")
def read_in_second_reign(director: ProgramDirector) -> None:
    """A deposed leader with a waiting read is elected again, before it knows that a newer write is committed."""
    director.begin_with_leader(S1)
    expect_answers(director, director.running, "get x")
    director.elect(S2, by=[S3])
    director.append_writes(S2, 4, key="y")
    director.append(S2, "set x 7")
    director.commit(S2, on=[S3])
    director.propose(S1, "get x")
    director.replicate(S2, to=[S1])
    director.append(S2, "set x 8")
    director.commit(S2, on=[S1])
    director.elect(S1, by=[S3])
    director.hold_back()
    director.propose(S1, "get x")
    director.redeliver(S1)
    director.heartbeat(S1, to=[S3])


@PLAYBOOK.add("A read outlives its leader")
def read_outlives_leader(director: ProgramDirector) -> None:
    """A deposed leader with a waiting read gets newer writes late, and is elected again without having applied them."""
    director.begin_with_leader(S1)
    director.elect(S2, by=[S3])
    director.append(S2, "set x 7")
    director.replicate(S2, to=[S3])
    confirmations = director.hold_back(to=S2)
    director.append(S2, "set y 8")
    director.perform(act.Heartbeat(S2))
    late = director.hold_back(to=S1)
    director.release(confirmations)
    director.hold_back()
    director.propose(S1, "get x")
    director.release(late)
    # S3 votes for S1 only if S1's log has caught up, and the late messages may not have been enough.
    if director.state(S1).log.last_index < director.state(S3).log.last_index:
        director.replicate(S2, to=[S1])
    director.elect(S1, by=[S3])
    director.sync(S1, on=[S3])


@PLAYBOOK.add("Requests wait for a second reign")
def requests_in_second_reign(director: ProgramDirector) -> None:
    """A leader steps down while clients wait, and is elected again with their entries still in its log."""
    director.begin_with_leader(S1)
    director.append(S1, "cas x 1 2", "cas y 3 4", "set y 3")
    director.depose(S1, by=S3)
    director.elect(S1, by=[S2])
    expect_answers(director, director.running, "get x", "get y")


@PLAYBOOK.add("The data after a restart")
def data_after_restart(director: ProgramDirector) -> None:
    """All servers restart, one of them with an entry that is never committed, and each then serves reads."""
    director.begin_with_leader(S1)
    director.append(S1, "cas x 1 2")
    director.sync(S1)
    director.append(S1, "set y 7")
    director.restart(S1, S2, S3)
    director.elect(S2, by=[S3])
    expect_answers(director, [S2, S3], "get x", "get y")
    read_at(director, [S1])
