"""The longer moves of the stories that only `fuzz` plays, and stories that make such moves at random."""

from collections.abc import Collection

from raft_lab.check.stories.continuation import Harmed, try_rivals
from raft_lab.check.stories.harm_trial import HarmTrial
from raft_lab.check.stories.story import S1
from raft_lab.check.stories.trial import Broken
from raft_lab.raft.omissions import STRONG_READS
from raft_lab.sim.actions import Compact, Deliver, Read, Reconfigure
from raft_lab.sim.choices import Choices
from raft_lab.sim.traits import ServerTraits

SNAPSHOTS, MEMBERS, READS = "snapshots", "members", "reads"
PROMISE_US = 150_000  # the minimum election timeout, for which a follower refuses other candidates

_MOVES = 15  # in a random story
_MOVES_PER_TEST = 3
_ATTEMPTS = 6  # to press on after a broken rule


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
        asked = read(run.fork().lose(), name)
        if not (run[name].is_leader or asked.pending):
            continue
        haunted = asked.fork()
        for message in [m for m in run.sent if m.dst == name and m.term <= run[name].current_term]:
            haunted.do(Deliver(message))
        for peer in run.others(name):
            asked.fork().settle((name, peer))
        unaware = [other for other in run.names if run[other].current_term <= run[name].current_term]
        if not run[name].is_leader:  # the leader has restarted, or its confirmation overtakes its entries
            others = run.others(name)
            asked.fork().reboot(*others).tell(name, *others)
            overtaken = asked.fork().tell(name, *others).settle(others)
            for other in others:
                overtaken.tell(other, name)
        asked.settle(unaware).heartbeat(name).settle(unaware)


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
    """Search for harm after a broken rule: let the leaders go on for a while, and then try to overthrow them."""
    random = Choices("press on")
    for attempt in range(_ATTEMPTS):
        fork = run.fork()
        try:
            for _ in range(min(attempt, random.between(1, 3))):
                _move(fork, random, topics=())
            overthrow(fork)
            read_everywhere(fork)
            try_rivals(fork.reboot(*fork.names))
        except Harmed as harmed:
            return harmed
        except Broken:  # after a broken rule, a handler may fail, too
            pass
    return None


def random_moves(topics: tuple[str, ...], number: int, run: HarmTrial) -> None:
    """Make random moves, also about these topics. From time to time, test safety, and progress with few servers."""
    random = Choices(*topics, number)
    run.elect(S1, *run.others(S1)).sync(S1, *run.others(S1))
    for count in range(1, _MOVES + 1):
        _move(run, random, topics)
        newest = max(run.names, key=lambda name: run[name].current_term)
        if run[newest].is_leader and MEMBERS not in topics:
            run.fork().sell(newest, *random.shuffled(run.others(newest))[: len(run.names) // 2])
        if count % _MOVES_PER_TEST == 0:
            overthrow(run)
        if count % _MOVES_PER_TEST == 0 and READS in topics:
            read_everywhere(run)


def _move(run: HarmTrial, random: Choices, topics: tuple[str, ...]) -> None:
    """Let a leader work with some of the other servers, or replace it."""
    leaders = [name for name in run.names if run[name].is_leader]
    if not leaders or random.happens(0.2):
        candidate, *voters = random.shuffled(run.names)
        run.elect(candidate, *voters[: random.between(len(voters) // 2, len(voters))])
        return
    leader = random.one_of(leaders)
    peers = random.shuffled(run.others(leader))[: random.between(1, len(run.names) - 1)]
    for topic in topics:
        if random.happens(0.5):
            _move_on_topic(run, random, topic, leader)
    match random.one_of(("sell", "sell", "ask", "ask", "tell", "tell", "order", "haunt", "reboot")):
        case "sell":
            run.sell(leader, *peers)
        case "ask":
            run.order(leader).heartbeat(leader).ask(leader, *peers)
        case "tell":
            run.heartbeat(leader).tell(leader, *peers)
        case "order":
            run.order(leader, 2)
        case "haunt":
            run.haunt(random.one_of(run.names))
        case _:
            run.reboot(random.one_of(run.names))


def _move_on_topic(run: HarmTrial, random: Choices, topic: str, leader: str) -> None:
    anyone = random.one_of(run.names)
    if topic == SNAPSHOTS:
        run.do(Compact(leader))
        run.do(Compact(anyone))
    elif topic == READS:
        read(run, leader)
    elif random.happens(0.5):
        change(run, leader, run[leader].configuration.voters ^ {anyone} or {leader}, single=True)
    else:
        change(run, leader, random.shuffled(run.names)[: random.between(1, len(run.names))])
