"""The important moments of a run: marks on the timeline, and where "Next event" stops."""

from raft_lab.sim import Step, World, actions

EVENTS = frozenset({"election", "leader", "commit", "crash", "violation"})  # where "Next event" stops; see `session.js`


def marks(step: Step) -> list[str]:
    """Return the kinds of marks that this step gets on the timeline."""
    if step.parent is None:
        return []
    old, new = step.parent.world, step.world
    has_happened = {
        "election": isinstance(step.action, actions.Timeout),
        "leader": _has_new_leader(old, new),
        "term": _highest_term(new) > _highest_term(old),
        "commit": new.ghosts.committed.last_index > old.ghosts.committed.last_index,
        "crash": isinstance(step.action, actions.Crash),
        "violation": bool(step.violations),
    }
    return [mark for mark in has_happened if has_happened[mark]]


def _has_new_leader(old: World, new: World) -> bool:
    did_not_lead = {state.id for state in old.servers.values() if not state.is_leader}
    return any(state.is_leader and state.id in did_not_lead for state in new.servers.values())


def _highest_term(world: World) -> int:
    return max(state.current_term for state in world.servers.values())
