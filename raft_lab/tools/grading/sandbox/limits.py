"""How much an answer may use, and what is protected from it. `confinement.py` enforces this."""

from collections.abc import Collection
from enum import StrEnum, auto

MEMORY_BYTES = 1 << 30  # what an answer may use in addition to the interpreter
PROCESSOR_S = 300  # processor time in total; this is a safety net, since instructions are counted first


class Protection(StrEnum):
    """Something that the operating system can protect from a student's code. Instructors see these words."""

    FILES = auto()
    NETWORK = auto()
    PROCESSES = auto()
    SIGNALS = auto()
    MEMORY = auto()
    TIME = auto()


def missing_protections(in_force: Collection[str]) -> list[str]:
    """Return the names of all protections that are not in force."""
    return [protection.value for protection in Protection if protection not in in_force]
