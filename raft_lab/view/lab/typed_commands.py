"""Commands for a user's program that takes no text. The browser sends only text, so that must name an example."""

from typing import Any

from raft_lab.sim import ActionRefused, World
from raft_lab.sim.traits import ServerTraits

ONLY_EXAMPLES = "these servers take no text, so the lab can send only the example commands that their class lists"


def takes_no_text(world: World) -> bool:
    """Return whether the servers run a user's program that refuses all text, because its commands are dataclasses."""
    traits = ServerTraits(world.behaviour)
    return traits.has_own_program and not issubclass(str, traits.command_types)


def example_named(text: str, world: World) -> Any:
    """Return the example command that prints as this text. The text is never run as code.

    Raises:
        ActionRefused: if there is none.
    """
    for example in ServerTraits(world.behaviour).example_commands:
        if str(example) == text:
            return example
    raise ActionRefused(ONLY_EXAMPLES)
