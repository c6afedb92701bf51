"""Lesson 09's design review: readers refute a claim by building a run that harms a customer."""

from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING

from raft_lab.base.values import Value
from raft_lab.course.lessons.design.pictures import claim_harms as harms
from raft_lab.course.progress.earning import give_tick, on_reached_by_hand, tick_for_right_guess
from raft_lab.course.questions import question
from raft_lab.sim import Cluster, Timing, World, scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.server import Shop
from raft_lab.view.lab.client_requests.disasters import Disaster
from raft_lab.view.questions import Progress

if TYPE_CHECKING:
    from raft_lab.view.lab import Lab

_Harm = Callable[[World], Iterator[Disaster]]

_FALSE_CLAIMS = ("09-backup", "09-again", "09-cities", "09-refund")  # each can earn a tick
_TITLES = {
    "09-again": "Mia's page comes from S2, which has already shown her seat 14 as sold.",
    "09-refund": "Theo's email to Ben: “Your order failed. You will not be charged.”",
}
_NEVER_COVERED = ("wipe", "swap", "reconfigure")  # the verbs of the actions that no claim covers
_ASSUMPTIONS = {
    "wipe": "disks keep their data",
    "swap": "the rules stay as they are",
    "reconfigure": "the members stay as they are",
    "propose": "nobody sends another order",
}


class Claim(Value):
    """A sentence of the design. It looks the same to the reader whether it is true or false.

    Attributes:
        begin: makes the cluster with which the reader starts.
        harm: what the reader must do to refute the claim, as the end of a sentence.
        is_broken: returns whether that harm is done in a world.
        forbidden: the verbs of the actions that the claim does not cover.
        is_too_late: returns whether the reader has missed the chance to refute the claim; None if that cannot happen.
    """

    begin: Callable[[], Cluster]
    harm: str
    is_broken: Callable[[World], bool]
    forbidden: tuple[str, ...] = _NEVER_COVERED
    is_too_late: Callable[[World], bool] | None = None

    def progress(self, cluster: Cluster) -> Progress:
        """Return whether the run up to the current step of `cluster` refutes the claim."""
        for step in cluster.history:
            if step.action and step.action.verb in self.forbidden:
                return self._progress(f"Go back: the claim assumes that {_ASSUMPTIONS[step.action.verb]}.")
            if self.is_broken(step.world):
                return self._progress(f"Refuted at step {step.id}.", is_refuted=True)
        if self.is_too_late and self.is_too_late(cluster.world):
            return self._progress("In this run, it is too late now. Go back to the start, and act sooner.")
        return self._progress("Not refuted so far.")

    def refuted_at(self, cluster: Cluster) -> int | None:
        """Return the step at which the run of `cluster` refutes the claim, or None."""
        if not self.progress(cluster).solved:
            return None
        return next(step.id for step in cluster.history if self.is_broken(step.world))

    def _progress(self, summary: str, *, is_refuted: bool = False) -> Progress:
        return Progress(f"To refute the claim, {self.harm}", summary, is_refuted, is_claim=True)


def review(name: str) -> "Lab":
    """Return a lab in which you can try to break a claim of lesson 09. It says "Refuted" if your run breaks the claim.

    Args:
        name: the name of the question that asks about the claim, such as "09-backup".

    Raises:
        KeyError: if there is no such claim.

    Example:
        >>> from raft_lab.course import review
        >>> lab = review("09-backup")
        >>> lab.progress["summary"]
        'Not refuted so far.'
    """
    claim = CLAIMS[name]
    cluster = claim.begin()
    parts = [] if name == "09-cities" else ["logs", "network"]  # five logs would not fit in the window
    lab: Lab = cluster.lab(goal=claim.progress, ask=question(name), show=parts, title=_TITLES.get(name, ""))
    lab.options = {**lab.options, **lab_options(name)}
    if name in _FALSE_CLAIMS:
        tick_for_right_guess(lab, 9, name)
        on_reached_by_hand(lab, partial(claim.refuted_at, cluster), partial(give_tick, lab, 9, name))
    return lab


def lab_options(name: str) -> dict[str, str]:
    """Return what the lab of a claim adds to its options: the kind of reads, and its part of a link."""
    return {"reads": "local", "link": f"claim={name}"}  # in Theo's plan, every server shows its own seat map


# --- Where the reader starts ---
def _idle(shop: type[Shop]) -> Cluster:
    """S1 leads three servers, and nobody has ordered yet."""
    return scenarios.led(3, shop)


def _idle_in_two_cities(shop: type[Shop]) -> Cluster:
    """S1 leads five servers in Frankfurt and London."""
    return Cluster.at(scenarios.led(5, shop).world, timing=Timing(regions=harms.CITIES))


def _ordered(shop: type[Shop]) -> Cluster:
    """Ben's order for seat 14 is on its way to both followers."""
    return Director(_idle(shop)).order("Ben", 14, "S1").cluster


def _ordered_any_seat(shop: type[Shop]) -> Cluster:
    """Ben's order is on its way. He takes any free seat, so applying it twice would give him two."""
    return Director(_idle(shop)).order("Ben", "any", "S1").cluster


def _just_sold(shop: type[Shop]) -> Cluster:
    """Ben has his ticket. S3 lacks the sale, and S2 does not know that it is committed."""
    return Director(_ordered(shop)).ask("S1", "S2").lose_all().cluster


def _seen_as_sold(shop: type[Shop]) -> Cluster:
    """All servers have applied Ben's order, and S2 has told Mia that the seat is sold."""
    cluster = _ordered(shop)
    cluster.deliver_all()
    Director(cluster).heartbeat("S1")
    cluster.ask("Mia", seat=14, server="S2", how="local")
    return cluster


def _leader_replaced(shop: type[Shop]) -> Cluster:
    """S1 has crashed with the only copy of Ben's order. S2 leads, and has not reached S3 with its no-op."""
    return Director(_ordered(shop)).lose_all().attempt("crash", "S1").elect("S2", "S3").lose_all().cluster


def _new_leader_has_committed(shop: type[Shop]) -> Cluster:
    """As in `_leader_replaced`, but S2 has committed its no-op."""
    return Director(_leader_replaced(shop)).heartbeat("S2").lose_all().cluster


_HARMS: tuple[_Harm | None, ...] = (  # saved runs and links know them by their places, so add new ones at the end
    None,
    harms.sale_missing_from_backup,
    harms.seat_free_again,
    harms.one_city_cannot_sell,
    harms.waiting_without_alarm,
    harms.failed_order_committed,
)


def _shop_that_shows(harm: _Harm | None) -> type[Shop]:

    class TheosShop(Shop):
        """A shop that also makes one of Theo's promises."""

        another_machine = True
        saved_as = f"TheosShop{_HARMS.index(harm)}"

        @staticmethod
        def own_disasters(world: World) -> list[Disaster]:
            """Return how that promise is broken in this world."""
            return list(harm(world)) if harm else []

    return TheosShop


SHOPS = tuple(map(_shop_that_shows, _HARMS))
"""The classes of the claims' servers."""
TheosShop0, TheosShop1, TheosShop2, TheosShop3, TheosShop4, TheosShop5 = SHOPS  # their names in saved runs


def _start(scenario: Callable[[type[Shop]], Cluster], harm: _Harm | None = None) -> Callable[[], Cluster]:
    """Return a function that makes a cluster whose step 0 is this scenario. Its picture shows the `harm`."""

    def begin() -> Cluster:
        cluster = scenario(SHOPS[_HARMS.index(harm)])
        return Cluster.at(cluster.world, timing=cluster.schedule.timing)

    return begin


def _claim_against(
    harm: _Harm,
    scenario: Callable[[type[Shop]], Cluster],
    task: str,
    is_too_late: Callable[[World], bool] | None = None,
) -> Claim:
    """Return the claim that a `harm` never happens."""
    return Claim(_start(scenario, harm), task, lambda world: any(harm(world)), is_too_late=is_too_late)


_ELECT_A_LEADER_WITHOUT_THE_SALE = "get a leader elected that lacks Ben's sale."
_COMMIT_THE_FAILED_ORDER = "get Ben's failed order committed."

CLAIMS = {
    "09-backup": _claim_against(
        harms.sale_missing_from_backup, _ordered, "get Ben his ticket while a follower lacks the sale."
    ),
    "09-power": Claim(_start(_just_sold), _ELECT_A_LEADER_WITHOUT_THE_SALE, harms.latest_leader_lacks_a_sale),
    "09-again": _claim_against(harms.seat_free_again, _seen_as_sold, "make S2 tell Mia that seat 14 is free."),
    "09-cities": _claim_against(
        harms.one_city_cannot_sell,
        _idle_in_two_cities,
        "crash one city, and show that the other cannot sell Ben a seat.",
    ),
    "09-refund": _claim_against(
        harms.failed_order_committed, _leader_replaced, _COMMIT_THE_FAILED_ORDER, harms.failed_order_is_overruled
    ),
}
"""The claims, by the names of the questions that ask about them."""

CLAIMS_OF_SAVED_LINKS = {
    "09-shown": (
        "“The map never shows a sale that can be undone.”",
        Claim(
            _start(_ordered), "make a server apply Ben's order before it is committed.", harms.uncommitted_sale_is_shown
        ),
    ),
    "09-twice": (
        "“A duplicate between servers never books Ben twice.”",
        Claim(
            _start(_ordered_any_seat),
            "get Ben two seats for his one order.",
            harms.ben_has_two_seats,
            forbidden=("propose", *_NEVER_COVERED),
        ),
    ),
    "09-health": (
        "“If all servers run and one says ‘leader’, it can sell.”",
        _claim_against(
            harms.waiting_without_alarm, _idle, "crash nothing, but keep a customer waiting at a leader forever."
        ),
    ),
    "09-timers": ("“Wrong timers lose no confirmed sale.”", CLAIMS["09-power"]),
    "09-settled": (
        "“After the new leader's first commit, an old entry that it lacks is dead.”",
        _claim_against(harms.failed_order_committed, _new_leader_has_committed, _COMMIT_THE_FAILED_ORDER),
    ),
}
"""The claims that no question asks about, but that links name. Each comes with its quotation."""
