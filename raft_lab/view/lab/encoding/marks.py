"""The important moments of a run: marks on the timeline, and where "Next event" stops."""

from raft_lab.sim import Step, World, actions
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.encoding.servers import role_of

EVENTS = frozenset({"election", "leader", "commit", "crash", "violation"})  # where "Next event" stops; see `session.js`
_LEADING_ROLES = ("leader", "primary")


def marks(step: Step) -> list[str]:
    """Return the kinds of marks that this step gets on the timeline."""
    if step.parent is None:
        return []
    old, new = step.parent.world, step.world
    record = record_of(step)
    has_happened = {
        "election": isinstance(step.action, actions.Timeout),
        "leader": _has_new_leader(old, new),
        "term": _highest_term(new) > _highest_term(old),
        "commit": new.ghosts.committed.last_index > old.ghosts.committed.last_index,
        "crash": isinstance(step.action, actions.Crash),
        "partition": bool(new.cuts - old.cuts),
        "heal": new.cuts < old.cuts,
        "move": _begins_joint_configuration(step, old),
        "order": record.asked is not None and record.asked.wants_seat,
        "ticket": any(request.ticket for request in record.answered),
        "answer": any(not request.is_customer for request in record.answered),
        "violation": bool(step.violations) or record.disaster is not record_of(step.parent).disaster,
    }
    return [mark for mark in has_happened if has_happened[mark]]


def marked_customer(step: Step) -> str:
    """Return the customer who gets a ticket or orders at this step, or ''."""
    record = record_of(step)
    if step.parent is None:
        return ""
    if record.asked and record.asked.wants_seat:
        return record.asked.client
    return next((request.client for request in record.answered if request.ticket), "")


def _has_new_leader(old: World, new: World) -> bool:
    changed = (name for name, state in old.servers.items() if state is not new.servers[name])
    return any(_leads(name, new) and not _leads(name, old) for name in changed)


def _leads(name: str, world: World) -> bool:
    return role_of(world.servers[name], world) in _LEADING_ROLES


def _highest_term(world: World) -> int:
    return max(state.current_term for state in world.servers.values())


def _begins_joint_configuration(step: Step, old: World) -> bool:
    if not isinstance(step.action, actions.Reconfigure):
        return False
    before, after = (world.servers[step.action.server].configuration for world in (old, step.world))
    return after.is_joint and after != before
