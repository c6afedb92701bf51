"""Notice servers that flood each other with messages, and describe that.

Without timers and requests, Raft's servers soon have nothing left to send. Many messages in flight are no flood yet:
thousands of writes at once cause them, too. A conversation that never ends is none either while the clock runs, because
servers may pass a token around. So the clock stops only if both come together: one kind of message piles up, and a few
of that kind, delivered beside the tape, cause more of it without end. It also stops if a single timer sends a flood.
"""

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import NamedTuple

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import counted, names
from raft_lab.raft import Message, State
from raft_lab.raft.own_messages import handler_of
from raft_lab.raft.state import DiskWritten, Receive
from raft_lab.sim.errors import ActionRefused
from raft_lab.sim.tape import Step
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

FLOOD = 1_000  # messages in a row
STEPS_BETWEEN_CHECKS = 500
PILE = 50  # messages of one kind in flight, beyond the usual ones
_USUAL_PER_LINK = 2
_FOLLOWED = 10  # how many messages of a pile are delivered beside the tape
_MESSAGES_PER_ENTRY = 4  # a leader may search for a follower's last entry one by one, and then send each separately
_USUAL_HANDLERS = 2  # those of a request and of its reply
_US_PER_MESSAGE = 1_000  # time must pass, because a class may send only until a deadline


class Flood(NamedTuple):
    """Messages that have not come to an end.

    Attributes:
        world: the world in which they began.
        arrived: the messages that were delivered, in order.
        new_entries: by how many entries a log has grown meanwhile.
    """

    world: World
    arrived: Sequence[Message]
    new_entries: int

    def __str__(self) -> str:
        return flood_in_words(self.world, self.arrived, "without any timer or request", self.new_entries)


def flood_from(
    messages: Iterable[Message], world: World, now_us: int, can_arrive: Callable[[Message], bool], limit: int
) -> Flood | None:
    """Deliver messages and all that they cause, the oldest first. Return None if they end within `limit` arrivals."""
    states = dict(world.servers.items())
    pending = dict.fromkeys(filter(can_arrive, messages))  # equal copies would add nothing
    arrived: list[Message] = []
    while pending and len(arrived) < limit:
        message = next(iter(pending))
        del pending[message]
        arrived.append(message)
        now_us += _US_PER_MESSAGE
        try:
            outcome = world.behaviour.step(states[message.dst], Receive(message), now_us)
            sent = outcome.messages
            if outcome.state.disk is not None:
                outcome = world.behaviour.step(outcome.state, DiskWritten(), now_us)
                sent += outcome.messages
        except HandlerError:  # the real run reports that
            return None
        states[message.dst] = outcome.state
        pending |= dict.fromkeys(filter(can_arrive, sent))
    if not pending:
        return None
    new_entries = max(state.log.last_index - world.servers[name].log.last_index for name, state in states.items())
    return Flood(world, arrived, new_entries)


def flood_in_words(world: World, arrived: Collection[Message], when: str, new_entries: int = 0) -> str:
    """Describe a flood by its cluster, by the messages that have arrived, and by how much a log has grown meanwhile."""
    cluster = counted(len(world.servers), "server")
    if rules := [f"“{rule}”" for rule in ServerTraits(world.behaviour).rules_on]:
        cluster += f" and {names(rules)}"
    handlers = Counter(handler_of(type(message).__name__) for message in arrived)
    busiest = names([handler for handler, _ in handlers.most_common(_USUAL_HANDLERS)])
    growth = f" Meanwhile, a log grew by {counted(new_entries, 'entry', 'entries')}." if new_entries else ""
    return (
        f"The servers flood each other. In a run with {cluster}, {len(arrived):,} messages arrived {when}, "
        f"and more were on their way. They went most often to {busiest}.{growth} "
        "Does your code answer every message with another one?"
    )


def stop_at_a_flood(step: Step) -> None:
    """Raise `ActionRefused` if messages pile up at this step, and keep causing more of their kind."""
    pile = PILE + _USUAL_PER_LINK * len(step.world.servers) ** 2
    if len(step.schedule.flights) < pile:
        return
    by_kind: dict[type, list[Message]] = {}
    for flight in step.schedule.flights:
        if not flight.held and not step.world.blocked(flight.message):
            by_kind.setdefault(type(flight.message), []).append(flight.message)
    for kind, messages in by_kind.items():
        if len(messages) < pile or (flood := _flood_from_the_newest(messages, step)) is None:
            continue
        later_half = flood.arrived[len(flood.arrived) // 2 :]
        if any(type(message) is kind for message in later_half):
            raise _refusal(flood, step)


def stop_at_a_burst(step: Step) -> None:
    """Raise `ActionRefused` if a timer has sent far more than any log needs. Each later one may send even more."""
    sent = step.transition.sent
    if len(sent) > FLOOD and len(sent) > FLOOD + _MESSAGES_PER_ENTRY * _entries_to_catch_up(step.world.servers):
        [(kind, _)] = Counter(type(message).__name__ for message in sent).most_common(1)
        raise ActionRefused(
            f"{sent[0].src} floods the others. When its timer ran out, it sent {len(sent):,} messages, "
            f"most often {kind}. The run has stopped at {step.time_ms:.1f} ms."
        )


def stop_if_endless(messages: Sequence[Message], step: Step) -> None:
    """Raise `ActionRefused` if these messages never come to an end, even if they do not pile up."""
    if flood := _flood_from_the_newest(messages, step):
        raise _refusal(flood, step)


def _flood_from_the_newest(messages: Sequence[Message], step: Step) -> Flood | None:
    world = step.world
    running = {name: state for name, state in world.servers.items() if not world.standstill(name)}
    limit = FLOOD + _MESSAGES_PER_ENTRY * _entries_to_catch_up(running)
    newest = messages[-_FOLLOWED:]
    return flood_from(newest, world, step.schedule.now_us, lambda message: not world.blocked(message), limit)


def _entries_to_catch_up(states: Mapping[str, State]) -> int:
    """Return how many entries the servers may still have to get, in all."""
    longest = max(state.log.last_index for state in states.values())
    return sum(longest - state.commit_index for state in states.values())


def _refusal(flood: Flood, step: Step) -> ActionRefused:
    in_flight = counted(len(step.schedule.flights), "message")
    return ActionRefused(f"{flood} The run has stopped at {step.time_ms:.1f} ms, with {in_flight} in flight.")
