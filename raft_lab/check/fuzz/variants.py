"""The variants of a class that runs use: with optional rules, or without its no-op."""

import functools
from collections.abc import Iterable
from typing import Any

from raft_lab.raft import Server, base
from raft_lab.sim.switches.names import struck_in
from raft_lab.sim.switches.switching import without
from raft_lab.sim.traits import ServerTraits

_WITHIN_FIGURE_2 = ("one entry a message", "back up a whole term")
"""These rules only make a choice that Figure 2 leaves open. So harm that needs them is harm in plain Raft."""


def is_changed_raft(server: object) -> bool:
    """Return whether a class means to be Raft, but has other handlers, or lacks a rule.

    That includes an optional rule without another one that it needs, as stickiness needs check-quorum.
    """
    traits = ServerTraits(server)
    if traits.is_changed_raft:
        return True
    return bool(traits.rules_on and not traits.is_relative and struck_in(traits.server))


@functools.lru_cache(maxsize=8)
def without_no_op(server: type[Server]) -> type[Server] | None:
    """Return the class as in Figure 2, whose leaders append no no-op; or None if we cannot take one away.

    The no-op hides mistakes, because it makes each leader's first message carry an entry of its own term.
    """
    if not ServerTraits(server).is_page:
        return None if "no-op" in server.rules_off else without(server, "no-op")
    from raft_lab.one_page.figure_2 import without_its_no_op  # only a page needs the host

    hosted: Any = server
    return without_its_no_op(hosted)


def lacks_no_op_of(variant: object, server: type[Server]) -> bool:
    """Return whether a variant has lost the no-op that the class has."""
    traits = ServerTraits(variant)
    if traits.is_page:
        return base(traits.server) is not base(server)
    return "no-op" in traits.rules_off and "no-op" not in server.rules_off


def has_an_extension(rules: Iterable[str]) -> bool:
    """Return whether some of these optional rules go beyond Figure 2, as stickiness and the slow disk do."""
    return any(rule not in _WITHIN_FIGURE_2 for rule in rules)


def added_rules(variant: object, server: type[Server]) -> tuple[str, ...]:
    """Return the optional rules that a variant has, and the class has not."""
    return tuple(rule for rule in ServerTraits(variant).rules_on if rule not in server.rules_on)
