"""What is built on Raft: etcd's watches and transactions, and the election of pods in Kubernetes."""

from raft_lab.course.lessons.etcd.pictures import keys
from raft_lab.course.lessons.kubernetes.pictures import leases
from raft_lab.course.lessons.kubernetes.pictures.fence import fence_scene
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.pictures.stack.film import stack_picture
from raft_lab.view.widget import Picture


def a_put() -> Picture:
    """Lead you through a put, from Raft's log to a page that watches its key, and through a crash of the leader."""
    ending = "The page missed nothing. *Every put is an entry in Raft’s log*, so etcd survives whatever Raft survives."
    return stack_picture(keys.colours(), "Colour the web page", ending)


def two_transactions() -> Picture:
    """Let you send two transactions for the same seat, and follow them through Raft's log."""
    ending = "Both entries are committed. But Ben’s came first, and took the seat, *so Cleo’s check failed*."
    return stack_picture(keys.two_transactions(), "Try to sell seat 14 twice", ending)


def two_pods_race() -> Picture:
    """Let you follow the writes of two pods down into Raft's log, and the answers back up."""
    ending = "pod-a leads, and pod-b got a *conflict*. The pods never voted: *the order of Raft’s log decided.*"
    return stack_picture(leases.race(), "Elect one pod", ending, has_api=True)


def the_same_crash_twice() -> Picture:
    """Let you crash Raft's leader below a leading pod: first with all of Raft's rules, and then without one."""
    ending = "*Raft lost one entry, and two pods lead.* Both followed their rules, and so did the API server."
    return stack_picture(leases.same_crash_twice(), "Shake the foundation", ending, has_api=True)


def a_pod_freezes() -> Picture:
    """Let you pause the leading pod until seat 14 is sold twice, and then try again behind a fence."""
    return lanes_picture(fence_scene())
