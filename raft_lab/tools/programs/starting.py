"""Turn a command line into a class of servers."""

import functools
import os
import shlex
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.programs.level_reports import report_on_levels
from raft_lab.tools.programs.processes.input_history import Runner
from raft_lab.tools.programs.processes.maelstrom import advising_early
from raft_lab.tools.programs.server import Program

Word = str | os.PathLike[str]  # one word of a command

_INTERPRETERS = {
    ".py": (sys.executable,),
    ".js": ("node",),
    ".jar": ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-jar"),  # to start quickly
}
_COMPILERS = {
    ".go": "go build -o my-raft",
    ".rs": "rustc --edition 2021 -O -o my-raft",
    ".java": "javac, and then jar, on",
    ".c": "cc -O2 -o my-raft",
    ".cc": "c++ -O2 -o my-raft",
    ".cpp": "c++ -O2 -o my-raft",
    ".cxx": "c++ -O2 -o my-raft",
}


def program(*command: Word | Sequence[Word]) -> type[Program]:
    """Return a class of servers that run your own program, for `Cluster(server=…)` and `fuzz`.

    `lessons/manual/write-your-own-raft.md` describes what the program must do.

    Args:
        *command: an executable, a file that ends with .py, .js or .jar, or a whole command such as "ruby raft.rb". You
            can also give its words one by one, or as a list.

    Raises:
        RaftLabError: there is no such program, or it does not answer the first message as it must.

    Example:
        The smallest program answers each line with its state, which never changes:

        >>> import pathlib, tempfile
        >>> from raft_lab import Cluster, program
        >>> source = '''
        ... import json, sys
        ... done = {"type": "done", "term": 0, "role": "follower", "vote": None, "commit": 0, "log": []}
        ... for line in sys.stdin:
        ...     print(json.dumps({"dest": "lab", "body": done}), flush=True)
        ... '''
        >>> path = pathlib.Path(tempfile.mkdtemp(), "idle.py")
        >>> _ = path.write_text(source)
        >>> cluster = Cluster(3, server=program(path))
        >>> cluster.world.servers["S1"].is_leader
        False

        Other languages work in the same way::

            cluster = Cluster(3, server=program("./my-raft"))
            report = fuzz(program(["ruby", "raft.rb"]), level=2)
    """
    words: list[str] = []
    for part in command:
        if isinstance(part, list | tuple):
            words += map(_as_text, part)
        else:
            words.append(_as_text(part))
    return started(Runner(command_of(*words)), words)


def started(runner: Runner, words: Sequence[str]) -> type[Program]:
    """Try to start a program, and return its class of servers. That is named after the `words` that the user gave."""
    with advising_early():
        server = Program.of(runner, f"program({', '.join(map(repr, words))})")
    server.try_levels = functools.partial(report_on_levels, server)
    return server


def _as_text(word: object) -> str:
    if isinstance(word, str | os.PathLike):
        return os.fspath(word)
    if isinstance(word, type):
        raise RaftLabError(f"program names a file or a command; for a class, write Cluster(3, server={word.__name__})")
    raise RaftLabError(f"a command consists of texts, as in program('./my-raft', '--id', '3'), not {word!r:.100}")


def command_of(*given: str) -> tuple[str, ...]:
    """Return the words of a command, with absolute paths, because each server runs in a folder of its own.

    Args:
        *given: the words of the command, or the whole command in one text. A script gets its interpreter.

    Raises:
        RaftLabError: the command is empty, or names a folder, source code that must be compiled, or nothing executable.
    """
    words = _split(given)
    executable, *arguments = (_absolute_if_it_exists(word) for word in words)
    path = Path(executable)
    if path.is_dir() and not shutil.which(words[0]):  # a folder may have the name of a command, such as "go"
        raise RaftLabError(f"{words[0]} is a folder; name the program in it")
    refuse_source_code(words[0])
    suffix = path.suffix.lower() if path.is_file() else ""
    if suffix in _INTERPRETERS:
        interpreter, *flags = _INTERPRETERS[suffix]
        return _find_executable(interpreter), *flags, executable, *arguments
    if len(given) < len(words) and not (shutil.which(executable) or path.is_file()):  # perhaps a path with spaces
        raise RaftLabError(f"the program {words[0]} was not found, and there is no file {given[0]!r} either")
    return _find_executable(executable), *arguments


def refuse_source_code(name: str) -> None:
    """Raise a `RaftLabError` if the file with this name must be compiled before it can run."""
    compiler = _COMPILERS.get(Path(name).suffix.lower())
    if compiler and _exists(name):
        raise RaftLabError(f"compile it first, and name the result: {compiler} {name}")


def _split(given: Sequence[str]) -> Sequence[str]:
    """Return the words of a command. Split a single text as a shell would, unless it is the name of a file."""
    words = given
    if len(given) == 1 and not _exists(given[0]):
        text = given[0].replace("\\", "/") if os.name == "nt" else given[0]  # shlex would take backslashes for escapes
        try:
            words = shlex.split(text)
        except ValueError:
            words = []
    if not words:
        raise RaftLabError(f"{' '.join(given)!r} is not a command; name a program, such as ./my-raft")
    return words


def _exists(word: str) -> bool:
    return os.path.exists(word)  # noqa: PTH110  unlike `Path.exists`, it accepts any text


def _absolute_if_it_exists(word: str) -> str:
    return str(Path(word).absolute()) if _exists(word) else word


def _find_executable(name: str) -> str:
    if path := shutil.which(name):
        return path
    if Path(name).is_file():
        raise RaftLabError(f"the program {name} is not executable; try chmod +x")
    raise RaftLabError(f"the program {name} was not found")
