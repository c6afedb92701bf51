"""Choose the directed runs that `fuzz` plays with a class, and the variants of the class that play them.

The order is part of what a seed means: the first directed run has the seed -1, the second one -2, and so on.
"""

import functools
from collections.abc import Callable, Iterator
from typing import NamedTuple

from raft_lab.check.directed_runs import beyond, directed, restarts, troubles
from raft_lab.check.directed_runs.directed_run import MANY, DirectedRun
from raft_lab.check.directed_runs.harm_trial import (
    SMALL_MESSAGES,
    HarmTrial,
    LeadsIn,
    broken_invariants,
    broken_promises,
)
from raft_lab.check.directed_runs.wandering import random_directed_runs
from raft_lab.check.fuzz.generation.relatives import applicable
from raft_lab.check.fuzz.variants import is_changed_raft, without_no_op
from raft_lab.raft import Server
from raft_lab.sim.actions import Action, Propose, Reconfigure, Timeout
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits

_CALM_ELECTIONS = ("pre-vote", "leader stickiness", "check-quorum")
_FIRST_DIRECTED_RUNS = 6  # those of Figure 2 that come before the others. They show most mistakes.
_COMPACTING_DIRECTED_RUNS = 18  # those that are played again with snapshots

_EARLY = (Action,)  # a server takes a snapshot as soon as it can,
_LATE = (Timeout, Propose, Reconfigure)  # or only when it has a term or an entry that is not committed

_WITHIN_FIGURE_2 = ((beyond.figure_8_of_no_ops, 5), (beyond.impatience, 3), (beyond.unheard_follower, 3))
_CHANGES = (
    (beyond.two_leaders_change_one, 4),
    (beyond.hasty_changes, 5),
    (beyond.forgotten_changes, 5),
    (beyond.new_members_take_over, 5),
    (beyond.changes_cut_short, 4),
)
_BEYOND_FIGURE_2 = (
    (beyond.new_reader, 3),
    (beyond.late_successor, 3),
    (beyond.retries, 3),
    (beyond.lost_request, 3),
    (beyond.expired_session, 3),
    *_CHANGES,
    (beyond.changes_cut_short, 3),
    (beyond.inherited_change, 5),
    (beyond.snapshot_overtaken, 3),
    (beyond.snapshot_over_a_stray_tail, 3),
    (beyond.snapshot_over_a_newer_tail, 3),
)
_WITH_RESTARTS = (
    (restarts.first_reign, 1, ("slow disk",)),
    (restarts.first_reign, 2, ("slow disk",)),
    (restarts.first_reign, 3, ("slow disk", "leader stickiness")),
    (restarts.takeover, 3, ("slow disk",)),
    (restarts.repairs, 3, ("slow disk",)),
    (restarts.growth, 3, ("slow disk",)),
)
_WITH_OPTIONAL_RULES = (
    (beyond.new_reader, 3, ("follower reads",)),
    (beyond.readers_everywhere, 3, ("follower reads",)),
    (beyond.readers_everywhere, 5, ("follower reads",)),
    (beyond.late_successor, 3, ("leader stickiness",)),
    (beyond.loyal_minority, 5, ("leader stickiness", "follower reads")),
    (restarts.busy_readers, 3, ("leader stickiness", "check-quorum")),
    (directed.rivals, 3, _CALM_ELECTIONS),
    (directed.second_campaign, 5, _CALM_ELECTIONS),
    (directed.old_leader, 3, _CALM_ELECTIONS),
    (directed.stray_tail, 3, ("back up a whole term", SMALL_MESSAGES)),
    (directed.half_shared_term, 5, ("back up a whole term", SMALL_MESSAGES)),
)


class Performance(NamedTuple):
    """A directed run, and the servers that play it.

    Attributes:
        play: directs the run.
        server: the class, perhaps with optional rules or without its no-op.
        size: the number of servers.
        leads_in: finds the steps from which to search for harm.
        compacts_after: the kinds of actions after which a server takes a snapshot.
        is_trouble: whether the servers must then recover by their own timers.
    """

    play: Callable[[HarmTrial], None]
    server: type[Server]
    size: int
    leads_in: LeadsIn = broken_invariants
    compacts_after: tuple[type[Action], ...] = ()
    is_trouble: bool = False


def can_play_directed_runs(server: type[Server]) -> bool:
    """Return whether a class is a changed Raft. The runs say nothing about its relatives or a new state machine."""
    traits = ServerTraits(server)
    takes_text = str in traits.command_types or bool(traits.example_commands)
    return is_changed_raft(server) and takes_text and not traits.program


@functools.lru_cache(maxsize=8)
def performances(server: type[Server], size: int | None) -> tuple[Performance, ...]:
    """Return the directed runs for a class, the most telling ones first. A `size` keeps only those of that size."""
    if not can_play_directed_runs(server):
        return ()
    return tuple(performance for performance in _all_performances(server) if size in (None, performance.size))


def _all_performances(server: type[Server]) -> Iterator[Performance]:
    has_more_than_figure_2 = not ServerTraits(server).is_page
    of_the_capstone = [
        _in_figure_2(directed_run, server) for directed_run in (*directed.DIRECTED_RUNS, *random_directed_runs(0))
    ]
    no_op_less = without_no_op(server)  # type: ignore[arg-type]  # classes are hashable
    yield from of_the_capstone[:_FIRST_DIRECTED_RUNS]
    yield from (Performance(play, server, size) for play, size in _WITHIN_FIGURE_2)
    if has_more_than_figure_2:
        yield from (Performance(play, server, size) for play, size in _BEYOND_FIGURE_2)
        yield _with_rules(restarts.busy_readers, 3, ("follower reads",), server)
    yield from of_the_capstone[_FIRST_DIRECTED_RUNS:]
    yield from (_with_rules(play, size, rules, server) for play, size, rules in _WITH_RESTARTS)
    if no_op_less:
        yield from (_in_figure_2(directed_run, no_op_less) for directed_run in directed.DIRECTED_RUNS)
    if has_more_than_figure_2:
        yield from (_with_rules(play, size, rules, server) for play, size, rules in _WITH_OPTIONAL_RULES)
        yield from _with_snapshots(server)
    yield from (performance._replace(is_trouble=True) for performance in _troubles(server))
    yield Performance(troubles.one_loyal_follower, server, 4, is_trouble=True)
    if has_more_than_figure_2:
        yield _with_rules(troubles.one_loyal_follower, 4, _CALM_ELECTIONS, server)._replace(is_trouble=True)
        yield Performance(beyond.snapshot_after_a_newer_one, server, 3)
        yield _with_rules(beyond.promise_outlives_its_term, 3, ("leader stickiness",), server)


def _with_snapshots(server: type[Server]) -> Iterator[Performance]:
    """Yield directed runs about other things, in which the servers also take snapshots."""
    yield from (Performance(play, server, size, compacts_after=_LATE) for play, size in _CHANGES)
    for play in (beyond.unheard_follower, beyond.retries, beyond.new_reader):
        yield Performance(play, server, 3, compacts_after=_EARLY)
    for directed_run in (
        directed_run for directed_run in directed.DIRECTED_RUNS[:_COMPACTING_DIRECTED_RUNS] if directed_run.size == 3
    ):
        for moments in (_EARLY, _LATE):
            yield _in_figure_2(directed_run, server)._replace(compacts_after=moments, leads_in=broken_invariants)


def _troubles(server: type[Server]) -> Iterator[Performance]:
    yield from (Performance(trouble, server, size) for trouble, size in troubles.IN_FIGURE_2)
    if not ServerTraits(server).is_page:
        yield from (Performance(trouble, server, size) for trouble, size in troubles.BEYOND_FIGURE_2)
        for trouble in (troubles.leader_down, troubles.split_vote, troubles.high_term, troubles.blackout):
            yield _with_rules(trouble, 3, _CALM_ELECTIONS, server)
        yield _with_rules(troubles.high_term_beside_a_leader, 3, _CALM_ELECTIONS, server)
        for trouble in (troubles.leader_down, troubles.needs_snapshot, troubles.only_voter):
            yield _with_rules(trouble, 3, ("follower reads", "slow disk"), server)


def _in_figure_2(directed_run: DirectedRun, server: type[Server]) -> Performance:
    rules = (SMALL_MESSAGES,) if directed_run.entries_per_message < MANY else ()
    return _with_rules(directed_run.play, directed_run.size, rules, server)._replace(leads_in=broken_promises)


def _with_rules(
    play: Callable[[HarmTrial], None], size: int, rules: tuple[str, ...], server: type[Server]
) -> Performance:
    return Performance(play, with_rules(server, *applicable(rules, server)), size)
