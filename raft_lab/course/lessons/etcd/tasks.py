"""The exercises of lesson 06."""

from raft_lab.course.challenges.challenge import Challenge
from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.etcd.challenge import WebPageRun
from raft_lab.course.lessons.etcd.checks.counting import CountingExercise, counting_cases
from raft_lab.course.lessons.etcd.checks.revisions import RevisionsExercise, transaction_cases

LESSON = Lesson("06-etcd")

CHANGE = RevisionsExercise("change", transaction_cases, "Your keys and revisions match etcd's.", points=4.0)
LESSON.exercise("revisions", "What a transaction makes of revisions", CHANGE, cell="l6-change-answer", defines="change")

INCREMENT = CountingExercise(
    "increment",
    counting_cases,
    "No count was lost: not by three clients at once, and not when the leader crashed.",
    points=5.0,
)
LESSON.exercise("increment", "A counter that loses no count", INCREMENT, cell="l6-build-answer", defines="increment")

WEB_PAGE = Challenge(
    WebPageRun, "function web_page", "Your page never showed false seats, and it caught up after every fault."
)
LESSON.exercise("web-page", "Challenge: a copy of the seats", WEB_PAGE, cell="l6-challenge-answer", defines="web_page")
