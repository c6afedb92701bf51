"""Everything that must hold in every run of Raft: each invariant is one sentence and one function.

    elections.py   terms, votes and roles
    logs.py        logs, and what a leader knows of them
    commits.py     committed entries
    crashes.py     what a server remembers after a crash
    membership.py  changes of members
    clients.py     state machines, snapshots, replies and reads
    order.py       the order in which they are checked

The functions yield how the invariant is broken, in words, and nothing if it holds. Only the first reason is asked for,
so the code after a `yield` runs only if that check has passed.

Each invariant has a `Scope`, which says what its function looks at. All arguments are values, so a search can remember
the results. registry.py has the machinery, and violations.py does the checking. A new invariant need not be
exported here.
"""

from raft_lab.sim.invariants.of_raft.clients import (
    fresh_reads,
    lease,
    reply_in_words,
    snapshot_is_the_prefix,
    state_is_the_fold,
    stored_reply,
)
from raft_lab.sim.invariants.of_raft.commits import (
    a_quorum_has_it,
    commit_rule,
    committed_stays,
    leader_completeness,
    state_machine_safety,
)
from raft_lab.sim.invariants.of_raft.crashes import crash_keeps_the_disk
from raft_lab.sim.invariants.of_raft.elections import (
    candidates_term_is_unused,
    elected_by_a_majority,
    election_safety,
    message_terms,
    one_vote,
    role_moves,
    terms_only_grow,
    votes_are_real,
    votes_stay,
)
from raft_lab.sim.invariants.of_raft.logs import (
    index_order,
    leader_append_only,
    leader_owns_its_term,
    log_matching,
    log_terms,
    match_only_grows,
    progress_is_true,
)
from raft_lab.sim.invariants.of_raft.membership import (
    configuration_in_use,
    configuration_rolls_back,
    configurations_overlap,
    one_change_at_a_time,
    only_voters_lead,
    own_commit_before_change,
    removed_leader_goes,
)
from raft_lab.sim.invariants.of_raft.order import RAFT_INVARIANTS

__all__ = [
    "RAFT_INVARIANTS",
    "a_quorum_has_it",
    "candidates_term_is_unused",
    "commit_rule",
    "committed_stays",
    "configuration_in_use",
    "configuration_rolls_back",
    "configurations_overlap",
    "crash_keeps_the_disk",
    "elected_by_a_majority",
    "election_safety",
    "fresh_reads",
    "index_order",
    "leader_append_only",
    "leader_completeness",
    "leader_owns_its_term",
    "lease",
    "log_matching",
    "log_terms",
    "match_only_grows",
    "message_terms",
    "one_change_at_a_time",
    "one_vote",
    "only_voters_lead",
    "own_commit_before_change",
    "progress_is_true",
    "removed_leader_goes",
    "reply_in_words",
    "role_moves",
    "snapshot_is_the_prefix",
    "state_is_the_fold",
    "state_machine_safety",
    "stored_reply",
    "terms_only_grow",
    "votes_are_real",
    "votes_stay",
]
