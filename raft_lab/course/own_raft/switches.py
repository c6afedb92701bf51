"""Find the switches that a student's own lines decide. They would do nothing, or overrule those lines."""

import functools
from collections.abc import Collection

from raft_lab.course.own_raft.sections import SECTIONS, Section
from raft_lab.sim.switches.names import switches

_ALSO_DECIDES = {
    "start-election": ("next_election_term",),
    "higher-term": ("_handle",),
    "heartbeats": ("_receive",),
    "append-entries": ("refuse_term", "acknowledge", "apply_committed"),
    "append-reply": ("retry_from",),
    "commit-rule": ("quorum_min",),
    "back-up": ("retry_from",),
    "persist": ("crashed",),
    "leave-joint": ("append_configuration",),
    "sessions": ("remember",),
}
"""Besides its `helpers`, the methods through which a switch changes what a task decides."""

_OF_THE_LAYERS = ("hear",)  # switches use it only for heartbeat rounds and leases, which no task decides


@functools.cache
def refused_switches(own_sections: tuple[Section, ...]) -> dict[str, str]:
    """Return by name why each switch is refused, if the student has written these sections."""
    refused = {}
    for switch, _, _ in switches():
        if own := [section for section in _deciding(switch.methods) if section in own_sections]:
            refused[switch.name] = f"your own lines decide that. To try it, edit “{own[0].heading}” in my_raft.py"
    return refused


def _deciding(methods: Collection[str]) -> list[Section]:
    """Return the sections whose work a switch changes, if it replaces these methods."""
    changed = set(methods).difference(_OF_THE_LAYERS)
    if asking := [section for section in SECTIONS if changed.intersection(section.names)]:
        return asking
    return [each for each in SECTIONS if changed.intersection((*each.helpers, *_ALSO_DECIDES.get(each.task, ())))]
