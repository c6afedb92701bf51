"""The imports that the code of a run needs for its requests, such as `Put` or `Get`."""

import dataclasses
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from enum import Enum

from raft_lab.base.authorship import is_ours


def imports_for(values: Iterable[object]) -> list[str]:
    """Return the lines that import our classes in the `repr` of these values. Texts and numbers need none."""
    names_by_module: dict[str, set[str]] = defaultdict(set)
    for kind in filter(is_ours, set(_classes_in(tuple(values)))):
        names_by_module[kind.__module__].add(kind.__name__)
    return [f"from {module} import {', '.join(sorted(names))}" for module, names in sorted(names_by_module.items())]


def with_numpy_import(code: str) -> str:
    """Import numpy if the code needs it. A server's name from `np.random.choice` prints as `np.str_('S1')`."""
    return f"import numpy as np\n{code}" if "np.str_(" in code else code


def _classes_in(value: object) -> Iterator[type]:
    if isinstance(value, type):
        yield value
    elif isinstance(value, Enum):
        yield type(value)
    elif dataclasses.is_dataclass(value):
        yield type(value)
        yield from _classes_in([getattr(value, field.name) for field in dataclasses.fields(value)])
    elif isinstance(value, Mapping):
        yield from _classes_in(list(value.values()))
    elif isinstance(value, tuple | list):
        for item in value:
            yield from _classes_in(item)
