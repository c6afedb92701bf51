"""Make a story of what a student's code has done to two pods and their etcd. Each of its actions becomes a move."""

from raft_lab.base.errors import RaftLabError
from raft_lab.course.lessons.kubernetes.pictures.leases import FORMER_PODS
from raft_lab.course.pictures.stack.film import Film
from raft_lab.course.pictures.stack.pods import CUSTOMERS, TwoPods
from raft_lab.kube import Electors
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.history import is_chosen
from raft_lab.sim import Step
from raft_lab.sim.actions import Crash, Deliver, Drop, Instruct, Restart, Timeout
from raft_lab.view.lab.encoding.badge import badge_of

MAX_STORY_S = 120
"""How much simulated time a story may cover. That is eight leases of the usual length."""
MAX_STORY_STEPS = 10_000
"""More than that time needs. With it, the clock refuses `electors.run(500)` at once."""
_SERVERS = 3


def own_night(electors: Electors) -> tuple[Film, str]:
    """Return the film of a run, followed by a sale, and the words that sum it up."""
    _refuse_what_cannot_be_drawn(electors)
    cluster = electors.cluster
    present = cluster.now
    actions = _own_actions(electors)
    start, *ends = [*(step.parent for step in actions if step.parent), present]
    try:
        cluster.goto(start)
        pods = TwoPods(electors)
        film = Film(cluster, pods, badge_of(present))
        film.open("Ben and Cleo both want seat 14.", "The sale opens after the last line of your code.")
        for step, end in zip(actions, ends, strict=True):
            with film.move(_instruction(electors, step, end), _label(step), "Watch the logs, and the Lease."):
                cluster.goto(end)
        with film.move("Your code has ended. *Each pod that leads now prints a ticket.*", "Open the sale", "Watch."):
            pods.sell()
    finally:
        cluster.goto(present)
    return film, _summary(electors, film, pods)


def _refuse_what_cannot_be_drawn(electors: Electors) -> None:
    if not isinstance(electors, Electors):
        raise TypeError(f"this picture shows the electors from a_free_lease(), not {electors!r:.60}")
    if not electors.has_begun:
        raise RaftLabError("the run has gone back to a time before the election; call electors.to_present() first")
    advice = "electors.lab() can show this run"
    if electors.pods.keys() - {*CUSTOMERS, *FORMER_PODS}:
        raise RaftLabError(f"this picture has room only for the pods 'pod-a' and 'pod-b'; {advice}")
    if len(electors.cluster.world.servers) != _SERVERS:
        raise RaftLabError(f"this picture needs exactly {_SERVERS} servers; {advice}")
    if electors.now_us > MAX_STORY_S * SECOND:
        raise RaftLabError(f"this picture shows at most {MAX_STORY_S} seconds; {advice}")


def _own_actions(electors: Electors) -> list[Step]:
    """Return the steps that the student has chosen, apart from single messages, such as those of `elect`."""
    actions: list[Step] = []
    for step in electors.cluster.history:
        if isinstance(step.action, Instruct) and _is_preparation(step.action):
            actions = []
        elif is_chosen(step) and not isinstance(step.action, Deliver | Drop):
            actions.append(step)
    return actions


def _is_preparation(action: Instruct) -> bool:
    return action.what == "elect" or any(pod in action.how.by_place for pod in FORMER_PODS)


def _instruction(electors: Electors, step: Step, end: Step) -> str:
    code = electors._action_code(step).replace("electors.cluster.", "cluster.")
    passed_s = round((end.schedule.now_us - step.schedule.now_us) / SECOND, 2)
    if passed_s:
        return f"Next: *{code}*. Then the clock runs for {passed_s:g} s."
    return f"Next: *{code}*."


def _label(step: Step) -> str:
    match step.action:
        case Crash(server):
            return f"Crash {server}"
        case Restart(server):
            return f"Restart {server}"
        case Timeout(server):
            return f"Let {server} ask for votes"
        case Instruct(_, verb, how) if verb.isalpha() and how.by_place and isinstance(how.by_place[0], str):
            return f"{verb.capitalize()} {how.by_place[0]}"
    return "Go on"


def _summary(electors: Electors, film: Film, pods: TwoPods) -> str:
    """Say what the pods did, and what Raft did. That one caused the other is for the student to find out."""
    of_raft = "No leader of Raft lacked a committed entry."
    if film.etcd.has_lost_an_entry:
        of_raft = "Raft lost a committed entry."
    elif violations := electors.cluster.violations:
        of_raft = f"But Raft broke its promise “{violations[0][1].invariant}”."
    if len(pods.seats) > 1:
        return f"*Both pods print seat 14.* {of_raft}"
    of_sale = f"Only {next(iter(pods.seats))} prints" if pods.seats else "No pod prints"
    if together_us := sum(overlap.end_us - overlap.begin_us for overlap in electors.overlaps()):
        return f"{of_sale} now, but *two pods led together for {together_us / SECOND:.3g} s*. {of_raft}"
    return f"*{of_sale}.* In this run, two pods never worked at once. {of_raft}"
