"""Give files names that are short, and still tell them apart."""

from collections import Counter
from collections.abc import Iterable
from pathlib import PurePath

from raft_lab.base.words import printable
from raft_lab.tools.replay.files.obstacles import Place

_MAX_NAME_CHARS = 200


def short_names(places: Iterable[Place]) -> dict[Place, str]:
    """Return the name of each file, with as many of its folders and archives as it needs to be unique."""
    unnamed = set(places)
    names: dict[Place, str] = {}
    depth = 1
    while unnamed:
        uses = Counter(place[-depth:] for place in unnamed)
        named = {place for place in unnamed if uses[place[-depth:]] == 1 or depth >= min(len(place), _MAX_NAME_CHARS)}
        names |= {place: _written(place[-depth:]) for place in named}
        unnamed -= named
        depth += 1
    return names


def numbered(name: str, earlier_uses: Counter[str]) -> str:
    """Return a name, with a number if it was used before. An archive can contain two files with the same path."""
    earlier_uses[name] += 1
    return name if earlier_uses[name] == 1 else numbered(f"{name} ({earlier_uses[name]})", earlier_uses)


def _written(place: Place) -> str:
    name = PurePath(*place).as_posix()
    if len(name) > _MAX_NAME_CHARS:
        name = f"…{name[-_MAX_NAME_CHARS:]}"
    return printable(name)
