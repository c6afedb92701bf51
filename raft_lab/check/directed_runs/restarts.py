"""Ordinary runs that are interrupted after every step: a server restarts or times out, or an old message arrives again.

Each bare majority must then go on alone. Disks write as late as they can, so that a restart loses the most.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import wraps
from itertools import combinations, product

from raft_lab.check.directed_runs.directed_run import S1, S2, S3
from raft_lab.check.directed_runs.harm_trial import HarmTrial
from raft_lab.check.directed_runs.moves import PROMISE_US, change, read, read_everywhere
from raft_lab.raft.messages import ANSWERS, RequestVoteReply
from raft_lab.raft.state import Follower, Leader
from raft_lab.sim.actions import Action, Compact, Deliver, Silence, WriteDisk

_MAX_STEPS = 30  # after one request. A changed Raft may never fall silent.

Moments = Iterator[None]  # a run that yields after each step


def _interrupted_everywhere(ordinary_run: Callable[[HarmTrial], Moments]) -> Callable[[HarmTrial], None]:
    """Return the script that plays an ordinary run, and tries each interruption after each of its steps."""

    @wraps(ordinary_run)
    def directed_run(run: HarmTrial) -> None:
        run.writes_disk = False
        tried: set[object] = set()
        for _ in ordinary_run(run):
            for fork, restarted in _interruptions(run):
                for group in _bare_majorities(fork):
                    facts = _facts(fork, group)
                    if facts not in tried:
                        tried.add(facts)
                        _go_on_alone(fork, group, restarted)

    return directed_run


@_interrupted_everywhere
def first_reign(run: HarmTrial) -> Moments:
    """Let S1 win, commit two commands, and remove itself. A third server hears only of the no-op."""
    pair = run.names[:2]
    yield from _slowly(run.timeout(S1), pair)
    yield from _slowly(run, run.names)
    run.wait(PROMISE_US)
    for name in run.names[2:]:
        run.do(Silence(name))
    yield from _slowly(run.send_heartbeats(S1), pair)
    yield from _slowly(run.order(S1).order(S1), pair)
    yield from _compact(run, pair)
    yield from _slowly(change(run, S1, run.others(S1), single=True), pair)


@_interrupted_everywhere
def takeover(run: HarmTrial) -> Moments:
    """Let S1 learn of S2's term from a reply, and vote for S2 only afterwards. S3 hears nothing of it."""
    _finish(run.timeout(S1), run.names).timeout(S2)
    requests = run.do(WriteDisk(S2)) or tuple(run.pending)
    yield from _slowly(run.lose_all().send_heartbeats(S1), (S1, S2))
    run.pending = dict.fromkeys(requests)
    yield from _slowly(run, (S1, S2))


@_interrupted_everywhere
def repairs(run: HarmTrial) -> Moments:
    """Let S2 overwrite the former leader's entries, and then send a snapshot to S3, which has missed a command."""
    _finish(run.timeout(S1), run.names).sync(S1, S2, S3).order(S1, 2).do(WriteDisk(S1))
    yield from _slowly(run.lose_all().timeout(S2), (S2, S3))
    run.lose_all().depose(S1).do(WriteDisk(S1))  # or it would wait for its disk anyway, because of the new term
    yield from _slowly(run.lose_all().order(S2), (S1, S2))
    yield from _compact(run, [S2])
    yield from _slowly(run.lose_all().order(S2), (S2, S3))


@_interrupted_everywhere
def growth(run: HarmTrial) -> Moments:
    """Let S1 become the only voter, restart, and then hand over to all others. It takes snapshots on the way."""
    _finish(run.timeout(S1), run.names)
    yield from _slowly(change(run, S1, {S1}), run.names[:-1])
    yield from _slowly(run.lose_all().order(S1), [S1])
    yield from _compact(run, [S1])
    yield from _slowly(run.lose_all().send_heartbeats(S1), run.names)
    yield from _slowly(run.reboot(S1).timeout(S1).order(S1), run.names[:2])
    _finish(run.lose_all().send_heartbeats(S1), run.names)
    yield from _compact(change(run, S1, run.others(S1)), [S1])
    yield from _slowly(run, run.names)


def busy_readers(run: HarmTrial) -> None:
    """Let clients read after every step of two reigns, at once and after S2 and S3 have gone on alone."""
    for _ in _reads_in_two_reigns(run):
        read_everywhere(run)
        with run.aside() as fork:
            fork.redeliver_backwards(S2).redeliver_backwards(S3)  # their replies to old requests may pass for new ones
            _elect_soon(fork, S2, [S3], has_restarted=False)
            read_everywhere(fork.sell(S2, S3))
            _read_at(fork, [S1])
            for reply in [m for m in fork.send_heartbeats(S1).sent if m.dst == S1 and m.term <= run[S1].current_term]:
                fork.do(Deliver(reply))
            _read_at(fork, [S1])


def _reads_in_two_reigns(run: HarmTrial) -> Moments:
    """Let reads overlap with each other, with a write, with a snapshot for S3, and with a new election of S1."""
    yield from _slowly(read(read(run.elect(S1, S2).order(S1), S1), S1), (S1, S2))
    run.lose_all().do(Compact(S1))
    yield from _slowly(read(run, S1), (S1, S3))
    yield from _slowly(read(run.lose_all().order(S1), S3), (S1, S2))
    run.exchange(run.names).timeout(S2).depose(S1).wait(PROMISE_US)
    yield from _slowly(run.lose_all().elect(S1, S2), (S1, S2))


def _slowly(run: HarmTrial, group: Sequence[str]) -> Moments:
    """Deliver the messages within a group. A disk writes only when no message is left, and the followers' first."""
    for _ in range(_MAX_STEPS):
        yield
        due: list[Action] = [Deliver(m) for m in run.pending if m.src in group and m.dst in group]
        followers_first = sorted(group, key=lambda name: not isinstance(run[name].role, Follower))
        due += [WriteDisk(name) for name in followers_first if run[name].disk]
        if not due:
            return
        run.do(due[0])


def _finish(run: HarmTrial, group: Sequence[str]) -> HarmTrial:
    for _ in _slowly(run, group):
        pass
    return run


def _compact(run: HarmTrial, names: Sequence[str]) -> Moments:
    for name in names:
        run.do(Compact(name))
        yield from _slowly(run, [name])


def _interruptions(run: HarmTrial) -> Iterator[tuple[HarmTrial, Collection[str]]]:
    """Yield a fork for each thing that can happen now, with the servers that have restarted in it."""
    actor = run.steps[-1].new.id
    for restarted in (*combinations(run.names, 1), run.names):
        yield _after_restart(run.fork(), restarted), restarted
    compacted = run.fork()
    compacted.do(Compact(actor))
    yield _after_restart(_finish(compacted, [actor]), [actor]), [actor]
    if any(isinstance(m, RequestVoteReply) for m in run.steps[-1].outcome.messages):  # a voter loses its patience
        impatient = run.fork().deliver_latest(actor, *run.others(actor))
        yield from ((impatient.timeout(actor).lose_all().fork(), ()) for _ in range(2))
    for message in [m for m in run.sent if m.dst == actor]:
        late = run.fork()
        replies = late.do(Deliver(message))
        if late[actor].disk and replies:  # it may have promised something that its disk lacks
            yield _after_restart(late, [actor]), [actor]
        elif message not in run.pending and replace(late[actor], waiting=run[actor].waiting) != run[actor]:
            yield late, ()


def _after_restart(run: HarmTrial, restarted: Collection[str]) -> HarmTrial:
    """Restart these servers. The others then act on their last replies, which the restart may have made false."""
    for reply in [m for m in run.reboot(*restarted).pending if m.src in restarted and isinstance(m, ANSWERS)]:
        run.do(Deliver(reply))
    for name in run.names:
        run.do(WriteDisk(name))
    return run


def _bare_majorities(run: HarmTrial) -> Iterator[tuple[str, ...]]:
    """Yield each single server, which may take itself for a majority, and each majority of all servers."""
    for size in dict.fromkeys((1, len(run.names) // 2 + 1)):
        yield from combinations(run.names, size)


def _facts(run: HarmTrial, group: Sequence[str]) -> object:
    """Return what decides how a group goes on, and whether that does harm. Many moments are alike in this."""
    ghosts = run.world.ghosts
    leaders = [role for name in run.names if isinstance(role := run[name].role, Leader)]
    lease_start = max((known.acked_at for role in leaders for known in role.progress.values()), default=0)
    return tuple(run[name] for name in group), ghosts.leader_of, ghosts.committed, max(lease_start, 0)


def _go_on_alone(run: HarmTrial, group: tuple[str, ...], restarted: Collection[str]) -> None:
    """Let each server of a group try to lead it, and to commit a command. Before and after that, clients read."""
    has_leader = False
    for candidate in group:
        with run.aside() as fork:
            voters = [name for name in group if name != candidate]
            if not fork[candidate].is_leader:
                _elect_soon(fork, candidate, voters, has_restarted=candidate in restarted)
            fork.writes_disk = bool(voters)
            if fork[candidate].is_leader:
                _read_at(fork.ask_latest(candidate, *voters), [candidate])
                fork.writes_disk = True
                fork.lose_all().order(candidate).exchange(group).send_heartbeats(candidate).deliver_latest(
                    candidate, *voters
                )
                has_leader |= fork[candidate].is_leader
                if fork[candidate].is_leader and fork[candidate].commit_index < fork[candidate].log.last_index:
                    run.stalls.insert(0, (fork.fork().lose_all(), group))  # the surest sign, so it is tried first
                _read_at(fork, [name for name in run.others(candidate) if fork[name].is_leader])
    if not has_leader:
        run.stalls.append((run.fork().lose_all(), group))


def _elect_soon(run: HarmTrial, candidate: str, voters: Sequence[str], has_restarted: bool) -> None:
    """Hold an election as soon as the candidate's timer allows it, and if that fails, after the voters' promises."""
    run.writes_disk = bool(voters)  # a single server is asked before its no-op is on disk
    if not has_restarted and not _has_promised(run, candidate):
        run.awaits_silence = False
        if run.elect(candidate, *voters)[candidate].is_leader:
            return
    if has_restarted or any(_has_promised(run, name) for name in (candidate, *voters)):
        run.awaits_silence = True
        run.wait(PROMISE_US)
        run.elect(candidate, *voters)
    if not run[candidate].is_leader:
        run.do(WriteDisk(candidate))


def _has_promised(run: HarmTrial, name: str) -> bool:
    role = run[name].role
    return isinstance(role, Follower) and role.in_touch


def _read_at(run: HarmTrial, names: Sequence[str]) -> None:
    for name, how in product(names, ("read-index", "lease")):
        read(run.fork(), name, how)
