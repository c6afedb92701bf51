"""Short directed runs, after which a cluster must recover by its own timers. Reports quote their docstrings."""

from raft_lab.check.directed_runs.directed_run import S1, S2, S3, S4, S5
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.moves import read
from raft_lab.sim.actions import Compact, Crash, Reconfigure, TransferLeadership


def calm(run: HarmTrial) -> None:
    """A new cluster starts."""


def at_work(run: HarmTrial) -> None:
    """A leader is at work, and nothing fails."""
    run.elect(S1, S2, S3).sell(S1, S2, S3)


def one_down(run: HarmTrial) -> None:
    """One of three servers is down."""
    run.do(Crash(S3))


def one_of_four_down(run: HarmTrial) -> None:
    """The leader of four servers crashes."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).lose_all().do(Crash(S1))


def two_down(run: HarmTrial) -> None:
    """The leader and one more of five servers crash."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).lose_all().do(Crash(S1))
    run.do(Crash(S2))


def alone(run: HarmTrial) -> None:
    """A cluster of one server starts."""


def leader_down(run: HarmTrial) -> None:
    """The leader crashes."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).lose_all().do(Crash(S1))


def split_vote(run: HarmTrial) -> None:
    """All servers start an election at once."""
    run.timeout(*run.names)


def loser(run: HarmTrial) -> None:
    """Two servers start an election at once, and one of them wins."""
    run.timeout(S1).elect(S3, S2).do(Crash(S2))


def half_copied(run: HarmTrial) -> None:
    """The leader crashes when only one follower has its entry."""
    run.elect(S1, S2, S3).sync(S1, S2, S3).order(S1).send_heartbeats(S1).deliver_latest(S1, S2).lose_all().do(Crash(S1))


def stray_tail(run: HarmTrial) -> None:
    """An old leader returns with a long log, and its successor crashes."""
    run.elect(S1, S2, S3).sync(S1, S2, S3).order(S1, 4).reboot(S1)
    run.elect(S2, S3).sell(S2, S3).lose_all().do(Crash(S2))


def high_term(run: HarmTrial) -> None:
    """A server returns with a high term and an old log, and the leader crashes."""
    run.timeout(S3, S3, S3, S3).elect(S1, S2).sell(S1, S2).lose_all().do(Crash(S1))


def high_term_beside_a_leader(run: HarmTrial) -> None:
    """A server returns with a high term and an old log."""
    run.timeout(S3, S3).lose_all().do(Crash(S3))
    run.elect(S1, S2).sell(S1, S2).lose_all().reboot(S3)


def blackout(run: HarmTrial) -> None:
    """All servers restart."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).order(S1).lose_all().reboot(*run.names)


def far_behind(run: HarmTrial) -> None:
    """A follower has missed thirty entries."""
    run.elect(S1, S2, S3).sync(S1, S2, S3).sell(S1, S2, count=30).lose_all()


def far_behind_a_new_leader(run: HarmTrial) -> None:
    """A follower has missed twelve entries and an election."""
    run.elect(S1, S2).sell(S1, S2, count=12).elect(S2, S1).sync(S2, S1).lose_all()


def needs_snapshot(run: HarmTrial) -> None:
    """A follower needs a snapshot, and the first one is lost."""
    run.elect(S1, S2).sell(S1, S2, count=2).do(Compact(S1))
    read(run.send_heartbeats(S1).ask_latest(S1, S3), S3).lose_all().do(Crash(S2))


def inherited_snapshot(run: HarmTrial) -> None:
    """A new leader must pass on the snapshot that it has just received."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).do(Compact(S1))
    run.sync(S1, S4).elect(S4, S2, S3).lose_all().do(Crash(S1))


def all_compacted(run: HarmTrial) -> None:
    """All servers take a snapshot, and restart."""
    run.elect(S1, S2, S3).sell(S1, S2, S3)
    for name in run.names:
        run.do(Compact(name))
    run.lose_all().reboot(*run.names)


def missed_change(run: HarmTrial) -> None:
    """S3 misses that S4 and S5 join, and then S1 and S2 crash."""
    old = frozenset({S1, S2, S3})
    run.elect(S1, S2, S3).sync(S1, S2, S3).do(Reconfigure(S1, old))
    run.sync(S1, S2, S3).do(Reconfigure(S1, old, learners=frozenset({S4, S5})))
    run.sell(S1, S2, S4, S5).do(Reconfigure(S1, frozenset(run.names)))
    run.sync(S1, S2, S4, S5).lose_all().do(Crash(S1))
    run.do(Crash(S2))


def missed_promotion(run: HarmTrial) -> None:
    """A learner misses that it becomes a voter, and then the leader crashes."""
    run.elect(S1, S2).sync(S1, S2, S3).do(Reconfigure(S1, frozenset({S1, S2}), frozenset({S3}), single=True))
    run.sell(S1, S2, S3).do(Reconfigure(S1, frozenset(run.names), single=True))
    run.sync(S1, S2).lose_all().do(Crash(S1))


def leader_leaves(run: HarmTrial) -> None:
    """The leader removes itself."""
    run.elect(S1, S2, S3).sync(S1, S2, S3).do(Reconfigure(S1, frozenset({S2, S3})))


def followers_leave(run: HarmTrial) -> None:
    """The leader removes both of its followers."""
    run.elect(S1, S2, S3).sync(S1, S2, S3).do(Reconfigure(S1, frozenset({S1})))


def removed_leader_restarts(run: HarmTrial) -> None:
    """One of two servers removes itself, and restarts before the other one hears of it."""
    run.elect(S1, S2).sync(S1, S2).do(Reconfigure(S1, frozenset({S2}), single=True))
    run.lose_all().reboot(S1)


def successor_down(run: HarmTrial) -> None:
    """The leader is asked to hand over to a server that has crashed."""
    run.elect(S1, S2).sell(S1, S2, S3).do(Crash(S3))
    run.do(TransferLeadership(S1, S3))


def only_voter(run: HarmTrial) -> None:
    """All servers but the leader become learners."""
    run.elect(S1, S2).sync(S1, S2).do(Reconfigure(S1, frozenset({S1}), frozenset(run.others(S1))))


def interrupted_change(run: HarmTrial) -> None:
    """The leader crashes in the middle of a change of members."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1)).do(Reconfigure(S1, frozenset({S2, S3, S4})))
    run.ask_latest(S1, *run.others(S1)).lose_all().do(Crash(S1))


def one_loyal_follower(run: HarmTrial) -> None:
    """The leader of four servers reaches only S2, but the other three reach each other."""
    run.elect(S1, S2, S3).sell(S1, *run.others(S1)).lose_all()
    run.cut(S1, S3)
    run.cut(S1, S4)


_OF_THREE_SERVERS = (
    calm, at_work, one_down, leader_down, split_vote, loser, half_copied, stray_tail, high_term, blackout,
    far_behind, far_behind_a_new_leader,
)  # fmt: skip

IN_FIGURE_2 = (*((trouble, 3) for trouble in _OF_THREE_SERVERS), (one_of_four_down, 4), (two_down, 5), (alone, 1))
"""The troubles that need nothing beyond Figure 2, each with its number of servers."""

BEYOND_FIGURE_2 = (
    (needs_snapshot, 3),
    (inherited_snapshot, 5),
    (all_compacted, 3),
    (missed_change, 5),
    (missed_promotion, 3),
    (leader_leaves, 3),
    (followers_leave, 3),
    (removed_leader_restarts, 2),
    (interrupted_change, 5),
    (successor_down, 3),
)
