"""Record what the clients of a program ask and hear, and explain it if a repeated request was mishandled.

A client with a session may send several copies of a request. Together they are one operation. It is called when the
first copy is sent that is never refused, and it returns with the first result. A later copy does not make it longer:
the program cannot know that its answer was lost, so the request must have taken effect by then.
"""

from dataclasses import dataclass, field, replace
from typing import Any

from raft_lab.histories.history import History
from raft_lab.histories.linearizability import check_linearizable
from raft_lab.histories.models import Model
from raft_lab.histories.operation import Operation
from raft_lab.histories.recorder import RecordedRequest, Recorder
from raft_lab.raft import Applied, Rejected
from raft_lab.raft.state import Answer
from raft_lab.sim import Transition, World
from raft_lab.sim.actions import Propose
from raft_lab.sim.external import REFUSED
from raft_lab.tools.programs.lines.requests import request_of

_SEARCH_STEPS = 5000  # how long to search for an order in which one request takes effect twice


@dataclass
class _Copies:
    """All copies of one request. A request without a session has only one.

    Attributes:
        proposal: the action that sent the first copy.
        request: the operation that they make up.
        sent: the moments at which they were sent, without the copies that were refused.
        results: the different results that the client got, each with the moment at which it first came.
    """

    proposal: Propose
    request: RecordedRequest
    sent: list[int] = field(default_factory=list)
    results: dict[str, int] = field(default_factory=dict)

    @property
    def is_read(self) -> bool:
        body = request_of(self.proposal.op)
        return body is not None and body["type"] == "read"

    def add_copy(self, moment: int) -> None:
        if not self.sent:  # any earlier copies were refused, so it cannot have happened yet
            self.request.reopen()
            self.request.called = moment
        self.sent.append(moment)

    def refuse_copy(self, sent_at: int, moment: int) -> None:
        self.sent.remove(sent_at)
        if self.sent:
            self.request.called = self.sent[0]
        else:
            self.request.refuse(moment)

    def add_result(self, result: str, moment: int) -> None:
        self.results.setdefault(result, moment)
        self.request.answer(moment, result)
        if not self.is_read:  # no order explains two results of one operation
            self.request.result = ", then ".join(self.results)

    def later_reads(self) -> list[Operation]:
        """Return one more operation for each other value that a copy of a read has returned."""
        if not self.is_read:
            return []
        first = self.request.as_operation()
        later_results = list(self.results.items())[1:]
        return [replace(first, returned=moment, result=result) for result, moment in later_results]

    def __str__(self) -> str:
        return f'{self.proposal.client}\'s request {self.proposal.seq}, "{self.proposal.op}",'


class ProgramRecorder(Recorder):
    """Follows a run of programs. Their answers name only the address from which a copy came, and no entry."""

    def __init__(self, start: World) -> None:
        super().__init__(start)
        self._in_sessions: dict[tuple[str, int, str], _Copies] = {}  # by client, sequence number and command
        self._waiting: dict[str, tuple[_Copies, int]] = {}  # by address: a copy's request, and when it was sent
        self._last_result_at: dict[str, int] = {}  # by client

    def last_result_at(self, client: str) -> int:
        """Return the moment at which a client last got a result for the request that it had open, or else 0."""
        return self._last_result_at.get(client, 0)

    def operations(self, *, with_local_reads: bool = True) -> tuple[Operation, ...]:
        """Return the operations, each with the name of a client."""
        first_answers = super().operations(with_local_reads=with_local_reads)
        later_reads = [read for copies in self._in_sessions.values() for read in copies.later_reads()]
        return tuple(sorted([*first_answers, *later_reads], key=lambda operation: operation.called))

    def explained(self, reason: str, model: Model) -> str:
        """Return why the history is not linearizable. If a repeated request is to blame, say that first."""
        changes = [copies for copies in self._in_sessions.values() if not copies.is_read]
        for copies in changes:
            if len(copies.results) > 1:
                (first, first_at), (second, second_at), *_ = copies.results.items()
                return (
                    f'{copies} got two different results: "{first}" in step {first_at}, and "{second}" in step '
                    f"{second_at}. Either it was carried out twice, or its first result was not remembered."
                )
        history = self.history()
        for copies in changes:
            if _fits_if_repeated(copies, history, model):
                return (
                    f"{copies} took effect twice, as far as clients can tell. Their answers fit if two of its copies "
                    f"took effect, but not if only one did: {reason}"
                )
        return reason

    def _record_proposal(self, proposal: Propose, done: Transition, before: World) -> None:
        request = self._request_for(proposal.op, proposal.client, proposal.seq)
        copies = _Copies(proposal, request)
        if proposal.client:
            copies = self._in_sessions.setdefault((proposal.client, proposal.seq, proposal.op), copies)
        copies.add_copy(self.moment)
        if isinstance(done.reply, Rejected):
            copies.refuse_copy(self.moment, self.moment)
        else:
            behaviour: Any = before.behaviour
            self._waiting[behaviour.client_of(before.servers[proposal.server])] = copies, self.moment

    def _record_answer(self, answer: Answer, server: str, before: World, after: World) -> None:
        if not isinstance(answer, Applied) or answer.command.client not in self._waiting:
            return
        copies, sent_at = self._waiting.pop(answer.command.client)
        client_has_moved_on = copies.proposal.seq < self._latest_seq.get(copies.proposal.client, 0)
        if client_has_moved_on or not copies.request.can_be_answered:
            return
        if answer.reply == REFUSED:
            copies.refuse_copy(sent_at, self.moment)
        else:
            copies.add_result(answer.reply, self.moment)
            self._last_result_at[copies.proposal.client] = self.moment


def _fits_if_repeated(copies: _Copies, history: History, model: Model) -> bool:
    """Return whether the history would be linearizable if a later copy of the request were a request of its own."""
    if len(copies.sent) < 2:
        return False
    again = replace(copies.request.as_operation(), called=copies.sent[1], returned=None, result=None)
    longer = replace(history, operations=(*history.operations, again))
    return check_linearizable(longer, model, budget=_SEARCH_STEPS).linearizable is True
