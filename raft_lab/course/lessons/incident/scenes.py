"""The scenes of lesson 10: a night on call for the shop's etcd."""

import re
import tomllib
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from raft_lab import Cluster, Shop
from raft_lab.course.lessons.incident.pictures.storyboards import log_reading_picture, mailer_picture
from raft_lab.course.lessons.incident.runs import (
    FLAPPING_MEMBER,
    MS_WITHOUT_LINK,
    come_when_the_link_returns,
    run_until_answered,
)
from raft_lab.course.progress.earning import story_with_tick, tick_for_right_guess
from raft_lab.course.questions import question
from raft_lab.course.staging import outcomes
from raft_lab.course.staging.steps import run_until
from raft_lab.raft.state import PreCandidate
from raft_lab.sim import World
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.customers import NO_CUSTOMERS, Customers
from raft_lab.view.lab import Lab
from raft_lab.view.payload import Json
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Picture

PRE_VOTE = ("pre-vote", "leader stickiness")
"""Pre-vote as the dissertation describes it: a member that still hears from a leader says no."""


# --- Real logs ---
LOGS = Path(__file__).parent / "pictures/logs"
"""Excerpts from the logs of a real etcd 3.4."""

MEMBERS = ("etcd-0", "etcd-1", "etcd-2")

MEMBER_NAMES = {
    "64dcbc6263bb73dd": "etcd-0",
    "d6701df659ff4559": "etcd-0",  # after it has joined again with a new disk
    "933abbb2d27e407e": "etcd-1",
    "7e32ef612e608551": "etcd-2",
}
"""The names of the members in those logs, by their IDs."""

_LINE = re.compile(r"(?P<writer>\S+) +\| \S+ (?P<time>\d\d:\d\d:\d\d)\S* (?:INFO: |[WI] \| )?(?P<text>.*)")
_NEW_ROLE = re.compile(r"(?:became (?P<role>\w+)|elected leader \S+) at term (?P<term>\d+)")


def checkout_hangs() -> Picture:
    """Let you search the log of 22:22 for the reason why the leader changed."""
    return log_reading_picture(case_of("22-22"))


def a_member_will_not_start() -> Picture:
    """Let you search the log of 02:23 for the first sign of trouble, and ask how to repair the member."""
    return log_reading_picture(case_of("02-23"), question=question("10-wiped"))


def every_write_fails() -> Picture:
    """Let you search the log of 04:23 for the loss of the majority, and ask what to try first."""
    return log_reading_picture(case_of("04-23"), question=question("10-three"))


# --- A switch that half works ---
def a_link_comes_and_goes() -> Lab:
    """etcd-1 has been cut off for a while. Ask what happens whenever its link returns."""
    title = "The switch keeps cutting etcd-1 off"
    return one_member_cut_off().lab(ask=question("10-flapping"), title=title, show="ring", speed=4)


def the_same_link_with_pre_vote() -> Lab:
    """Let you play the dying switch against members that use pre-vote."""
    moves = (
        Move(
            text="etcd-1 has been alone for a while, but it is *still in term 1*. Give it its link back.",
            label="Restore the link",
            run=partial(come_when_the_link_returns, customer="Ben", seat=14),
            watch="Does etcd-0 keep its crown this time?",
        ),
        Move(
            text="The leader stayed, and Ben has his ticket. *Cut etcd-1 off* again, and watch its term.",
            label="Break the link",
            run=_cut_off_until_it_asks,
            at=FLAPPING_MEMBER,
            watch="etcd-1 hears no more heartbeats, so its election timer runs down.",
        ),
        Move(
            text="etcd-1 asks for pre-votes, and stays in term 1. *Restore the link* just as Cleo arrives.",
            label="Restore it again",
            run=partial(come_when_the_link_returns, customer="Cleo", seat=15),
            watch="Can Cleo buy her seat?",
        ),
    )
    ending = "The switch is as bad as before, but *term 1 never ended*, and every customer got a ticket."
    tour = Tour("Play the dying switch", moves, ending)
    return story_with_tick(one_member_cut_off(PRE_VOTE), tour, 10, "10-flapping", speed=4)


def one_member_cut_off(rules: Sequence[str] = (), seed: int = 1) -> Cluster:
    """Return three members. etcd-0 leads. etcd-1 has been cut off for a while, and has missed a sale.

    Args:
        rules: the optional rules to turn on.
        seed: chooses all timeouts and latencies.
    """
    cluster = _led(MEMBERS, rules, seed)
    cluster.partition({FLAPPING_MEMBER})
    cluster.order("Mia", seat=13)
    cluster.run(MS_WITHOUT_LINK)
    without_mia = _with_diary(cluster.world, NO_CUSTOMERS)  # she has left, and the stage needs her place
    return Cluster.resume(without_mia, cluster.schedule)


# --- The restore ---
def a_restore_from_the_backup() -> Lab:
    """Let you test the restored cluster with two orders."""
    moves = (
        Move(
            text="All three members are healthy. Test them: *let Eva order Mia's seat*, which was sold yesterday.",
            label="Order seat 13",
            run=partial(_order_and_wait, customer="Eva", seat=13),
            watch="Does the restored cluster remember Mia?",
        ),
        Move(
            text="“Sold out”: the restore seems to have worked. Now *try Ben's seat*, which was sold at 03:30.",
            label="Order seat 14",
            run=partial(_order_and_wait, customer="Eva", seat=14),
            watch="Ben's purchase was committed. Does any member object?",
        ),
    )
    ending = "No member can tell that a sale is missing. *Raft's promises ended with the old cluster.*"
    title = "A new cluster, restored from the backup of 03:00"
    tour = Tour("Test the restore", moves, ending, outcome=outcomes.seat_is_sold_twice)
    return _restored_shop().lab(goal=tour, title=title, show="ring")


def the_mailer_reconnects() -> Picture:
    """The restored store is at revision 2, and the mailer watches from revision 6. Ask what it receives."""
    storyboard = tomllib.loads(LOGS.with_name("mailer.toml").read_text(encoding="utf-8"))
    return mailer_picture(storyboard, question=question("10-watch"))


def the_last_rehearsal() -> Lab:
    """Ask where to find the lost sales, and enter Ben's again before the shop opens."""
    lab = _restored_shop().lab(ask=question("10-lost-sales"), title="Restored once more", show="ring", speed=2)
    tick_for_right_guess(lab, 10, "10-restore")
    return lab


def _restored_shop() -> Cluster:
    """Return servers that are back where they were at the backup. Ben still has the ticket that he bought later."""
    old = _led(MEMBERS)
    _sell(old, "Mia", 13)
    backup = _with_diary(old.world, NO_CUSTOMERS)  # Mia has left, and the stage is about Ben
    old = Cluster.resume(backup, old.schedule)
    _sell(old, "Ben", 14)
    return Cluster.at(_with_diary(backup, old.world.customers))


# --- Helpers ---
def _with_diary(world: World, diary: Customers) -> World:
    return replace(world, ghosts=replace(world.ghosts, customers=diary))


def _led(members: Sequence[str], rules: Sequence[str] = (), seed: int = 1) -> Cluster:
    """Return a shop that its first member leads."""
    cluster = Cluster(members, seed=seed, server=Shop, rules=rules)
    Director(cluster).elect(*members)
    _settle(cluster)
    return cluster


def _cut_off_until_it_asks(cluster: Cluster) -> None:
    """Cut etcd-1 off, and stop when it asks for pre-votes."""
    cluster.partition({FLAPPING_MEMBER})
    run_until(cluster, lambda: isinstance(cluster[FLAPPING_MEMBER].role, PreCandidate))


def _order_and_wait(cluster: Cluster, customer: str, seat: int) -> None:
    cluster.order(customer, seat=seat)
    run_until_answered(cluster, customer)


def _sell(cluster: Cluster, customer: str, seat: int) -> None:
    _order_and_wait(cluster, customer, seat)
    _settle(cluster)


def _settle(cluster: Cluster) -> None:
    """Let all members store and apply what the first one has appended as leader."""
    cluster.deliver_all()
    Director(cluster).heartbeat(cluster.servers[0])


# --- The real logs for `log_reading_picture`: each line is shortened, and gets its meaning ---


def case_of(name: str) -> Json:
    """Return the task, the lines and the faults of a log, such as "22-22"."""
    case = tomllib.loads((LOGS / "notes.toml").read_text(encoding="utf-8"))[name]
    log = (LOGS / f"{name}.txt").read_text(encoding="utf-8")
    for member_id, member in MEMBER_NAMES.items():
        log = log.replace(member_id, member)

    lines = []
    states: Json = {}
    for line, note in zip(_LINE.finditer(log), case["notes"], strict=True):
        if change := _NEW_ROLE.search(line["text"]):
            state = {"role": change["role"] or "follower", "term": int(change["term"])}
            states = {**states, line["writer"]: state}
        lines.append({**line.groupdict(), **note, "states": states})
    return {"task": case["task"], "members": list(MEMBERS), "lines": lines, "faults": case["faults"]}
