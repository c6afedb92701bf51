"""The scenarios of level 2, replication."""

from raft_lab.check.fuzz.recovery.liveness import PROGRESS
from raft_lab.sim import actions as act
from raft_lab.tools.programs.scenarios.directed_cluster import S1, S2, S3, S4, S5
from raft_lab.tools.programs.scenarios.director import ProgramDirector
from raft_lab.tools.programs.scenarios.expectations import expect_leader, expect_progress
from raft_lab.tools.programs.scenarios.scenario import Playbook

PLAYBOOK: Playbook = Playbook(PROGRESS)


@PLAYBOOK.add("Entries replicate")
def entries_replicate(director: ProgramDirector) -> None:
    """All servers commit a write, two of them commit more, and the third catches up with a new leader."""
    expect_progress(director, director.running)
    leader = expect_leader(director, director.running)
    up_to_date, behind = director.others(leader)
    director.append_writes(leader, 7)
    expect_progress(director, [leader, up_to_date])
    expect_progress(director, [up_to_date, behind])


@PLAYBOOK.add("Half is no majority", servers=4)
def half_is_no_majority(director: ProgramDirector) -> None:
    """A leader reaches only one of its three followers, whose confirmations all arrive twice."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 2)
    director.replicate(S1, to=[S2])
    director.heartbeat(S1, to=[S2])
    director.redeliver(S1)


@PLAYBOOK.add("An outdated server campaigns")
def outdated_candidates(director: ProgramDirector) -> None:
    """A server with a shorter log must lose, and so must one with a longer log from an earlier term."""
    director.begin_with_leader(S1)
    director.append_writes(S1)
    director.commit(S1, on=[S2])
    director.campaign(S3, [S2])
    director.append_writes(S1, 4)
    director.elect(S2, by=[S3])
    director.append_writes(S2)
    director.commit(S2, on=[S3])
    director.campaign(S1, [S3])
    expect_progress(director, [S1, S3])


@PLAYBOOK.add("A loser campaigns again", servers=5)
def loser_campaigns_again(director: ProgramDirector) -> None:
    """A server votes for the loser of an election, gets entries from the winner, and must then refuse the loser."""
    director.collect_votes(S1, [S2])
    director.elect(S3, by=[S4, S5])
    director.append_writes(S3)
    director.commit(S3, on=[S2, S4])
    director.campaign(S1, [S2, S5])


@PLAYBOOK.add("Late requests and replies")
def late_messages(director: ProgramDirector) -> None:
    """Old requests reach a follower that has more entries by now, and old replies reach a leader that has more."""
    director.elect(S1)
    director.append_writes(S1, 2)
    director.sync(S1, on=[S2])
    director.elect(S2, by=[S3])
    for _ in range(2):
        director.append_writes(S2)
        director.commit(S2, on=[S3])
    director.redeliver_backwards(S3)
    director.append_writes(S2, 2)
    director.hold_back()
    director.redeliver(S2)
    director.hold_back()
    director.redeliver_backwards(S2)
    expect_progress(director, [S2, S3])


@PLAYBOOK.add("A deposed leader writes")
def deposed_leader_writes(director: ProgramDirector) -> None:
    """An old leader sends new entries to a server that has voted for its successor, and to the successor."""
    director.begin_with_leader(S1)
    director.elect(S2, by=[S3])
    director.append_writes(S1, 2)
    director.perform(act.Heartbeat(S1))
    director.deliver_fresh(S1, to=[S2, S3])
    director.deliver_fresh(S3, to=[S1])
    director.append_writes(S2)
    director.sync(S2)


@PLAYBOOK.add("A follower with a longer log")
def longer_follower(director: ProgramDirector) -> None:
    """A follower with leftover entries answers a heartbeat, and the answer arrives when the leader has new entries."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 4)
    director.elect(S2, by=[S3])
    director.perform(act.Heartbeat(S2))
    director.deliver_fresh(S2, to=[S1])
    director.append_writes(S2, 2)
    director.deliver_fresh(S1, to=[S2])
    director.sync(S2, on=[S3])
    director.sync(S2, on=[S1])


@PLAYBOOK.add("A leader goes back too far")
def goes_back_too_far(director: ProgramDirector) -> None:
    """Late refusals make a leader send old entries to a follower, whose log ends with entries that must go."""
    director.elect(S1)
    director.append_writes(S1, 11)  # more than many programs put into one message
    director.sync(S1)
    director.elect(S2, by=[S3])
    director.append_writes(S2, 3)
    director.elect(S1, by=[S3])
    director.append_writes(S1, 2)
    director.commit(S1, on=[S3])
    director.append_writes(S1)
    director.heartbeat(S2, to=[S3])
    term = director.state(S1).current_term
    director.redeliver(S2, only=lambda message: message.src == S1 and message.term < term)
    director.deliver_fresh(S2, to=[S1])
    director.hold_back()
    director.sync(S1, on=[S2])


@PLAYBOOK.add("Figure 7", servers=5)
def figure_7(director: ProgramDirector) -> None:
    """A new leader repairs logs that lack entries, have extra entries from several terms, or both."""
    director.elect(S1, by=[S2, S3])
    director.append_writes(S1, 4)
    director.commit(S1, on=[S2, S3])
    director.append_writes(S1, 2)
    director.replicate(S1, to=[S2])
    director.elect(S2, by=[S4, S5])
    director.append_writes(S2, 4)
    director.elect(S3, by=[S4, S5])
    director.append_writes(S3, 3)
    director.commit(S3, on=[S4, S5])
    director.append_writes(S3)
    director.elect(S4, by=[S1, S5])
    director.append_writes(S4)
    director.commit(S4, on=[S1, S5])
    director.sync(S4)


@PLAYBOOK.add("Figure 8", servers=5)
def figure_8(director: ProgramDirector) -> None:
    """A leader copies entries of an earlier term to a majority, while a rival can still overwrite them."""
    director.begin_with_leader(S1)
    first_index = director.state(S1).log.last_index + 1
    director.append_writes(S1, 5)  # a program that sends small batches must then send one without the no-op
    director.replicate(S1, to=[S2])
    director.elect(S5, by=[S3, S4])
    director.append_writes(S5)
    director.elect(S1, by=[S2, S3])
    director.replicate(S1, to=[S2])
    director.heartbeat(S1, to=[S2])
    director.lead_until(S1, [S3], lambda: director.state(S3).log.last_index >= first_index, "S3 got no entries")
    director.deliver_fresh(S3, to=[S1])
    if director.campaign(S5, [S4, S3]):  # it loses if S3 has also got a no-op of the new term
        director.append_writes(S5)
        director.sync(S5)


@PLAYBOOK.add("An old entry below a new one", servers=5)
def old_entry_below_new_one(director: ProgramDirector) -> None:
    """A majority confirms a leader's entries of an earlier term, while only the leader has its newest entry."""
    director.elect(S1, by=[S2, S3])
    director.append_writes(S1, 2)
    director.replicate(S1, to=[S2])
    director.elect(S2, by=[S3, S4])
    director.replicate(S2, to=[S3])
    director.heartbeat(S2, to=[S3])
    director.replicate(S2, to=[S4])
    director.append_writes(S2)
    director.deliver_fresh(S4, to=[S2])


@PLAYBOOK.add("A second reign", servers=5)
def second_reign(director: ProgramDirector) -> None:
    """A leader loses its entries and is elected again, and then gets the confirmations from its first reign."""
    director.begin_with_leader(S1)
    director.append_writes(S1, 6)
    director.replicate(S1, to=[S2])
    director.heartbeat(S1, to=[S2])  # S1 must also forget the confirmations that it got in time
    director.perform(act.Heartbeat(S1))
    director.deliver_fresh(S1, to=[S2])
    director.elect(S3, by=[S4, S5])
    director.append_writes(S3)
    director.replicate(S3, to=[S1])
    director.elect(S1, by=[S4, S5])
    director.append_writes(S1)
    director.replicate(S1, to=[S4])
    director.heartbeat(S1, to=[S4])
    director.redeliver(S1)
    director.append_writes(S1)
    director.replicate(S1, to=[S4])
    director.heartbeat(S1, to=[S4])
    expect_progress(director, [S1, S2, S4])
