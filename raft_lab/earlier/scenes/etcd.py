"""The scenes that only earlier editions of lesson 06 show."""

import tomllib
from pathlib import Path

from raft_lab.course.questions import question
from raft_lab.course.scenes.etcd import three_members
from raft_lab.earlier.scenes.colour_demo import ColourDemo
from raft_lab.view.rehearsals.storyboards import put_route_picture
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
