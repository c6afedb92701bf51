"""The run that shows why a clause of a rule is needed."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any, NamedTuple

from raft_lab.course.clauses.script import SEAT, ClauseScript
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.scenarios.director import Director, committed, led_by_s1
from raft_lab.sim.shop.server import Shop
from raft_lab.sim.switches.clause_text import ClauseText
from raft_lab.sim.switches.names import find
from raft_lab.sim.switches.switching import with_rules


class UsualHarm(Enum):
    """What a customer notices without a clause.

    Attributes:
        SOLD_TWICE: two customers have a ticket for seat 14.
        CLOSED: nobody gets a ticket, although a majority of the servers is connected.
        LONG_WAIT: Ben gets his ticket, but much later.
        NO_ANSWER: a leader takes Ben's order, and never answers it. Another leader could sell.
        OLD_ANSWER: long after Ben has his ticket, Cleo hears that his seat is free.
    """

    SOLD_TWICE = auto()
    CLOSED = auto()
    LONG_WAIT = auto()
    NO_ANSWER = auto()
    OLD_ANSWER = auto()


class OwnHarm(NamedTuple):
    """Another harm, which the script itself looks for with `ClauseScript.judge`.

    Attributes:
        struck: what happens without the clause, as the end of a sentence.
        whole: what happens with the whole rule. In both, `{}` stands for what the run has measured.
        is_a_wait: whether customers only wait, however long. Nobody is cheated then, so the strip stays calm.
    """

    struck: str
    whole: str
    is_a_wait: bool = False


SOLD_TWICE = OwnHarm(f"seat {SEAT} is sold twice", f"seat {SEAT} is sold only once")
"""For a shop whose tickets do not come from Raft's state machine."""


def open_shop(server: type[Server], servers: int = 3, seed: int = 1) -> Cluster:
    """Return a shop that S1 leads. Up to now, it has had all rules, because some servers could not elect a leader."""
    cluster = led_by_s1(servers, with_rules(Shop, *server.rules_on), seed=seed)
    committed(Director(cluster).write().cluster)
    if server.rules_off:
        cluster.swap(server)
    return cluster


def new_shop(server: type[Server], servers: int = 3) -> Cluster:
    """Return a shop before its first election."""
    return Cluster(servers, server=server)


@dataclass(frozen=True, kw_only=True)
class Clause(ClauseText):
    """A clause, and a run that shows the harm without it.

    Attributes:
        start: returns the cluster on which the script begins, given the class of its servers.
        script: plays the same moves with and without the clause, and notes three to five moments.
        director: the class of the argument that `script` gets.
        harm: what a customer notices without it.
        condition: the beginning of the sentence about the harm, such as "If the leader does not wait".
        reason: why the clause prevents the harm, in one or two sentences.
        setting: the optional rules of the run with the whole rule.
    """

    start: Callable[[type[Server]], Cluster] = open_shop
    script: Callable[[Any], None]
    director: type[ClauseScript] = ClauseScript
    harm: UsualHarm | OwnHarm
    condition: str
    reason: str
    setting: tuple[str, ...] = ()


def clause_text(name: str) -> dict[str, Any]:
    """Return the fields of the `ClauseText` with this whole name, with which its `Clause` begins."""
    named = find(name)
    assert named is not None, name
    return vars(named.clause)
