"""Put Raft's invariants in order. If a step breaks several of one scope, they are reported in this order.

A new invariant need not be listed here. It then comes last.
"""

from raft_lab.sim.invariants.of_raft import clients, commits, crashes, elections, logs, membership
from raft_lab.sim.invariants.registry import INVARIANTS

_ORDER = (
    elections.election_safety,
    elections.one_vote,
    logs.log_terms,
    logs.index_order,
    commits.state_machine_safety,
    commits.leader_completeness,
    clients.state_is_the_fold,
    clients.snapshot_is_the_prefix,
    membership.configuration_in_use,
    membership.removed_leader_goes,
    logs.log_matching,
    logs.leader_owns_its_term,
    logs.progress_is_true,
    elections.terms_only_grow,
    elections.votes_stay,
    elections.votes_are_real,
    elections.elected_by_a_majority,
    membership.only_voters_lead,
    membership.configuration_rolls_back,
    logs.leader_append_only,
    commits.committed_stays,
    commits.commit_rule,
    elections.role_moves,
    logs.match_only_grows,
    crashes.crash_keeps_the_disk,
    elections.message_terms,
    elections.candidates_term_is_unused,
    commits.a_quorum_has_it,
    membership.one_change_at_a_time,
    membership.configurations_overlap,
    membership.own_commit_before_change,
    clients.fresh_reads,
    clients.stored_reply,
    clients.lease,
)
_POSITIONS: dict[object, int] = {check: position for position, check in enumerate(_ORDER)}
INVARIANTS.sort(key=lambda invariant: _POSITIONS.get(invariant.reasons, len(_ORDER)))

RAFT_INVARIANTS = tuple(INVARIANTS)
"""Raft's invariants, whatever users add to `INVARIANTS` or remove from it."""

SAFETY = ("Election Safety", "Log Matching", "Leader Completeness", "State Machine Safety", "Leader Append-Only")
"""The names of the properties that Raft guarantees (Figure 3 of the paper)."""
