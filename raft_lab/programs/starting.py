"""Turn a command line into a class of servers."""

import os
import shlex
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.programs.lives import Runner
from raft_lab.programs.server import Program

Word = str | os.PathLike[str]  # of a command

_INTERPRETERS = {
    ".py": (sys.executable,),
    ".js": ("node",),
    ".jar": ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-jar"),  # to start quickly
}
_COMPILERS = {".go": "go build -o my-raft", ".rs": "rustc -O -o my-raft", ".java": "javac, and then jar, on"}


def program(*command: Word | Sequence[Word]) -> type[Program]:
    """Return a class of servers that run your own program, for `Cluster(server=…)` and `fuzz`.

    `command` is an executable, a file that ends with .py, .js or .jar, or a whole command such as "ruby raft.rb".
    Its words may also be given one by one, or as a list: `program(["ruby", "raft.rb"])`.
    If there is no such program, or it does not answer the first message, raise a `RaftLabError`.
    """
    words = [word for part in command for word in (part if isinstance(part, list | tuple) else [part])]
    given = [_as_text(word) for word in words]
    return Program.of(Runner(command_of(*given)), f"program({', '.join(map(repr, given))})")


def _as_text(word: object) -> str:
    if isinstance(word, str | os.PathLike):
        return os.fspath(word)
    if isinstance(word, type):
        raise RaftLabError(f"program names a file or a command; for a class, write Cluster(3, server={word.__name__})")
    raise RaftLabError(f"a command consists of texts, as in program('./my-raft', '--id', '3'), not {word!r:.100}")


def command_of(*given: str) -> tuple[str, ...]:
    """Return the words of a command, with absolute paths, because each server runs in a folder of its own."""
    try:
        is_text = len(given) == 1 and not os.path.exists(given[0])  # noqa: PTH110  it accepts any text
        words = shlex.split(given[0].replace("\\", "/") if os.name == "nt" else given[0]) if is_text else given
        first, *rest = (str(Path(word).absolute()) if os.path.exists(word) else word for word in words)  # noqa: PTH110
    except ValueError:
        raise RaftLabError(f"{' '.join(given)!r} is not a command; name a program, such as ./my-raft") from None
    if Path(first).is_dir() and not shutil.which(words[0]):
        raise RaftLabError(f"{words[0]} is a folder; name the program in it")
    suffix = Path(first).suffix.lower() if Path(first).is_file() else ""
    if suffix in _COMPILERS:
        raise RaftLabError(f"compile it first, and name the result: {_COMPILERS[suffix]} {words[0]}")
    if suffix in _INTERPRETERS:
        interpreter, *flags = _INTERPRETERS[suffix]
        first, rest = interpreter, [*flags, first, *rest]
    if not (found := shutil.which(first)):
        why = "is not executable; try chmod +x" if Path(first).is_file() else "was not found"
        raise RaftLabError(f"the program {first} {why}")
    return found, *rest
