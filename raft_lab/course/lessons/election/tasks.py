"""Lesson 01: leader election."""

from raft_lab import Bounds, Cluster, RequestVote, Server
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.course.exercises.exercise import Goal, new_cluster, opened_by_raft
from raft_lab.course.exercises.lesson_exercise import BasicExercise, LessonExercise
from raft_lab.course.exercises.puzzle import Puzzle, ever, leaders
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.staging.directing import has_equal_logs
from raft_lab.sim import scenarios

LESSON = Lesson("01-leader-election")
_TAUGHT = frozenset[Topic]()  # nothing yet besides elections and replication

TWO_LEADERS = Puzzle(
    task="Make two servers believe that they are the leader at the same time.",
    begin=scenarios.led,
    milestones={"Two leaders are running, in different terms.": ever(lambda world: len(leaders(world)) > 1)},
    budget=8,
    hint="Keep news of the new term away from the old leader. The new leader needs three votes.",
    is_practice=True,
)

LOG_IS_UP_TO_DATE = LessonExercise(
    missing=("log_is_up_to_date",),
    kinds=("RequestVote",),
    stages=(
        (scenarios.committed_without_s3, Bounds(term=2, states=3_000)),
        (scenarios.longer_but_older, Bounds(term=4, states=4_000)),
    ),
    points=2.0,
    source="§5.4.1",
    taught=_TAUGHT,
)
LESSON.exercise(
    "up-to-date", "Whose log is up-to-date", LOG_IS_UP_TO_DATE, cell="l1-uptodate-answer", defines="UpToDate"
)

REQUEST_VOTE = LessonExercise(
    missing=("on_request_vote", "may_vote_for"),
    kinds=("RequestVote",),
    stages=(
        (new_cluster(3), Bounds(term=1, crashes=1, states=4_000)),
        (scenarios.committed_without_s3, Bounds(term=2, states=3_000)),
        (scenarios.longer_but_older, Bounds(term=4, states=4_000)),
        (new_cluster(3), Bounds(term=2, duplicates=1, states=4_000)),
    ),
    taught=_TAUGHT,
)
LESSON.exercise("request-vote", "Answer a RequestVote", REQUEST_VOTE, cell="l1-build-answer", defines="Mine")


@opened_by_raft
def _two_candidates() -> Cluster:
    """S1 and S2 are candidates of one term among five servers. Each has one vote on its way, which may arrive twice."""
    cluster = Cluster(5)
    for candidate, voter in (("S1", "S3"), ("S2", "S4")):
        cluster.timeout(candidate)
        cluster.deliver(candidate, voter)
    return scenarios.Director(cluster).lose_all(lambda message: isinstance(message, RequestVote)).cluster


@opened_by_raft
def _late_vote() -> Cluster:
    """S3's vote for S1 in term 1 is still on its way, but S1 is already a candidate of term 2."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver("S1", "S3")
    cluster.drop("S1", "S2")
    cluster.timeout("S1")
    return cluster


TALLY = LessonExercise(
    missing=("on_request_vote_reply", "tally"),
    kinds=("RequestVoteReply",),
    stages=(
        (_late_vote, Bounds(term=2, states=2_000)),
        (_two_candidates, Bounds(term=1, duplicates=2, states=2_000)),
        (new_cluster(4), Bounds(term=1, messages=12, states=4_000)),
    ),
    taught=_TAUGHT,
)
LESSON.exercise("tally", "Count the votes", TALLY, cell="l1-tally-answer", defines="Counts")

START_ELECTION = BasicExercise(
    missing=("on_election_timeout", "campaign"),
    kinds=("ElectionTimeout",),
    stages=(
        (new_cluster(3), Bounds(term=1, states=3_000)),
        (scenarios.committed_without_s3, Bounds(term=2, states=3_000)),
        (scenarios.longer_but_older, Bounds(term=4, states=3_000)),
    ),
    points=3.0,
    taught=_TAUGHT,
)
LESSON.exercise("start-election", "Start an election", START_ELECTION, cell="l1-start-answer", defines="Starts")

HIGHER_TERM = BasicExercise(
    missing=("observe_term", "steps_down"),
    kinds=("RequestVote", "RequestVoteReply", "AppendEntries", "AppendEntriesReply"),
    stages=(
        (new_cluster(3), Bounds(term=1, states=3_000)),
        (opened_by_raft(lambda server=Server: scenarios.led(3, server)), Bounds(term=2, states=3_000)),
    ),
    points=2.0,
    source="§5.1",
    taught=_TAUGHT,
)
LESSON.exercise("higher-term", "Move to a higher term", HIGHER_TERM, cell="l1-term-answer", defines="Listens")


@opened_by_raft
def _lost_order(server: type[Server] = Server) -> Cluster:
    """S1 leads, and has appended an order. Its messages with that order are lost."""
    return scenarios.Director(scenarios.led(3, server)).order("Ben", 14, "S1", otherwise="set x 1").lose_all().cluster


HEARTBEATS = BasicExercise(
    missing=("replicate", "follow"),
    asks=2,
    kinds=("HeartbeatTimeout", "RequestVoteReply", "AppendEntries"),
    stages=((new_cluster(3), Bounds(term=1, states=2_000)),),
    points=2.0,
    source="§5.2",
    goals=(
        Goal(
            "the other servers never learn who leads",
            new_cluster(3),
            lambda world: all(state.leader_id for state in world.servers.values()),
            rule="A follower notes its leader in its role: `Follower(leader)`.",
        ),
        Goal(
            "a follower that has missed a message never catches up",
            _lost_order,
            has_equal_logs,
            rule="Call `self.send_append_entries(peer)`. Its heartbeat also carries the entries that a follower lacks.",
        ),
    ),
    taught=_TAUGHT,
)
LESSON.exercise("heartbeats", "Keep the leader", HEARTBEATS, cell="l1-heartbeats-answer", defines="Beats")
