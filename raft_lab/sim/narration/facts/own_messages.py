"""Facts about a user's own messages. We cannot know what they mean, so we say only what was sent and what changed."""

from collections.abc import Iterable, Iterator

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.words import names
from raft_lab.raft import Message, State
from raft_lab.raft.own_messages import handler_of, is_own
from raft_lab.raft.state import Leader
from raft_lab.sim import actions
from raft_lab.sim.narration.facts.server_step import ServerStep
from raft_lab.sim.narration.wording import Fact, fields_text, message_name, shortened


def is_outside_raft(step: ServerStep) -> bool:
    """Return whether the server receives an own message, sends only such messages, or ignores a read."""
    if is_own(step.message):
        return True
    if isinstance(step.action, actions.Restart | actions.WriteDisk):  # their facts hold for any handler
        return False
    outgoing = step.outgoing()
    if isinstance(step.action, actions.Read) and not (outgoing or step.done.answers or step.traits.is_page):
        return _waiting_reads(step.new) <= _waiting_reads(step.old)
    return bool(outgoing) and all(map(is_own, outgoing))


def _waiting_reads(state: State) -> int:
    return len(state.role.reads) if isinstance(state.role, Leader) else 0


def bare_facts(step: ServerStep) -> list[Fact]:
    """Say what the server handles, what it changes and what it sends, without any reason from Raft."""
    facts = [_event(step), *_changed_fields(step)]
    if step.done.timer_reset == step.name and not step.new.is_leader:
        facts.append(step.fact("restarts_timer"))
    return [*facts, *_sent(step, step.done.sent)]


def with_own_fields(step: ServerStep, facts: list[Fact]) -> list[Fact]:
    """Correct the claim that a server stays as it is, if a user's handler has changed a field that it declares."""
    if step.old.extra == step.new.extra or step.traits.is_page or is_all_ours(step.traits.server):
        return facts
    if [fact.kind for fact in facts] in (["does_nothing"], ["unchanged"]):
        return bare_facts(step)
    if facts and facts[-1].kind == "does_nothing":  # after "its election timer runs out"
        return [*facts[:-1], *_changed_fields(step)]
    return facts


def own_messages_sent(step: ServerStep) -> list[Fact]:
    """Say which own messages the server sends besides Raft's."""
    return _sent(step, filter(is_own, step.done.sent))


def _changed_fields(step: ServerStep) -> list[Fact]:
    small, large = dict(_changes(step.old, step.new)), dict(_updates(step.old, step.new))
    changes = ", and also changes ".join(names(list(group.values())) for group in (small, large) if group)
    return [step.fact("changes_fields", changes=changes, fields=names([*small, *large]))] if changes else []


def _event(step: ServerStep) -> Fact:
    m = step.message
    if m is None:
        assert isinstance(step.action, actions.OnServer)
        return step.fact("runs_handler", handler=handler_of(type(step.action.event).__name__))
    return step.fact("handles_message", what=message_name(m), content=fields_text(m) if is_own(m) else "")


def _sent(step: ServerStep, messages: Iterable[Message]) -> list[Fact]:
    receivers: dict[str, set[str]] = {}
    for m in messages:
        receivers.setdefault(type(m).__name__, set()).add(m.dst)
    parts = [f"{kind} to {names(sorted(servers))}" for kind, servers in receivers.items()]
    return [step.fact("sends_messages", messages=", and ".join(parts))] if parts else []


def _changes(old: State, new: State) -> Iterator[tuple[str, str]]:
    """Yield the name of each small field that has changed, and its new value in words."""
    if type(old.role) is not type(new.role):
        yield "role", f"its role to {type(new.role).__name__}"
    before = _small_fields(old)
    for name, value in _small_fields(new).items():
        if name in before and value != before[name]:  # a field is missing right after `swap`
            yield name, f"{name} to {shortened(repr(value))}"


def _updates(old: State, new: State) -> Iterator[tuple[str, str]]:
    """Yield the name of each changed field whose value does not fit into a sentence, and that field in words."""
    if type(old.role) is type(new.role):
        for name in new.role.__dataclass_fields__:
            if getattr(old.role, name) != getattr(new.role, name):
                yield f"role.{name}", f"the role's {name}"
    if old.log != new.log:
        yield "log", "its log"
    if old.machine != new.machine:
        yield "machine", "its state machine"


def _small_fields(state: State) -> dict[str, object]:
    """Return the fields whose values fit into a sentence."""
    usual = ("current_term", "voted_for", "commit_index", "last_applied")
    return {**{name: getattr(state, name) for name in usual}, **state.extra}
