"""Create and pickle our frozen dataclasses faster. Searches and the grader need millions of them.

`dataclass` sets each frozen field with `object.__setattr__`. Calling the field's own setter takes half as long.
"""

import functools
import inspect
from dataclasses import MISSING, fields
from typing import Any

_ENGINE = ("raft_lab.raft.", "raft_lab.sim.flights", "raft_lab.sim.schedule", "raft_lab.sim.tape", "raft_lab.sim.world")
"""Every step creates values of these modules. Others are too rare to make up for compiling a second `__init__`."""


def use_quick_methods(cls: Any) -> None:
    """Replace methods of a frozen dataclass with slots by ones that do the same. Its pickles stay as they are."""
    names = [declared.name for declared in fields(cls)]
    setters = [getattr(cls, name).__set__ for name in names]

    def get_state(value: object) -> list[Any]:
        return [getattr(value, name) for name in names]

    def set_state(value: object, state: list[Any]) -> None:
        for set_field, item in zip(setters, state):  # noqa: B905  a keyword would make this much slower
            set_field(value, item)

    cls.__getstate__ = get_state
    cls.__setstate__ = set_state
    if names and cls.__module__.startswith(_ENGINE) and _has_the_usual_init(cls, names):
        cls.__init__ = _quick_init(cls)


def _has_the_usual_init(cls: Any, names: list[str]) -> bool:
    """Return whether `dataclass` wrote `__init__`, with one ordinary parameter for each field."""
    code = cls.__init__.__code__
    parameters = code.co_varnames[1 : code.co_argcount]
    return code.co_filename == "<string>" and list(parameters) == names


def _quick_init(cls: Any) -> Any:
    """Write an `__init__` with one line for each field, as `dataclass` does. A loop would be slower."""
    parameters = inspect.signature(cls.__init__).parameters
    namespace: dict[str, Any] = {}
    lines = [f"def __init__({', '.join(parameters)}):"]
    for declared in fields(cls):
        name = declared.name
        if declared.default_factory is not MISSING:
            namespace[f"_omitted_{name}"] = parameters[name].default
            namespace[f"_make_{name}"] = declared.default_factory
            lines.append(f"    if {name} is _omitted_{name}: {name} = _make_{name}()")
        namespace[f"_set_{name}"] = getattr(cls, name).__set__
        lines.append(f"    _set_{name}(self, {name})")
    if hasattr(cls, "__post_init__"):
        lines.append("    self.__post_init__()")
    exec("\n".join(lines), namespace)  # noqa: S102  only the names of our own fields
    init = namespace["__init__"]
    init.__defaults__ = cls.__init__.__defaults__
    return functools.update_wrapper(init, cls.__init__)
