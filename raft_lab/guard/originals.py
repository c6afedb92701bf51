"""Tell the code of a function from the twin that stands in for it while a step is recorded; see `tracing/twins.py`."""

from types import CodeType, FunctionType
from weakref import finalize


class _Originals:
    """The original of each twin, for as long as the twin exists. Equal code may exist twice, so this goes by `id`."""

    def __init__(self) -> None:
        self.by_id: dict[int, CodeType] = {}

    def __setitem__(self, twin: CodeType, original: CodeType) -> None:
        self.by_id[id(twin)] = original
        finalize(twin, self.by_id.pop, id(twin), None).atexit = False

    def __contains__(self, code: CodeType) -> bool:
        return id(code) in self.by_id


ORIGINALS = _Originals()


def code_of(function: FunctionType) -> CodeType:
    """Return the code of a function as its author wrote it, even while a twin runs in its place."""
    code = function.__code__
    return ORIGINALS.by_id.get(id(code), code)
