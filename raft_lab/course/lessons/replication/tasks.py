"""Lesson 02: log replication."""

from dataclasses import replace
from functools import partial
from itertools import dropwhile

from raft_lab import AppendEntriesReply, Bounds, Candidate, Cluster, Follower, Log, Server, with_rules
from raft_lab.base.authorship import is_ours
from raft_lab.check.compare.situations.situation import Situation, make_leader, make_state
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.exercise import Goal, new_cluster, opened_by_raft
from raft_lab.course.exercises.lesson_exercise import BasicExercise, LessonExercise
from raft_lab.course.exercises.missing_methods import server_without
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise, ever, leaders
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.replication.checks.figure_8 import ORDERS_INDEX, with_five_servers
from raft_lab.course.lessons.replication.checks.log_repair import (
    L_AND_F,
    logs_to_repair,
    repair,
    run_of_repair,
    shortened,
    waste_in,
)
from raft_lab.course.staging.directing import has_equal_logs
from raft_lab.guard.tracing.listing import lines_run
from raft_lab.raft.state import ClientRequest, Progress as FollowersProgress, Receive
from raft_lab.sim import World, scenarios
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.scenarios import Director
from raft_lab.view.questions import Progress

LESSON = Lesson("02-log-replication")
_TAUGHT = frozenset[Topic]()  # nothing yet besides elections and replication


# --- Go back by whole terms ---

_conflict = opened_by_raft(scenarios.log_conflict_start)


class _BackUp(LessonExercise):
    """Go back by whole terms to where two logs agree (end of section 5.3)."""

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Check the answer as in any exercise, and that it needs few requests."""
        verdict = super()._judge(answer, seed)
        if not verdict.passed:
            return verdict
        for number, pair in enumerate([L_AND_F] if is_brief() else logs_to_repair(seed), start=1):
            if waste_in(repair(answer, pair), pair):
                logs = shortened(answer, pair)
                walk = repair(answer, logs)
                waste = waste_in(walk, logs)
                leader, follower = " ".join(map(str, logs.leader)), " ".join(map(str, logs.follower)) or "none"
                details = f"The terms are {leader} in the leader's log and {follower} in the follower's."
                picture = logs.picture({"your code": walk})
                verdict = Verdict(False, waste, looked=details, layer=SITUATIONS, states=number, picture=picture)
                if is_ours(answer):  # the grader's proxy has no lines
                    return verdict
                code = lines_run(partial(repair, answer, logs), answer, handlers=("refuse_entries",), last_call=True)
                return replace(verdict, code=tuple(code), _make_run=partial(run_of_repair, logs))
        walks = {"one by one": L_AND_F.one_by_one(), "your code": repair(answer, L_AND_F)}
        return replace(verdict, picture=L_AND_F.picture(walks), _make_run=partial(run_of_repair, L_AND_F))


BACK_UP = _BackUp(
    missing=("refuse_entries", "retry_from"),
    kinds=("AppendEntries", "AppendEntriesReply"),
    stages=(
        (_conflict, Bounds(term=4, states=3_000)),
        (new_cluster(3), Bounds(term=1, commands=1, messages=4, states=2_000)),
    ),
    source="the end of §5.3",
    taught=_TAUGHT,
)
LESSON.exercise("back-up", "Go back by whole terms", BACK_UP, cell="l2-back-up-answer", defines="BacksUp")


# --- The commit rule ---
def figure_8(server: type[Server]) -> Cluster:
    """Figure 8 with three servers: S1 leads term 4, and its entry of term 2 is on its way to S2."""
    cluster = opened_by_raft(scenarios.figure_8_of_three)(server)
    cluster.swap(with_rules(server, "one entry a message"))
    return cluster


class _ExerciseOnLogs(LessonExercise):
    """An exercise whose mistakes lie in earlier entries. The ring would hide them: it shows one entry per server."""

    show = ("large-logs",)


ADVANCE_COMMIT_INDEX = _ExerciseOnLogs(
    missing=("advance_commit_index", "may_commit"),
    kinds=("AppendEntriesReply", "HeartbeatTimeout", "ClientRequest"),
    stages=(
        (figure_8, Bounds(term=5, states=4_000)),
        (opened_by_raft(scenarios.two_commands_on_their_way), Bounds(term=1, states=2_000)),
        (new_cluster(3), Bounds(term=1, commands=1, states=3_000)),
    ),
    taught=_TAUGHT,
)
LESSON.exercise(
    "commit-rule", "What a leader commits", ADVANCE_COMMIT_INDEX, cell="l2-commit-answer", defines="Commits"
)


# --- Figure 8 ---
def _stores_entry_2_of_term_2(log: Log) -> bool:
    has_entry_2 = log.first_index <= 2 <= log.last_index
    return has_entry_2 and log.term(2) == 2


def _holders(world: World) -> set[str]:
    """Return the servers that store entry 2 of term 2."""
    return {name for name, state in world.servers.items() if _stores_entry_2_of_term_2(state.log)}


def _on_majority(world: World) -> bool:
    return len(_holders(world)) >= 3


def _has_another_entry_2(world: World, server: str) -> bool:
    log = world.servers[server].log
    if log.first_index > 2:  # the entry is in a snapshot, so it is the one that was committed
        log = world.ghosts.committed
    return log.last_index >= 2 and log.term(2) != 2


def _overwritten(run: Run) -> bool:
    """Return whether a server of a majority that stored the entry has replaced it since."""
    in_a_majority: set[str] = set()
    for step in run:
        if _on_majority(step.world):
            in_a_majority |= _holders(step.world)
        if any(_has_another_entry_2(step.world, name) for name in sorted(in_a_majority)):
            return True
    return False


def _new_leader_lacks_it(run: Run) -> bool:
    """Return whether a server with a different entry 2 leads after a majority has stored the one of term 2."""
    for step in dropwhile(lambda step: not _on_majority(step.world), run):
        if any(_has_another_entry_2(step.world, name) for name in leaders(step.world)):
            return True
    return False


FIGURE_8 = Puzzle(
    task="Get entry 2 of term 2 stored on a majority of the servers. Then get it overwritten.",
    begin=scenarios.figure_8_start,
    milestones={
        "Three servers store entry 2 of term 2.": ever(_on_majority),
        "After that, a server with a different entry 2 is the leader.": _new_leader_lacks_it,
        "A server that stored it now has a different entry 2.": _overwritten,
    },
    budget=20,
    hint="S1 sends the entry to S3, but crashes before entry 3 gets there. Then S5 restarts. Who votes for it?",
)


class _Figure8InTheShop(Puzzle):
    """A puzzle that says so when the reader's run can no longer solve it."""

    def progress(self, cluster: Cluster) -> Progress:
        """Return how much is solved at the current step of `cluster`, or why the reader has to go back."""
        progress = super().progress(cluster)
        if all(is_reached for _, is_reached in progress.milestones):
            return progress
        return replace(progress, summary=_dead_end(cluster) or progress.summary)


def _dead_end(cluster: Cluster) -> str:
    """Return why Cleo's order can no longer overwrite Ben's on a majority, or ''."""
    world = cluster.world
    if _stores_entry_2_of_term_2(world.ghosts.committed):
        return "Too late: Ben's order is committed, so nothing can overwrite it. Go back, and interfere sooner."
    with_cleo = [state.log for name, state in world.servers.items() if _has_another_entry_2(world, name)]
    if not with_cleo:
        return "No server has Cleo's order now. Go back to a step at which S5 still has it."
    latest_term = max(log.last_term for log in with_cleo)
    refusing = [name for name in _holders(world) if world.servers[name].log.last_term > latest_term]
    if len(refusing) >= 3:
        return "Too late: three servers would refuse to vote for a log with Cleo's order. Go back a few steps."
    if world.ghosts.committed.last_index >= ORDERS_INDEX and not ever(_on_majority)(cluster.history):
        return "Too early: Cleo's order won before Ben's was on three servers. Go back, and let S1 work longer."
    return ""


BEN_LOSES_HIS_SEAT = _Figure8InTheShop(
    task="Get Ben's order onto three of the five servers. Then overwrite it with Cleo's.",
    begin=with_five_servers,
    milestones={
        "Three servers have Ben's order.": ever(_on_majority),
        "After that, a server with Cleo's order leads.": _new_leader_lacks_it,
        "Cleo's order overwrites Ben's.": _overwritten,
    },
    budget=FIGURE_8.budget,
    hint="S1 sends Ben's order to S3, but crashes before its no-op spreads. Then S5 restarts. Who votes for it?",
)

FIGURE_8_RUN = RunExercise(BEN_LOSES_HIS_SEAT, earlier=(FIGURE_8,))
LESSON.exercise("figure-8", "A run: Figure 8", FIGURE_8_RUN, cell="l2-figure-8-run-in-answer", defines="my_run")


# --- AppendEntries ---
@opened_by_raft
def _repeated_request(server: type[Server] = Server) -> Cluster:
    """A request with one entry is on its way twice when the leader gets a second entry to send."""
    cluster = Cluster(3, seed=1, server=server)
    director = Director(cluster).elect("S1", "S2").lose_to("S3")
    cluster.duplicate("S1", "S2")
    director.ask("S1", "S2")
    director.order("Ben", 14, "S1", otherwise="set x 1")
    cluster.drop("S1", "S3")
    return cluster


APPEND_ENTRIES = _ExerciseOnLogs(
    missing=("on_append_entries", "store_entries", "log_matches", "conflicts", "known_match"),
    kinds=("AppendEntries",),
    stages=(
        (_conflict, Bounds(term=4, states=3_000)),
        (new_cluster(3), Bounds(term=1, commands=1, messages=4, states=3_000)),
        (_repeated_request, Bounds(term=1, states=3_000)),
    ),
    taught=_TAUGHT,
)
LESSON.exercise("append-entries", "Handle an AppendEntries", APPEND_ENTRIES, cell="l2-build-answer", defines="Mine")


# --- The leader sends entries, and learns from the replies ---
def _has_committed_all(world: World) -> bool:
    return all(state.commit_index == state.log.last_index > 0 for state in world.servers.values())


_REPAIR = Goal(
    "a follower whose log differs never catches up",
    _conflict,
    has_equal_logs,
    rule="The leader sends each follower the entries from its `next_index` on, and lowers that index after a refusal.",
)
_TELL = Goal(
    "the followers never learn that an entry is committed",
    new_cluster(3),
    _has_committed_all,
    rule="Each AppendEntries has the leader's `commit_index` as its `leader_commit`, even if it has no entries.",
)


def _heartbeat_answered(server: type[Server]) -> Cluster:
    """Among equal logs, deliver one round of heartbeats, and the first messages that they lead to."""
    cluster = opened_by_raft(lambda: scenarios.led(3))(server)
    cluster.heartbeat("S1")
    while cluster.messages and len(cluster.history) < 40:
        cluster.deliver(cluster.messages[0])
    return cluster


_QUIET = Goal(
    "the leader answers each reply with another message, so its messages never stop",
    _heartbeat_answered,
    lambda world: not world.network,
    steps=0,
    rule="A follower replies to every message. So after a success, send again only if it still lacks entries.",
)
_ORDER = ClientRequest("set seat14 Ben")
_KNOWS_A_MATCH = make_leader(1, (1, 1, 1), {"S2": 2, "S3": 0}, commit=2)

SEND_ENTRIES = BasicExercise(
    missing=("on_client_request", "send_append_entries", "replicate_new_entry", "_entries_message"),
    asks=2,
    kinds=("ClientRequest", "HeartbeatTimeout", "AppendEntriesReply"),
    stages=(
        (_conflict, Bounds(term=4, states=2_000)),
        (new_cluster(3), Bounds(term=1, commands=1, messages=4, states=2_000)),
    ),
    goals=(_REPAIR, _TELL),
    taught=_TAUGHT,
    cases=(
        *(Situation(make_state(1, role=role), _ORDER) for role in (Follower(), Follower("S2"))),
        Situation(make_state(1, voted_for="S1", role=Candidate(frozenset({"S1"}))), _ORDER),
        Situation(_KNOWS_A_MATCH, replace(_ORDER, client="Ben", seq=2), now=1_000),  # lesson 05 needs these fields
    ),
)
LESSON.exercise("send-entries", "Take an order, and send it", SEND_ENTRIES, cell="l2-send-answer", defines="Sends")

_ON_A_REPLY = ("on_append_entries_reply", "note_match", "hear")


class _NotesProgress(server_without(_ON_A_REPLY)):  # type: ignore[misc]
    def note_progress(self, peer: str, progress: FollowersProgress) -> None:
        """Refuse swapped arguments. Otherwise, the next line would fail, and get the blame."""
        if progress.next_index <= self.log.last_index < progress.match_index:
            raise ValueError(
                "this match_index is beyond the leader's log. The order is Progress(next_index, match_index)"
            )
        Server.note_progress(self, peer, progress)


APPEND_REPLY = BasicExercise(
    missing=_ON_A_REPLY,
    base=_NotesProgress,
    kinds=("AppendEntriesReply",),
    stages=(
        (_conflict, Bounds(term=4, states=2_000)),
        (opened_by_raft(scenarios.two_commands_on_their_way), Bounds(term=1, states=2_000)),
    ),
    goals=(_REPAIR, _QUIET),
    # Figure 2 lets a late reply take the indexes back. The comparison with Raft notices any that is too high.
    invariants=tuple(one.name for one in RAFT_INVARIANTS if one.name not in ("Match Only Grows", "Progress Is True")),
    taught=_TAUGHT,
    cases=(  # both replies are late
        Situation(_KNOWS_A_MATCH, Receive(AppendEntriesReply("S2", "S1", 1, success=True, match_index=1))),
        Situation(
            _KNOWS_A_MATCH, Receive(AppendEntriesReply("S2", "S1", 1, False, prev_log_index=1, conflict_index=1))
        ),
    ),
)
LESSON.exercise("append-reply", "Handle a follower's reply", APPEND_REPLY, cell="l2-reply-answer", defines="Learns")
