"""Run a text of `my_raft.py`, and say which of its sections are the student's own."""

import functools
import linecache
import sys
import zlib
from types import ModuleType
from typing import Any, NamedTuple

from raft_lab.course.exercises.allowed import RECORDED
from raft_lab.course.own_raft.handlers import BORROWED
from raft_lab.course.own_raft.layers import FILE, written_in
from raft_lab.course.own_raft.sections import Section
from raft_lab.course.own_raft.text import layout
from raft_lab.course.own_raft.text.layout import CLASS, BrokenFile
from raft_lab.guard.explaining import explain
from raft_lab.guard.work_limit import limited


class Program(NamedTuple):
    """The file, after it has run.

    Attributes:
        text: its text.
        module: what it defines.
    """

    text: str
    module: ModuleType

    def defined(self, name: str) -> Any:
        """Return a class or a function of the file.

        Raises:
            BrokenFile: it has none of this name.
        """
        if not hasattr(self.module, name):
            raise BrokenFile(f"{FILE} no longer defines {name}.")
        return getattr(self.module, name)

    def is_own(self, section: Section) -> bool:
        """Return whether the student's own code runs for a task, or for a part of it."""
        if section.is_in_class:
            return not set(written_in(self.defined(CLASS))).isdisjoint(section.names)
        return self.defined(section.names[0]) is not BORROWED


@functools.lru_cache(maxsize=32)
def run(text: str) -> Program:
    """Run a text. Each has a module and a file name of its own, so that earlier runs still show their own lines.

    Raises:
        BrokenFile: it has a mistake.
    """
    layout.parse(text)
    edition = f"{zlib.crc32(text.encode()):08x}"
    file = f"<{FILE} {edition}>"
    linecache.cache[file] = (len(text), None, text.splitlines(keepends=True), file)
    module = ModuleType(f"{RECORDED}.my_raft_{edition}")
    module.__file__ = file
    sys.modules[module.__name__] = module
    try:
        code = compile(text, file, "exec", dont_inherit=True)
        limited(module, "its way from top to bottom", exec, code, vars(module))
    except SyntaxError as error:  # such as a `return` outside a function, which the parser accepts
        raise BrokenFile(f"{FILE} has a mistake in line {error.lineno}: {error.msg}.") from None
    except (Exception, SystemExit) as error:
        raise BrokenFile(f"{FILE} stops with an error. {explain(error).removesuffix('.')}.") from None
    return Program(text, module)
