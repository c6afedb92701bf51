"""Find what a user's program uses besides its data and the command. That lets its servers get different results."""

from collections.abc import Iterator
from types import ModuleType
from typing import NamedTuple

from raft_lab.guard.student_code import imports_in, outside_values, student_code

_CHANCE = "uses random numbers, and each server draws its own"
_CLOCK = "reads a clock, and each server reads it at another time"
_MACHINE = "looks at the machine that it runs on, and each server has its own"

_DRAWING = frozenset({"choice", "choices", "gauss", "getrandbits", "rand", "randint", "random", "randrange", "sample",
                      "shuffle", "uniform"})  # fmt: skip
_SEEDING = frozenset({"Random", "RandomState", "default_rng", "seed"})  # with a seed, all servers draw the same
_FUNCTIONS = (  # other functions of these modules, such as those that read a date, are harmless
    ("random", _DRAWING, _CHANCE),
    ("secrets", {"choice", "randbelow", "randbits", "token_bytes", "token_hex", "token_urlsafe"}, _CHANCE),
    ("uuid", {"uuid1", "uuid4", "uuid7"}, _CHANCE),
    ("time", {"monotonic", "monotonic_ns", "perf_counter", "perf_counter_ns", "time", "time_ns"}, _CLOCK),
    ("datetime", {"now", "today", "utcnow"}, _CLOCK),
    ("os", {"environ", "getenv", "getpid", "urandom"}, _MACHINE),
)
_SUSPECTS = {  # attributes that explain a drift which has happened, but do not prove that one will
    "random": _CHANCE,  # as in numpy.random
    "now": _CLOCK,
    "id": "uses an id, which differs from server to server",
    "role": "looks at the server's role, which differs from server to server",
}


class DriftSource(NamedTuple):
    """A function whose result differs between servers, such as "time.time", and why that matters."""

    function: str
    cause: str


def sources_of_drift(server: type) -> Iterator[DriftSource]:
    """Yield the clocks and the sources of chance that a program's code names."""
    code = student_code(server)
    values = [value for function in code.functions for value in outside_values(function).values()]
    modules = {*map(_module_of, values), *imports_in(code.codes)}
    imported_functions = {getattr(value, "__name__", "") for value in values if not isinstance(value, ModuleType)}
    names = code.attribute_names | imported_functions
    for module, functions, cause in _FUNCTIONS:
        is_seeded = module == "random" and not names.isdisjoint(_SEEDING)
        if module in modules and not is_seeded and (used := sorted(names.intersection(functions))):
            yield DriftSource(f"{module}.{used[0]}", cause)


def cause_of_drift(server: type) -> str:
    """Say why the servers of a program have got different results, as far as its code shows that."""
    name, attributes = server.__name__, student_code(server).attribute_names
    causes = [source.cause for source in sources_of_drift(server)]
    causes = causes or [cause for attribute, cause in _SUSPECTS.items() if attribute in attributes]
    if causes:
        return " ".join(f"{name} {cause}." for cause in dict.fromkeys(causes))
    return f"{name}.apply must depend only on its data and the command, not on chance, a clock or a shared variable."


def _module_of(value: object) -> str:
    """Return the top-level module that a value is, or that it comes from."""
    if isinstance(value, ModuleType):
        return value.__name__.partition(".")[0]
    owner = getattr(value, "__self__", None)  # `from random import random` gives a method of a hidden object
    module = getattr(value, "__module__", None) or type(owner).__module__
    return str(module).partition(".")[0]
