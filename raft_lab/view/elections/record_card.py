"""The record of a leader election, as a card."""

from raft_lab.base.showing import shown_fields
from raft_lab.kube.api.times import print_micro_time
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.view.values.pieces import bold, card, code, in_a_column, quiet


def record_card(record: LeaderElectionRecord) -> str:
    """Return a record as HTML. Its times are also given as dates, as kubectl prints them."""
    rows = {}
    for field, value in shown_fields(record).items():
        rows[field] = code(repr(value))
        if field.endswith("_us") and value is not None:
            rows[field] += " " + quiet(f"({print_micro_time(value)})")
    return card(bold("LeaderElectionRecord"), in_a_column(rows))
