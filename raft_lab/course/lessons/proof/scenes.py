"""The scenes of lesson 13: why every later leader has every committed entry."""

from raft_lab.course.lessons.proof.pictures.pictures import lines_picture, tricks_picture
from raft_lab.view.widget import Picture

__all__ = ["five_lines", "nine_tricks"]


def nine_tricks() -> Picture:
    """Show nine attempts to elect a leader without Ben's order. Name the rule that stops each, and switch it off."""
    return tricks_picture()


def five_lines() -> Picture:
    """Let you put the proof of Leader Completeness in order, and give each of its lines the rules that it uses."""
    return lines_picture()
