"""Turn the arguments of `replay` into a list of paths, or explain what to pass instead."""

import errno
import glob
import io
import os
from collections.abc import Iterable, Iterator, Mapping
from os import PathLike
from pathlib import Path

from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.tools.replay.observation import ReplayError

_MAX_NAME_LENGTH = 255  # how many characters the name of a file or folder can have
_WRITE_TEXT = 'Write the text to a file first: Path("run.log").write_text(text), and then replay("run.log").'
_WRITE_JSON = (
    'Write one line of JSON for each dict first: Path("run.log").write_text("\\n".join(map(json.dumps, lines))), '
    'and then replay("run.log").'
)


def paths_in(arguments: Iterable[object]) -> list[Path]:
    """Return the files and folders that the arguments name.

    Raises:
        ReplayError: an argument is neither the name of a file or folder, nor a list of such names.
    """
    return [path for name in _paths(arguments) for path in _expanded(name)]


def _expanded(path: Path) -> list[Path]:
    """Replace `~` and patterns such as `*.log`. Neither Python nor the shells of Windows do that for us."""
    if os.path.lexists(path):
        return [path]
    pattern = os.path.expanduser(path)  # noqa: PTH111  unlike Path's, it accepts names such as "~draft.log"
    matches = sorted(glob.glob(pattern, recursive=True))  # noqa: PTH207  unlike Path's, it accepts absolute patterns
    return [Path(match) for match in matches or [pattern]]


def _paths(argument: object) -> Iterator[Path]:
    """Yield the paths in one argument."""
    match argument:
        case str() | PathLike() if _is_text_of_a_log(Path(argument)):
            raise _refusal("the text of a log", _WRITE_TEXT)
        case str() | PathLike():
            yield Path(argument)
        case Cluster():
            raise _refusal("a cluster", "To step through the run of a cluster, call cluster.lab().")
        case Mapping():
            raise _refusal("dicts", _WRITE_JSON)
        case io.IOBase():
            raise _refusal("an open file", 'Pass its name instead, as in replay("run.log").')
        case bytes() | bytearray():
            raise _refusal("bytes", 'Write them to a file first, and pass its name, as in replay("run.log").')
        case Iterable():
            for item in argument:
                yield from _paths(item)
        case _:
            raise _refusal(f"a value of the type {type(argument).__name__}", 'For example: replay("s1.log", "s2.log").')


def _is_text_of_a_log(path: Path) -> bool:
    """Return whether no file has this name, and it looks like lines of a log."""
    name = str(path)
    try:
        path.stat()
    except ValueError:  # it contains a character that no name can have
        return True
    except OSError as error:
        has_several_lines = "\n" in name
        has_json_field = '":' in name
        # Windows reports a name that is too long as missing or invalid.
        is_too_long = error.errno == errno.ENAMETOOLONG or any(len(part) > _MAX_NAME_LENGTH for part in path.parts)
        return is_too_long or has_several_lines or has_json_field
    return False


def _refusal(given: str, advice: str) -> ReplayError:
    return ReplayError(f"replay takes the names of log files, not {given}. {advice}")
