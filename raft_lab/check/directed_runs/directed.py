"""The directed runs. Each leads into cases in which a rule of Raft matters, and `Trial` judges every step.

They say who hears from whom, and never count messages or entries. So they work with or without a no-op, and with any
way to batch entries or to go back. Simple directed runs come first, because a verdict shows the first mistake.
"""

from raft_lab.check.directed_runs.directed_run import CRASH, FOLLOWER, LEADER, MANY, S1, S2, S3, S4, S5, DirectedRun
from raft_lab.check.directed_runs.promises.mistake import Mistake
from raft_lab.check.directed_runs.promises.stalls import match_indexes
from raft_lab.check.directed_runs.trial import Broken, Trial
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.sim.actions import Deliver, Timeout


def rivals(run: Trial) -> None:
    """Let two candidates ask the same voter: before and after it hears from the winner, and after a crash."""
    run.timeout(S1, S3).ask_latest(S1, S2)
    run.fork().ask_latest(S3, S2)
    run.fork().reboot(S2).probe(S2)
    run.probe().send_heartbeats(S1).ask_latest(S1, S2, S3).probe()
    run.reboot(S1).redeliver_backwards(S1).recover()


def ordinary_day(run: Trial) -> None:
    """Sell seats without any fault. An order for any seat shows whether a server applies it twice."""
    peers = run.others(S1)
    run.order(S1).elect(S1, *peers).exchange(run.names)
    run.order(S1, command="buy any Ben").exchange(run.names).sync(S1, *peers)
    run.order(S1, command="buy any Cleo").order(S1, command="buy any Ben").sync(S1, *peers)
    for _ in range(6):
        run.send_heartbeats(S1).exchange(run.names)
    if not run[S1].is_leader:
        last = next(number for number, step in enumerate(run.steps) if step.old.is_leader and not step.new.is_leader)
        raise Broken(run.steps[: last + 1], Mistake("leader_gives_up"))
    run.probe(*run.names[:2])
    run.fork().elect(run.names[-1], *run.names[:-1]).recover()
    run.reboot(*run.names).redeliver_backwards(S1).recover()


def missed_order(run: Trial) -> None:
    """Commit an order that S3 misses, and S2 does not know to be committed. Then anything may happen next."""
    run.elect(S1, S2).sell(S1, S2, S3).lose_all()
    run.order(S1).send_heartbeats(S1).ask_latest(S1, S2).probe(S2)
    run.fork().reboot(S2).probe(S2)
    _everyone_campaigns(run)
    _everyone_campaigns(run.fork().reboot(*run.names))
    run.fork().elect(S2, S3).sell(S2, S3).probe(S1).recover()
    run.timeout(S3).ask_latest(S3, S1).timeout(S2).ask_latest(S2, S1).recover()


def old_leader(run: Trial) -> None:
    """Cut off a leader that goes on taking orders, so that its log is the longest, but not the newest."""
    run.elect(S1, S2).sell(S1, S2, S3).order(S1, 4).send_heartbeats(S1)
    run.elect(S3, S2).probe(S2).sell(S3, S2).probe()
    _everyone_campaigns(run)
    run.fork().reboot(S2).probe(S2)
    run.fork().recover().probe(S1)
    run.elect(S2, S3).sell(S2, S3).send_heartbeats(S2).probe(S1).recover().probe(S1, S2)


def stray_tail(run: Trial) -> None:
    """Leave orders on S1 that are never committed, after entries that are. New leaders must replace them."""
    run.elect(S1, S2).order(S1, 2).send_heartbeats(S1).exchange(run.names).order(S1, 3).lose_all()
    run.elect(S2, S3).send_heartbeats(S2).probe(S1).sell(S2, S3).send_heartbeats(S2).probe(S1)
    run.fork().reboot(S1).recover()
    run.elect(S3, S2).sell(S3, S2).send_heartbeats(S3).probe(S1).recover().probe(S1)


def same_order_twice(run: Trial) -> None:
    """Let Ben order from two leaders, so that two logs differ only in their terms."""
    run.elect(S1, S2).order(S1, command="buy 14 Ben")
    run.elect(S3, S2).order(S3, command="buy 14 Ben").sync(S3, S1)
    run.order(S3, command="buy 14 Ben").recover()


def second_campaign(run: Trial) -> None:
    """Let a candidate collect too few votes in each of several terms, with late and repeated replies."""
    run.timeout(S1).ask_latest(S1, S2).probe(S1).deliver_latest(S1, S3)
    run.fork().reboot(S1).redeliver_backwards(S1)
    run.fork().timeout(S4, S4).deliver_latest(S4, S1).redeliver_backwards(S1).timeout(S1).ask_latest(S1, S4)
    run.timeout(S1).probe(S1).ask_latest(S1, S4).probe(S1, S4)
    run.timeout(S2, S2, S1).ask_latest(S1, S2, S3).deliver_latest(S2, S1).probe(S1).ask_latest(S1, S4).probe(S1)
    run.timeout(S3).deliver_latest(S3, S1).timeout(S1).ask_latest(S1, S2).redeliver_backwards(S1).recover()


def late_request(run: Trial) -> None:
    """Let old requests reach a server that has entered a new term without voting in it."""
    run.elect(S1, S2).sell(S1, S2).timeout(S2)
    run.timeout(S3, S3, S3).deliver_latest(S3, S1).probe(S1)
    run.timeout(S2).probe(S1).recover()


def too_few_copies(run: Trial) -> None:
    """Give a leader one follower less than it needs, then just enough, and then followers with uneven logs."""
    run.elect(S1, S2, S3).sell(S1, S2).redeliver_backwards(S1).sync(S1, S2)
    index = run[S1].log.last_index
    run.sell(S1, S3).sync(S1, S3).sync(S1, S3)
    known = match_indexes(run[S1])
    if known and run[S1].commit_index < index <= min(known[S2], known[S3]):
        raise Broken(run.steps, Mistake("waits_for_later_entries", index=index, known=known))
    run.sync(S1, S2, S3)
    run.sell(S1, S4).order(S1).probe(S1).sell(S1, *run.names[-2:]).recover()


def overtaking(run: Trial) -> None:
    """Let orders come faster than replies, and let messages overtake each other."""
    run.elect(S1, S2).sync(S1, S2, S3).order(S1).send_heartbeats(S1).deliver_latest(S1, S2)
    run.order(S1).send_heartbeats(S1).order(S1).send_heartbeats(S1).probe()
    run.redeliver_backwards(S2).redeliver_backwards(S1).probe(S2).redeliver_backwards(S3).exchange(run.names, copies=2)
    run.recover().redeliver_backwards(S1).send_heartbeats(S1).ask_latest(S1, S2).redeliver_backwards(S2).recover()


def figure_8(run: Trial) -> None:
    """Let a leader copy an entry of an older term to a majority, while a rival can still overwrite it."""
    rival, voters = run.names[-1], run.names[1 : len(run.names) // 2 + 1]
    run.elect(S1, *voters).sync(S1, *run.others(S1)).order(S1, 2)
    run.elect(rival, *voters).order(rival).elect(S1, *voters)
    run.fork().sync(S1, *voters).send_heartbeats(S1).elect(rival, *voters).recover()
    run.order(S1).lose_all()
    for _ in range(2 * run[S1].log.last_index):
        run.send_heartbeats(S1).ask_latest(S1, *voters)


def figure_8_with_a_backlog(run: Trial) -> None:
    """Give a new leader more old entries than fit into a message, so that its own entry does not come with them."""
    run.elect(S1, S2).sync(S1, S2, S3).order(S1, MANY + 10)
    run.elect(S3, S2).order(S3).elect(S1, S2).sync(S1, S2)


def second_reign(run: Trial) -> None:
    """Let S1 lead again after its log was overwritten. What S2 confirmed in its first reign is no longer true."""
    run.elect(S1, S2, S3).sell(S1, S2, count=3)
    run.elect(S5, S3, S4).sell(S5, S1).probe(S1)
    run.elect(S1, S3, S4).probe(S1).sell(S1, S3).probe(S1)
    run.send_heartbeats(S1).deliver_latest(S1, S2).redeliver_backwards(S2).redeliver_backwards(S1).recover()


def second_life(run: Trial) -> None:
    """Let S1 campaign and lead again after a restart. A counter that it has not saved makes old replies look new."""
    run.elect(S1, S2, S3).sell(S1, S2, count=3)
    run.elect(S5, S3, S4).sell(S5, S1).reboot(S1)
    run.fork().timeout(S1).probe(S1)
    run.elect(S1, S3, S4).probe(S1).sell(S1, S3).probe(S1).recover()


def repeated_refusals(run: Trial) -> None:
    """Let a follower with an empty log refuse. Its refusals arrive several times, and again much later."""
    run.elect(S1, S2).sell(S1, S2, count=2).elect(S2, S1).order(S2).lose_all().send_heartbeats(S2).deliver_latest(
        S2, S3
    )
    impatient = run.fork()
    for _ in range(6):
        impatient.redeliver_backwards(S2)
    impatient.recover()
    run.fork().timeout(S1).deliver_latest(S1, S2).probe(S2).timeout(S2).probe(S2)
    run.fork().reboot(S2).probe(S2)
    run.exchange(run.names, copies=2).recover().redeliver_backwards(S2).redeliver_backwards(S2).recover()


def haunted_repair(run: Trial) -> None:
    """Let a leader of two terms bring S3 up to date. At each point on the way, all earlier messages arrive again."""
    run.elect(S1, S2).sell(S1, S2, count=2).reboot(S1).elect(S1, S2).sell(S1, S2).lose_all().send_heartbeats(S1)
    for request in [m for m in run.sent if m.dst == S3 and m.term < run[S1].current_term]:
        run.deliver_latest(S1, S3).do(Deliver(request))  # these refusals have the leader's new term
    for _ in range(2 * run[S1].log.last_index):
        run.send_heartbeats(S1).ask_latest(S1, S3)
        run.fork().redeliver_backwards(S1).sync(S1, S3)
        refused = run.fork()
        for message in run.sent:
            if isinstance(message, AppendEntriesReply) and not message.success:
                refused.do(Deliver(message))
        refused.sync(S1, S3)


def one_stray_entry(run: Trial) -> None:
    """Let a follower's log conflict only in its last entry, which may also be its first."""
    run.fork().elect(S1, S2).elect(S2, S3).sync(S2, S3).elect(S3, S2).send_heartbeats(S3).probe(S1).recover()
    run.elect(S1, S2).sell(S1, S2, S3).order(S1).elect(S2, S3).recover()


def figure_7(run: Trial) -> None:
    """Give five servers logs with missing entries, extra entries or both, from several terms. Then repair them."""
    run.elect(S1, S2, S3).sell(S1, S2, S3, S5)
    run.elect(S5, S3, S4).order(S5, 2).reboot(S5).elect(S5, S3, S4).order(S5, 2)
    run.elect(S1, S2, S3).sell(S1, S2).order(S1, 2)
    run.elect(S2, S3, S4).order(S2)
    _everyone_campaigns(run)
    run.fork().elect(S5, S3, S4).recover()
    run.elect(S1, S3, S4).recover().probe(S5)


def long_log(run: Trial) -> None:
    """Let one follower fall far behind, and let an old leader keep a long tail."""
    run.elect(S1, S2).sell(S1, S2, count=12).order(S1, 12)
    run.elect(S2, S3).sell(S2, S3)
    _everyone_campaigns(run)
    run.recover().reboot(S3).sync(S2, S3)


def many_terms(run: Trial) -> None:
    """Let a server that was cut off come back with a much higher term."""
    run.elect(S1, S2).sell(S1, S2).timeout(*[S3] * 11).probe(S1)
    run.depose(S1).recover()


def rush(run: Trial) -> None:
    """Let more orders arrive at once than fit into a message. After a crash, the follower applies them all again."""
    run.elect(S1, S2).order(S1, MANY + 10)
    _everyone_campaigns(run.fork().elect(S3, S2))
    run.sync(S1, S2).reboot(S2).sell(S1, S2)


def long_outage(run: Trial) -> None:
    """Cut off S3 for many heartbeats, and later for many terms. Both times, it must catch up."""
    run.elect(S1, S2).sell(S1, S2, S3).sell(S1, S2)
    for _ in range(110):
        run.lose_all().send_heartbeats(S1).ask_latest(S1, S2)
    run.sell(S1, S3).timeout(*[S3] * 110).depose(S1).recover()


def long_conflict(run: Trial) -> None:
    """Let a new leader go back through a long tail, in which every entry conflicts with its own."""
    run.elect(S1, S2).sell(S1, S2, S3).order(S1, 35)
    run.elect(S2, S3).order(S2, 35).reboot(S2).elect(S2, S3).sell(S2, S1)


def half_shared_term(run: Trial) -> None:
    """Let followers refuse in a term whose first entries match the leader's, but are not known to be committed."""
    run.elect(S1, S2, S3).sell(S1, S2, count=2).order(S1, 3)
    run.elect(S2, S3, S4).order(S2).reboot(S2).elect(S2, S3, S4)
    run.fork().order(S2, 3).reboot(S2).elect(S2, S3, S4).sell(S2, S1)
    run.sell(S2, S1)


def outdated_follower(run: Trial) -> None:
    """Let S2 confirm orders that a later leader replaces. S2 learns of the new term in each possible way."""
    run.elect(S1, S2, S3).sell(S1, S2, S3).sell(S1, S2, count=2)
    run.elect(S3, S4, S5).order(S3).send_heartbeats(S3).reboot(S3)
    old_requests = [m for m in run.sent if (m.src, m.dst) == (S3, S2)]
    run.elect(S3, S4, S5).sell(S3, S4, S5)
    run.fork().sync(S3, S2)
    run.fork().timeout(S2, S2).sync(S3, S2)
    run.fork().redeliver_backwards(S2).sync(S3, S2)
    run.fork().reboot(S2).sync(S3, S2)
    for _ in range(run[S3].log.last_index):
        run.lose_all().send_heartbeats(S3).ask_latest(S3, S2)
        for request in old_requests:  # their refusals can send the leader back further than needed
            run.ask_with(request)


def split_votes(run: Trial) -> None:
    """Let all servers refuse each other, term after term. Afterwards, each must still be able to vote and to win."""
    for _ in range(3):
        run.timeout(*run.names).exchange(run.names)
    for name in run.names:
        run.fork().elect(name, run.others(name)[0])
    run.timeout(S1).redeliver_backwards(S1).ask_latest(S1, S3).recover()


def taking_turns(run: Trial) -> None:
    """Let two servers depose each other without a crash, so that each returns to every role with its old memory."""
    for leader, rival in [(S1, S2), (S2, S1)] * 2:
        run.elect(leader, S3).sell(leader, rival, S3).order(leader, 2)
    _everyone_campaigns(run)  # a log that was overwritten must count as it is now


def same_leader_again(run: Trial) -> None:
    """Let S2 hear from one leader in two terms, with different entries at the same indexes."""
    run.elect(S1, S2, S3).sell(S1, S2, count=2)
    run.elect(S5, S3, S4).sell(S5, S1)
    run.elect(S1, S3, S4).sell(S1, S2)


def older_term_wins(run: Trial) -> None:
    """Replace S3's entries with those of an older term, so that its last term goes down. Hold elections on the way."""
    run.elect(S1, S2).order(S1, 2).elect(S3, S2).order(S3).elect(S1, S2).lose_all()
    for _ in range(run[S1].log.last_index + 1):
        before = run[S3].log
        run.send_heartbeats(S1).ask_latest(S1, S2, S3)
        if run[S3].log != before:
            _everyone_campaigns(run)


def one_by_one(run: Trial) -> None:
    """Let votes and copies arrive one by one in a large cluster. With ten servers, one name contains another."""
    *voters, leader = run.others(S1)
    run.timeout(leader, S1).ask_latest(leader, S2).ask_latest(S1, S2).ask_latest(
        leader, *voters[1 : len(run.names) // 2]
    )
    run.order(leader).sync(leader, *voters[: len(run.names) // 2])


def figure_8_with_more_copies(run: Trial) -> None:
    """Let an entry of an older term reach everyone but the rival, which can still overwrite it."""
    *voters, rival = run.others(S1)
    run.elect(S1, S2, S3).order(S1, 3).elect(rival, S2, S3).order(rival).elect(S1, S2, S3)
    for _ in range(run[S1].log.last_index + 1):
        run.send_heartbeats(S1).ask_latest(S1, *voters)


def far_apart(run: Trial) -> None:
    """Hold elections among logs that end in equal entries, after many terms, and with a short log that is newer."""
    run.elect(S1, S2)
    run.fork().order(S1, 3).reboot(S1).elect(S1, S2).elect(S3, S2).reboot(S3).timeout(S3).deliver_latest(S3, S1)
    run.order(S1, command="buy any Ben").sync(S1, S2, S3).order(S1, command="buy any Ben").sync(S1, S2)
    for _ in range(12):
        run.timeout(S3).fork().deliver_latest(S3, S2)


def crossed_terms(run: Trial) -> None:
    """Replace a follower's entries with one message, in which some have an older term, and some a newer one."""
    run.elect(S1, S2).elect(S3, S2).order(S3).elect(S1, S2).sync(S1, S2, S3).sell(S1, S3)


def _everyone_campaigns(run: Trial) -> None:
    """Let each server ask all others for their votes, in a fork. Each request arrives twice."""
    highest = max(run[name].current_term for name in run.names)
    for name in run.names:
        fork = run.fork().depose(name).lose_all()
        if fork[name].is_leader:
            fork.reboot(name)
        fork.timeout(*[name] * (highest - fork[name].current_term))
        for request in fork.do(Timeout(name)):
            fork.do(Deliver(request))
            fork.do(Deliver(request))


DIRECTED_RUNS = (
    DirectedRun(rivals, 3),
    DirectedRun(missed_order, 3),
    DirectedRun(second_campaign, 5),
    DirectedRun(ordinary_day, 3),
    DirectedRun(old_leader, 3),
    DirectedRun(late_request, 3),
    DirectedRun(too_few_copies, 5, first_stage=LEADER),
    DirectedRun(overtaking, 3, first_stage=FOLLOWER),
    DirectedRun(overtaking, 3, 1, first_stage=FOLLOWER),
    DirectedRun(figure_8, 3, 1, first_stage=FOLLOWER),
    DirectedRun(figure_8, 3, first_stage=LEADER),
    DirectedRun(figure_8, 5, 1, first_stage=LEADER),
    DirectedRun(stray_tail, 3, 1, first_stage=FOLLOWER),
    DirectedRun(one_stray_entry, 3, first_stage=FOLLOWER),
    DirectedRun(same_order_twice, 3, first_stage=FOLLOWER),
    DirectedRun(second_reign, 5, first_stage=LEADER),
    DirectedRun(repeated_refusals, 3, 2, first_stage=FOLLOWER),
    DirectedRun(haunted_repair, 3, 1, first_stage=LEADER),
    DirectedRun(second_campaign, 4, first_stage=LEADER),
    DirectedRun(too_few_copies, 4, first_stage=LEADER),
    DirectedRun(ordinary_day, 2, first_stage=LEADER),
    DirectedRun(ordinary_day, 1, first_stage=LEADER),
    DirectedRun(figure_7, 5, 2),
    DirectedRun(stray_tail, 3, first_stage=FOLLOWER),
    DirectedRun(half_shared_term, 5, first_stage=FOLLOWER),
    DirectedRun(outdated_follower, 5, 1, first_stage=FOLLOWER),
    DirectedRun(same_leader_again, 5, 1, first_stage=FOLLOWER),
    DirectedRun(older_term_wins, 3, 1, first_stage=FOLLOWER),
    DirectedRun(split_votes, 3),
    DirectedRun(taking_turns, 3),
    DirectedRun(many_terms, 3),
    DirectedRun(second_life, 5, first_stage=CRASH),
)

LONG_DIRECTED_RUNS = (
    DirectedRun(long_log, 3),
    DirectedRun(long_outage, 3),
    DirectedRun(long_conflict, 3, first_stage=FOLLOWER),
    DirectedRun(rush, 3, first_stage=FOLLOWER),
    DirectedRun(one_by_one, 7, first_stage=LEADER),
    DirectedRun(one_by_one, 10),
    DirectedRun(figure_8_with_more_copies, 5, 1, first_stage=LEADER),
    DirectedRun(far_apart, 3),
    DirectedRun(crossed_terms, 3, first_stage=FOLLOWER),
)
"""They show limits that depend on a number, such as the size of a message or a count of attempts."""

WITH_A_BACKLOG = DirectedRun(figure_8_with_a_backlog, 3, first_stage=LEADER)
"""It is slow, so it is played only on a page that lacks the term test."""
