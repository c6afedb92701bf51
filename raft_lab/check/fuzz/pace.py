"""Measure how soon a class recovers from each trouble, beside Raft. The times are simulated, so they never vary."""

import functools
from contextlib import suppress
from statistics import mean

from raft_lab.base.values import Value
from raft_lab.check.fuzz.generation.stories import Performance, performances
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.recovery.liveness import PROGRESS, recover
from raft_lab.check.fuzz.replaying import after_trouble
from raft_lab.check.stories.continuation import Harmed
from raft_lab.check.stories.harm_trial import HarmTrial
from raft_lab.check.stories.trial import Broken
from raft_lab.compare.baseline import Baseline
from raft_lab.raft import Server, with_rules
from raft_lab.sim.traits import ServerTraits

SLOWER = 1.4  # from this many times Raft's average on, a class counts as slower
FIRST_TRIES = 3  # with other random timeouts each. They only tell where more tries are worth making.
TRIES = 24
PATIENCE = 1500  # timers and messages for one recovery


class Delay(Value):
    """A trouble after which a class needs longer than Raft until all running servers have applied a new command.

    Attributes:
        trouble: what happens, as a sentence.
        ms: the average time of the class.
        usual_ms: that of Raft.
        tries: how many runs these are the averages of.
    """

    trouble: str
    ms: float
    usual_ms: float
    tries: int


def worst_delay(plan: Plan) -> Delay | None:
    """Return the trouble that slows the class down the most, or None if it is nowhere clearly slower than Raft."""
    stories = performances(plan.server, plan.size)  # type: ignore[arg-type]  # classes are hashable
    raft = _unchanged(plan.server)
    troubles = [story for story in stories if story.is_trouble and story.server is plan.server]
    suspects = [story for story in troubles if _delay(story, raft, FIRST_TRIES)]
    delays = [delay for story in suspects if (delay := _delay(story, raft, TRIES))]
    return max(delays, key=lambda delay: delay.ms / delay.usual_ms, default=None)


def _delay(story: Performance, raft: type[Server], tries: int) -> Delay | None:
    ms, usual_ms = _average_ms(story, tries), _average_ms(story._replace(server=raft), tries)
    if ms is None or not usual_ms or ms < SLOWER * usual_ms:
        return None
    return Delay(story.play.__doc__ or "", ms, usual_ms, tries)


def _unchanged(server: type[Server]) -> type[Server]:
    """Return the Raft that a class is a change of: our page or our engine, with the same optional rules."""
    if not ServerTraits(server).is_page:
        return with_rules(Server, *server.rules_on)
    from raft_lab.one_page.host import OnePage  # only a page needs the host

    return with_rules(OnePage, *server.rules_on)


@functools.lru_cache(maxsize=128)
def _average_ms(story: Performance, tries: int) -> float | None:
    """Return how long a recovery takes on average, or None if one of them does not succeed."""
    run = HarmTrial(story.server, story.size, Baseline.of(story.server))
    start = run.world
    with suppress(Harmed, Broken):  # the story itself has reported that
        story.play(run)
    stepper = after_trouble(start, run, run.names).stepper
    times_us = []
    for seed in range(tries):
        recovery = recover(stepper.fork(), PROGRESS, PATIENCE, seed)
        if recovery.violation:
            return None
        times_us.append(recovery.took_us)
    return mean(times_us) / 1000
