"""The facts of one attempt to sell seat 14 twice: what kubectl has answered, and how the servers have voted."""

from dataclasses import dataclass, field
from typing import Literal

from raft_lab.tools.serve.control_plane.power_cut import Campaign

ORDERS = {name: f"create configmap seat-14 --from-literal=owner={name}" for name in ("Ben", "Cleo")}
ASK = "get configmap seat-14 -o jsonpath={.data.owner}"
FREE = "delete configmap seat-14 --ignore-not-found"

Outcome = Literal["not ordered", "waiting", "created", "exists", "unknown"]


@dataclass
class KubectlCall:
    """A command of kubectl. The thread that runs it fills in the answer.

    Attributes:
        line: the words after "kubectl".
        output: what kubectl has printed so far.
        note: our own explanation of that, or ''.
        is_running: whether more output can follow.
        succeeded: whether it has ended without an error.
    """

    line: str
    output: str = ""
    note: str = ""
    is_running: bool = True
    succeeded: bool = False

    @property
    def full_line(self) -> str:
        """The line to run. The story's seat stays in its namespace, even if the reader has switched to another."""
        is_of_the_story = " ".join(self.line.split()) in (*ORDERS.values(), ASK, FREE)
        return f"{self.line} --namespace=default" if is_of_the_story else self.line

    @property
    def last_line(self) -> str:
        """The answer, without the warnings before it."""
        return self.output.strip().rpartition("\n")[2]


@dataclass
class Sale:
    """What has happened since the seat was last deleted.

    Attributes:
        orders: for each customer, the order that got a ticket, or else the latest one.
        campaign: the election after the power cut.
        question: the command that asks who has the seat, after both orders.
        deletion: the command that frees the seat.
    """

    orders: dict[str, KubectlCall] = field(default_factory=dict)
    campaign: Campaign | None = None
    question: KubectlCall | None = None
    deletion: KubectlCall | None = None

    def note(self, call: KubectlCall) -> None:
        """Remember a command that has just started, if it is one of the story's."""
        line = " ".join(call.line.split())
        for customer, order in ORDERS.items():
            if line == order and self.outcome(customer) not in ("created", "waiting"):
                self.orders[customer] = call
                self.question = None
        if line == ASK and self.has_answered_cleo and self.named_owner is None:
            self.question = call
        if line == FREE:
            self.deletion = call

    def outcome(self, customer: str) -> Outcome:
        """Return what kubectl has told a customer. After any other error, the order may or may not have been stored."""
        order = self.orders.get(customer)
        if order is None:
            return "not ordered"
        if order.is_running:
            return "waiting"
        if order.succeeded:
            return "created"
        return "exists" if '"seat-14" already exists' in order.output else "unknown"

    @property
    def calls(self) -> list[KubectlCall]:
        """The story's commands that have started."""
        return [call for call in (*self.orders.values(), self.question, self.deletion) if call]

    @property
    def is_waiting(self) -> bool:
        """Whether one of the story's commands is still running."""
        return any(call.is_running for call in self.calls)

    @property
    def has_answered_cleo(self) -> bool:
        """Whether Cleo has a ticket or a clear refusal."""
        return self.outcome("Cleo") in ("created", "exists")

    @property
    def is_sold_twice(self) -> bool:
        """Whether kubectl has said "created" to both customers."""
        return self.outcome("Ben") == self.outcome("Cleo") == "created"

    @property
    def named_owner(self) -> str | None:
        """Who has the seat according to kubectl, or None if it has not said that."""
        if self.question is None or self.question.is_running:
            return None
        if self.question.succeeded:
            return self.question.last_line or "nobody"
        return "nobody" if '"seat-14" not found' in self.question.output else None
