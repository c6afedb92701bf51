"""The longer moves of the directed runs that only `fuzz` plays."""

from collections.abc import Collection
from contextlib import suppress
from itertools import combinations

from raft_lab.check.directed_runs.continuation import Harmed, try_rivals
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.trial import Broken
from raft_lab.raft.omissions import STRONG_READS
from raft_lab.sim.actions import Deliver, Read, Reconfigure
from raft_lab.sim.traits import ServerTraits

PROMISE_US = 150_000  # the minimum election timeout, for which a follower refuses other candidates
_FEW = 2  # servers


def change(run: HarmTrial, leader: str, voters: Collection[str], single: bool = False) -> HarmTrial:
    """Ask a leader for these voters. All other servers become learners, so that they can return."""
    run.do(Reconfigure(leader, frozenset(voters), frozenset(run.names).difference(voters), single))
    return run


def read(run: HarmTrial, name: str, how: str = "read-index") -> HarmTrial:
    """Let a client read at this server, unless its class leaves strong reads out."""
    if not ServerTraits(run.world.behaviour).why_without(STRONG_READS):
        run.do(Read(name, f"r{len(run.world.ghosts.reads) + 1}", how))
    return run


def read_everywhere(run: HarmTrial) -> None:
    """Let a client read at each server, in a fork. Then only old messages arrive, or only those of a few servers."""
    if ServerTraits(run.world.behaviour).why_without(STRONG_READS):
        return
    for name in run.names:
        asked = read(run.fork().lose_all(), name)
        if not (run[name].is_leader or asked.pending):
            continue
        haunted = asked.fork()
        for message in [m for m in run.sent if m.dst == name and m.term <= run[name].current_term]:
            haunted.do(Deliver(message))
        for peer in run.others(name):
            asked.fork().exchange((name, peer))
        unaware = [other for other in run.names if run[other].current_term <= run[name].current_term]
        if not run[name].is_leader:  # the leader has restarted, or its confirmation overtakes its entries
            others = run.others(name)
            asked.fork().reboot(*others).deliver_latest(name, *others)
            overtaken = asked.fork().deliver_latest(name, *others).exchange(others)
            for other in others:
                overtaken.deliver_latest(other, name)
        asked.exchange(unaware).send_heartbeats(name).exchange(unaware)


def overthrow(run: HarmTrial) -> None:
    """Let each server try to win, in a fork. Then let one take over without the leaders' knowledge, and read."""
    try_rivals(run)
    others = [name for name in run.names if not run[name].is_leader]
    if len(others) == len(run.names):
        return
    for rival in others:
        voters = [name for name in others if name != rival]
        fork = run.fork().elect(rival, *voters)
        if fork[rival].is_leader:
            read_everywhere(fork.sell(rival, *voters))
            return


def press_on(run: HarmTrial) -> Harmed | None:
    """Search for harm after a broken rule: let each leader go on with a few servers, and then try every rival."""
    try:
        with suppress(Broken):  # after a broken rule, a handler may fail, too
            overthrow(run)
            read_everywhere(run)
            try_rivals(run.fork().reboot(*run.names))
        for leader in [name for name in run.names if run[name].is_leader] or run.names[:_FEW]:
            others = run.others(leader)
            for peers in (*combinations(others, 1), *combinations(others, _FEW)):
                with suppress(Broken):
                    fork = run.fork() if run[leader].is_leader else run.fork().elect(leader, *others)
                    try_rivals(fork.order(leader).exchange((leader, *peers)))
    except Harmed as harmed:
        return harmed
    return None
