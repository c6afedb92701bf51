"""The runs of Noor's nine tricks. She wants Ben to get his ticket, and S5 to lead a later term without his order.

A script is a generator. It sets the scene, yields its cluster, and then plays the trick. The same script runs with all
of Raft's rules, and without the one that stops the trick.
"""

from collections.abc import Callable, Iterator
from typing import NamedTuple

from raft_lab import Cluster, Server, Shop, with_quorums, with_rules, without
from raft_lab.course.lessons.proof.pictures.contents import Trick
from raft_lab.raft import Message
from raft_lab.sim import Step
from raft_lab.sim.scenarios import Director

SEAT = 14
_ROUNDS_TO_REPAIR_A_LOG = 6


class TrickRun(NamedTuple):
    """A finished run of a trick.

    Attributes:
        cluster: its cluster, at the last step.
        start: the last step before the trick.
        in_flight: the messages that are on their way at that step.
    """

    cluster: Cluster
    start: Step
    in_flight: tuple[Message, ...]


def play(trick: Trick, *, switched_off: str = "") -> TrickRun:
    """Play a trick, with all rules or without one: a name in `RULES`, or "a majority elects"."""
    script = _SCRIPTS[trick.name](_shop_without(switched_off))
    cluster = next(script)
    run = TrickRun(cluster, cluster.now, tuple(cluster.messages))
    next(script, None)
    return run


def _shop_without(switch: str) -> type[Server]:
    if switch == "a majority elects":
        return with_quorums(Shop, elect=2, commit=3)
    return without(Shop, switch) if switch else Shop


def _avoid_the_witness(server: type[Server]) -> Iterator[Cluster]:
    director = _ben_orders(_led_by("S1", server), "S2", "S3").lose_all()
    yield director.cluster
    _cleo_orders(director.elect("S5", "S4", tries=1))


def _vote_first(server: type[Server]) -> Iterator[Cluster]:
    director = _ben_orders(_led_by("S1", server), "S2").lose_to("S4").lose_to("S5")
    yield director.cluster
    _s5_campaigns(director).ask("S1", "S3", "AppendEntries")
    _cleo_orders(director)


def _crash_the_witness(server: type[Server]) -> Iterator[Cluster]:
    director = _ben_orders(_led_by("S1", with_rules(server, "slow disk")), "S2").lose_to("S4").lose_to("S5")
    yield director.cluster
    director.cluster.deliver("S1", "S3")  # the director would also finish the write
    _restart(director, "S3").deliver("S3", "S1").lose_all()
    _cleo_orders(_s5_campaigns(director))


def _old_message(server: type[Server]) -> Iterator[Cluster]:
    cluster = Cluster(5, server=server)
    director = Director(cluster).elect("S1", "S2", "S3")
    late = next(message for message in cluster.messages if message.dst == "S3")  # it carries only the no-op
    director.ask("S1", "S4", times=2).ask("S1", "S5", times=2).lose_all(lambda message: message != late)
    _ben_orders(director, "S2")
    cluster.deliver(next(message for message in cluster.messages if message.dst == "S3" and message != late))
    director.deliver("S3", "S1").lose_all(lambda message: message != late)
    yield cluster
    cluster.deliver(late)
    _cleo_orders(_s5_campaigns(director))


def _just_ask(server: type[Server]) -> Iterator[Cluster]:
    director = _ben_orders(_led_by("S1", server), "S2", "S3").lose_all()
    yield director.cluster
    _cleo_orders(_s5_campaigns(director))


def _longer_log(server: type[Server]) -> Iterator[Cluster]:
    director = _sale_after_s5_has_led(server, noors_orders=3)
    yield director.cluster
    _cleo_orders(_s5_campaigns(director))


def _same_last_term(server: type[Server]) -> Iterator[Cluster]:
    cluster = Cluster(5, server=server)
    cluster.timeout("S5")
    director = Director(cluster).ask("S5", "S4").elect("S1", "S2", "S3")
    _ben_orders(director, "S2").lose_all(lambda message: message.dst != "S3")
    yield cluster
    director.ask("S5", "S3")
    if cluster["S5"].is_leader:
        _restart(director.order("Noor", 1, "S5"), "S5")  # a leader starts no election
    director.ask("S1", "S3", "AppendEntries", times=2).lose_all()
    _cleo_orders(_s5_campaigns(director))


def _later_last_term(server: type[Server]) -> Iterator[Cluster]:
    director = _restart(_sale_after_s5_has_led(server, noors_orders=2), "S1").elect("S1", "S2", "S4")
    director.deliver("S1", "S5", "RequestVote").lose_all(lambda message: message.dst != "S5")
    yield director.cluster
    director.deliver("S1", "S5", "AppendEntries").lose_all()
    _cleo_orders(_s5_campaigns(director))


def _old_order(server: type[Server]) -> Iterator[Cluster]:
    """Play Figure 8: Ben's order is from term 1, S5 has Cleo's from term 2, and S1 leads term 3."""
    director = _ben_orders(_led_by("S1", with_rules(server, "one entry a message"))).lose_all()
    _s5_campaigns(director).order("Cleo", SEAT, "S5").deliver("S5", "S1", "RequestVote").lose_all()
    director.elect("S1", "S2", "S3").deliver("S1", "S5", "RequestVote")
    director.ask("S1", "S2", "AppendEntries", times=2).ask("S1", "S3", "AppendEntries")
    director.lose_all(lambda message: message.dst != "S3")
    yield director.cluster
    director.ask("S1", "S3", "AppendEntries").lose_all()
    _s5_replicates(_s5_campaigns(director))


def _led_by(leader: str, server: type[Server]) -> Director:
    """Return the director of five servers that all have the no-op of this leader."""
    cluster = Cluster(5, server=server)
    director = Director(cluster).elect(leader, *(name for name in cluster.servers if name != leader))
    while cluster.messages:
        director.deliver(cluster.messages[0].src, cluster.messages[0].dst)
    return director


def _sale_after_s5_has_led(server: type[Server], noors_orders: int) -> Director:
    """Let S5 take orders that reach nobody else in term 1. Then let S1 sell Ben his ticket in term 2."""
    director = _led_by("S5", server)
    for seat in range(1, noors_orders + 1):
        director.order("Noor", seat, "S5")
    director.lose_all().elect("S1", "S2", "S3").deliver("S1", "S5", "RequestVote")
    return _ben_orders(director, "S2", "S3").lose_all()


def _ben_orders(director: Director, *followers: str) -> Director:
    """Send Ben to S1, and let these followers confirm his order."""
    director.order("Ben", SEAT, "S1").write()
    for follower in followers:
        director.ask("S1", follower, "AppendEntries", times=3)
    return director


def _restart(director: Director, name: str) -> Director:
    return director.attempt("crash", name).attempt("restart", name)


def _s5_campaigns(director: Director) -> Director:
    return director.elect("S5", "S4", "S3", tries=1)


def _cleo_orders(director: Director) -> None:
    """If S5 leads, let Cleo order Ben's seat there."""
    if director.cluster["S5"].is_leader:
        _s5_replicates(director.order("Cleo", SEAT, "S5").write())


def _s5_replicates(director: Director) -> None:
    """Let S5 talk to S4 and S3 until it has committed its whole log."""
    for follower in ("S4", "S3") * _ROUNDS_TO_REPAIR_A_LOG:
        state = director.cluster["S5"]
        if state.commit_index < state.log.last_index:
            director.ask("S5", follower, "AppendEntries")


_SCRIPTS: dict[str, Callable[[type[Server]], Iterator[Cluster]]] = {
    "avoid": _avoid_the_witness,
    "vote-first": _vote_first,
    "crash": _crash_the_witness,
    "old-message": _old_message,
    "just-ask": _just_ask,
    "longer-log": _longer_log,
    "same-term": _same_last_term,
    "later-term": _later_last_term,
    "old-order": _old_order,
}
