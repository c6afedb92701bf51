"""The scenes that only earlier editions of lesson 06 show."""

import tomllib
from collections.abc import Sequence
from pathlib import Path

from raft_lab.course.questions import question
from raft_lab.course.scenes.etcd import three_members
from raft_lab.earlier.scenes.colour_demo import ColourDemo
from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.rehearsals.storyboards import captions_of, encode_question
from raft_lab.view.widget import Picture

_STORYBOARDS = tomllib.loads(Path(__file__).with_name("etcd_puts.toml").read_text(encoding="utf-8"))


def the_demo_of_the_talk() -> ColourDemo:
    """Let you put colours into the key that a page watches, and kill the leader in between."""
    return ColourDemo(three_members())


def follow_one_put() -> Picture:
    """Ask what a follower does with Ben's put, and show its way."""
    return put_route_picture(_STORYBOARDS["follower"], question=question("06-follower"))


def two_rehearsals() -> Picture:
    """Show Ben's put with a crashed leader, and beside it with a slow connection."""
    return put_route_picture(_STORYBOARDS["silence"], question=question("06-silence"))


def put_route_picture(frames: Sequence[Json], *, question: Question) -> Picture:
    """Show Ben's put on its way through three members, step by step.

    The simulator has no message in which a member forwards a request, so a `Lab` cannot show this.

    Args:
        frames: the steps of the storyboard.
        question: what to ask before the first step. The last step answers it.
    """
    data = {"frames": list(frames), "question": encode_question(question)}
    return Picture("pictures/put_route/put_route.js", data, captions_of(frames))
