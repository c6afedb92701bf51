"""Lesson 05: client access."""

from collections.abc import Callable
from dataclasses import replace
from functools import partial

from raft_lab import (
    AppendEntries,
    AppendEntriesReply,
    Bounds,
    Cluster,
    Command,
    Entry,
    Log,
    Noop,
    Server,
    Shop,
    Snapshot,
    without,
)
from raft_lab.check.compare.differences import stepped
from raft_lab.check.compare.situations.situation import THREE, Situation, make_leader, make_state
from raft_lab.course.exercises.feedback.cases import run_of_case
from raft_lab.course.exercises.feedback.sessions import first_wrong_command
from raft_lab.course.exercises.lesson_exercise import LessonExercise
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise, ever
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.raft import ReadDone
from raft_lab.raft.state import Receive
from raft_lab.sim import World, scenarios
from raft_lab.sim.scenarios.elections import led
from raft_lab.sim.shop.harms import told_free
from raft_lab.sim.shop.server import as_shop
from raft_lab.sim.traits import ServerTraits

LESSON = Lesson("05-client-access")


# --- A stale read ---
def _new_value_committed(run: Run) -> bool:
    ghosts = run[-1].world.ghosts
    return ghosts.machine(ghosts.committed.last_index).data.get("x") not in (None, "old")


def _stale_answer(run: Run) -> bool:
    """Return whether a client reads the old value at a step before which the new one was committed."""
    for number, step in enumerate(run):
        reads = [answer for answer in step.transition.answers if isinstance(answer, ReadDone)]
        if any(read.data.get("x") == "old" for read in reads) and _new_value_committed(run[:number]):
            return True
    return False


STALE_READ = Puzzle(
    task="The value of x is “old”. Commit a new value. Then get a client to read “old” anyway.",
    begin=scenarios.x_is_old,
    milestones={
        "A new value of x is committed.": _new_value_committed,
        "After that, a client reads the old value.": _stale_answer,
    },
    budget=20,
    hint="Cut the leader off, and let the others elect a new one. Then do a local read on the old leader.",
)


def _mia_has_asked_once() -> Cluster:
    """Return a healthy shop whose leaders answer from memory. S1 has told Mia, truthfully, that seat 14 is free."""
    cluster = led(3, without(Shop, "read-index round"))
    cluster.ask("Mia", seat=14, server="S1")
    cluster.deliver_all()
    return Cluster.at(cluster.world, seed=cluster.seed)


def _has_sold_a_seat(world: World) -> bool:
    return bool(world.customers.tickets())


def _has_called_a_sold_seat_free(world: World) -> bool:
    return any(told_free(world.customers))


SOLD_SEAT_CALLED_FREE = Puzzle(
    task="Make the shop tell Mia that a seat is free, after it has sold that seat.",
    begin=_mia_has_asked_once,
    milestones={
        "A customer has a ticket.": ever(_has_sold_a_seat),
        "Mia asks again, and still hears “free”.": ever(_has_called_a_sold_seat_free),
    },
    budget=12,
    hint="Cut S1 off, and let the others elect a leader. Sell the seat there. Then let Mia ask S1.",
)

STALE_READ_RUN = RunExercise(SOLD_SEAT_CALLED_FREE, earlier=(STALE_READ,))
LESSON.exercise("stale-read", "A run: a stale read", STALE_READ_RUN, cell="l5-stale-in-answer", defines="my_run")


# --- Sessions ---
def _taken_over(begin: Callable[[type[Server]], Cluster], answer: type[Server]) -> Cluster:
    """Let Raft prepare the cluster, and the answer take over. In the run that a verdict shows, both run a `Shop`."""
    is_for_the_verdict = ServerTraits(answer).takes_orders
    cluster = begin(Shop if is_for_the_verdict else Server)
    cluster.swap(as_shop(answer) if is_for_the_verdict else answer)
    return cluster


def _charge(cluster: Cluster, seq: int, server: str | None = None) -> None:
    """Send command 1 or 2 of the session that `scenarios.with_a_session` has opened."""
    if cluster.world.is_shop:
        cluster.order("Dan", seat="any", server=server, client="Dan", seq=seq)
    else:
        cluster.propose(f"add x {seq}", server, client="alice", seq=seq)


def _repeated_once(server: type[Server]) -> Cluster:
    """Every server has applied a command, and its client sends it again."""
    cluster = _taken_over(scenarios.with_a_session, server)
    _charge(cluster, 1, "S1")
    return cluster


def _asked_again(server: type[Server]) -> Cluster:
    """Every server has applied a command. Its client sends it again, then a new one, then the first one again."""
    cluster = _taken_over(scenarios.with_a_session, server)
    for seq in (1, 2, 1):
        _charge(cluster, seq, "S1")
    return cluster


def _asked_after_a_crash(server: type[Server]) -> Cluster:
    """Every server has applied a command. S1 compacts its log, crashes and restarts; then the client repeats it."""
    cluster = _taken_over(scenarios.with_a_session, server)
    cluster.compact("S1")
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.timeout("S1")
    cluster.deliver_all()
    _charge(cluster, 1)
    return cluster


def _with_the_wrong_command(verdict: Verdict) -> Verdict:
    """If a run only says that a state does not match, say which command has led to that."""
    run = verdict.counterexample
    if run is None or run.violation.invariant != "State Is the Fold" or not (mistake := first_wrong_command(run)):
        return verdict
    return replace(verdict, summary=f"With your handler, {mistake}")


class _Sessions(LessonExercise):
    """Apply each command once. A repeat may keep its session alive, but then it must do so on every server."""

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Check the answer as in any exercise, and that a leader and a follower treat a repeat alike."""
        verdict = super()._judge(answer, seed)
        if not verdict.passed:
            return _with_the_wrong_command(verdict)
        commands = [Command("add tickets 1", "Dan", seq, time_us) for time_us, seq in enumerate((0, 1, 1))]
        log = Log(Snapshot(THREE), [Entry(1, Noop()), *(Entry(1, command) for command in commands)])
        stored = AppendEntriesReply("S2", "S1", term=1, success=True, match_index=log.last_index)
        case = Situation(make_leader(1, (), {"S2": 0, "S3": 0}, log=log), Receive(stored))
        leader = stepped(answer, case)
        committed = AppendEntries("S2", "S1", 1, log.last_index, 1, entries=(), leader_commit=log.last_index)
        follower = answer.step(make_state(1, log=log), Receive(committed))
        if leader.state.machine == follower.state.machine:
            return verdict
        summary = "After Dan repeats a command, the leader and a follower have different sessions for him."
        rule = "Every server must apply an entry in the same way, regardless of its role (§5.3)."
        return Verdict(False, summary, rule=rule, layer=SITUATIONS, states=1, _make_run=partial(run_of_case, case))


APPLY_IN_SESSION = _Sessions(
    missing=("apply_in_session", "was_applied"),
    kinds=("AppendEntries", "AppendEntriesReply"),
    stages=(
        (_repeated_once, Bounds(term=1, log=8, states=100)),
        (_asked_again, Bounds(term=1, crashes=1, compactions=1, log=8, states=2_000)),
        (_asked_after_a_crash, Bounds(term=2, heartbeats=1, log=8, states=1_000)),
    ),
    source="section 6.3 of the dissertation",
)
LESSON.exercise(
    "sessions", "A repeated command happens once", APPLY_IN_SESSION, cell="l5-sessions-answer", defines="Once"
)

# --- Reads ---

ANSWER_READS = LessonExercise(
    missing=("answer_reads", "is_confirmed", "may_take_read_index"),
    kinds=("AppendEntriesReply", "InstallSnapshotReply", "ReadRequest"),
    stages=(
        (partial(_taken_over, scenarios.deposed), Bounds(term=2, reads=1, messages=8, states=1_500)),
        (partial(_taken_over, scenarios.just_elected), Bounds(term=2, reads=1, messages=8, states=1_500)),
    ),
    source="section 6.4 of the dissertation",
)
LESSON.exercise("answer-reads", "When a read may be answered", ANSWER_READS, cell="l5-build-answer", defines="Mine")
