"""The scenes of lesson 09. The labs of the single claims come from `raft_lab.course.review`."""

from raft_lab import Shop
from raft_lab.course.lessons.membership.pictures import stages
from raft_lab.course.lessons.membership.pictures.splits import splits_picture
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Picture


def rent_servers() -> Picture:
    """Let you spread servers over three cities, and show what a power failure in each does to the shop."""
    servers = {"Frankfurt": 3, "London": 2, "Dublin": 0}
    text = f"Spread servers over {', '.join(servers)}, so that any one city can lose power."
    return Picture("course/lessons/design/static/cities/cities.js", {"servers": servers}, text)


def an_unfinished_change() -> Lab:
    """Lead you to where the bug of 2015 begins: a new leader does not know of its predecessor's change."""
    moves = (
        Move(
            text="S1 to S4 vote, and the learner S5 has caught up. *Click S1* to make S5 a voter.",
            label="Add S5",
            run=stages.s1_adds_s5,
            at="S1",
            watch="Watch the list below each server.",
        ),
        Move(
            text="S2, S3 and S4 still use the old list. *Click S1* to crash and restart it.",
            label="Restart S1",
            run=stages.s2_takes_over,
            at="S1",
            watch="S2’s timer runs out first.",
        ),
    )
    ending = "S2 leads, and *its log shows no unfinished change*. S1 and S5 still use their list of five."
    cluster = stages.four_voters_and_a_learner(Shop)
    return cluster.lab(show="ring", goal=Tour("Begin a change", moves, ending))


def a_second_change() -> Picture:
    """Let you split the servers while S2 removes S1: by the dissertation's rule, and then with the fix of 2015."""
    return splits_picture(stages.AS_PUBLISHED, stages.AS_REPAIRED)
