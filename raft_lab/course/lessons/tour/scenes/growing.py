"""What a shop needs in the long run: new servers, and answers to questions."""

from functools import partial

from raft_lab import Cluster
from raft_lab.course.lessons.membership.pictures import stages
from raft_lab.course.lessons.membership.pictures.splits import splits_picture
from raft_lab.course.staging import outcomes
from raft_lab.course.staging.preparing import SEAT, behind_the_back_of_s1, settle
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.tours import Move, Tour
from raft_lab.view.widget import Picture


# --- New servers ---
def five_voters() -> Picture:
    """Let you split the servers during a change from three voters to five: without a joint step, and then with it."""
    return splits_picture(stages.DIRECT, stages.ENTERING_JOINT, stages.LEAVING_JOINT)


# --- Questions ---
def a_question() -> Lab:
    """Let Mia ask a replaced leader about seat 14, first without a check, and then with one."""
    moves = (
        Move(
            text="Mia will ask S1 whether seat 14 is free. S1 wears a crown, so why not answer from memory?",
            label="Answer from memory",
            run=lambda cluster: cluster.ask("Mia", seat=SEAT, server="S1", how="local"),
            watch="S1 looks at its own seats.",
        ),
        Move(
            text="Wrong: Cleo has that seat. This is a *stale read*. Now let S1 first check that it still leads.",
            label="Ask the others first",
            run=partial(_ask_with_a_check, "S1"),
            watch="S1 sends heartbeats, and waits for a majority to reply.",
        ),
        Move(
            text="Nobody replies, so S1 says nothing. That is better than a wrong answer. *Click S2* to ask there.",
            label="Send Mia to S2",
            run=partial(_ask_with_a_check, "S2"),
            at="S2",
            watch="S2 makes the same check.",
        ),
    )
    ending = "S2 and S3 are a majority, so S2 still led when she asked. *Mia hears the truth:* a strong read."
    cluster = from_now_on(behind_the_back_of_s1(is_ben_waiting=False), expecting="Mia")
    tour = Tour("Tell Mia the truth", moves, ending, outcome=outcomes.mia_hears_the_truth)
    return cluster.lab(show="ring", goal=tour)


def _ask_with_a_check(server: str, cluster: Cluster) -> None:
    cluster.ask("Mia", seat=SEAT, server=server)
    settle(cluster)
