"""What only earlier editions of the lessons use: scenes, questions and their runs. Students keep their notebooks.

Nothing here is needed to understand or to change today's lessons. The folders mirror those of `course/`, and old
notebooks reach them under their old names.
"""

from raft_lab.course.earlier.lookup import earlier_scenes

__all__ = ["earlier_scenes"]
