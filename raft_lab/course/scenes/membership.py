"""The scenes of lesson 04: the shop moves to new machines."""

from raft_lab import Shop
from raft_lab.course.questions import question
from raft_lab.course.scenes.splits import stages
from raft_lab.course.scenes.splits.picture import splits_picture
from raft_lab.sim import scenarios
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture


def jonas_switches_directly() -> Picture:
    """Let you split the servers while S1 goes from three voters to five in a single step."""
    return splits_picture(stages.DIRECT)


def ada_adds_a_step() -> Picture:
    """Let you split the servers in each of the four phases of joint consensus."""
    return splits_picture(*stages.PHASES, are_phases=True)


def the_leader_has_to_go() -> Lab:
    """Ask when a leader that removes itself stops leading."""
    return scenarios.before_the_move(Shop).lab(show="large-logs", ask=question("04-leader"))
