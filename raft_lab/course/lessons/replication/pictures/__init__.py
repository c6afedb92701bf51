"""The scenes of lesson 02, log replication."""

from raft_lab.course.scenes.replication.labs import (
    a_little_later,
    mos_plan,
    the_leaders_indexes,
    two_logs,
    why_no_leader_loses_the_order,
    why_one_comparison_is_enough,
    you_deliver_the_messages,
    your_follower,
)

__all__ = [
    "a_little_later",
    "mos_plan",
    "the_leaders_indexes",
    "two_logs",
    "why_no_leader_loses_the_order",
    "why_one_comparison_is_enough",
    "you_deliver_the_messages",
    "your_follower",
]
