"""What a server may forget."""

from raft_lab.course.lessons.compaction.pictures import disk_stories
from raft_lab.course.lessons.compaction.pictures.disk import disk_picture
from raft_lab.view.widget import Picture


def memory_and_disk() -> Picture:
    """Let you cut S2's log, crash S2, and see it get its seats back."""
    return disk_picture(disk_stories.with_a_cut(stops_at_restart=False), shows_vote=False)
