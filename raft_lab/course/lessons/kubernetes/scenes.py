"""The scenes of lesson 07: three pods elect the one that prints Ada's tickets."""

from raft_lab.course.lessons.kubernetes.challenge.elector_chart import two_pods_run as two_pods_run
from raft_lab.course.lessons.kubernetes.pictures import leases
from raft_lab.course.lessons.kubernetes.pictures.demo import Demo
from raft_lab.course.lessons.kubernetes.pictures.fence import fence_scene
from raft_lab.course.lessons.kubernetes.pictures.handover import handover_picture
from raft_lab.course.lessons.kubernetes.pictures.own_night import MAX_STORY_STEPS, own_night
from raft_lab.course.lessons.kubernetes.pictures.whole_stack import WholeStack
from raft_lab.course.own_raft.servers import latest_trial
from raft_lab.course.own_raft.stack import stack_up_to
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.pictures.stack.film import stack_picture
from raft_lab.kube import Electors, scenarios
from raft_lab.kube.election.elector import SECOND
from raft_lab.kv import KVServer
from raft_lab.raft import Server
from raft_lab.view.elections.fence import MayWrite
from raft_lab.view.elections.focus import Focus
from raft_lab.view.elections.widget import ElectorsLab
from raft_lab.view.widget import Picture

_PAUSE_S = 30


def two_elections() -> Picture:
    """Lead you through the race of two pods, the crash of Raft's leader, and the crash of the leading pod."""
    ending = "pod-b took over after 15 s of silence. *The pods’ election rests on Raft, but it is a separate one.*"
    return stack_picture(leases.race(has_crashes=True), "Elect one pod", ending, has_api=True)


def a_free_lease(*, without: list[str] | None = None, server: type[Server] = KVServer) -> Electors:
    """Return an election in which no pod runs yet. Its `cluster` has the servers S1, S2 and S3, of which S1 leads.

    Args:
        without: the rules of Raft to turn off, such as ["election restriction"].
        server: the class of these servers. With `as_server(Raft, KVServer)`, they run your own Raft.

    Example:
        >>> from raft_lab.course.scenes import kubernetes
        >>> electors = kubernetes.a_free_lease()
        >>> electors.leader, electors.cluster.leader
        (None, 'S1')
    """
    electors = leases.free_lease(without, server=server)
    electors.cluster.step_limit = MAX_STORY_STEPS
    return electors


def sell_seat_14(electors: Electors) -> Picture:
    """Play what you have done to two pods and their etcd, move by move. Then each pod that works prints seat 14.

    Args:
        electors: those from `a_free_lease`, in which you may have started "pod-a" and "pod-b".

    Raises:
        RaftLabError: if the run has other pods, more servers, or more than 120 seconds.

    Example:
        >>> from raft_lab.course.scenes import kubernetes
        >>> electors = kubernetes.a_free_lease()
        >>> pod = electors.start("pod-a")
        >>> electors.run(1)
        >>> picture = kubernetes.sell_seat_14(electors)  # a notebook shows it at the end of a cell
    """
    film, ending = own_night(electors)
    return stack_picture(film, "Play your code", ending, has_api=True, unfolds=False)


def three_pods_and_a_printer() -> ElectorsLab:
    """Show three pods, of which one has been printing tickets for a while."""
    electors = scenarios.three_pods()
    electors.run(13)  # until Ben has seat 14
    focus = Focus(("Crash", "Restart", "Pause", "Resume", "Next leader", "Next request"))
    return ElectorsLab(electors, sells_tickets=True, focus=focus)


def the_demo_of_the_talk() -> Demo:
    """Show the talk's page, behind which three pods with sidecars elect a leader."""
    return Demo(scenarios.demo_of_2019())


def the_leader_is_cut_off() -> Picture:
    """Show the elector's three durations one at a time, and ask when a leader that is cut off stops."""
    return handover_picture(has_pause=False)


def a_pause_uses_up_the_gap() -> Picture:
    """Let you drag the leader's pause open until two pods print, and then again with a longer LeaseDuration."""
    return handover_picture(has_pause=True)


def the_fence() -> Picture:
    """Let you drag the leader's pause open until seat 14 is sold twice, and then try again behind a fence."""
    return lanes_picture(fence_scene())


def your_fence(may_write: MayWrite) -> ElectorsLab:
    """Pause the leader just before it sells seat 14, with your function in front of the printer."""
    electors = scenarios.three_pods()
    _pause_before_seat_14(electors)
    electors.run(_PAUSE_S + 9)
    title = f"A pause of {_PAUSE_S} s, behind your may_write"
    return ElectorsLab(electors, title=title, sells_tickets=True, may_write=may_write, focus=Focus())


def the_whole_stack() -> WholeStack:
    """Follow Ben's ticket through all that you have built, from the printer down to Raft's logs, and then attack it.

    It runs your file my_raft/my_raft.py. If the `log_is_up_to_date` that you checked last in this notebook has failed,
    the servers vote with that one.
    """
    from raft_lab.course import LOG_IS_UP_TO_DATE  # with this, the lesson's first lab would wait for the checker

    voter = latest_trial(LOG_IS_UP_TO_DATE)
    return WholeStack(stack_up_to(None)._replace(trials=(voter,) if voter and voter.has_failed else ()))


def _pause_before_seat_14(electors: Electors) -> float:
    """Let the leader sell 13 seats, and pause it. Return the time in seconds just after that."""
    electors.run_until(lambda: len(electors.guarded.writes) == 13)
    electors.run(0.5)
    electors.pause(str(electors.leader), _PAUSE_S)
    electors.run(0.5)
    return electors.now_us / SECOND
