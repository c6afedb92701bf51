"""The exercises of lesson 06."""

from raft_lab.course.lessons.declaration import Lesson
from raft_lab.course.lessons.lesson_06.counting import CountingExercise, counting_cases
from raft_lab.course.lessons.lesson_06.revisions import RevisionsExercise, transaction_cases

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
