"""The two checks of ReadIndex, for lesson 05. Each story compares a run without the check with runs that have it."""

from dataclasses import replace
from typing import NamedTuple

from raft_lab import Cluster, Leader, Shop, without
from raft_lab.raft import Message, Server
from raft_lab.raft.state import PendingRead
from raft_lab.sim.scenarios.director import Director, led_by_s1
from raft_lab.sim.shop.orders import Ticket
from raft_lab.view.histories.timeline import Activity, TimelineStep


class _TakesAnyReply(Shop):
    """A shop of three servers whose leader sends no heartbeats for a read, and answers at the next reply."""

    def begin_read(self, role: Leader, id: str, follower: str = "") -> None:
        self.role = replace(role, reads=(*role.reads, PendingRead(id, role.round)))


class _Lanes(NamedTuple):
    """What happens in each of the runs."""

    election: Activity
    ben: Activity
    mia: Activity
    heartbeat: Activity


# --- Am I still the leader? ---
def of_an_old_leader() -> list[TimelineStep]:
    """Return the story of a heartbeat that S1 sends before or after Mia's question."""
    hasty, careful, overlapping = _with_an_old_heartbeat(), _with_a_new_heartbeat(), _with_an_early_question()
    waiting = hasty._replace(mia=replace(hasty.mia, result=""))
    return [
        TimelineStep(
            "What S1 can see",
            waiting,
            "S2's reply arrives while Mia waits.",
            "S1 and S2 are a majority, and the reply has S1's term. S1's table says that seat 14 is free.",
            hidden=(hasty.election, hasty.ben),
        ),
        TimelineStep(
            "Run 1: S1 trusts any reply",
            waiting,
            "The reply was slow, and S1 has missed a sale.",
            "After S2 had replied, it voted for S3. Then S3 sold seat 14 to Ben.",
        ),
        TimelineStep(
            "Run 1: S1 trusts any reply",
            hasty,
            "A stale read: Mia hears “free”.",
            "Ben had his ticket before she asked, as the hatched band shows. S2's reply was older than both.",
            stale=(hasty.ben, hasty.mia),
        ),
        TimelineStep(
            "Run 2: a new heartbeat, and a later election",
            overlapping,
            "Mia hears “free”, and this time that is linearizable.",
            "Her bar overlaps Ben's. When the heartbeat left, she was waiting, and the seat was still free.",
            moment=(overlapping.heartbeat.begin, "Mia's point"),
        ),
        TimelineStep(
            "Run 3: a new heartbeat, after the sale of run 1",
            careful,
            "S2 replies with term 2, so S1 steps down.",
            "Only a heartbeat sent after Mia asked is sure to reveal the election. She must ask elsewhere.",
        ),
    ]


def _with_an_old_heartbeat() -> _Lanes:
    cluster = _healthy_shop(_TakesAnyReply)
    cluster.heartbeat("S1")
    sent = _now(cluster)
    reply = _held_reply(cluster, "S1", "S2")
    election, ben = _elect(cluster, "S3", "S2"), _sell_to_ben(cluster, "S3", "S2")
    asked = _let_mia_ask(cluster, "S1")
    heartbeat = _finish_heartbeat(cluster, sent, reply)
    return _Lanes(election, ben, _mias_request(cluster, "S1", asked), heartbeat)


def _with_a_new_heartbeat() -> _Lanes:
    cluster = _healthy_shop(Shop)
    election, ben = _elect(cluster, "S3", "S2"), _sell_to_ben(cluster, "S3", "S2")
    asked = _let_mia_ask(cluster, "S1")
    heartbeat = _finish_heartbeat(cluster, asked, _held_reply(cluster, "S1", "S2"))
    return _Lanes(election, ben, _mias_request(cluster, "S1", asked), heartbeat)


def _with_an_early_question() -> _Lanes:
    cluster = _healthy_shop(Shop)
    asked = _let_mia_ask(cluster, "S1")
    reply = _held_reply(cluster, "S1", "S2")
    election, ben = _elect(cluster, "S3", "S2"), _sell_to_ben(cluster, "S3", "S2")
    heartbeat = _finish_heartbeat(cluster, asked, reply)
    return _Lanes(election, ben, _mias_request(cluster, "S1", asked), heartbeat)


# --- Do I know what is committed? ---
def of_a_new_leader() -> list[TimelineStep]:
    """Return the story of a read that reaches S2 before its no-op is committed."""
    hasty, hasty_no_op = _after_a_crash(without(Shop, "own-term commit before a read"))
    careful, no_op = _after_a_crash(Shop)
    waiting = careful._replace(mia=replace(careful.mia, end=careful.heartbeat.end, result=""))
    return [
        TimelineStep(
            "S1 has crashed, and S2 leads",
            _with_ben_first(waiting, no_op),
            "The first check has passed.",
            "S3 has replied to a new heartbeat, in S2's term. Ben's order is entry 2 in S2's log.",
            hidden=(no_op,),
        ),
        TimelineStep(
            "Run 1: S2 makes only the first check",
            _with_ben_first(hasty, hasty_no_op),
            "A stale read, from the real leader.",
            "S1 crashed before it told S2 of the commit, so S2 has not applied Ben's order.",
            stale=(hasty.ben, hasty.mia),
        ),
        TimelineStep(
            "Run 2: S2 waits for its no-op",
            _with_ben_first(careful, no_op),
            "Mia waits a little longer, and hears “sold”.",
            "The no-op is entry 3. When S2 commits it, S2 also applies Ben's order.",
            moment=(no_op.end, "Mia's point"),
        ),
    ]


def _with_ben_first(lanes: _Lanes, no_op: Activity) -> list[Activity]:
    return [lanes.ben, lanes.election, lanes.mia, lanes.heartbeat, no_op]


def _after_a_crash(server: type[Server]) -> tuple[_Lanes, Activity]:
    """Return the lanes of a run in which S1 crashes right after Ben's ticket, and one more for S2's no-op."""
    cluster = _healthy_shop(server)
    ben = _sell_to_ben(cluster, "S1", "S2")
    cluster.crash("S1")
    Director(cluster).lose_all()
    election = _elect(cluster, "S2", "S3")
    Director(cluster).lose_all()
    asked = _let_mia_ask(cluster, "S2")
    heartbeat = _finish_heartbeat(cluster, asked, _held_reply(cluster, "S2", "S3"))
    Director(cluster).ask("S2", "S3")
    result = f"commit index {cluster['S2'].commit_index}"
    no_op = Activity("S2", "S2 copies its no-op", election.end, _now(cluster), result)
    return _Lanes(election, ben, _mias_request(cluster, "S2", asked), heartbeat), no_op


# --- The parts of a run ---
def _healthy_shop(server: type[Server]) -> Cluster:
    return Director(led_by_s1(3, server)).heartbeat("S1").cluster


def _now(cluster: Cluster) -> int:
    return len(cluster.history) - 1


def _elect(cluster: Cluster, candidate: str, voter: str) -> Activity:
    begin = _now(cluster) + 1
    cluster.elect(candidate, voters=[voter])
    result = f"term {cluster[candidate].current_term}"
    return Activity(candidate, f"{voter} elects {candidate}", begin, _now(cluster), result)


def _sell_to_ben(cluster: Cluster, leader: str, follower: str) -> Activity:
    cluster.order("Ben", seat=14, server=leader)
    begin = _now(cluster)
    Director(cluster).ask(leader, follower, times=2)  # a new leader's no-op comes first
    return _request(cluster, "Ben", f"Ben orders from {leader}", begin)


def _let_mia_ask(cluster: Cluster, server: str) -> int:
    """Send Mia to a server, and return the number of that step."""
    cluster.ask("Mia", seat=14, server=server)
    return _now(cluster)


def _mias_request(cluster: Cluster, server: str, begin: int) -> Activity:
    return _request(cluster, "Mia", f"Mia asks {server}", begin)


def _request(cluster: Cluster, customer: str, words: str, begin: int) -> Activity:
    """Return a customer's request, up to the step that answers it, or else up to now."""
    for number, step in enumerate(cluster.history[begin:], start=begin):
        answer = step.world.customers.visits[customer][-1].answer
        if answer is not None:
            result = "ticket" if isinstance(answer, Ticket) else str(answer)
            return Activity(customer, words, begin, number, result, is_request=True)
    return Activity(customer, words, begin, _now(cluster), "", is_request=True)


def _held_reply(cluster: Cluster, leader: str, follower: str) -> Message:
    """Deliver a leader's heartbeat to a follower, and keep the reply in the network."""
    Director(cluster).deliver(leader, follower)
    [reply] = [message for message in cluster.messages if (message.src, message.dst) == (follower, leader)]
    cluster.hold(reply)
    return reply


def _finish_heartbeat(cluster: Cluster, sent: int, reply: Message) -> Activity:
    cluster.deliver(reply)
    return Activity(reply.dst, f"{reply.dst}'s heartbeat to {reply.src}", sent, _now(cluster), f"term {reply.term}")
