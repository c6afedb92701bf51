"""Lesson 02: log replication."""

from raft_lab import AppendEntries, AppendEntriesReply, Bounds, Cluster, Server, with_rules
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.exercise import Exercise, opened_by_raft
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise, ever, leaders
from raft_lab.course.exercises.topics import Topic
from raft_lab.course.exercises.verdict import SITUATIONS, Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.sim import World, scenarios
from raft_lab.sim.scenarios import Director

LESSON = Lesson("02-log-replication")
_TAUGHT = frozenset[Topic]()


# --- Commit with two servers down ---
def _committed_while_down(run: Run) -> bool:
    down_since = [step.world.ghosts.committed.last_index for step in run if len(step.world.crashed) >= 2]
    return bool(down_since) and run[-1].world.ghosts.committed.last_index > down_since[0]


COMMIT_WITH_TWO_DOWN = Puzzle(
    task="Crash two of the five servers. Then get a new command committed.",
    begin=scenarios.led,
    milestones={
        "Two servers are down.": ever(lambda w: len(w.crashed) >= 2),
        "A new entry has been committed since they went down.": _committed_while_down,
    },
    budget=8,
    hint="The leader and two followers are a majority of five.",
)

# --- Go back by whole terms --------------------------------------------------------------------------

_conflict = opened_by_raft(scenarios.log_conflict_start)
_PAIRS: tuple[tuple[tuple[int, ...], tuple[int, ...]], ...] = (
    ((1, 2), (1,)),
    ((1, 1, 1, 3), (1, 2, 2, 2)),
    ((1, 1, 3, 3, 3, 3), (1, 1, 2, 2, 2, 2)),
    ((1, 1, 1, 1, 4), (1, 1, 2, 2, 3, 3)),
    ((1, 4, 4, 4, 4, 4), (1, 1, 1, 1)),
    ((1, 1, 1, 4, 4, 5, 5, 6, 6, 6), (1, 1, 1, 4, 4, 4, 4)),
    ((1, 1, 1, 4, 4, 5, 5, 6, 6, 6), (1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3)),
    ((1,) * 20 + (4,), (1,) * 8),
    ((1,) * 4 + (2,) * 4 + (3,) * 4 + (4,) * 4 + (5,) * 4 + (9,), (1,) * 4 + (2,) * 4 + (3,) * 4 + (4,) * 4 + (6,) * 3),
    ((1,) * 20 + (4,), (1,) * 4 + (2,) * 8 + (3,) * 8),
)
"""Terms of the leader's log and of a follower's. Some are from the paper's Figure 7."""


class _BackUp(Exercise):
    """Go back by whole terms to where two logs agree (end of section 5.3)."""

    @checks_an_answer
    def check(self, answer: type[Server], *, seed: int = 0) -> Verdict:
        """Check the answer as in any exercise, and that it needs few requests. `seed` chooses the random runs."""
        verdict = super().check(answer, seed=seed)
        if not verdict.passed:
            return verdict
        for number, (leader, follower) in enumerate(_PAIRS, start=1):
            if slow := _slow(_led_by(answer, leader, follower), leader, follower):
                terms = " ".join(map(str, leader)), " ".join(map(str, follower))
                logs = "The terms are {} in the leader's log and {} in the follower's.".format(*terms)
                return Verdict(False, slow, looked=logs, layer=SITUATIONS, states=number)
        return verdict


def _led_by(server: type[Server], leader: tuple[int, ...], follower: tuple[int, ...]) -> Cluster:
    """S1 leads with S3's vote, and its first AppendEntries is on its way to S2."""
    logs = {name: [(term, f"{term}.{n}") for n, term in enumerate(terms)] for name, terms in
            (("S1", leader), ("S2", follower), ("S3", leader[:1]))}  # fmt: skip
    cluster = Cluster(3, logs=logs)
    Director(cluster).elect("S1", "S3").lose_to("S3")
    cluster.drop("S1", "S2", "RequestVote")
    cluster.swap(server)
    return cluster


def _slow(cluster: Cluster, leader: tuple[int, ...], follower: tuple[int, ...]) -> str:
    """Bring S2's log up to date, and return what takes too many requests or entries, or ''."""
    ends = min(len(leader), len(follower))
    common = next((n for n in range(ends) if leader[n] != follower[n]), ends)
    enough = len(set(follower[common:])) + 1 + (len(follower) < len(leader))
    refusals, prev = 0, -1
    while prev < 0:
        request = next((m for m in cluster.messages if isinstance(m, AppendEntries) and m.dst == "S2"), None)
        if request is None or refusals > len(leader):
            return "With your methods, S2 never receives the entries that it is missing."
        cluster.deliver(request)
        reply = next(m for m in cluster.messages if isinstance(m, AppendEntriesReply) and m.src == "S2")
        if reply.success:
            prev = request.prev_log_index
        else:
            refusals += 1
            cluster.deliver(reply)
    if refusals > enough:
        return f"It works, but S2 refuses {refusals} requests before it accepts one. {enough} are enough (end of §5.3)."
    again, term = common - prev, follower[:common].count(follower[common - 1]) if common else 0
    if again > term:
        return (
            f"It works, but the leader resends {again} entries that S2 already has. Going back term by term "
            f"would resend at most {term} (end of §5.3)."
        )
    return ""


BACK_UP = _BackUp(
    ("refuse_entries", "retry_from"),
    ("AppendEntries", "AppendEntriesReply"),
    (
        (_conflict, Bounds(term=4, states=3_000)),
        (lambda server: Cluster(3, server=server), Bounds(term=1, commands=1, messages=4, states=2_000)),
    ),
    source="the end of §5.3",
    taught=_TAUGHT,
)
LESSON.exercise("back-up", "Go back by whole terms", BACK_UP, cell="l2-back-up-answer", defines="BacksUp")


# --- The commit rule ---
def figure_8(server: type[Server]) -> Cluster:
    """Figure 8 with three servers: S1 leads term 4, and its entry of term 2 is on its way to S2."""
    cluster = scenarios.figure_8_of_three()
    cluster.swap(with_rules(server, "one entry a message"))
    return cluster


ADVANCE_COMMIT_INDEX = Exercise(
    ("advance_commit_index", "may_commit"),
    ("AppendEntriesReply", "HeartbeatTimeout", "ClientRequest"),
    (
        (figure_8, Bounds(term=5, states=4_000)),
        (opened_by_raft(scenarios.two_commands_on_their_way), Bounds(term=1, states=2_000)),
        (lambda server: Cluster(3, server=server), Bounds(term=1, commands=1, states=3_000)),
    ),
    source="Figure 2, rules for leaders,",
    taught=_TAUGHT,
)
LESSON.exercise(
    "commit-rule", "What a leader commits", ADVANCE_COMMIT_INDEX, cell="l2-commit-answer", defines="Commits"
)


# --- Figure 8 ---
def _holders(world: World) -> set[str]:
    """Return the servers that store entry 2 of term 2."""
    logs = ((name, state.log) for name, state in world.servers.items())
    return {name for name, log in logs if log.first_index <= 2 <= log.last_index and log.term(2) == 2}


def _on_majority(world: World) -> bool:
    return len(_holders(world)) >= 3


def _overwritten(run: Run) -> bool:
    holders: set[str] = set()
    for step in run:
        holders |= _holders(step.world) if _on_majority(step.world) else set()
        logs = (step.world.servers[name].log for name in sorted(holders))
        if any(log.last_index >= 2 and log.term(2) != 2 for log in logs):
            return True
    return False


def _new_leader_lacks_it(run: Run) -> bool:
    since = next((n for n, step in enumerate(run) if _on_majority(step.world)), len(run))
    logs = (step.world.servers[name].log for step in run[since:] for name in leaders(step.world))
    return any(log.last_index >= 2 and log.term(2) != 2 for log in logs)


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

FIGURE_8_RUN = RunExercise(FIGURE_8)
LESSON.exercise("figure-8", "A run: Figure 8", FIGURE_8_RUN, cell="l2-figure-8-run-in-answer", defines="my_run")


# --- AppendEntries ---
@opened_by_raft
def _repeated() -> Cluster:
    """A request with one entry is on its way twice when the leader gets a second entry to send."""
    cluster = Cluster(3, seed=1)
    director = Director(cluster).elect("S1", "S2").lose_to("S3")
    cluster.duplicate("S1", "S2")
    director.ask("S1", "S2")
    cluster.propose("set x 1", "S1")
    cluster.drop("S1", "S3")
    return cluster


APPEND_ENTRIES = Exercise(
    ("on_append_entries", "store_entries", "log_matches", "conflicts", "known_match"),
    ("AppendEntries",),
    (
        (_conflict, Bounds(term=4, states=3_000)),
        (lambda server: Cluster(3, server=server), Bounds(term=1, commands=1, messages=4, states=3_000)),
        (_repeated, Bounds(term=1, states=3_000)),
    ),
    taught=_TAUGHT,
)
LESSON.exercise("append-entries", "Handle an AppendEntries", APPEND_ENTRIES, cell="l2-build-answer", defines="Mine")
