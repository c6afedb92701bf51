"""What clients and administrators know about their requests."""

from dataclasses import dataclass
from typing import Any

from raft_lab.base.errors import RaftLabError, unclear_truth
from raft_lab.base.guesses import guides_guesses
from raft_lab.base.showing import Shown
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.state import Accepted, Applied, ReadDone, Rejected
from raft_lab.sim.actions import Propose
from raft_lab.sim.arguments import is_known_command
from raft_lab.sim.cluster.fates import Fate, fate_after, joint_configuration
from raft_lab.sim.cluster.paths import StepPath
from raft_lab.sim.cluster.simulation import Simulation
from raft_lab.sim.external import REFUSED
from raft_lab.sim.invariants.promised import may_change_terms
from raft_lab.sim.leading import leads
from raft_lab.sim.shop.orders import SOLD_OUT, UNKNOWN_TICKET
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits


@dataclass(eq=False, repr=False)
class Handle(Shown):
    """What is known about one request, as of the step that the cluster shows now.

    Attributes:
        cluster: the cluster that was asked.
        step: the step at which the request was sent.
        server: the server that was asked.
    """

    cluster: Simulation
    step: Step
    server: str

    def __post_init__(self) -> None:
        self._last_fate: dict[int, Fate] = {}  # by the number of the step at which it was last asked for
        self._fates_at_starts: dict[int, Fate] = {}  # the same for steps before which the run is deleted
        self.cluster._paths.handles.add(self)

    def __setstate__(self, state: dict[str, Any]) -> None:
        self.cluster = state["cluster"]
        self.__post_init__()
        vars(self).update(state)

    @property
    def reply(self) -> Accepted | Rejected | None:
        """Whether the server has taken the request, and as which entry. A client hears only of a refusal at once."""
        return self.step.transition.reply

    @property
    def status(self) -> str:
        """What has become of the request, in a word or two."""
        raise NotImplementedError

    def __bool__(self) -> bool:
        """Return whether the request has succeeded. While that is open, raise `TypeError`."""
        if self.status in ("pending", "unknown"):
            advice = "Wait with cluster.run_until(request), or test request.status"
            raise unclear_truth(f"a request whose status is {self.status!r}", advice)
        return self._has_succeeded()

    def _has_succeeded(self) -> bool:
        fate = self._fate(self.cluster._path)
        return fate is not None and fate.ending in ("committed", "done")

    def _fate(self, path: StepPath) -> Fate | None:
        """Return what has become of the request at the end of a path, or None if it was not sent on that path."""
        known = self._fates_at_starts | self._last_fate
        if on_the_path := [number for number in known if path.has(number)]:
            number = max(on_the_path)
            fate = known[number]
        elif path.has(self.step.id):
            number, fate = self.step.id - 1, Fate()
        else:
            return None
        if fate.is_final or number == path.last.id:
            return fate
        for step in self.cluster._news.steps_for(self.step, path, after=number):
            fate = fate_after(step, fate, self.step, path)
            if fate.is_final:
                break
        self._last_fate = {path.last.id: fate}
        return fate

    def _remember(self, path: StepPath) -> None:
        """Keep the fate at the end of a path, because the steps before that will be deleted."""
        if (fate := self._fate(path)) is not None:
            # The present start is still needed if the deletion is refused or interrupted.
            kept = {number: old for number, old in self._fates_at_starts.items() if number == path.first.id}
            self._fates_at_starts = kept | {path.last.id: fate}

    def _with_reason(self, status: str) -> str:
        """Return a status, and the server's reason if it has refused."""
        if isinstance(self.reply, Rejected) and self.reply.reason:
            return f"{status} ({self.reply.reason})"
        return status


@guides_guesses()
@dataclass(eq=False, repr=False)
class Proposal(Handle):
    """What has become of a client's command. `cluster.propose` and `cluster.reconfigure` return one.

    `cluster.run_until(proposal)` waits for it. `is_answered` says whether the client has heard anything. `status` can
    know more than the client. It is one of:

    - "rejected": the server refused, such as when it is not the leader. Nothing was appended. `reply.reason` says why.
    - "pending": the command is in the leader's log. A change of members is pending until the new list alone is
      committed. Meanwhile, its text says that it is joint.
    - "committed": it can no longer be lost. In Paxos, its entry may have a later term by now.
    - "lost": it can never be committed, because an entry of a later term was committed in its place or before it.
    - "unknown": the server crashed or no longer leads. The entry may still be committed or lost.
    - "done": a server without Raft has carried it out at once. Other servers may never learn of it.

    In an `if`, a request is true if it has succeeded, and false if it has failed or was answered with "sold out" or
    an error. It is also false if it is committed, but its session has never applied it, as when two commands have the
    same `seq`. While it is "pending" or "unknown", an `if` raises `TypeError`.

    Attributes:
        cluster: the cluster that was asked.
        step: the step at which the request was sent.
        server: the server that was asked.
        op: the command.

    Example:
        >>> from raft_lab import Cluster
        >>> cluster = Cluster(3)
        >>> _ = cluster.run_until(leader=True)
        >>> cluster.propose("set x 1")
        <'set x 1' at S3: pending, entry 2 of term 1>
    """

    op: Any

    @property
    def status(self) -> str:
        """What has become of the command: "rejected", "pending", "committed", "lost", "unknown" or "done".

        "lost" means that it can never be committed. With "unknown", the server crashed or no longer leads,
        and the entry may still be committed. Only a server without Raft says "done".
        """
        reply = self.reply
        if isinstance(reply, Rejected):
            return "rejected"
        path = self.cluster._path
        fate, world = self._fate(path), path.last.world
        if fate is not None and fate.ending:
            return fate.ending
        if fate is None or reply is None:
            return "unknown"
        if fate.is_entry_committed:
            return "pending"  # any leader will finish a joint change
        committed = world.ghosts.committed
        # After a commit in a later term, every future log has that term before this index, and terms never decrease.
        is_outdated = committed.last_term > reply.term and not may_change_terms(self.step.world.behaviour)
        if reply.index <= committed.last_index or is_outdated:
            return "lost"
        return "pending" if leads(self.server, reply.term, world) else "unknown"

    @property
    def result(self) -> Any:
        """What `apply` has returned for the command. It is None unless the status is "committed" or "done".

        It is None, too, if the command was never applied because its session had used up its number.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> _, second = cluster.propose("add x a"), cluster.propose("add x b")
            >>> _ = cluster.run_until(second)
            >>> second.result
            'ab'
        """
        answer = self._applied()
        return answer.reply if answer is not None and self._has_succeeded() and not self._is_skipped() else None

    @property
    def is_answered(self) -> bool:
        """Whether the server that was asked has refused the command, or has applied it and sent its result.

        Until then, the client has heard nothing, and can only time out and try again. Nobody tells it of a lost entry.
        `tables.operations` counts the same answers, but has only one row for a command that a session repeats.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.elect("S1")
            >>> write = cluster.propose("set x 1")
            >>> _ = cluster.crash("S1"), cluster.run(1000)
            >>> write.status, write.is_answered
            ('committed', False)
        """
        fate = self._fate(self.cluster._path)
        return isinstance(self.reply, Rejected) or (fate is not None and fate.is_answered)

    def __bool__(self) -> bool:
        """Return whether the command has succeeded. One that was turned down or never applied has not."""
        return super().__bool__() and not self._is_turned_down()

    def _is_turned_down(self) -> bool:
        if ServerTraits(self.step.world.behaviour).sells_tickets and self.result in (SOLD_OUT, UNKNOWN_TICKET):
            return True
        return isinstance(self.result, RaftLabError) or bool(self._why_not_applied())

    def _why_not_applied(self) -> str:
        """Return why the command had no effect although the server did not refuse it at once, or ''."""
        action, answer, server = self.step.action, self._applied(), self.step.world.behaviour
        if answer is None or not isinstance(action, Propose):
            return ""
        if ServerTraits(server).program and answer.reply == REFUSED:
            return f"The program has answered with {REFUSED}."
        if not action.client:
            return ""
        if answer.reply == EXPIRED:
            return f"It was not applied, because {action.client!r} has no open session. Open one with seq=0."
        if action.seq == 0 and answer.reply is None and is_known_command(action.op, server):
            return "It was not applied, because seq=0 only opens the session. Number its commands from seq=1."
        if self._is_skipped():
            return (
                f"It was not applied, because the session of {action.client!r} had already reached seq={action.seq} "
                "with other commands. Give each new command a higher number."
            )
        return ""

    def _is_skipped(self) -> bool:
        fate = self._fate(self.cluster._path)
        return fate is not None and fate.is_skipped

    def _applied(self) -> Applied | None:
        """Return the first result that a server had for the command, or None."""
        fate = self._fate(self.cluster._path)
        return fate.answer if fate is not None and isinstance(fate.answer, Applied) else None

    def _is_joint(self) -> bool:
        """Return whether this is a change of members that has begun with a joint configuration, and has not ended."""
        is_under_way = self._fate(self.cluster._path) is not None and self.status in ("pending", "unknown")
        return is_under_way and joint_configuration(self.step) is not None

    def __repr__(self) -> str:
        facts = [self._with_reason(self.status)]
        if self._is_joint():
            facts.append("still joint")
        if isinstance(self.reply, Accepted):
            facts.append(f"entry {self.reply.index} of term {self.reply.term}")
        has_own_program = ServerTraits(self.step.world.behaviour).has_own_program
        if self.result is None and self._why_not_applied():
            facts.append("never applied")
        elif self._is_turned_down() or (has_own_program and self.result is not None):
            facts.append(f"result {self.result!r}")
        if self.status in ("committed", "lost") and not self.is_answered:
            facts.append("but its client has no answer")
        return f"<{self.op!r} at {self.server}: {', '.join(facts)}>"


@guides_guesses()
@dataclass(eq=False, repr=False)
class Transfer(Handle):
    """What an administrator knows about a leadership transfer. `cluster.transfer_leadership` returns one.

    `cluster.run_until(transfer)` waits for it. `status` is one of:

    - "rejected": the server refused, such as when it is not the leader.
    - "pending": the leader is handing over.
    - "done": the server that was asked for became the next leader.
    - "given up": the old leader has stopped handing over. Later elections do not change this status.
    - "overtaken": another server became the next leader.
    - "unknown": there is no next leader yet.

    Attributes:
        cluster: the cluster that was asked.
        step: the step at which the request was sent.
        server: the server that was asked.
        to: the server that should lead.
    """

    to: str

    @property
    def status(self) -> str:
        """How the transfer stands: "rejected", "pending", "done", "given up", "overtaken" or "unknown"."""
        reply, path = self.reply, self.cluster._path
        if not isinstance(reply, Accepted):
            return "rejected"
        fate = self._fate(path)
        if fate is None:
            return "unknown"
        if fate.ending:
            return fate.ending
        return "pending" if leads(self.server, reply.term, path.last.world) else "unknown"

    def __repr__(self) -> str:
        return f"<hand over from {self.server} to {self.to}: {self._with_reason(self.status)}>"


@guides_guesses(brackets=True)
@dataclass(eq=False, repr=False)
class ReadHandle(Handle):
    """What a client knows about its read. `cluster.read` returns one.

    `cluster.run_until(read)` waits for it. `status` is one of:

    - "rejected": the server refused, such as when it is not the leader.
    - "pending": the server has not answered yet.
    - "done": `data` has the result.
    - "unknown": the server crashed or has forgotten the read, so no answer will come.

    Attributes:
        cluster: the cluster that was asked.
        step: the step at which the request was sent.
        server: the server that was asked.
        id: the name of the read.
    """

    id: str

    @property
    def status(self) -> str:
        """What has become of the read: "rejected", "pending", "done", or "unknown" if no answer will come."""
        if isinstance(self.reply, Rejected):
            return "rejected"
        path = self.cluster._path
        fate = self._fate(path)
        if fate is None:
            return "unknown"
        if fate.ending:
            return fate.ending
        return "pending" if self.id in path.last.world.waiting_reads() else "unknown"

    @property
    def data(self) -> Any:
        """The state machine's data that the read returned, or None."""
        fate = self._fate(self.cluster._path)
        return fate.answer.data if fate is not None and isinstance(fate.answer, ReadDone) else None

    def __repr__(self) -> str:
        if self.data is None:
            return f"<read at {self.server}: {self._with_reason(self.status)}>"
        return f"<read at {self.server}: {self.status}, {self.data!r}>"
