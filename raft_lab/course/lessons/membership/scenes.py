"""The scenes of lesson 04: the shop moves to new machines."""

from raft_lab.course.lessons.membership.pictures import stages
from raft_lab.course.lessons.membership.pictures.learners import learners_picture
from raft_lab.course.lessons.membership.pictures.removed_leader import removed_leader_picture
from raft_lab.course.lessons.membership.pictures.splits import splits_picture
from raft_lab.view.widget import Picture


def jonas_switches_directly() -> Picture:
    """Let you split the servers while S1 goes from three voters to five in a single step."""
    return splits_picture(stages.DIRECT)


def ada_adds_a_step() -> Picture:
    """Let you split the servers in each of the four phases of joint consensus."""
    return splits_picture(*stages.PHASES, are_phases=True)


def newcomers_copy_the_log() -> Picture:
    """Let you choose when three new servers get their vote, and show how long Ben waits."""
    return learners_picture()


def the_leader_has_to_go() -> Picture:
    """Let you deliver the replies to a leader that removes itself, and count them on both lists."""
    return removed_leader_picture()
