"""Runs that only `fuzz` plays. Most are about what Figure 2 leaves out: snapshots, members, reads and sessions.

Wherever something may have gone wrong, they try at once to make it do harm.
"""

from itertools import product

from raft_lab.check.directed_runs.directed_run import S1, S2, S3, S4, S5
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.moves import PROMISE_US, change, overthrow, read, read_everywhere
from raft_lab.raft.messages import InstallSnapshot
from raft_lab.sim.actions import CheckQuorum, Compact, Crash, Deliver, Propose, TransferLeadership
from raft_lab.sim.traits import ServerTraits

_CLIENT = "alice"
_IN_VAIN = 25  # heartbeats or elections

# Within Figure 2


def figure_8_of_no_ops(run: HarmTrial) -> None:
    """Let several leaders put their no-ops at the index of S1's command, so that those entries differ only in terms."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1)).order(S1)
    run.elect(S2, S3, S4).elect(S1, S4, S5).elect(S3, S4, S5)
    for _ in range(2):
        run.send_heartbeats(S3).ask_latest(S3, S2, S4)
    run.elect(S1, S2, S5).sell(S1, S2, S5)


def impatience(run: HarmTrial) -> None:
    """Let a leader, and then a candidate, get no answer for a long time. A design might stop waiting for one."""
    run.elect(S1, S2).sell(S1, S2, S3).sell(S1, S2).order(S1)
    for _ in range(_IN_VAIN):
        run.lose_all().send_heartbeats(S1)
    overthrow(run.order(S1))
    for _ in range(_IN_VAIN):
        run.timeout(S3)
    overthrow(run)


def unheard_follower(run: HarmTrial) -> None:
    """Lose all of S2's replies, while it keeps up and S3 helps to commit. At each point, S2 alone must then help."""
    run.elect(S1, S3)
    for is_committed in (False, True) * 3:
        if is_committed:
            run.sync(S1, S3)
        else:
            run.order(S1)
        run.send_heartbeats(S1).deliver_latest(S1, S2).lose_all()
        run.fork().sell(S1, S2)
        run.fork().reboot(S2).sell(S1, S2)
        compacted = run.fork()
        compacted.do(Compact(S2))
        compacted.sell(S1, S2)


# Snapshots


def snapshot_over_a_stray_tail(run: HarmTrial) -> None:
    """Send a snapshot to an old leader whose log is longer, but conflicts with it. Then let that server lead."""
    run.elect(S1, S2).sync(S1, S2, S3).order(S1, 5)
    run.elect(S2, S3).sell(S2, S3).do(Compact(S2))
    run.elect(S3, S2).do(Compact(S3))
    for _ in range(3):
        run.send_heartbeats(S3).ask_latest(S3, S1).ask_latest(S3, S1)
    run.fork().sell(S3, S1)
    overthrow(run)


def snapshot_over_a_newer_tail(run: HarmTrial) -> None:
    """Send a snapshot to a server whose conflicting entries have a higher term, so that they could win an election."""
    run.elect(S1, S2).order(S1, 2).elect(S3, S2).order(S3, 5)
    run.elect(S1, S2).sell(S1, S2).do(Compact(S1))
    run.lose_all().send_heartbeats(S1).ask_latest(S1, S3).ask_latest(S1, S3)
    overthrow(run)
    run.sell(S1, S3)


def snapshot_overtaken(run: HarmTrial) -> None:
    """Delay a snapshot that S3 turns out not to need, until S3 has helped to commit a later entry."""
    run.elect(S1, S2).sync(S1, S2, S3).order(S1).send_heartbeats(S1).deliver_latest(S1, S3).ask_latest(S1, S2).do(
        Compact(S1)
    )
    run.send_heartbeats(S1).deliver_latest(S3, S1).order(S1).send_heartbeats(S1).ask_latest(S1, S3)
    for follower in (run.fork(), run.fork().reboot(S3)):
        for message in [m for m in run.sent if isinstance(m, InstallSnapshot)]:
            follower.do(Deliver(message))
        overthrow(follower)


def snapshot_after_a_newer_one(run: HarmTrial) -> None:
    """Delay a snapshot until S3 has helped to commit a later entry, and has taken a snapshot of its own."""
    run.elect(S1, S2).sync(S1, S2, S3).order(S1).send_heartbeats(S1).deliver_latest(S1, S3).ask_latest(S1, S2)
    run.do(Compact(S1))
    run.send_heartbeats(S1).deliver_latest(S3, S1).sell(S1, S3)
    for is_compacted in (False, True):
        follower = run.fork()
        if is_compacted:
            follower.do(Compact(S3))
        for message in [m for m in run.sent if isinstance(m, InstallSnapshot)]:
            follower.do(Deliver(message))
        overthrow(follower)


# Members


def two_leaders_change_one(run: HarmTrial) -> None:
    """Let two leaders each remove another server, the first one without telling anyone (raft-dev, 2015)."""
    run.elect(S1, S2, S3).sync(S1, S2, S3, S4)
    change(run, S1, {S1, S2, S3}, single=True).elect(S2, S3, S4)
    for second in (run.fork(), run.fork().sync(S2, S1, S3, S4)):  # the first change is overwritten, or it is not
        overthrow(change(second, S2, {S1, S2, S4}, single=True).sell(S2, S4))


def hasty_changes(run: HarmTrial) -> None:
    """Let a leader remove one server after another, while it reaches only S2."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1))
    for hasty, single in ((run.fork(), True), (run, False)):
        for voters in ({S1, S2, S3, S4}, {S1, S2, S3}, {S1, S2}):
            overthrow(change(hasty, S1, voters, single).sell(S1, S2))


def changes_cut_short(run: HarmTrial) -> None:
    """Begin each of several changes, and let the leader reach only a few servers from then on."""
    run.elect(S1, *run.others(S1)).sell(S1, *run.others(S1))
    last, everyone = run.names[-1], frozenset(run.names)
    changes = [
        (everyone - {last}, True),
        (everyone - {S1}, True),
        (frozenset({S1}), False),
        (frozenset({S2, last}), False),
    ]
    for voters, single in changes:
        changed = change(run.fork(), S1, voters, single)
        for reached in ([], [S2], [last], [S2, last]):
            overthrow(changed.fork().sell(S1, *reached))


def inherited_change(run: HarmTrial) -> None:
    """Let a new leader inherit a change that replaces S2 and S3, or a removal. It reaches only a few servers."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1))
    change(run, S1, {S1, S2, S3}).sell(S1, *run.others(S1))
    for voters, single in (({S1, S4, S5}, False), ({S1, S2}, True)):
        changed = change(run.fork(), S1, voters, single)
        for heir, informed in ((S1, []), (S2, [S2]), (S4, [S4])):
            inherited = changed.fork().ask_latest(S1, *informed).reboot(S1).elect(heir, *run.others(heir))
            for reached in ({S1, S4}, {S1, S2}, {S4, S5}):
                overthrow(inherited.fork().sell(heir, *sorted(reached - {heir})))


def forgotten_changes(run: HarmTrial) -> None:
    """Remove one server after another. Each hears as little of it as possible, and then all restart."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1))
    for voters in ([S1, S2, S3, S4], [S1, S2, S3], [S1, S2]):
        change(run, S1, voters, single=True).send_heartbeats(S1).ask_latest(S1, *voters[1:3], S3).sell(S1, S2)
        overthrow(run)
        overthrow(run.fork().reboot(*run.names))


def new_members_take_over(run: HarmTrial) -> None:
    """Let the learners S4 and S5 replace S2 and S3. Before and during the change, only some servers hear the leader."""
    run.elect(S1, S2, S3).sync(S1, *run.others(S1))
    change(run, S1, {S1, S2, S3}).sell(S1, *run.others(S1))
    overthrow(run.fork().sell(S1, S4, S5))
    overthrow(run.fork().elect(S2, S4, S5))
    read_everywhere(run.fork().elect(S2, S3).sell(S2, S3))
    for voters, single in product(({S1, S2, S4}, run.names), (True, False)):  # these need joint consensus
        overthrow(change(run.fork(), S1, voters, single).sell(S1, S4, S5))
    change(run, S1, {S1, S4, S5})
    overthrow(run.fork().sell(S1, S4, S5))
    overthrow(run.fork().sell(S1, S2, S3))
    overthrow(run.fork().sell(S1, S2, S4))
    run.send_heartbeats(S1).ask_latest(S1, S4, S5)
    overthrow(run)
    read_everywhere(run.elect(S2, S3).sell(S2, S3))


# Reads


def new_reader(run: HarmTrial) -> None:
    """Let a new leader have a committed entry without knowing it, while S3 lacks that entry."""
    run.elect(S1, S2).sell(S1, S2, S3).sell(S1, S2, S3).order(S1).send_heartbeats(S1).ask_latest(S1, S2)
    read_everywhere(run)
    for message in [m for m in run.sent if m.dst == S2]:
        haunted = run.fork()
        haunted.do(Deliver(message))
        if haunted[S2] != run[S2]:  # a late message has changed what it knows
            read_everywhere(haunted.elect(S2, S3))
    read_everywhere(run.elect(S2, S3))


def readers_everywhere(run: HarmTrial) -> None:
    """Leave a read unfinished at each follower. Then read everywhere after each exchange of a commit and a takeover."""
    majority, others = run.names[1 : len(run.names) // 2 + 1], run.others(S1)
    run.elect(S1, *others).sell(S1, *others)
    for name in others:
        read(run.lose_all(), name).deliver_latest(name, S1).exchange(run.others(name))
    read_everywhere(run.lose_all().order(S1).ask_latest(S1, *majority))
    read_everywhere(run.elect(S2, *others[1:]).fork().sell(S2, *others[1:]))
    run.do(Crash(S1))
    for follower in others[1:]:
        read_everywhere(run.ask_latest(S2, follower))


def loyal_minority(run: HarmTrial) -> None:
    """Replace a leader that still hears from some servers: a voter, learners, or one list of a joint configuration."""
    run.elect(S1, S2, S3).sell(S1, *run.others(S1))
    with_learners = change(run.fork(), S1, {S1, S3, S4}).sell(S1, *run.others(S1))
    with_new_list = change(run.fork(), S1, {S1, S2})
    for split, loyal in ((run, [S2]), (with_learners, [S2, S5]), (with_new_list, [S2])):
        voters = [name for name in (S4, S5) if name not in loyal]
        split.wait(PROMISE_US)
        split.elect(S3, *voters).sell(S3, *voters).sync(S1, *loyal)
        read(split.fork(), S1, "lease")
        read_everywhere(split)


def late_successor(run: HarmTrial) -> None:
    """Let a leader ask S3 to take over. S3 does so at once, after the leader has given up, or in a later term."""
    run.elect(S1, S2).sell(S1, S2, S3).lose_all().do(TransferLeadership(S1, S3))
    late = run.fork()
    late.do(CheckQuorum(S1))
    requests = list(run.pending)
    reelected = late.fork().reboot(S1).elect(S1, S2).sell(S1, S2, S3)
    for asked in (run, late.fork(), late.sell(S1, S2), reelected):
        for request in requests:
            asked.do(Deliver(request))
        read(asked.exchange((S2, S3)).sell(S3, S2), S1, "lease")


def promise_outlives_its_term(run: HarmTrial) -> None:
    """Let S1's lease rest on S2, which then hears of a higher term in a late reply. S3 asks for its vote at once."""
    run.timeout(S2)
    late_requests = [m for m in run.pending if m.dst == S3]
    run.lose_all().elect(S1, S3).sell(S1, S2, S3).wait(PROMISE_US)
    run.timeout(S3).wait(PROMISE_US)
    run.sync(S1, S2)
    for request in late_requests:
        run.ask_with(request)
    run.awaits_silence = False
    read(run.elect(S3, S2).sell(S3, S2), S1, "lease")


# Sessions


def retries(run: HarmTrial) -> None:
    """Let a client repeat its commands: at once, at a new leader, after a later command, and after a snapshot."""
    run.elect(S1, S2)
    _request(run, S1, seq=0).sync(S1, S2)
    _request(_request(run.fork(), S1, seq=1), S1, seq=1).sync(S1, S2)
    _request(run, S1, seq=1).send_heartbeats(S1).deliver_latest(S1, S2)
    _request(run.elect(S2, S1), S2, seq=1).sync(S2, S1)
    _request(run, S2, seq=2).sync(S2, S1)
    for seq in (0, 1, 2):
        _request(_request(run.fork(), S2, seq), S2, seq=2).sync(S2, S1)
    run.do(Compact(S2))
    _request(run.sync(S2, S3).reboot(S2).elect(S3, S2), S3, seq=2).sync(S3, S1, S2)
    _request(run.reboot(S1).elect(S1, S2), S1, seq=2).sync(S1, S2, S3)


def expired_session(run: HarmTrial) -> None:
    """Let a session expire while S3 lacks its last command. Then its client repeats that command."""
    run.elect(S1, S2)
    _request(run, S1, seq=0).sync(S1, S2, S3)
    _request(run, S1, seq=1).sync(S1, S2)
    run.wait(ServerTraits(run.world.behaviour).server.session_timeout_us + 1)
    _request(run.sell(S1, S2), S1, seq=1).sync(S1, S2, S3)


def lost_request(run: HarmTrial) -> None:
    """Let a client's command be overwritten, and repeat it when its first leader leads again."""
    run.elect(S1, S2)
    _request(run, S1, seq=0).sync(S1, S2, S3)
    _request(run, S1, seq=1).elect(S2, S3).sell(S2, S1, S3)
    _request(run.elect(S1, S2), S1, seq=1).sync(S1, S2, S3)


def _request(run: HarmTrial, name: str, seq: int) -> HarmTrial:
    """Let the client send its command with this number. Number 0 opens its session."""
    shows_a_repeat = f"buy any {_CLIENT}" if run.world.is_shop else f"add y {seq}"
    op = ServerTraits(run.world.behaviour).command_to_log(shows_a_repeat if seq else "hello", seq)
    run.do(Propose(name, op, _CLIENT, seq))
    return run
