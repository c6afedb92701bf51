"""A `with` block that ends even if Ctrl-C arrives just as Python enters or leaves it.

With `contextlib.contextmanager`, such an interrupt leaves the generator waiting for as long as the traceback exists,
and a notebook keeps its last traceback. A cluster would then stay locked, and its labs would stand still.

No `try` can close that gap. Python may raise `KeyboardInterrupt` on the first instruction of an `__exit__` that is
written in Python, before any `try` in it has begun. But one thing is certain: a `with` statement keeps the `__exit__`
that it has looked up only on its stack, and drops it when the statement ends, however that happens. So each statement
gets an `__exit__` of its own, and a weak reference tells us when it is dropped. If it has not run to its end by then,
we close the generator, which runs its `finally`.

These must stay true:

- Nothing but the `with` statement refers to that `__exit__`. A traceback keeps the arguments of `finish`, so it must
  not be one of them.
- The block keeps the weak reference, because one that is gone calls nobody.
- The generator frees what it holds in a `finally` or a `with`, because closing it skips its other lines.
- Python counts references, as CPython and Pyodide do. Otherwise, the block would end only at a later collection.
"""

import weakref
from collections.abc import Callable, Generator
from functools import partial


class _WatchedExit:
    """Gives each `with` statement its own `__exit__`. If the statement drops it unfinished, the generator is closed."""

    def __get__(self, block: "GuardedBlock | None", _owner: type) -> Callable[..., None]:
        if block is None:  # `ExitStack` asks the class
            return GuardedBlock.finish
        finish = partial(GuardedBlock.finish, block)
        block.watch = weakref.ref(finish, block.abandon)
        return finish


class GuardedBlock:
    """Runs a generator up to its `yield` before the block, and the rest after it. It never sees the block's errors."""

    __slots__ = ("_generator", "watch")
    watch: object

    def __init__(self, generator: Generator[None]) -> None:
        self._generator = generator

    def __enter__(self) -> None:
        next(self._generator)

    __exit__ = _WatchedExit()

    def finish(self, *_error: object) -> None:
        """Run the rest of the generator."""
        next(self._generator, None)
        self.watch = None

    def abandon(self, _watch: object) -> None:
        """Run the generator's `finally`, because an interrupt has kept `finish` from doing so."""
        self._generator.close()
