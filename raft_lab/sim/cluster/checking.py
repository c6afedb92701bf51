"""Find the invariants that a step of a cluster has broken: at once, or when someone first asks."""

from dataclasses import replace
from functools import lru_cache
from typing import Any

from raft_lab.base.authorship import is_all_ours
from raft_lab.raft import Server
from raft_lab.sim import actions
from raft_lab.sim.actions import Action
from raft_lab.sim.invariants.of_raft import RAFT_INVARIANTS
from raft_lab.sim.invariants.promised import ByScope, promised_by_scope, standard_by_scope
from raft_lab.sim.invariants.registry import INVARIANTS
from raft_lab.sim.shop.promises import TOLD_FREE
from raft_lab.sim.tape import FindViolations, Step, Violation
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.violations import broken_among
from raft_lab.sim.world import Transition

_first_attributes: dict[type, dict[str, Any]] = {}
"""For each of our classes, `_attributes_of` at its first step. All of its steps that wait for a check had these."""


def violations_now_or_later(before: Step, action: Action, done: Transition) -> tuple[Violation, ...] | FindViolations:
    """Return the violations of a new step, or a function with which the step finds them when they are first read.

    A check that runs a user's code cannot wait: that code may fail, or be redefined in the meantime.
    """
    behaviour = done.world.behaviour
    if isinstance(behaviour, type) and _check_can_wait(behaviour) and tuple(INVARIANTS) == RAFT_INVARIANTS:
        return _found_late
    return _violations(promised_by_scope(behaviour), before, action, done)


def is_lease_read(action: Action) -> bool:
    """Return whether an action is a read that trusts the leader's lease."""
    return isinstance(action, actions.Read) and action.how == "lease"


def _check_can_wait(server: type) -> bool:
    if not runs_only_our_code(server):
        return False
    attributes = _attributes_of(server)
    return _first_attributes.setdefault(server, attributes) == attributes


def _attributes_of(server: Any) -> dict[str, Any]:
    """Return the attributes that decide what the invariants find. A user can set them even on one of our classes."""
    return {
        "apply": server.apply,
        "configuration": server.configuration,
        "promises": getattr(server, "promises", None),
        "quorums": server.quorums,
    }


@lru_cache(maxsize=256)
def runs_only_our_code(server: type) -> bool:
    """Return whether this is one of our servers, and none that hosts a user's code."""
    traits = ServerTraits(server)
    wraps_users_code = traits.is_page or traits.is_sandboxed or traits.program is not None
    return is_all_ours(server) and issubclass(server, Server) and not wraps_users_code


def _found_late(step: Step) -> tuple[Violation, ...]:
    """Check a step as when it was made, even if a user has changed `INVARIANTS` or the class since."""
    assert step.parent is not None
    assert step.action is not None
    server: Any = step.world.behaviour
    done = step.transition
    if _attributes_of(server) != _first_attributes[server]:
        server = type(server.__name__, (server,), _first_attributes[server])
        done = replace(done, world=replace(done.world, behaviour=server))
    return _violations(standard_by_scope(server), step.parent, step.action, done)


def _violations(invariants: ByScope, before: Step, action: Action, done: Transition) -> tuple[Violation, ...]:
    violations = broken_among(invariants, before.world, action, done)
    if violations and is_lease_read(action) and any(map(_was_early, before.path())):
        return _only_harms(violations)  # Raft promises nothing then, but the customer has got a wrong answer
    return tuple(violations)


def _only_harms(violations: list[Violation]) -> tuple[Violation, ...]:
    """Return the harms to customers, with a note on why the lease has not protected them."""
    note = "A lease is not safe if a timer runs out early."
    harms = (violation for violation in violations if violation.invariant == TOLD_FREE)
    return tuple(replace(harm, reason=f"{harm.reason} {note}") for harm in harms)


def _was_early(step: Step) -> bool:
    """Return whether a user let a timer run out too soon for a server that still trusted its leader."""
    if step.parent is None or not isinstance(step.action, actions.Timeout | actions.Silence):
        return False
    timer = step.parent.schedule.timers.get((step.action.server, "silence"))
    return timer is not None and step.schedule.now_us < timer.due_us
