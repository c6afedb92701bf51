"""What people read when an invariant is broken. Each invariant declares its `Alarm`, and risks.toml has the risks."""

import tomllib
from functools import cache
from pathlib import Path
from typing import NamedTuple


class Alarm(NamedTuple):
    """How labs and verdicts announce a broken invariant.

    Attributes:
        stamp: two or three words in capitals, which the picture stamps on the servers.
        headline: one short sentence. It may contain {invariant} and {algorithm}.
        risk: the name of a table in risks.toml, which says what can follow.
    """

    stamp: str
    headline: str
    risk: str = "unknown"


class Risk(NamedTuple):
    """What can follow from a broken invariant.

    Attributes:
        in_the_lab: the sentence that follows the violation's reason in a picture, if no client has been harmed.
        in_paxos: that sentence for Paxos, or '' if it is the same.
        in_the_shop: what a verdict says about the shop's customers, or '' if they notice nothing.
        with_a_customer: that sentence with {customer} and {seat}, if the violation is about an order; or ''.
        needs_logs: whether a picture must show the logs, because the crowns and the customers do not show the harm.
    """

    in_the_lab: str
    in_paxos: str = ""
    in_the_shop: str = ""
    with_a_customer: str = ""
    needs_logs: bool = True


ANY_PROMISE = Alarm("PROMISE BROKEN", "“{invariant}” is broken.")
"""The alarm of an invariant that declares none, such as a user's."""

ALARMS: dict[str, Alarm] = {}
"""The alarms of our invariants, by the invariant's name. Declaring an invariant adds its alarm."""


def alarm_of(invariant: str) -> Alarm:
    """Return the alarm of the invariant with this name."""
    return ALARMS.get(invariant, ANY_PROMISE)


def risk_of(invariant: str) -> Risk:
    """Return what can follow if the invariant with this name is broken."""
    return risks()[alarm_of(invariant).risk]


@cache
def risks() -> dict[str, Risk]:
    """Return all risks by name."""
    tables = tomllib.loads(Path(__file__).with_name("risks.toml").read_text(encoding="utf-8"))
    return {name: Risk(**table) for name, table in tables.items()}
