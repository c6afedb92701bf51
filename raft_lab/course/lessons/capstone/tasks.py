"""The exercise of lesson 14: all of Raft, on one page. `raft_lab.course.capstone` has its check."""

from raft_lab.course.capstone.exercise import Capstone
from raft_lab.course.lessons.declaration import Lesson

LESSON = Lesson("14-your-raft")

YOUR_RAFT = Capstone()
LESSON.exercise("your-raft", "Your own Raft", YOUR_RAFT, cell="l14-raft-answer", defines="Raft")
