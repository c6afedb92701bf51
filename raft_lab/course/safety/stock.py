"""Read the stock of questions. `making.py` has made it, because finding one question can take many seconds."""

import csv
from functools import cache
from pathlib import Path

from raft_lab.course.safety.changes import raft_changes
from raft_lab.course.safety.question import SafetyQuestion

STOCK = Path(__file__).with_suffix(".csv")


@cache
def unsafe_questions() -> tuple[SafetyQuestion, ...]:
    """Return the stock. A safe question is one of these with a safe change of the same subject."""
    changes = {change.name: change for change in raft_changes()}
    with STOCK.open(encoding="utf-8", newline="") as file:
        rows = [(changes[row["change"]], row["history"], row["way"]) for row in csv.DictReader(file)]
    return tuple(SafetyQuestion(change, change.setting, history, way) for change, history, way in rows)
