"""Make one random run. The seed and the number of an action decide what happens next.

A random run works on worlds only, without a tape or a schedule. In some runs, time passes and timers follow each
server's own clock, so leases are reliable.
"""

import functools
import itertools
from bisect import bisect
from collections.abc import Iterator
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.check.fuzz.generation.random_actions import KIND, MAX_MESSAGES, RandomActions, SeededRandom
from raft_lab.check.fuzz.mixes import SWARM, Mix, RunSettings
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.raft import Server
from raft_lab.sim import Action, Cluster, Transition, World, actions as act, scenarios
from raft_lab.sim.arguments import server_names
from raft_lab.sim.schedule import draw
from raft_lab.sim.start import first_world
from raft_lab.sim.switches.switching import with_rules
from raft_lab.sim.traits import ServerTraits

SENDING = frozenset({"duplicate", "heartbeat", "propose", "session", "retry", "read", "lease"})  # they add messages
ATTEMPTS = 200  # how many actions to draw before we conclude that none is possible


class Opening(NamedTuple):
    """The world in which a run starts, and its first actions."""

    start: World
    actions: tuple[Action, ...]


class RandomRun:
    """A random run, one action at a time. The same arguments give the same run.

    Call `steps` to let it perform its actions. To perform them yourself, repeat three calls: `next_action`, then a
    method of `stepper`, and then `note_answers`.

    Attributes:
        key: the text from which all its random numbers are derived.
        settings: what it has drawn from its mix.
        server: the class of its servers, with the optional rules of this run.
        start: its first world.
        stepper: its present world and time.
    """

    def __init__(self, seed: int | str, server: type[Server] = Server, mix: Mix = SWARM) -> None:
        self.key = f"{mix.name}/{seed}"
        self.settings = RunSettings.drawn(mix, self.key)
        self.server = with_rules(server, *(rule for rule in self.settings.rules if rule not in server.rules_on))
        self.start, self._first_actions = self._draw_opening(mix)
        self.stepper = Stepper(self.start, self.settings.timing)
        self._actions = RandomActions(self.stepper, self.settings, mix.commands)
        weights = {kind: weight for kind, weight in self.settings.weights.items() if weight}
        self._kinds = tuple(weights)
        self._cumulative_weights = tuple(itertools.accumulate(weights.values()))

    def _draw_opening(self, mix: Mix) -> Opening:
        """Return a new cluster, or for `Mix.staged` of a hundred runs, the beginning of a scenario."""
        is_staged = bool(mix.scenarios) and draw(self.key, "staged") % 100 < mix.staged
        # Scenarios expect disks that write at once, and their clients speak to the standard state machine.
        traits = ServerTraits(self.server)
        if is_staged and "slow disk" not in traits.rules_on and not (traits.sells_tickets or traits.example_commands):
            name = mix.scenarios[draw(self.key, "stage") % len(mix.scenarios)]
            if whole := scenario(name, self.server):  # type: ignore[arg-type]  # classes are hashable
                length = draw(self.key, "depth") % (len(whole.actions) + 1)  # from none of its actions to all
                return Opening(whole.start, whole.actions[:length])
        return Opening(first_world(server_names(self.settings.servers), self.server, logs={}), actions=())

    @property
    def world(self) -> World:
        """The present world."""
        return self.stepper.world

    @property
    def number(self) -> int:
        """How many actions have been performed."""
        return self._actions.number

    def steps(self, count: int) -> Iterator[tuple[World, Action, Transition]]:
        """Perform the next `count` actions. Yield each with the world before it and what it did."""
        for _ in range(count):
            before = self.world
            action = self.next_action()
            done = self.stepper.perform(action)
            self.note_answers(done)
            yield before, action, done

    def next_action(self) -> Action:
        """Return the next action: from the scenario in which the run started while it lasts, then by chance."""
        number = self._actions.number
        action = self._first_actions[number] if number < len(self._first_actions) else self.choose()
        self._actions.previous_world = self.stepper.world
        return action

    def note_answers(self, done: Transition) -> None:
        """Record that an action was performed. Clients that got an answer go on to their next command."""
        self._actions.note_answers(done)

    def choose(self) -> Action:
        """Draw actions until one is possible now."""
        world = self.stepper.world
        attempts = ATTEMPTS if self._kinds else 0  # a run may have left out every kind that its mix has
        for attempt in range(attempts):
            total_weight = self._cumulative_weights[-1]
            rng = SeededRandom(f"{self.key}/{self._actions.number}/{attempt}")
            # Each kind has a stretch of the numbers up to `total_weight`, as long as its own weight.
            kind = self._kinds[bisect(self._cumulative_weights, rng.share(KIND) * total_weight)]
            if kind in SENDING and len(world.network) >= MAX_MESSAGES:
                continue
            action = self._actions.draw(kind, rng)
            if action is not None and self.stepper.refusal(action) is None:
                return action
        # All servers are down or cut off.
        return act.Restart(min(world.crashed)) if world.crashed else act.Stall(1000)


@functools.lru_cache(maxsize=256)
def scenario(name: str, server: type[Server]) -> Opening | None:
    """Return where the scenario starts and what happens in it, or None if `server` cannot play it."""
    try:
        cluster: Cluster = getattr(scenarios, name)(server)
    except (RaftLabError, StopIteration, LookupError, ValueError):  # the script needs a step that never happens
        return None
    first, *later = cluster.history
    return Opening(first.world, tuple(step.action for step in later if step.action is not None))
