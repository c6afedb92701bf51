"""Say what a mistake means for the shop, without the invariant's name."""

import re
import tomllib
from pathlib import Path

from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.recovery.liveness import PROGRESS
from raft_lab.raft import AppendEntries
from raft_lab.sim import Violation
from raft_lab.sim.actions import Deliver
from raft_lab.sim.invariants.alarms import risk_of
from raft_lab.sim.invariants.reading import order_in

_TEXTS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
_ORDINARY_FIRST_WORD = re.compile(r"(A|An|After|At|Entry|For|In|No|The)\b")  # unlike the name of a server or a class


def what_went_wrong(violation: Violation) -> str:
    """Return the violation's reason as the second half of a sentence."""
    reason = violation.reason
    return reason[0].lower() + reason[1:] if _ORDINARY_FIRST_WORD.match(reason) else reason


def mistake_in_run(run: Counterexample) -> str:
    """Do the same for a run. Log Matching's own sentence would hide that a follower has stored an entry twice."""
    arrival = run.actions[-1] if run.actions else None
    m = arrival.message if isinstance(arrival, Deliver) else None
    if run.violation.invariant == "Log Matching" and isinstance(m, AppendEntries):
        log = run.cluster().world.servers[m.dst].log
        for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
            places = [place for place, stored in log if stored == entry and place >= index]
            if len(places) > m.entries.count(entry) and places[0] == index:
                return f"{m.dst} stores entry {index} twice: at index {index}, and again at index {places[-1]}."
    return what_went_wrong(run.violation)


def without_the_class(error: str, name: str) -> str:
    """Return an error with "Your code" in place of a draft's class. A name like `Mine` does not read as a name."""
    error = re.sub(rf"^{re.escape(name)}\.", "Your ", error)
    error = re.sub(rf"^{re.escape(name)} (?=[a-z])", "Your code ", error)
    return re.sub(r"^Your code failed on (\S+) while handling", r"Your code failed while \1 was handling", error)


def needs_logs(violation: Violation) -> bool:
    """Return whether a picture must show the logs, because the crowns and the customers alone do not show the harm."""
    return risk_of(violation.invariant).needs_logs


def harm_of(violation: Violation) -> str:
    """Return how the violation can harm customers, or '' if it has no direct consequence for them."""
    if violation.invariant == PROGRESS:
        return str(_TEXTS["no_progress"])
    risk = risk_of(violation.invariant)
    order = order_in(violation.entry) if violation.entry else None
    if order and risk.with_a_customer:
        return risk.with_a_customer.format(customer=order.customer, seat=order.seat)
    return risk.in_the_shop


def harm_of_step(about: str) -> str:
    """Return why a wrong step can hurt, for a verdict whose run does not show it. See `Difference.about`."""
    return str(_TEXTS["steps"].get(about, ""))
