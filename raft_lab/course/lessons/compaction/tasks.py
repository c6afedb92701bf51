"""Lesson 03: log compaction, and what must be on disk."""

from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from typing import Any

from raft_lab import Bounds, Cluster, HandlerError, InstallSnapshot, Server, Shop
from raft_lab.check.compare.differences import Difference, difference
from raft_lab.check.compare.situations.situation import Crash, Situation, make_state
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.course.challenges.challenge import Challenge
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.exercise import Mistake, opened_by_raft
from raft_lab.course.exercises.feedback.wrong_step import on_an_error
from raft_lab.course.exercises.lesson_exercise import LessonExercise
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise, ever, leaders
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict, with_remark
from raft_lab.course.lessons.compaction.challenge import ChunksRun
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.own_raft.restarts import VOLATILE, RestartsFromPersist, written_by
from raft_lab.raft.state import Compact
from raft_lab.sim import World, scenarios
from raft_lab.sim.actions import Deliver
from raft_lab.sim.invariants.of_raft.order import SAFETY
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import owners

LESSON = Lesson("03-log-compaction")
_TAUGHT = frozenset({Topic.SNAPSHOTS, Topic.SESSIONS})  # sessions are part of `machine`, which the drafts pass on whole


# --- A follower needs a snapshot ---
def _snapshot_arrived(run: Run) -> bool:
    return any(isinstance(step.action, Deliver) and isinstance(step.action.message, InstallSnapshot) for step in run)


def _caught_up_by_snapshot(run: Run) -> bool:
    world = run[-1].world
    return _snapshot_arrived(run) and world.servers["S3"].commit_index == world.ghosts.committed.last_index


LEFT_BEHIND = Puzzle(
    task="Let S3 fall so far behind that log entries no longer help: it needs a snapshot.",
    begin=lambda: scenarios.led(3),
    milestones={
        "The leader has compacted its log.": ever(lambda world: world.servers["S1"].log.first_index > 1),
        "S3 has received a snapshot.": _snapshot_arrived,
        "S3 has caught up with every committed entry.": _caught_up_by_snapshot,
    },
    budget=10,
    hint="Cut S3 off. Commit a command on the others, and compact the leader's log. Then reconnect S3.",
)


def _seats_in_snapshot(world: World, server: str) -> set[str]:
    return set(owners(world.servers[server].log.snapshot.machine.data))


def _sold_without_s3(world: World) -> bool:
    """Return whether S3's log lacks the order for a ticket that was handed out."""
    log = world.servers["S3"].log
    return any(visit.ticket and visit.index > log.last_index for visit in world.customers.all_visits())


def _leader_has_compacted_a_sale(world: World) -> bool:
    return any(_seats_in_snapshot(world, leader) for leader in leaders(world))


def _s3_learns_from_snapshot(run: Run) -> bool:
    """Return whether a snapshot has told S3 of a sale whose order it did not have."""
    for before, step in pairwise(run):
        is_snapshot = isinstance(step.action, Deliver) and isinstance(step.action.message, InstallSnapshot)
        if is_snapshot and _sold_without_s3(before.world) and not _sold_without_s3(step.world):
            return True
    return False


MISSED_SALE = Puzzle(
    task="Sell Ben a seat. S3 must learn of the sale, but never receive his order.",
    begin=lambda: scenarios.led(3, Shop),
    milestones={
        "A ticket is sold, and S3 does not have the order.": ever(_sold_without_s3),
        "The leader has replaced the order with a snapshot.": ever(_leader_has_compacted_a_sale),
        "S3 has learned of the sale without the order.": _s3_learns_from_snapshot,
    },
    budget=10,
    hint="Crash S3, and sell a seat. Compact the leader's log. Restart S3 when no message carries the order to it.",
)

LEFT_BEHIND_RUN = RunExercise(MISSED_SALE, earlier=(LEFT_BEHIND,))
LESSON.exercise(
    "left-behind", "A run: a follower needs a snapshot", LEFT_BEHIND_RUN, cell="l3-behind-in-answer", defines="my_run"
)


# --- Take a snapshot ---
@opened_by_raft
def _more_than_applied(server: type[Server] = Server) -> Cluster:
    """S1 leads and has applied a command. It also stores one that no other server has."""
    director = Director(scenarios.led(3, server)).order("Ben", 14, "S1", otherwise="add x 1")
    director.cluster.deliver_all()
    return director.order("Cleo", 15, "S1", otherwise="add x 2").lose_all().cluster


_in_a_session = opened_by_raft(scenarios.with_a_session)  # all have applied alice's command, but she has no reply yet


@opened_by_raft
def _list_is_changing(server: type[Server] = Server) -> Cluster:
    """S1 leads and has applied a command. Only its own log has the entry that removes S3."""
    cluster = Director(scenarios.led(3, server)).order("Ben", 14, "S1", otherwise="add x 1").cluster
    cluster.deliver_all()
    cluster.reconfigure({"S1", "S2"}, single=True)
    return Director(cluster).lose_all().cluster


@opened_by_raft
def _list_has_changed(server: type[Server] = Server) -> Cluster:
    """S1 leads, and has applied the entry that removes S3."""
    cluster = scenarios.led(3, server)
    cluster.reconfigure({"S1", "S2"}, single=True)
    cluster.deliver_all()
    return cluster


_WITH_PLAIN_LISTS = tuple(
    (begin, Bounds(term=1, compactions=1, states=100)) for begin in (_list_is_changing, _list_has_changed)
)

_ONLY_APPLIED = (
    "A snapshot replaces only applied entries. If `commit_index` is 3 and `last_applied` is 2, yours also replaces "
    "entry 3, whose result is not yet in `self.machine`.\n"
    "Our servers apply each entry as soon as it is committed, so this does no harm here. "
    "A real server can lag behind, and would lose that entry. Use `self.last_applied`."
)


class _Compact(LessonExercise):
    """Take a snapshot. Learners and joint configurations come in lesson 04, so a verdict avoids them if it can."""

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Check the answer as in any exercise. Add a remark if it is right only because our servers apply at once."""
        verdict = super()._judge(answer, seed)
        return with_remark(verdict, _ONLY_APPLIED) if verdict.passed and _cuts_unapplied_entries(answer) else verdict

    def _explained(self, answer: type[Server], seed: int, difference: Difference) -> Verdict:
        """Return the verdict on a wrong answer, with a run in which each configuration is a plain list."""
        verdict = super()._explained(answer, seed, difference)
        if is_brief() or not _needs_lesson_04(verdict):
            return verdict
        with suppress(HandlerError):  # the answer may fail where it did not before
            run, _ = replace(self, stages=_WITH_PLAIN_LISTS)._shortest_run(answer, has_failed=True)
            if run is not None and self._departure_in(run) is not None:
                return self._failed(Mistake(SITUATIONS, difference.tried, difference, run))
        return verdict


def _cuts_unapplied_entries(answer: type[Server]) -> bool:
    """Return whether a snapshot replaces an entry that is committed, but not applied. No run has such an entry."""
    applied = make_state(1, (1, 1, 1), commit=2)
    with suppress(HandlerError):  # an answer need not work in a state that our servers never reach
        own_fields = answer.initial(applied.id, applied.log).extra
        after = answer.step(replace(applied, commit_index=3, extra=own_fields), Compact()).state
        return after.log.snapshot.last_included_index > after.last_applied
    return False


def _needs_lesson_04(verdict: Verdict) -> bool:
    """Return whether a verdict shows a learner or a joint configuration."""
    states = list(verdict.counterexample.cluster().world.servers.values()) if verdict.counterexample else []
    if verdict.difference and verdict.difference.step:
        states.append(verdict.difference.step.state)
    logs = [state.log for state in states]
    lists = (log.configuration_at(index) for log in logs for index in range(log.first_index - 1, log.last_index + 1))
    return any(configuration.is_joint or configuration.learners for configuration in lists)


COMPACT = _Compact(
    missing=("on_compact",),
    kinds=("Compact",),
    stages=(
        (_more_than_applied, Bounds(term=1, compactions=2, crashes=1, states=2_000)),
        (_in_a_session, Bounds(term=1, compactions=1, crashes=1, states=1_500)),
    ),
    points=3.0,
    source="§7",
    taught=_TAUGHT | {Topic.MEMBERS},  # the draft says that an entry can change the configuration
)
LESSON.exercise("compact", "Take a snapshot", COMPACT, cell="l3-compact-answer", defines="Compacts")

# --- What must be on disk ---


class Persists(RestartsFromPersist):
    """A server that loses everything in a crash except what `persist` returns."""

    def persist(self) -> dict[str, Any]:
        """Return the fields that are on disk at the end of a step, before any message leaves, with their values."""
        raise HandlerError(f"{type(self).__name__} uses the empty persist of its base class; writing it is your task")


@opened_by_raft
def _one_voted() -> Cluster:
    """S2 voted for S1, which leads term 1 because of that vote. S3 is also a candidate of term 1."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.timeout("S3")
    Director(cluster).ask("S1", "S2", "RequestVote")
    cluster.drop("S1", "S3", "RequestVote")
    cluster.drop("S3", "S1")
    return cluster


class _Persist(LessonExercise):
    """Choose what goes to disk. An answer may write more than it must, and the verdict says so."""

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Check the answer as in any exercise. If it writes more than it must, say what would be enough."""
        first_crash = difference(answer, Situation(make_state(0), Crash()))
        if first_crash and first_crash.about == "error":  # then no server can even start, so no run could show it
            return on_an_error(Verdict(False, first_crash._error, layer=SITUATIONS, states=1), first_crash)
        verdict = super()._judge(answer, seed)
        if not verdict.passed:
            return verdict
        written = written_by(answer, make_state(0))
        if written.keys().isdisjoint(VOLATILE):
            return verdict
        remark = "Figure 2 needs only the term, the vote and the log on disk. The check does not object to more."
        return replace(verdict, looked=f"{verdict.looked} {remark}")


PERSIST = _Persist(
    missing=("persist",),
    kinds=("Crash",),
    stages=(
        (_one_voted, Bounds(term=1, crashes=1, states=3_000)),
        (scenarios.committed_without_s3, Bounds(term=2, crashes=1, states=3_000)),
        (_in_a_session, Bounds(term=2, crashes=1, compactions=1, states=2_000)),
    ),
    points=3.0,
    base=Persists,
    invariants=(*SAFETY, "State Is the Fold"),
    taught=_TAUGHT,
)
LESSON.exercise("persist", "What must be on disk", PERSIST, cell="l3-persist-answer", defines="OnDisk")


# --- InstallSnapshot ---
@opened_by_raft
def _late_snapshot(server: type[Server] = Server) -> Cluster:
    """S3 got a snapshot and a newer entry that is about to be committed. Now the same snapshot arrives again."""
    cluster = scenarios.stray_tail_start(server)
    cluster.duplicate("S1", "S3", "InstallSnapshot")
    Director(cluster).ask("S1", "S3", "InstallSnapshot")
    cluster.crash("S2")
    return Director(cluster).order("Dan", 15, "S1", otherwise="set x 3").cluster


class _InstallSnapshot(LessonExercise):
    """Install a snapshot. A mistake erases entries, and only the logs show that."""

    show = ("large-logs",)


INSTALL_SNAPSHOT = _InstallSnapshot(
    missing=("on_install_snapshot", "keeps_tail"),
    kinds=("InstallSnapshot",),
    stages=(
        (_late_snapshot, Bounds(term=2, messages=6, states=2_000)),
        (opened_by_raft(scenarios.stray_tail_start), Bounds(term=2, commands=1, log=4, states=2_000)),
    ),
    source="Figure 13",
    taught=_TAUGHT,
)
LESSON.exercise(
    "install-snapshot", "Handle an InstallSnapshot", INSTALL_SNAPSHOT, cell="l3-build-answer", defines="Mine"
)

CHUNKS = Challenge(
    ChunksRun, "class Receiver", "S3 loaded each snapshot that it needed, and no damaged or outdated one."
)
LESSON.exercise("chunks", "Challenge: a snapshot in chunks", CHUNKS, cell="l3-challenge-answer", defines="Receiver")
