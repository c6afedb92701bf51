"""The exercises of lesson 07."""

from raft_lab.course.challenges.challenge import Challenge
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.kubernetes.challenge.run import HandoverRun
from raft_lab.course.lessons.kubernetes.checks.elector import ElectionRun, ElectorExercise
from raft_lab.course.lessons.kubernetes.checks.fence import FenceExercise, token_cases
from raft_lab.course.lessons.kubernetes.checks.taking_over import TakeOverExercise, take_over_cases

LESSON = Lesson("07-kubernetes")

MAY_WRITE = FenceExercise(
    "may_write", token_cases, "A replaced leader can no longer write, but the current leader can."
)
LESSON.exercise("may-write", "Keep out who was replaced", MAY_WRITE, cell="l7-fence-answer", defines="may_write")

MAY_TAKE_OVER = TakeOverExercise(
    "may_take_over",
    take_over_cases,
    "Your pod takes over only if the lease is free, or has not been renewed for long enough.",
)
LESSON.exercise(
    "may-take-over", "When an elector may take over", MAY_TAKE_OVER, cell="l7-build-answer", defines="may_take_over"
)

HANDOVER = Challenge(
    HandoverRun, "function seller", "No seat was sold twice, and your planned handovers were quick and lost no ticket."
)
LESSON.exercise("handover", "Challenge: hand over the printer", HANDOVER, cell="l7-challenge-answer", defines="seller")

ELECTOR = ElectorExercise(
    ElectionRun, "function elector", "One pod worked at a time, and the work went on after each fault.", points=5.0
)
LESSON.exercise("elector", "The elector's loop", ELECTOR, cell="l7-elector-answer", defines="elector")
