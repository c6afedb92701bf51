"""Lesson 04: membership changes."""

from itertools import pairwise

from raft_lab import Bounds, Cluster, Command, Server, Shop, with_rules
from raft_lab.check.compare.differences import Difference
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.course.challenges.challenge import Challenge
from raft_lab.course.exercises.check_modes import is_brief
from raft_lab.course.exercises.exercise import Goal, opened_by_raft
from raft_lab.course.exercises.lesson_exercise import LessonExercise
from raft_lab.course.exercises.puzzle import Puzzle, Run, RunExercise, ever
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.membership.challenge import MovingRun
from raft_lab.course.lessons.membership.checks.quorum_questions import first_misjudged
from raft_lab.sim import World, scenarios
from raft_lab.sim.learners import caught_up_learners
from raft_lab.sim.scenarios import Director
from raft_lab.sim.shop.orders import SOLD_OUT

LESSON = Lesson("04-membership-changes")
_TAUGHT = frozenset({Topic.SNAPSHOTS, Topic.MEMBERS})

# --- Move to other servers ---

_OLD_HOUSE = frozenset({"S1", "S2", "S3"})
_NEW_HOUSE = frozenset({"S4", "S5", "S6"})


def _moved(world: World) -> bool:
    committed = world.ghosts.committed
    configuration = committed.configuration_at(committed.last_index)
    return configuration.voters == _NEW_HOUSE and not configuration.is_joint


def _new_servers_are_learners(world: World) -> bool:
    return world.ghosts.committed.configuration.learners >= _NEW_HOUSE


def _new_servers_are_alone(world: World) -> bool:
    return _moved(world) and world.crashed >= _OLD_HOUSE


def _goes_on_alone(run: Run) -> bool:
    """Return whether a command was committed after the move, when the old servers were already down."""
    first_alone = next((step for step in run if _new_servers_are_alone(step.world)), None)
    if first_alone is None:
        return False
    index_then = first_alone.world.ghosts.committed.last_index
    committed = run[-1].world.ghosts.committed
    if committed.last_index <= index_then:
        return False
    return any(isinstance(entry.value, Command) for entry in committed.after(index_then))


def _x_is_still_1(run: Run) -> bool:
    ghosts = run[-1].world.ghosts
    return bool(ghosts.machine(ghosts.committed.last_index).data.get("x") == "1")


MOVE_HOUSE = Puzzle(
    task="Move the cluster from S1, S2, S3 to S4, S5, S6. Then crash the old servers. x must keep its value.",
    begin=scenarios.before_the_move,
    milestones={
        "S4, S5 and S6 are learners.": ever(_new_servers_are_learners),
        "A configuration with S4, S5 and S6 as its only voters is committed.": ever(_moved),
        "S1, S2 and S3 are down, and a new command is committed without them.": _goes_on_alone,
        "x is still 1.": _x_is_still_1,
    },
    budget=12,
    hint="Add the new servers as learners, and let the clock run until they have caught up. Then change all voters at "
    "once. Use reconfigure(learners=…) and reconfigure(voters=…), or click the leader.",
)


def _new_servers_are_ready(world: World) -> bool:
    """Return whether all new servers have caught up. One that has become a voter must have done so before."""
    voters = world.ghosts.committed.configuration.voters
    return caught_up_learners(world) | voters >= _NEW_HOUSE


def _new_servers_remember_ben(run: Run) -> bool:
    """Return whether a customer has heard that a seat is sold out, while only the new servers were running."""
    for before, step in pairwise(run):
        if _new_servers_are_alone(step.world):
            told = step.world.customers.told_since(before.world.customers)
            if any(visit.answer == SOLD_OUT for visit in told):
                return True
    return False


MOVE_THE_SHOP = Puzzle(
    task="Move the shop to S4, S5 and S6. Ben must keep seat 14.",
    # Without pre-vote, the removed servers would depose the new leader again and again.
    begin=lambda: scenarios.before_the_move(with_rules(Shop, "pre-vote")),
    milestones={
        "S4, S5 and S6 have caught up as learners.": ever(_new_servers_are_ready),
        "A list with only these three voters is committed.": ever(_moved),
        "S1, S2 and S3 are switched off (crashed).": ever(_new_servers_are_alone),
        "After that, Cleo orders seat 14, and hears that it is sold out.": _new_servers_remember_ben,
    },
    budget=15,
    hint="Add the new servers as learners, and let them catch up. Then make them voters, and take the old ones out.",
)

MOVE_HOUSE_RUN = RunExercise(MOVE_THE_SHOP, earlier=(MOVE_HOUSE,))
LESSON.exercise(
    "move-house", "A run: move to other servers", MOVE_HOUSE_RUN, cell="l4-move-in-answer", defines="my_run"
)


# --- What a quorum is ---
def _two_elections(server: type[Server]) -> Cluster:
    """In the middle of a change, S2 and S4 start elections for term 2 on two sides of a partition."""
    cluster = scenarios.half_joint(server)
    cluster.timeout("S2")
    cluster.timeout("S4")
    return cluster


class _Quorum(LessonExercise):
    """Say whether a set of servers is a quorum. The answer is also asked directly, about many sets."""

    show = ()  # the two groups and their counts need the room

    def _judge(self, answer: type[Server], seed: int) -> Verdict:
        """Check the answer as in any exercise, and then ask it about sets of servers."""
        verdict = super()._judge(answer, seed)
        if verdict.passed and not is_brief() and (difference := first_misjudged(answer, seed)):
            return self._explained(answer, seed, difference)
        return verdict

    def compared(self, answer: type[Server]) -> Difference | None:
        """Return the smallest set of servers that the answer misjudges, or what any exercise finds."""
        return first_misjudged(answer, seed=0) or super().compared(answer)


HAS_QUORUM = _Quorum(
    missing=("has_quorum",),
    kinds=("RequestVoteReply",),
    stages=((_two_elections, Bounds(term=2, messages=14, states=3_000)),),
    source="§6",
    taught=_TAUGHT,
)
LESSON.exercise("has-quorum", "What a quorum is", HAS_QUORUM, cell="l4-build-answer", defines="Mine")


# --- Leave the joint configuration ---
@opened_by_raft
def _leader_lost() -> Cluster:
    """C_old,new is stored on S1 and S2 but not committed. S1, the leader, has crashed and restarted."""
    cluster = scenarios.led(3)
    cluster.reconfigure(voters={"S1", "S2"}, server="S1")
    Director(cluster).deliver("S1", "S2", "AppendEntries").lose_all()
    cluster.crash("S1")
    cluster.restart("S1")
    return cluster


@opened_by_raft
def _just_begun() -> Cluster:
    """The leader S1 has just appended C_old,new. S1 is not in the new configuration, and S4 stays a learner."""
    cluster = scenarios.led(3)
    cluster.reconfigure(learners={"S4"}, server="S1")
    cluster.deliver_all()
    cluster.reconfigure(voters={"S2", "S3"}, learners={"S4"}, server="S1")
    Director(cluster).lose_to("S4")
    return cluster


@opened_by_raft
def _command_before_the_change(server: type[Server] = Server) -> Cluster:
    """S1 has appended a command and then C_old,new. Only the command is on its way to S2."""
    cluster = scenarios.led(3, server)
    Director(cluster).order("Ben", 14, "S1", otherwise="set x 1")
    cluster.drop("S1", "S3")
    cluster.reconfigure(voters={"S1", "S2"}, server="S1")
    command = cluster.messages[0]
    return Director(cluster).lose_all(lambda message: message != command).cluster


def _change_is_over(world: World) -> bool:
    """Return whether C_new is committed."""
    committed = world.ghosts.committed
    has_changed = committed.configuration_index > 0  # the first configuration is not joint either
    return has_changed and not committed.configuration.is_joint


LEAVE_JOINT = LessonExercise(
    missing=("after_commit",),
    kinds=("AppendEntriesReply",),
    stages=(
        (_just_begun, Bounds(term=1, messages=8, states=2_000)),
        (_command_before_the_change, Bounds(term=1, heartbeats=1, states=1_000)),
        (_leader_lost, Bounds(term=3, log=5, messages=8, states=4_000)),
    ),
    source="§6",
    taught=_TAUGHT,
    goals=(
        Goal("the change never ends: the old servers stay in the configuration", _just_begun, _change_is_over),
        Goal(
            "after a change of leaders, the cluster never leaves joint consensus",
            _leader_lost,
            _change_is_over,
            rule="The new leader commits C_old,new together with its own first entry, which comes later in the log. "
            "It must then append C_new (§6).",
        ),
    ),
)
LESSON.exercise("leave-joint", "Leave the joint configuration", LEAVE_JOINT, cell="l4-leave-answer", defines="Leaves")

NEXT_STEP = Challenge(
    MovingRun, "function next_step", "Every move came to its end, and none of your steps put the shop at risk."
)
LESSON.exercise("next-step", "Challenge: move a cluster", NEXT_STEP, cell="l4-challenge-answer", defines="next_step")
