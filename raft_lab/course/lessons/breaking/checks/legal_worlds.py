"""Worlds in which an invariant must hold. Each comes from a run of Raft, so a false alarm can always be shown.

Leaders change often in these runs, and reach only some followers. So logs conflict, and commit indexes are far apart.
There are no snapshots and no changes of members, because the task does not mention them.
"""

import functools
from collections.abc import Iterator, Sequence

from raft_lab import Cluster, Server
from raft_lab.check.counterexample import Run
from raft_lab.course.lessons.breaking.checks.broken_runs import STORIES
from raft_lab.raft import Message
from raft_lab.sim import Action, World
from raft_lab.sim.actions import Crash, Deliver, Heartbeat, Propose, Restart, Timeout
from raft_lab.sim.choices import Choices

MAX_SERVERS = 9

_SHAPES = ((1, 0, 3), (2, 0, 3), (3, 0, 9), (3, 12, 6), (4, 1, 4), (5, 0, 6), (7, 3, 2), (9, 1, 2), (2, 110, 1))
"""For each run: how many servers it has, how many entries they begin with, and how many elections follow."""


@functools.lru_cache(maxsize=2)
def legal_worlds(seed: int) -> list[tuple[World, Run]]:
    """Return worlds that differ in a term, role, log or commit index, each with its run. Small ones come first."""
    different: dict[object, tuple[World, Run]] = {}
    for world, run in sorted(_all_worlds(seed), key=lambda pair: (len(pair[0].servers), len(pair[1].actions))):
        servers = tuple((one.current_term, type(one.role), one.log, one.commit_index) for one in world.servers.values())
        different.setdefault((servers, world.crashed), (world, run))
    return list(different.values())


def drawn_log(choices: Choices, length: int) -> list[tuple[int, str]]:
    """Return the terms and commands of a log. Terms skip, and commands repeat and overwrite each other."""
    term = choices.one_of((1, choices.between(2, 9), choices.between(257, 999)))
    log = []
    for _ in range(length):
        log.append((term, _order(choices)))
        term += choices.one_of((0, 0, 1, 7))
    return log


def _order(choices: Choices) -> str:
    return choices.one_of(("set seat14 Ben", "set seat14 Cleo", "set seat15 Ben", "set seat15 Dan"))


def _all_worlds(seed: int) -> Iterator[tuple[World, Run]]:
    for story in STORIES:
        first, *steps = story.played_by(Server).history
        play = _Play(first.world)
        for step in steps:
            assert step.action is not None
            play.attempt(step.action)
        yield from play.worlds
    choices = Choices("legal worlds", seed)
    for servers, length, elections in _SHAPES:
        names = [f"S{number}" for number in range(1, servers + 1)]
        play = _Play(Cluster(servers, logs=dict.fromkeys(names, drawn_log(choices, length))).world)
        if servers in (3, 5):
            _play_a_duel(play, choices)
        for _ in range(elections):
            _play_a_term(play, choices)
        for name in choices.shuffled(names):
            play.attempt(Crash(name))
        yield from play.worlds


class _Play:
    """A run without the clocks and checks of a `Cluster`, which would take most of the time.

    Attributes:
        world: the present world.
        worlds: every world so far, with the run that leads to it.
    """

    def __init__(self, start: World) -> None:
        self.world = start
        self.worlds = [(start, Run(start, ()))]

    def attempt(self, action: Action) -> tuple[Message, ...]:
        """Perform an action if it is possible, and return the messages that it sends."""
        if action.refusal(self.world):
            return ()
        transition = action.perform(self.world)
        _, run = self.worlds[-1]
        self.world = transition.world
        self.worlds.append((self.world, Run(run.start, (*run.actions, action))))
        return transition.sent

    def among(self, group: Sequence[str], action: Action) -> None:
        """Perform an action, and deliver all messages that follow from it within this group of servers."""
        messages = list(self.attempt(action))
        while messages:
            message = messages.pop(0)
            if message.dst in group:
                messages += self.attempt(Deliver(message))


def _play_a_duel(play: _Play, choices: Choices) -> None:
    """Let two leaders append entries that no other server gets. The first one returns, and commits its older ones."""
    first, second, *others = choices.shuffled(play.world.servers)
    for leader in (first, second):
        for _ in range(2):  # in its first attempt, it may only learn the present term
            for request in play.attempt(Timeout(leader)):
                for reply in play.attempt(Deliver(request)) if request.dst in others else ():
                    play.attempt(Deliver(reply))
        for _ in range(choices.between(1, 3)):
            play.attempt(Propose(leader, _order(choices)))
    for action in (Heartbeat(first), Timeout(first), Heartbeat(first)):
        play.among([first, *others], action)


def _play_a_term(play: _Play, choices: Choices) -> None:
    """Let a majority elect a leader, which commits an order. Its later orders reach only a minority."""
    names = choices.shuffled(play.world.servers)
    if choices.between(0, 3):  # usually, the old leaders are left out
        names.sort(key=lambda name: play.world.servers[name].is_leader)
    majority = names[: len(names) // 2 + 1]
    for name in majority:
        play.attempt(Restart(name))
    logs = {name: play.world.servers[name].log for name in majority}
    majority.sort(key=lambda name: (logs[name].last_term, logs[name].last_index), reverse=True)
    leader = majority[0]
    for _ in range(2):  # in its first attempt, it may only learn the present term
        play.among(majority, Timeout(leader))
    play.among(majority, Propose(leader, _order(choices)))
    play.among(choices.one_of((names, majority, majority[:2])), Heartbeat(leader))
    for _ in range(choices.between(0, 3)):
        play.among(majority[:-1], Propose(leader, _order(choices)))
    play.attempt(choices.one_of((Crash, Timeout))(choices.one_of(names)))
