"""Find out why an answer that has passed goes wrong in a later lesson, and which answers do."""

import functools
from collections.abc import Callable, Sequence
from dataclasses import replace

from raft_lab.base.errors import HandlerError
from raft_lab.course.exercises.own_methods import names_used_by
from raft_lab.course.own_raft.sections import Section
from raft_lab.course.own_raft.servers import Trial, alone
from raft_lab.guard.printing import silence
from raft_lab.guard.python_mistakes.remarks import remark_on_the_length
from raft_lab.raft import Server
from raft_lab.sim import Cluster, World, scenarios
from raft_lab.sim.shop.server import Shop

_COUNTING = ("tally", "commit-rule")
_BY_HAND = (
    "It counts a majority by hand, which is not enough while the servers change, in lesson 04. "
    "Call `self.has_quorum(…)` instead."
)
_NEEDS_OLD_ENTRIES = (
    "It reads old entries, which a snapshot will replace in lesson 03. Ask the log only about entries after "
    "`self.commit_index`, or about those in the message."
)


def why_unfit(section: Section, answer: type[Server]) -> str:
    """Return why an answer that has passed will go wrong in a later lesson, or ''."""
    if section.task in _COUNTING and {"has_quorum", "quorum_min"}.isdisjoint(names_used_by(answer)):
        return _BY_HAND
    if section.lesson >= "03":
        return ""
    if remark := remark_on_the_length(answer):
        return remark
    return _NEEDS_OLD_ENTRIES if _fails_after_a_snapshot(Trial(section, answer)) else ""


@functools.lru_cache(maxsize=64)
def _fails_after_a_snapshot(trial: Trial) -> bool:
    """Return whether an answer stops with an error in an election and a sale, once all logs are compacted."""
    cluster = Cluster.at(replace(_with_compacted_logs(), behaviour=alone([trial])))
    try:
        with silence():
            cluster.timeout("S2")
            cluster.run(60)
            if cluster.leader:
                cluster.order("Cleo", seat=15)
                cluster.run(120)
    except HandlerError:
        return True
    return False


@functools.cache
def _with_compacted_logs() -> World:
    cluster = scenarios.led(3, Shop)
    cluster.order("Ben", seat=14)
    cluster.run(120)
    for name in cluster.servers:
        cluster.compact(name)
    return cluster.world


def in_the_way(suspects: Sequence[Section], works_without: Callable[[Sequence[Section]], bool]) -> list[Section]:
    """Return the fewest sections for which ours must stand in, so that a run works. If that does not help, return none.

    Args:
        suspects: the student's own sections.
        works_without: plays the run with our answers for some of them.
    """
    if not (suspects and works_without(suspects)):
        return []
    needed = list(suspects)
    for suspect in suspects:
        others = [section for section in needed if section != suspect]
        if others and works_without(others):
            needed = others
    return needed
