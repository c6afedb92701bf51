"""What is not known about servers that are recorded, or that are programs of their own."""

from collections.abc import Mapping

from raft_lab.raft.state import Candidate, PreCandidate
from raft_lab.sim import Step, World, actions
from raft_lab.sim.recording import UNKNOWABLE, Record, RecordedMessage
from raft_lab.sim.traits import ServerTraits

Unknown = Mapping[str, tuple[str, ...]]  # by server, which of `UNKNOWABLE` it is


def unknown_at_start(step: Step) -> Unknown:
    """Return what is unknown at a first step. A recording has told nothing before its first line."""
    if isinstance(step.action, Record):
        return step.action.unknown
    return dict.fromkeys(step.world.servers, UNKNOWABLE) if ServerTraits(step.world.behaviour).is_read_from_logs else {}


def unknown_after(earlier: Unknown, before: World, step: Step) -> Unknown:
    """Return what is unknown after a step."""
    action, world = step.action, step.world
    if isinstance(action, Record):
        return action.unknown
    if not ServerTraits(world.behaviour).reports_own_state:
        return earlier
    # A program does not report its votes. They follow from its messages, but only if the lab can read these.
    in_doubt = [name for name in earlier if world.servers[name].current_term == before.servers[name].current_term]
    if isinstance(action, actions.Deliver) and isinstance(action.message, RecordedMessage):
        in_doubt.append(action.message.dst)
    return {name: ("votes",) for name in in_doubt if isinstance(world.servers[name].role, Candidate | PreCandidate)}
