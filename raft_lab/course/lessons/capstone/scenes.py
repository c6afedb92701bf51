"""The scenes of lesson 14, in which the shop runs on the student's page."""

import contextlib
import inspect
import io
import linecache

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.stages import STAGES, names_up_to, stages_written
from raft_lab.course.lessons.capstone.pictures.comparison import Comparison
from raft_lab.course.lessons.capstone.pictures.longest_night import MOVES, SERVERS
from raft_lab.course.lessons.capstone.tasks import YOUR_RAFT
from raft_lab.course.progress import outline
from raft_lab.course.progress.answers import achieved, memory, my_answer, passed_answer
from raft_lab.course.progress.saving import Achievement
from raft_lab.course.staging.directing import Stuck
from raft_lab.one_page.host import as_server, hosted
from raft_lab.one_page.mistakes import CannotRun
from raft_lab.raft import Server
from raft_lab.sim import Cluster
from raft_lab.sim.shop.server import Shop
from raft_lab.view.lab import Lab
from raft_lab.view.questions import Progress
from raft_lab.view.tours import Tour


def your_shop() -> Lab:
    """Open a shop with the complete stages of the page that you checked last. The engine plays the other stages."""
    page = my_answer(YOUR_RAFT)
    answer = PageAnswer(page)
    if refusal := answer.refusal():
        raise CannotRun(refusal)
    written = stages_written(answer.defines())

    def first_sale(cluster: Cluster) -> Progress:
        has_sold = bool(cluster.world.customers.tickets())
        milestones = (
            ("Press Next event until a server leads.", has_sold or bool(cluster.leaders)),
            ("Order a seat below, and press Play.", has_sold),
        )
        return Progress("Sell a ticket.", _who_plays(written), has_sold, milestones, asks_for="Next event")

    cluster = Cluster(3, server=hosted(page, Shop, only=names_up_to(written)))
    return cluster.lab(goal=first_sale, show=["commands", "next-event"], speed=2)


def _who_plays(written: int) -> str:
    """Say which parts the student's code plays, if it has this many complete stages."""
    if written == 0:
        return "The engine plays every part, because stage 1 is not complete."
    if written == len(STAGES):
        return "Your code plays every part."
    roles = [f"the {stage.name}" for stage in STAGES[:-1]]
    yours = f"Your code plays {names(roles[:written])}."
    if written == len(roles):
        return f"{yours} The engine only chooses what survives a crash."
    return f"{yours} The engine still plays {names(roles[written:])}, and chooses what survives a crash."


def the_longest_night() -> Lab:
    """Sell tickets through a partition and a power cut, with your latest page that passed all five stages.

    Until there is such a page, the engine plays a rehearsal. This runs the code in your folder `my_raft`.
    """
    page = passed_answer(YOUR_RAFT)
    result = "*Three tickets, and no seat sold twice.*"
    if page is None:
        ending = f"{result} That was our engine. Come back when your page has passed all five stages."
        return _night(Shop, Tour("A rehearsal, with our engine", MOVES, ending))
    ending = f"{result} Your code cast every vote, and committed every order. *You have written Raft.*"
    with contextlib.redirect_stdout(io.StringIO()):  # what the page prints in advance would only confuse
        return _night(as_server(page, Shop), Tour("The longest night, on your code alone", MOVES, ending))


def _night(server: type[Server], tour: Tour) -> Lab:
    """Return a lab with the tour. If its story is not true of these servers, show where it goes wrong instead."""
    rehearsal = Cluster(SERVERS, server=server)
    try:
        _play(tour, rehearsal)
    except RaftLabError as error:
        return rehearsal.lab(title=f"The night stops here: {error}")
    return Cluster(SERVERS, server=server).lab(goal=tour, show="ring", speed=4)


def _play(tour: Tour, cluster: Cluster) -> None:
    for move in tour.moves:
        move.run(cluster)
        if cluster.violations:
            raise Stuck("your servers have broken a promise.")


def both_pages() -> Comparison:
    """Show our page once yours has passed all five stages. If it has passed since Python started, show both."""
    item = outline.item_of(YOUR_RAFT)
    achievement = achieved(item) if item else None
    if not (item and item.task and isinstance(achievement, Achievement)):
        return Comparison()
    return Comparison(_as_written(memory.passed.get(item.key)), item.task.solution)


def _as_written(page: type | None) -> str:
    """Return the cell that defines a page, or ''. The copy in `my_raft` has lost its comments and its order."""
    handler = inspect.unwrap(getattr(page, "on_request_vote", object))
    if not inspect.isfunction(handler):
        return ""
    return "".join(linecache.getlines(handler.__code__.co_filename))
