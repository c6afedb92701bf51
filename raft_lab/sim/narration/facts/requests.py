"""Facts about a request from a client or an administrator."""

from collections.abc import Mapping

from raft_lab.raft import messages as rpc
from raft_lab.raft.own_messages import is_own
from raft_lab.raft.state import REBUILDS_UP_TO, Accepted, Leader, ReadDone, Rejected
from raft_lab.sim.actions import Propose, Read, Reconfigure, TransferLeadership
from raft_lab.sim.narration.facts.commits import commits
from raft_lab.sim.narration.facts.paxos_state import noop_index
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.facts.sessions import place_in_session
from raft_lab.sim.narration.facts.state_changes import changes, compaction
from raft_lab.sim.narration.wording import Fact, shortened

Request = Propose | Read | Reconfigure | TransferLeadership

_MAX_DATA_CHARS = 40  # an explanation shows the data that was read only if it has at most this many characters


def request_arrives(step: ServerStep, request: Request) -> list[Fact]:
    """Explain what the server did with a request."""
    reply = step.done.reply
    if isinstance(reply, Rejected):
        return [*_refusal(step, request, reply), *changes(step)]
    match request:
        case Propose():
            return _command(step, request)
        case Read():
            return _read(step, request.how)
        case TransferLeadership():
            is_ready = any(isinstance(m, rpc.TimeoutNow) and not is_own(m) for m in step.done.sent)
            return [step.fact("hands_over" if is_ready else "prepares_transfer", to=request.to)]
        case Reconfigure():
            return changes(step) or [step.fact("does_nothing")]


# Refusals


def _refusal(step: ServerStep, request: Request, reply: Rejected) -> list[Fact]:
    """Explain a refusal. A leader's refusal has facts of its own: "Clients talk to the leader" cannot explain it."""
    reason = reply.reason or "it gives no reason"
    match request:
        case Propose():
            return _refused_command(step, shortened(str(request.op)), reason, reply.leader_id)
        case Read(how="local") if REBUILDS_UP_TO in step.old.extra:
            return [step.fact("refuses_to_read_yet")]
        case Read():
            return [step.fact("leader_refuses_read" if step.old.is_leader else "refuses_read", reason=reason)]
        case TransferLeadership():
            return [step.fact("refuses_transfer_leadership", to=request.to, reason=reason)]
        case Reconfigure():
            return [step.fact("refuses_reconfigure", reason=reason)]


def _refused_command(step: ServerStep, op: str, reason: str, named_leader: str | None) -> list[Fact]:
    role = step.old.role
    if isinstance(role, Leader):
        return [step.fact("refuses_meanwhile" if role.transferee else "leader_refuses_command", op=op, reason=reason)]
    facts = [step.fact("refuses_propose", op=op, reason=reason)]
    if named_leader not in (None, step.name):
        facts.append(step.fact("names_leader", leader=named_leader))
    return facts


# Commands


def _command(step: ServerStep, request: Propose) -> list[Fact]:
    reply, op = step.done.reply, shortened(str(request.op))
    if isinstance(reply, Accepted):
        kind = "appends_for_later" if _waits_for_batch(step) else "appends_command"
        appended = step.fact(kind, op=op, index=reply.index, term=reply.term)
        committed = [commit.fact for commit in commits(step)]
        return [appended, *committed, *compaction(step), *place_in_session(step, request)]
    if step.changes_data_without_log():
        facts = [step.fact("carries_out", op=op)]
        if step.done.sent:
            facts.append(step.fact("passes_on"))
        return facts
    return changes(step) or [step.fact("does_nothing")]


def _waits_for_batch(step: ServerStep) -> bool:
    """Return whether a leader keeps a new entry back because of the rule "batching"."""
    batches = "batching" in step.traits.rules_on
    has_followers = len(step.new.configuration.members) > 1
    return batches and has_followers and not step.done.sent


# Reads


def _read(step: ServerStep, how: str) -> list[Fact]:
    if any(isinstance(m, rpc.ReadIndex) for m in step.done.sent):
        return [step.fact("passes_read_on", leader=step.old.leader_id)]
    answer = next((answer for answer in step.done.answers if isinstance(answer, ReadDone)), None)
    if answer is None and step.traits.is_page:
        return [step.fact("read_waits_for_entry", index=step.old.log.last_index + 1)]
    if answer is None:
        return _waiting_read(step, how)
    if how == "local":
        data = _in_a_few_words(answer.data)
        return [step.fact("reads_locally", data=f": {data}" if data else "")]
    if how == "lease" and not step.traits.is_page:
        return [step.fact("reads_by_lease"), *_later_leader(step)]
    if not step.quorums.can_commit(step.old.configuration, {step.name}):
        return [step.fact("reads_unasked")]
    return [step.fact("reads_alone" if step.quorums.are_majorities else "reads_as_quorum")]


def _waiting_read(step: ServerStep, how: str) -> list[Fact]:
    old = step.old
    would_use_a_lease = how == "lease" and "Lease reads: answering from memory" not in step.traits.rules_off
    asks_the_others = "has_no_lease" if would_use_a_lease else "takes_read"
    facts = [step.fact(asks_the_others if step.done.sent else "holds_read"), *changes(step)]
    reads = step.new.role.reads if isinstance(step.new.role, Leader) else ()
    has_read_index = bool(reads) and reads[-1].index != 0  # a leader without the rule takes one too early
    if has_read_index:
        return facts
    if step.traits.rewrites_terms and old.commit_index < noop_index(old):
        facts.append(step.fact("read_waits_for_noop", index=noop_index(old)))
    elif old.commit_index > old.log.last_index:
        return facts  # it has lost entries that it had committed, as unsafe quorums allow
    elif old.log.term(old.commit_index) != old.current_term:
        facts.append(step.fact("takes_read_early"))
    return facts


def _later_leader(step: ServerStep) -> list[Fact]:
    """Name a server that leads a later term, if there is one. Then a lease proves nothing."""
    for state in step.done.world.servers.values():
        if state.is_leader and state.current_term > step.new.current_term:
            return [step.fact("lease_outlived", leader=state.id, term=state.current_term)]
    return []


def _in_a_few_words(data: object) -> str:
    """Return the content of a key-value state machine, as "x = 1, y = 2". Return '' for others, and if it is long."""
    if not isinstance(data, Mapping):
        return ""
    text = ", ".join(f"{key} = {value}" for key, value in data.items())
    return text if len(text) <= _MAX_DATA_CHARS else ""
