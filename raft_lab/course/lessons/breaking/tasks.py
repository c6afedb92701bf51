"""The exercises of lesson 08."""

from raft_lab.course.lessons.breaking.checks.hidden_bugs import HideABug
from raft_lab.course.lessons.breaking.checks.invariants import InvariantExercise
from raft_lab.course.lessons.declaration import Lesson

LESSON = Lesson("08-break-it")

AGREE = InvariantExercise()
LESSON.exercise("invariant", "Write an invariant", AGREE, cell="l8-agree-answer", defines="agree")

HIDE_A_BUG = HideABug()
LESSON.exercise("hide-a-bug", "Hide a bug", HIDE_A_BUG, cell="l8-hide-answer", defines="Mine")
