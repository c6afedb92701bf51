"""Turn a difference in a single step into a lead: a family of runs in which that difference can do harm.

The lead follows from what was involved: the kind of event, the claim that failed, the topics of the situation, and the
optional rules. Each of these names a `Focus`, and the lead combines them. `playing.py` also tries to continue from the
differing step itself.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.check.fuzz.mixes import LEAD, LEASES, SCENARIOS, Mix
from raft_lab.compare.differences import Difference
from raft_lab.compare.situations.situation import Situation
from raft_lab.compare.situations.topics import Topic, topics_of
from raft_lab.raft.messages import RequestVote
from raft_lab.raft.state import Leader, ReadRequest, Receive

CONTINUED = "recovery after the differing step"  # the event that says that a run has reached the difference


class Lead(Value):
    """Where to look for the harm that a difference does.

    Attributes:
        mix: the family of runs.
        kind: the kind of event at which the class differs, such as "RequestVote".
        subject: what the runs concentrate on, in words.
        is_about_reads: whether the differing step involves a read.
    """

    mix: Mix
    kind: str
    subject: str
    is_about_reads: bool


class Focus(NamedTuple):
    """What runs need in order to test one part of Raft. The fields after `subject` are those of `Mix`."""

    subject: str
    weights: Mapping[str, float]
    scenarios: tuple[str, ...] = ()
    rules: tuple[str, ...] = ()
    options: tuple[str, ...] = ()
    sizes: tuple[int, ...] = ()


# A wrong step usually does its harm under the next leader, so all leads replace leaders often.
_NEW_LEADERS = {"isolate": 0.3, "timeout": 1.4, "silence": 2.0, "lose": 1.0}
_FEW_SERVERS = (3, 3, 3, 3, 5)

# fmt: off
_ELECTIONS = Focus(
    "elections", {"timeout": 2.5, "crash": 0.6, "restart": 1.2, "duplicate": 1.2},
    scenarios=("leader_completeness", "long_old_log_campaigns", "old_leader_meets_new_term", "figure_8"), sizes=(4, 5),
)
_COMMITS = Focus(
    "commits", {"propose": 2.5}, options=("one entry a message",), sizes=(4, 5),
    scenarios=("figure_7", "figure_8", "divergent_logs", "log_conflict", "late_short_request", "old_reign"),
)
# The lab's leader resends from the exact conflict, which hides some mistakes of followers. Other leaders go further.
_CONFLICTS = _COMMITS._replace(subject="conflicting logs", rules=("back up a whole term",))
_SNAPSHOTS = Focus(
    "snapshots", {"compact": 1.5, "propose": 2.5}, scenarios=("needs_snapshot", "snapshot_over_a_stray_tail")
)
_MEMBERS = Focus(
    "membership changes", {"boot": 0.3, "learner": 1.2, "joint": 1.0, "single": 0.8, "heartbeat": 2.0},
    scenarios=("joint_consensus_split", "single_server_bug", "two_changes_at_once"), sizes=(4, 5),
)
_SESSIONS = Focus("client sessions", {"session": 3.0, "compact": 0.4}, scenarios=("duplicate_command",))
_READS = Focus(
    "reads", {"read": 3.0, "heartbeat": 2.0}, scenarios=("read_of_a_new_leader", "old_reign"),
    options=("follower reads",),
)
_LEASES = Focus("lease reads", LEASES.weights, rules=LEASES.rules)
_TRANSFERS = Focus("leadership transfers", {"transfer": 1.0, "check": 1.0})
_PRE_VOTES = Focus("pre-votes", {"timeout": 2.5}, rules=("pre-vote",))
_QUORUM_CHECKS = Focus("check-quorum", {"check": 1.5, "transfer": 0.4}, rules=("check-quorum",))
_CRASHES = Focus("crashes", {"crash": 1.0, "restart": 2.0, "ambush": 2.0, "compact": 0.2})
_SLOW_DISKS = Focus("slow disks", {"write": 1.6, "crash": 0.9, "restart": 1.4}, rules=("slow disk",))
# fmt: on

_BY_KIND: dict[str, Focus] = {
    **dict.fromkeys(("RequestVote", "RequestVoteReply", "ElectionTimeout"), _ELECTIONS),
    **dict.fromkeys(("AppendEntries", "AppendEntries over a snapshot"), _CONFLICTS),
    **dict.fromkeys(("AppendEntriesReply", "HeartbeatTimeout", "ClientRequest"), _COMMITS),
    **dict.fromkeys(("TimeoutNow", "TransferLeadership"), _TRANSFERS),
    **dict.fromkeys(("Crash", "Restart"), _CRASHES),
    "QuorumTimeout": _QUORUM_CHECKS,
    "Silence": _LEASES,
    "DiskWritten": _SLOW_DISKS,
}
"""The focus for each kind of event. The other kinds belong to a topic."""
_BY_TOPIC = {
    Topic.SNAPSHOTS: _SNAPSHOTS,
    Topic.MEMBERS: _MEMBERS,
    Topic.SESSIONS: _SESSIONS,
    Topic.READS: _READS,
    Topic.PRE_VOTE: _PRE_VOTES,
}
_BY_CLAIM = {"disk": _SLOW_DISKS, "reads": _READS, "notes": _LEASES}


def lead_of(difference: Difference | None) -> Lead | None:
    """Return the lead that a difference gives, or None if there is no differing step."""
    if difference is None or difference.step is None:
        return None
    foci = list({focus.subject: focus for focus in _foci(difference, difference.step)}.values())
    subject = names([focus.subject for focus in foci])
    return Lead(_combined(foci, difference.rules_on), difference.kind, subject, _READS in foci or _LEASES in foci)


def _foci(difference: Difference, step: Situation) -> Iterator[Focus]:
    if isinstance(step.event, ReadRequest) and step.event.how == "lease":
        yield _LEASES
        if _is_part_of_a_transfer(step):
            yield _TRANSFERS
        return
    if difference.kind in _BY_KIND:
        yield _BY_KIND[difference.kind]
    if _is_part_of_a_transfer(step):
        yield _TRANSFERS
    topics = topics_of(step)
    yield from (focus for topic, focus in _BY_TOPIC.items() if topic in topics)
    if difference.about in _BY_CLAIM:
        yield _BY_CLAIM[difference.about]
    if "slow disk" in difference.rules_on:
        yield _SLOW_DISKS


def _is_part_of_a_transfer(step: Situation) -> bool:
    match step.state.role, step.event:
        case (Leader(transferee=str()) | Leader(asked_over=True), _) | (_, Receive(RequestVote(disrupt=True))):
            return True
    return False


def _combined(foci: list[Focus], rules_on: tuple[str, ...]) -> Mix:
    """Return the runs that have everything that these foci ask for, with these optional rules on."""
    weights = dict(_NEW_LEADERS)
    for focus in foci:
        for kind, weight in focus.weights.items():
            weights[kind] = max(weight, weights.get(kind, 0))
    rules = tuple(dict.fromkeys((*rules_on, *(rule for focus in foci for rule in focus.rules))))
    options = tuple(dict.fromkeys(rule for focus in foci for rule in focus.options if rule not in rules))
    scenarios = tuple(name for name in SCENARIOS if any(name in focus.scenarios for focus in foci))
    has_clocks = _LEASES in foci  # without clocks, even Raft's leases are not safe
    return Mix(
        LEAD,
        weights,
        rules,
        options,
        sizes=(*_FEW_SERVERS, *(size for focus in foci for size in focus.sizes)),
        staged=40 if scenarios and not has_clocks else 0,  # scenarios do not wait for timers
        clocks=has_clocks,
        scenarios=scenarios,
    )
