"""Lesson 05: client access."""

from statistics import median, median_low
from typing import TYPE_CHECKING

from raft_lab import Bounds, Cluster, Server
from raft_lab.course.exercises.exercise import Exercise, opened_by_raft
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.raft import Applied, ReadDone
from raft_lab.sim import scenarios

if TYPE_CHECKING:
    import pandas as pd

LESSON = Lesson("05-client-access")


# --- A stale read ---
def _new_value_committed(run: Run) -> bool:
    ghosts = run[-1].world.ghosts
    return ghosts.machine(ghosts.committed.last_index).data.get("x") not in (None, "old")


def _stale_answer(run: Run) -> bool:
    for end, step in enumerate(run, start=1):
        reads = [answer for answer in step.transition.answers if isinstance(answer, ReadDone)]
        if any(read.data.get("x") == "old" for read in reads) and _new_value_committed(run[: end - 1]):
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

STALE_READ_RUN = RunExercise(STALE_READ)
LESSON.exercise("stale-read", "A run: a stale read", STALE_READ_RUN, cell="l5-stale-in-answer", defines="my_run")


# --- Sessions ---
def _asked_again(server: type[Server]) -> Cluster:
    """Every server has applied alice's command. She sends it again, then a new one, then the first one again."""
    cluster = scenarios.with_a_session()
    cluster.swap(server)
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    cluster.propose("add x 2", "S1", client="alice", seq=2)
    cluster.propose("add x 1", "S1", client="alice", seq=1)
    return cluster


def _asked_after_a_crash(server: type[Server]) -> Cluster:
    """Every server has applied alice's command. S1 compacts its log, crashes and restarts; then she sends it again."""
    cluster = scenarios.with_a_session()
    cluster.compact("S1")
    cluster.swap(server)
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.timeout("S1")
    cluster.deliver_all()
    cluster.propose("add x 1", client="alice", seq=1)
    return cluster


APPLY_IN_SESSION = Exercise(
    ("apply_in_session", "was_applied"),
    ("AppendEntries", "AppendEntriesReply"),
    (
        (_asked_again, Bounds(term=1, crashes=1, compactions=1, log=8, states=2_000)),
        (_asked_after_a_crash, Bounds(term=2, heartbeats=1, log=8, states=1_000)),
    ),
    source="section 6.3 of the dissertation",
)
LESSON.exercise(
    "sessions", "A repeated command happens once", APPLY_IN_SESSION, cell="l5-sessions-answer", defines="Once"
)

# --- Reads -------------------------------------------------------------------------------------------

ANSWER_READS = Exercise(
    ("answer_reads", "is_confirmed", "may_take_read_index"),
    ("AppendEntriesReply", "InstallSnapshotReply", "ReadRequest"),
    (
        (opened_by_raft(scenarios.deposed), Bounds(term=2, reads=1, messages=8, states=1_500)),
        (opened_by_raft(scenarios.just_elected), Bounds(term=2, reads=1, messages=8, states=1_500)),
    ),
    source="section 6.4 of the dissertation",
)
LESSON.exercise("answer-reads", "When a read may be answered", ANSWER_READS, cell="l5-build-answer", defines="Mine")


def reads_compared(trials: int = 20) -> "pd.DataFrame":
    """Measure each way of reading on five servers whose disks take a few milliseconds for a write.

    Each row has the median latency in milliseconds, the median number of messages, and the entries written to the log,
    over `trials` reads with the seeds 0, 1, 2 …
    """
    import pandas as pd

    rows = {}
    for how in ("through the log", "read-index", "lease", "local"):
        costs = [_cost(how, seed) for seed in range(trials)]
        rows[how] = {
            "ms until the answer (median)": round(median(ms for ms, _ in costs), 1),
            "messages": median_low(messages for _, messages in costs),
            "entries written": int(how == "through the log"),
            "strong": {"lease": "if clocks are good", "local": "no"}.get(how, "yes"),
        }
    return pd.DataFrame.from_dict(rows, orient="index")


def _cost(how: str, seed: int) -> tuple[float, int]:
    """Return the milliseconds until a read is answered, and the number of messages that it takes."""
    cluster = Cluster(5, seed=seed, rules=["leader stickiness", "slow disk"])
    cluster.run_until(leader=True)
    cluster.propose("set x 1")
    cluster.run_until(lambda c: c.leader is not None and all(s.commit_index == 2 for s in c.world.servers.values()))
    cluster.run_until(lambda c: not c.messages)
    asked, begun = len(cluster.history), cluster.schedule.now_us
    if how == "through the log":
        cluster.propose("get x")
    else:
        cluster.read(how=how)
    cluster.run_until(lambda c: any(_is_answer(one) for step in c.history[asked:] for one in step.transition.answers))
    sent = [m for step in cluster.history[asked:] for m in step.transition.sent]
    return (cluster.schedule.now_us - begun) / 1000, len(sent)


def _is_answer(answer: object) -> bool:
    return isinstance(answer, ReadDone) or (isinstance(answer, Applied) and answer.command.op == "get x")
