"""Violations in run files, which keep only their names and their sentences, and what remains of deleted steps."""

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Any

from raft_lab.sim.saved.values import decode
from raft_lab.sim.tape import DeletedSteps, Step, Violation

_ORIGIN_AFTER_LET_GO = "# the steps before step "  # up to version 1.9, files have no other sign of deleted steps


def with_servers(saved: Violation, servers: Iterable[str]) -> Violation:
    """Return the violation with those of the `servers` that its sentence names, whatever its other words are."""
    named = (server for server in servers if re.search(rf"(?<!\w){re.escape(server)}(?!\w)", saved.reason))
    return replace(saved, servers=tuple(named))


def encode_deleted_steps(start: Step) -> dict[str, Any]:
    """Return what a file says about deleted steps. Its first step is number 0, so these have negative numbers."""
    assert start.deleted_before is not None
    violations = [
        [step.id - start.id, step.schedule.now_us, violation.invariant, violation.reason]
        for step, violation in start._known_violations()
    ]
    modifications = [[words, number - start.id] for words, number in start.deleted_before.modifications]
    return {"deleted": violations, "modified": modifications}


def restore_deleted_steps(start: Step, content: dict[str, Any]) -> None:
    """Tell the first step of a loaded run what its file says about deleted steps, if there were any."""
    if "deleted" not in content and _ORIGIN_AFTER_LET_GO not in content["origin"]:
        return
    own, earlier = [], []
    for number, now_us, invariant, reason in content.get("deleted", []):
        violation = with_servers(Violation(decode(invariant, str), decode(reason, str)), start.world.servers)
        if number == 0:
            own.append(violation)
        else:  # the file has only the number and the time of this step
            schedule = replace(start.schedule, now_us=decode(now_us, int))
            step = Step(decode(number, int), None, None, False, start.transition, schedule, (violation,))
            earlier.append((step, violation))
    object.__setattr__(start, "violations", tuple(own))
    modifications = decode(content.get("modified", []), tuple[tuple[str, int], ...])
    object.__setattr__(start, "deleted_before", DeletedSteps(tuple(earlier), modifications))
