"""The parts of a lab. It opens with those that the notebook has chosen, and the button "More" shows the others."""

import tomllib
from collections.abc import Iterable, Mapping
from pathlib import Path

PARTS: dict[str, str] = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
"""What a lab can show in addition to the picture and the band below it."""
USUAL = ("logs", "commands", "network")
EVERYTHING = "everything"
RING = "ring"
CODE = "code"
CONTROLS = ("commands", "network", "members", "snapshots", "next-event", "play", "speed", "timeline")
"""The parts that only add buttons and menus, which nobody misses in a still picture."""


def chosen_parts(show: str | Iterable[str] | None, *, has_task: bool = False) -> list[str]:
    """Return the parts that a lab opens with. `Lab` describes `show`. A task needs the timeline's room."""
    if show is None:
        return list(USUAL) if has_task else [*USUAL, "timeline"]
    if isinstance(show, Mapping) or not isinstance(show, Iterable):
        raise TypeError(f"show is the name of a part or a list of names, such as ['logs', 'fields'], not {show!r:.100}")
    names = [show] if isinstance(show, str) else list(show)
    for name in names:
        if name not in (*PARTS, RING, EVERYTHING):
            raise ValueError(f"a lab has no part {name!r}; its parts are {', '.join((RING, *PARTS, EVERYTHING))}")
    return [name for name in names if name != RING]  # a lab always shows its servers
