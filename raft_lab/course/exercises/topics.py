"""The topics that the course adds to Raft one by one, so that a check asks only for what has been taught.

A student in lesson 02 has never heard of snapshots. The check of such an answer therefore leaves out every small
situation, every starting scenario and every random action in which a snapshot occurs.
"""

from collections.abc import Collection
from dataclasses import replace

from raft_lab.check.compare.situations.topics import Topic
from raft_lab.check.fuzz.mixes import Mix

EVERYTHING = frozenset(Topic)

_ACTIONS = {  # the kinds of random actions that lead to each topic; see check/fuzz/generation/random_actions.py
    Topic.SNAPSHOTS: ("compact",),
    Topic.MEMBERS: ("boot", "learner", "joint", "single", "transfer"),
    Topic.SESSIONS: ("session",),
    Topic.READS: ("read", "lease"),
}
_SCENARIOS = {  # the scenarios in which each topic occurs, of those in which a random run may start
    Topic.SNAPSHOTS: ("needs_snapshot", "snapshot_over_a_stray_tail"),
    Topic.MEMBERS: ("joint_consensus_split", "single_server_bug", "two_changes_at_once"),
    Topic.SESSIONS: ("duplicate_command",),
    Topic.READS: ("read_of_a_new_leader",),
}
_METHODS = {  # the methods of a server that are about each topic
    Topic.SNAPSHOTS: ("on_compact", "on_install_snapshot", "on_install_snapshot_reply", "keeps_tail", "persist"),
    Topic.MEMBERS: ("has_quorum", "after_commit", "on_change_configuration", "refuses_change"),
    Topic.SESSIONS: ("apply_command", "apply_in_session", "was_applied"),
    Topic.READS: ("on_read_request", "begin_read", "answer_reads", "is_confirmed", "may_take_read_index"),
}
_JOINT_CONSENSUS = frozenset({"old", "is_joint", "learners"})  # attributes that matter only while members change


def restricted(mix: Mix, taught: Collection[Topic]) -> Mix:
    """Return the random runs of `mix` in which only the `taught` topics occur."""
    untaught = EVERYTHING.difference(taught)
    never = {kind: 0.0 for topic in untaught for kind in _ACTIONS.get(topic, ())}
    left_out = {name for topic in untaught for name in _SCENARIOS.get(topic, ())}
    scenarios = tuple(name for name in mix.scenarios if name not in left_out)
    return replace(mix, weights={**mix.weights, **never}, scenarios=scenarios)


def subject_of(missing: Collection[str], taught: Collection[Topic]) -> Topic | None:
    """Return the topic of an exercise on these methods, or None if it is about elections and replication."""
    subjects = (topic for topic, methods in _METHODS.items() if any(name in methods for name in missing))
    return next((topic for topic in subjects if topic in taught), None)


def topics_attempted(names_used: Collection[str]) -> frozenset[Topic]:
    """Return the topics that code with these names handles of its own accord.

    An answer may ignore what has not been taught. But if it counts the votes of `configuration.old`, it is about joint
    consensus, and must get that right.
    """
    if _JOINT_CONSENSUS.isdisjoint(names_used):
        return frozenset()
    return frozenset({Topic.MEMBERS})
