"""Remember since when we have held each hand-in. It cannot have come later, whatever a platform says."""

from collections.abc import Iterable
from contextlib import suppress
from datetime import UTC, datetime
from pathlib import Path

from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.received.arrivals import id_of
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat
from raft_lab.tools.grading.submissions.submission import Submission

FORMAT = JsonFormat("raft_lab held since", version=1)


def now() -> datetime:
    """Return the present minute. Nothing else that decides a grade or its feedback looks at the clock."""
    return datetime.now(UTC).replace(second=0, microsecond=0)


def held_since(transaction: Transaction, saved: Path, hand_ins: Iterable[Submission]) -> dict[str, str]:
    """Return when a command first saw each hand-in, by its id. Stage these times for the next command."""
    file = saved / "held.json"
    earlier = {}
    with suppress(FileNotFoundError, *DAMAGE):
        earlier = {key: str(time) for key, time in FORMAT.fields_in(file.read_bytes())["times"].items()}
    times = dict.fromkeys(map(id_of, hand_ins), now().isoformat()) | earlier
    transaction.write(file, FORMAT.text({"times": dict(sorted(times.items()))}))
    return times
