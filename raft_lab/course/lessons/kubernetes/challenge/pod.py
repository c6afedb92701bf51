"""The pod as the student's elector sees it. It only notes what the elector asks for, and the run does the rest."""

import math
import re
from collections.abc import Callable
from typing import Any

from raft_lab.course.challenges.agents import ProgramAgent
from raft_lab.guard.explaining import place_of
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kv import EtcdError, Range, Txn, Unknown

NEXT_SEAT = "next seat"
LEASE_DURATION_S = 15

MayTakeOver = Callable[[LeaderElectionRecord, int, int], bool]


def usual_may_take_over(record: LeaderElectionRecord, observed_at: int, now: int) -> bool:
    """Decide for the pods of a check, so that an elector's verdict does not depend on another answer."""
    return not record.holder_identity or now - observed_at > record.lease_duration_seconds * SECOND


class Pod:
    """What an elector can use of its pod.

    Attributes:
        name: the pod's name, which no other pod ever has.
        is_stopping: whether Kubernetes has asked it to shut down.
        is_printing: whether one of its tickets is on its way to the printer.
    """

    def __init__(self, rule: MayTakeOver = usual_may_take_over) -> None:
        self.name = ""
        self.is_stopping = False
        self.is_printing = False
        self._rule = rule
        self._clock = 0.0
        self._orders: list[tuple[Any, ...]] = []

    def clock(self) -> float:
        """Return the time by this pod's own clock, in seconds."""
        return self._clock

    def may_take_over(self, holder: str | bytes, seen_at: float) -> bool:
        """Return whether this pod may take a Lease that names `holder`, and that it saw change at `seen_at`."""
        if not isinstance(holder, str | bytes):
            raise TypeError(f"The holder is the name in the Lease, such as lease.value.decode(), not {holder!r:.40}")
        record = LeaderElectionRecord(holder.decode() if isinstance(holder, bytes) else holder, LEASE_DURATION_S)
        return bool(self._rule(record, round(_number(seen_at, "seen_at") * SECOND), round(self.clock() * SECOND)))

    def next_seat(self, token: float) -> tuple[str, float]:
        """Return a request to yield. It shows the printer a token, and asks for the next free seat."""
        return NEXT_SEAT, _number(token, "A token")

    def sell_from(self, seat: int, token: float) -> None:
        """Say which seat the work sells next, and which token its tickets carry. It counts on by itself."""
        if not isinstance(seat, int):
            raise TypeError(f"A seat is a number, such as the result of `yield pod.next_seat(token)`, not {seat!r:.40}")
        self._orders.append(("sell from", seat, _number(token, "A token")))

    def work_until(self, deadline: float) -> None:
        """Work in the background until the pod's clock shows `deadline`. This replaces an earlier deadline."""
        self._orders.append(("work until", _number(deadline, "A deadline")))


def is_next_seat(yielded: object) -> bool:
    """Return whether an elector has yielded a result of `Pod.next_seat`."""
    match yielded:
        case (str(kind), int() | float()):
            return kind == NEXT_SEAT
    return False


def _number(value: object, what: str) -> float:
    if not isinstance(value, int | float) or math.isnan(value):
        raise TypeError(f"{what} is a number, not {value!r:.40}")
    return value


class ElectorAgent(ProgramAgent):
    """Runs an elector with its pod."""

    def __init__(self, answer: Any) -> None:
        super().__init__(answer)
        self._pod = Pod()
        self.arguments = (self._pod,)

    def suggestion_for(self, error: BaseException) -> str:
        """Return advice on an error from etcd, and on a `yield` that lacks its parentheses."""
        if isinstance(error, EtcdError | Unknown):
            return "Any request can fail, so catch it with `except (EtcdError, Unknown):`, and go on to the next round."
        is_of_a_request = isinstance(error, AttributeError) and isinstance(error.obj, Range | Txn)
        if is_of_a_request and (found := re.search(r"yield (Range|Txn)\(.*?\)\.(\w+)", place_of(error))):
            return f"Parentheses are missing. To get the response first, write `(yield {found[1]}(…)).{found[2]}`."
        return ""

    def respond(self, *arguments: Any) -> Any:
        """Update the pod, and resume the elector. Also return the orders that it has given to the pod."""
        pod = self._pod
        outcome, pod.name, pod._clock, pod.is_stopping, pod.is_printing = arguments
        pod._orders = []
        has_ended, instruction = super().respond(outcome)
        return has_ended, instruction, pod._orders
