"""Try out whether an inner rule that has just broken can lead to harm. The run itself does not change."""

from raft_lab.check.directed_runs.harm_trial import HarmTrial, as_actions
from raft_lab.check.directed_runs.moves import press_on
from raft_lab.check.fuzz.recovery.continuation import Continuation
from raft_lab.check.fuzz.replaying import Replay
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.sim.actions import Heal, Restart


def press_aside(stepper: Stepper) -> Continuation:
    """Heal all servers in a copy of the run, let its leaders go on, and try every rival. Return the harm, if any."""
    replay = Replay(stepper.fork())
    harm = replay.perform([Heal(), *map(Restart, sorted(stepper.world.crashed))])
    if harm is None and (harmed := press_on(HarmTrial.at(replay.stepper.world, replay.stepper.past))):
        harm = replay.perform(as_actions(harmed.steps))
    return Continuation(replay.actions, harm)
