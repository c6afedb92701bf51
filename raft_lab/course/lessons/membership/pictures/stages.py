"""The moments of a change of members at which the network can tear."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import ClassVar

from raft_lab import Cluster, Shop
from raft_lab.course.lessons.membership.pictures.trials import Side, sell_after_election, sell_with_leader
from raft_lab.course.staging.preparing import settle
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed, from_now_on
from raft_lab.sim.switches.lesson_04 import SwitchesAtOnce

THREE = frozenset({"S1", "S2", "S3"})
FOUR = THREE | {"S4"}
FIVE = FOUR | {"S5"}


class JonasShop(SwitchesAtOnce, Shop):
    """Replaces the list of voters in one step.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()


class ShopOf2014(Shop):
    """Changes one voter at a time, as the dissertation first described it. It, too, makes only the shop's promises."""

    promises: ClassVar[frozenset[str]] = frozenset()

    def may_change_one(self) -> bool:
        """Allow a change even before the first commit of this term."""
        return True


class PausingShop(Shop):
    """Stays in the joint configuration. Our leaders leave it at once, so a tear could never come in between."""

    def after_commit(self) -> None:
        """Do not append the new list yet."""


@dataclass(frozen=True)
class Change:
    """What the stages of one picture share. A split is named after the servers on Cleo's side, as in "S2 S3".

    Attributes:
        lists: the name of each list of voters.
        critical: the splits that sell twice if the change is made carelessly.
        tour: the splits that a presenter's remote shows, from the opening to a critical one.
        leader: the server that stays with Ben.
        rival: the server that stays with Cleo, or ''.
        after_tear: what the leader does once the network has torn.
    """

    lists: Mapping[frozenset[str], str]
    critical: tuple[str, ...]
    tour: tuple[str, ...]
    leader: str
    rival: str = ""
    after_tear: Callable[[Cluster], None] | None = None


@dataclass(frozen=True)
class Stage:
    """One moment at which the network tears.

    Attributes:
        change: the change that is under way.
        start: returns the cluster just before the tear.
        name: the stage's short name.
        situation: one line that says what has happened.
        button: the label of the button that leads here.
        point: what a critical split shows at this stage.
    """

    change: Change
    start: Callable[[], Cluster]
    name: str
    situation: str
    button: str
    point: str

    def play(self, start: Cluster, with_cleo: frozenset[str]) -> tuple[Side, Side]:
        """Cut some servers off in a copy of `start`, and return what Ben's side and Cleo's side achieve."""
        cluster = from_now_on(start)
        if with_cleo:
            cluster.partition(with_cleo)
        if self.change.after_tear:
            self.change.after_tear(cluster)
        return sell_with_leader(cluster, self.change.leader, FIVE - with_cleo), sell_after_election(cluster, with_cleo)


# --- From three voters to five ---
def _change_begins(server: type[Shop]) -> Cluster:
    cluster = scenarios.ready_to_grow(server)
    cluster.reconfigure(voters=FIVE)
    return cluster


def _joint_entry_is_committed(server: type[Shop] = Shop) -> Cluster:
    """All but S3 have the joint entry. S1 has just committed it. Unless it pauses, it has appended the new list."""
    return Director(_change_begins(server)).lose_to("S3").ask("S1", "S4").ask("S1", "S5").ask("S1", "S2").cluster


def _new_list_is_committed() -> Cluster:
    """S1, S2 and S4 have the new list. S3 and S5 have only the joint entry."""
    director = Director(_change_begins(Shop)).ask("S1", "S3").ask("S1", "S5").lose_to("S3").lose_to("S5")
    return director.ask("S1", "S2", times=2).ask("S1", "S4", times=2).cluster


_GROWTH = Change({THREE: "old list", FIVE: "new list"}, critical=("S2 S3",), tour=("S3 S5", "S3", "S2 S3"), leader="S1")
DIRECT = Stage(
    _GROWTH,
    partial(_change_begins, JonasShop),
    name="old → new",
    situation="S1 switches directly to five voters. Only its side hears of that.",
    button="Switch directly",
    point="The two majorities share no server.",
)
ENTERING_JOINT = Stage(
    _GROWTH,
    partial(_change_begins, Shop),
    name="old → joint",
    situation="S1 appends the joint entry, with both lists. Only its side gets it.",
    button="Add the joint step",
    point="Give Ben’s side S2 or S3, and Cleo’s side loses it.",
)
LEAVING_JOINT = Stage(
    _GROWTH,
    _joint_entry_is_committed,
    name="joint → new",
    situation="The joint entry is committed, but S3 has missed it. Now S1 sends the new list.",
    button="Tear it later",
    point="S3 cannot win with the old list: its log is shorter, so S2 refuses it.",
)
PHASES = (
    replace(
        ENTERING_JOINT,
        name="Joint entry sent",
        situation="Only S1’s side gets the joint entry.",
        point="Every winner needs two of S1, S2 and S3, whether it uses the old list or both lists.",
    ),
    replace(
        LEAVING_JOINT,
        start=partial(_joint_entry_is_committed, PausingShop),
        name="Joint entry committed",
        situation="All servers but S3 have the joint entry.",
        point="Ben lacks an old majority, and Cleo a new one. S3 cannot win with the old list, because S2 refuses it.",
    ),
    replace(
        LEAVING_JOINT,
        name="New list sent",
        situation="Only S1’s side gets the new list.",
        point="Every winner needs three of the five, whether it uses both lists or the new list.",
    ),
    replace(
        LEAVING_JOINT,
        start=_new_list_is_committed,
        name="New list committed",
        situation="S1, S2 and S4 have the new list.",
        point="Three of the five have the new list. They refuse every candidate that lacks it.",
    ),
)


# --- Two leaders change one voter each ---
def four_voters_and_a_learner(server: type[Shop]) -> Cluster:
    """Return a cluster in which S1 leads S2 to S4, and the learner S5 has caught up."""
    cluster = scenarios.led(4, server)
    cluster.reconfigure(learners={"S5"})
    return from_now_on(committed(cluster))


def s1_adds_s5(cluster: Cluster) -> None:
    """S1 makes S5 a voter, but only S5 gets that entry."""
    cluster.reconfigure(add={"S5"}, single=True, server="S1")
    Director(cluster).ask("S1", "S5").lose_all().say(
        "Only S5 gets the new list.", "Two copies are not a majority of five, so the entry is not committed."
    )


def s2_takes_over(cluster: Cluster) -> None:
    """S1 crashes and restarts. S3 and S4 elect S2, whose no-op reaches nobody."""
    cluster.crash("S1")
    cluster.restart("S1")
    director = Director(cluster).say("S1 restarts as a follower.", "Its list of five voters is still in its log.")
    director.elect("S2", "S3", "S4").lose_all()
    director.say("S3 and S4 elect S2.", "With its own vote, it has three of four. Its no-op reaches nobody.")


def _s2_has_taken_over(server: type[Shop]) -> Cluster:
    cluster = four_voters_and_a_learner(server)
    s1_adds_s5(cluster)
    s2_takes_over(cluster)
    return cluster


def _ask_s2_to_remove_s1(cluster: Cluster) -> None:
    """Give S2 the chance to commit its no-op, and then ask for the change. S2 may refuse."""
    cluster.heartbeat("S2")
    settle(cluster)
    cluster.reconfigure(remove={"S1"}, single=True, server="S2")


_TWO_CHANGES = Change(
    {FOUR: "old list", FOUR - {"S1"}: "S2’s list", FIVE: "S1’s list"},
    critical=("S1 S3 S5", "S1 S4 S5"),
    tour=("S1", "S1 S5", "S1 S4 S5"),
    leader="S2",
    rival="S1",
    after_tear=_ask_s2_to_remove_s1,
)
AS_PUBLISHED = Stage(
    _TWO_CHANGES,
    partial(_s2_has_taken_over, ShopOf2014),
    name="2014",
    situation="S1 has added S5. S2 does not know that, and removes S1.",
    button="Use the rule of 2014",
    point="The lists differ by two voters, S1 and S5, and these majorities share no server.",
)
AS_REPAIRED = Stage(
    _TWO_CHANGES,
    partial(_s2_has_taken_over, Shop),
    name="2015",
    situation="S2 removes S1 only after it has committed its no-op with the old list.",
    button="Use the rule of 2015",
    point="S2 cannot commit its no-op with two of the old four, so it must keep the old list.",
)
