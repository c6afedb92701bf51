"""Define a scenario, and play it."""

import contextlib
import inspect
from collections.abc import Callable
from dataclasses import dataclass, field

from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, ELECTION, GOALS
from raft_lab.check.fuzz.shrink import replay, shrink
from raft_lab.sim.actions import Duplicate
from raft_lab.sim.start import first_world
from raft_lab.tools.programs.floods import with_remark_on_flood
from raft_lab.tools.programs.scenarios.directed_cluster import SERVERS, NotReached, WentWrong
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import expect_leader, expect_progress
from raft_lab.tools.programs.scenarios.results import ScenarioResult
from raft_lab.tools.programs.server import Program

REPLAYS = 300  # how many shorter versions of a failed run to try,
REPLAYS_WITHOUT_PROGRESS = 25  # and how many if each of them ends with a long wait

Script = Callable[[ProgramDirector], None]


@dataclass(frozen=True)
class Scenario:
    """A story that leads a program into one chosen state.

    Attributes:
        name: its name, such as "Figure 8".
        story: what happens in it, in one sentence.
        script: the function that tells the director what to do.
        servers: how many servers the cluster has at first.
        goal: what the level asks of a healed cluster: one of the goals in `liveness.py`.
        needs: the features that a program must support.
    """

    name: str
    story: str
    script: Script
    servers: int
    goal: str
    needs: tuple[str, ...] = ()


@dataclass
class Playbook:
    """The scenarios of one level, in the order in which they are played.

    Attributes:
        goal: what the level asks of a healed cluster.
        scenarios: those that were added so far.
    """

    goal: str
    scenarios: list[Scenario] = field(default_factory=list)

    def add(self, name: str, servers: int = 3, needs: tuple[str, ...] = ()) -> Callable[[Script], Script]:
        """Return a decorator that adds a script. The first paragraph of its docstring tells readers what happens."""

        def add_script(script: Script) -> Script:
            first_paragraph = (inspect.getdoc(script) or "").split("\n\n")[0]
            story = " ".join(first_paragraph.split())
            self.scenarios.append(Scenario(name, story, script, servers, self.goal, needs))
            return script

        return add_script


def play(scenario: Scenario, server: type[Program], shorten: bool = True) -> ScenarioResult:
    """Lead a program through a scenario. Afterwards, old messages arrive again, and the cluster must make progress.

    Args:
        scenario: the scenario.
        server: the program.
        shorten: whether to shorten a run that goes wrong. That takes much longer than the scenario itself.

    Raises:
        NotRepeatable: the program did something else when the run that goes wrong was repeated.
    """
    if missing := sorted(set(scenario.needs) - server.supports):
        return ScenarioResult(scenario.name, not_reached=f'the program does not support "{missing[0]}"')
    assert server.runner is not None
    start = first_world(SERVERS[: scenario.servers], server, logs={})
    director = ProgramDirector(start)
    try:
        not_reached = _tell_story(scenario, director)
        with contextlib.suppress(NotReached):
            _end_story(scenario, director)
    except WentWrong as wrong:
        violation = wrong.violation
        if violation.invariant in GOALS:
            violation = with_remark_on_flood(violation, director.world)
        run = Counterexample(start, tuple(director.actions), violation, shortest=False)
        if not server.is_hang(run.violation):
            server.runner.check_repeatable()  # only a program that does the same again can be judged
        return ScenarioResult(scenario.name, shortened(run) if shorten else run)
    finally:
        server.runner.stop()
    return ScenarioResult(scenario.name, not_reached=not_reached)


def _tell_story(scenario: Scenario, director: ProgramDirector) -> str:
    """Run the script. Return why its case did not arise, or ''."""
    not_reached = ""
    try:
        scenario.script(director)
    except NotReached as reason:
        not_reached = str(reason)
    if scenario.goal == ANSWERS:  # at the early levels, a program need not answer clients yet
        director.check_answers()
    return not_reached


def _end_story(scenario: Scenario, director: ProgramDirector) -> None:
    director.restart(*sorted(director.world.crashed))
    director.redeliver_samples()
    # A server that was removed may not know it, and would disturb the others with its elections.
    members = director.world.ghosts.committed.configuration.members
    if scenario.goal == ELECTION:
        expect_leader(director, members)
    else:
        expect_progress(director, members)
    if scenario.goal == ANSWERS:
        director.check_answers()


def shortened(run: Counterexample) -> Counterexample:
    """Return a shorter version of a scenario's run that goes wrong.

    A run in which something failed to happen stays as it is: without some of its steps, it would prove nothing.
    """
    server = run.start.behaviour
    assert isinstance(server, type)
    assert issubclass(server, Program)
    if server.is_hang(run.violation) or replay(run, run.start, run.actions) is None:
        return run
    # The copies lie all over the run, so removing them one by one would use up the replays.
    without_copies = [action for action in run.actions if not isinstance(action, Duplicate)]
    run = replay(run, run.start, without_copies) or run
    return shrink(run, replays=REPLAYS_WITHOUT_PROGRESS if run.violation.invariant in GOALS else REPLAYS)
