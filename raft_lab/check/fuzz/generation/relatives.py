"""Fit random runs to Raft's relatives: Paxos, and classes with flexible quorums. Pages need the same.

Their members are fixed, Paxos has no snapshots, and a cluster must be large enough for both quorums. They differ from
Raft in what a new leader knows and does, so their own mixes replace leaders far more often than Raft's do.
"""

import functools
from collections.abc import Mapping
from dataclasses import replace

from raft_lab.check.fuzz.mixes import LEASES, MIXES, SWARM, USUAL_WEIGHTS, Mix
from raft_lab.raft import Server
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, SNAPSHOTS, STRONG_READS, TRANSFERS
from raft_lab.sim.actions.requests import MAX_SERVERS
from raft_lab.sim.switches.names import switch_named
from raft_lab.sim.traits import ServerTraits

_ACTIONS = {  # the kinds of random actions that need each thing that a class can leave out
    CHANGES_OF_MEMBERS: ("boot", "learner", "joint", "single"),
    SNAPSHOTS: ("compact",),
    STRONG_READS: ("read", "lease"),
    TRANSFERS: ("transfer",),
}
_SCENARIOS = {  # the same for the scenarios in which a run may start
    CHANGES_OF_MEMBERS: ("joint_consensus_split", "single_server_bug", "two_changes_at_once"),
    SNAPSHOTS: ("needs_snapshot", "snapshot_over_a_stray_tail"),
    STRONG_READS: ("read_of_a_new_leader",),
}

# Groups of events for `Mix.must`. `coverage.py` says when each of them happens.
_BASICS = ("leader elected", "leader deposed", "committed", "read answered", "crash", "restart")
_OF_PAXOS = ("entry proposed again", "command learned from a vote", "command overwritten")

# fmt: off
FIXED_MEMBERS = Mix(
    "fixed members",
    weights={"session": 1.0, "compact": 0.4, "transfer": 0.15, "timeout": 1.2, "silence": 1.5, "lose": 1.0},
    options=(*SWARM.options, "back up a whole term"),
    sizes=(1, 2, 3, 3, 3, 3, 4, 5, 5),
    must=(*_BASICS, "drop", "duplicate", "cut", "partition", "duplicate answered"),
)
"""Every kind of fault and request, and every optional rule."""

SHORT_REIGNS = Mix(
    "short reigns",
    weights={
        "timeout": 0.6, "campaign": 4.0, "isolate": 0.8, "partition": 0.3, "heal": 0.4, "lose": 12.0, "drop": 2.0,
        "propose": 0, "order": 2.0, "read": 1.0, "heartbeat": 0.6, "crash": 0.5, "restart": 2.0,
    },
    options=("one entry a message", "slow disk"),
    sizes=(3, 3, 3, 4, 5),
    must=_BASICS,
)
"""Leaders are cut off soon, and leave entries behind that only some servers have."""

HALF_DONE = Mix(
    "half done",
    weights={**SHORT_REIGNS.weights, "read": 2.0, "crash": 0.8, "restart": 4.0, "duplicate": 1.0},
    rules=("one entry a message",),
    options=("batching",),
    sizes=(3, 3, 3, 5),
    must=_BASICS,
)
"""The same with small messages, so that reads and crashes meet a leader that has sent only a part of its log."""

CHANGING_QUORUMS = Mix(
    "changing quorums",
    weights={
        **SHORT_REIGNS.weights, "partition": 1.5, "isolate": 0.3, "heal": 0.1, "cut": 0, "campaign": 6.0,
        "timeout": 0.2, "lose": 4.0, "drop": 0.5, "duplicate": 0.1, "heartbeat": 0.2, "read": 0.2, "crash": 0.1,
    },
    sizes=(5,),
    must=("leader elected", "leader deposed", "committed", "partition"),
)
"""Five servers in ever new partitions. A new leader then has to choose between the entries of several voters."""
# fmt: on

RELATIVES_MIXES: Mapping[str, Mix] = {
    mix.name: mix for mix in (FIXED_MEMBERS, SHORT_REIGNS, HALF_DONE, CHANGING_QUORUMS)
}

DEFAULT_MIXES = (LEASES, *[FIXED_MEMBERS, SHORT_REIGNS] * 2, *[HALF_DONE, CHANGING_QUORUMS] * 3)  # a seed draws one
MIXES_FOR_PAGES = (SWARM, SWARM, SWARM, SHORT_REIGNS, HALF_DONE, CHANGING_QUORUMS)


def has_own_quorums(server: object) -> bool:
    """Return whether these servers have quorums of fixed sizes, which mean something else in another cluster."""
    return not ServerTraits(server).quorums.are_majorities


def fewest_servers(server: object) -> int:
    """Return the size of the smallest cluster that has both quorums."""
    quorums = ServerTraits(server).quorums
    return max(quorums.elect or 1, quorums.commit or 1)


def usual_size(server: object) -> int:
    """Return the largest cluster in which every election quorum overlaps every commit quorum. For majorities, 3."""
    quorums = ServerTraits(server).quorums
    if quorums.elect is None or quorums.commit is None:
        return max(3, fewest_servers(server))
    return min(quorums.elect + quorums.commit - 1, MAX_SERVERS)


def applicable(rules: tuple[str, ...], server: type[Server]) -> tuple[str, ...]:
    """Return those of the optional `rules` that can be turned on for this class."""
    return tuple(name for name in rules if switch_named(name).applies_to(server))


def _left_out(names: Mapping[str, tuple[str, ...]], server: type[Server]) -> list[str]:
    """Return the names that are listed under the things that a class leaves out."""
    return [name for thing in names if ServerTraits(server).why_without(thing) for name in names[thing]]


def playable(scenarios: tuple[str, ...], server: type[Server]) -> tuple[str, ...]:
    """Return those of the `scenarios` that need nothing that this class leaves out."""
    return tuple(name for name in scenarios if name not in _left_out(_SCENARIOS, server))


@functools.lru_cache(maxsize=64)
def fitted(mix: Mix, server: type[Server]) -> Mix:
    """Return the mix without what a class leaves out. For Raft, return the mix itself."""
    is_relative = ServerTraits(server).is_relative
    left_out = _left_out(_ACTIONS, server)
    optional_rules = (*mix.rules, *mix.options)
    if not is_relative and not left_out and applicable(optional_rules, server) == optional_rules:
        return mix
    weights = {kind: weight for kind, weight in mix.weights.items() if kind not in left_out}
    weights |= {kind: 0 for kind in left_out if kind in USUAL_WEIGHTS}
    return replace(
        mix,
        weights=weights,
        rules=applicable(mix.rules, server),
        options=applicable(mix.options, server),
        sizes=_sizes(mix, server),
        staged=0 if is_relative else mix.staged,  # the scenarios are about Raft
        scenarios=playable(mix.scenarios, server),
        must=_expected_events(mix, server),
    )


def _is_built_in(mix: Mix) -> bool:
    return mix in (*MIXES.values(), *RELATIVES_MIXES.values())


def _sizes(mix: Mix, server: type[Server]) -> tuple[int, ...]:
    if has_own_quorums(server) and _is_built_in(mix):
        return (usual_size(server),)
    return tuple(size for size in mix.sizes if size >= fewest_servers(server)) or (usual_size(server),)


def _expected_events(mix: Mix, server: type[Server]) -> tuple[str, ...]:
    """Return what a report should miss if it never happens. Raft's mixes also list events that only Raft has."""
    if not _is_built_in(mix):
        return mix.must
    events = mix.must if mix.name in RELATIVES_MIXES else _BASICS
    if ServerTraits(server).why_without(STRONG_READS):
        events = tuple(event for event in events if event != "read answered")
    return (*events, *_OF_PAXOS) if ServerTraits(server).algorithm == "Paxos" else events
