"""The important moments of a run: marks on the timeline, and where "Next event" stops."""

from raft_lab.raft.messages import InstallSnapshot
from raft_lab.sim import Step, World, actions
from raft_lab.view.lab.client_requests.client_record import record_of
from raft_lab.view.lab.encoding.servers import role_of

# "Next event" stops at these; see `key_steps.js`.
EVENTS = frozenset({"election", "leader", "commit", "crash", "install", "violation"})
_LEADING_ROLES = ("leader", "primary")


def marks(step: Step) -> list[str]:
    """Return the kinds of marks that this step gets on the timeline."""
    if step.parent is None:
        return []
    old, new = step.parent.world, step.world
    record = record_of(step)
    changed = [(state, new.servers[name]) for name, state in old.servers.items() if state is not new.servers[name]]
    running = [(before, after) for before, after in changed if before.id not in old.crashed | new.crashed]
    has_new_snapshot = any(after.log.first_index > before.log.first_index for before, after in running)
    is_sent_snapshot = isinstance(step.action, actions.Deliver) and isinstance(step.action.message, InstallSnapshot)
    has_happened = {
        "election": isinstance(step.action, actions.Timeout),
        "leader": any(_leads(state.id, new) and not _leads(state.id, old) for state, _ in changed),
        "step-down": any(_leads(state.id, old) and not _leads(state.id, new) for state, _ in running),
        "term": _highest_term(new) > _highest_term(old),
        "commit": new.ghosts.committed.last_index > old.ghosts.committed.last_index,
        "overwrite": any(not before.log.same_prefix(after.log, before.log.last_index) for before, after in running),
        "snapshot": has_new_snapshot and not is_sent_snapshot,
        "install": has_new_snapshot and is_sent_snapshot,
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


def _leads(name: str, world: World) -> bool:
    return role_of(world.servers[name], world) in _LEADING_ROLES


def _highest_term(world: World) -> int:
    return max(state.current_term for state in world.servers.values())


def _begins_joint_configuration(step: Step, old: World) -> bool:
    if not isinstance(step.action, actions.Reconfigure):
        return False
    before, after = (world.servers[step.action.server].configuration for world in (old, step.world))
    return after.is_joint and after != before
