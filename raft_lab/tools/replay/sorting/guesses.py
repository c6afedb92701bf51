"""Keep what was assumed about times with the lines that it concerns, and list it for the report."""

from collections.abc import Iterable, Sequence

from raft_lab.base.words import names
from raft_lab.tools.replay.observation import Guess, LogLine, Observation

_MAX_FILES_NAMED = 3
_MAX_ASSUMPTIONS = 4


def add_guess(lines: Sequence[Observation | LogLine], assumed: str, remedy: str = "") -> None:
    """Record that the times of these lines rest on a guess. In `assumed`, {files} stands for their files' names."""
    guess = Guess(assumed.replace("{files}", _files_of(lines)), remedy)
    for line in lines:
        line.source = line.source._replace(guesses=(*line.source.guesses, guess))


def _files_of(lines: Iterable[Observation | LogLine]) -> str:
    """Name the files that have these lines."""
    listed = sorted({line.source.file for line in lines})
    if len(listed) > _MAX_FILES_NAMED + 1:
        listed[_MAX_FILES_NAMED:] = [f"{len(listed) - _MAX_FILES_NAMED} more files"]
    return names(listed)


def assumptions_in(lines: Sequence[Observation]) -> list[str]:
    """Return sentences that say what was assumed to put these lines in order. Usually, there are none."""
    assumptions = list(dict.fromkeys(guess.assumed for line in lines for guess in line.source.guesses))
    if len(assumptions) > _MAX_ASSUMPTIONS + 1:
        assumptions[_MAX_ASSUMPTIONS:] = [f"We made {len(assumptions) - _MAX_ASSUMPTIONS} more such assumptions."]

    about_servers = [line for line in lines if line.reported]
    clocks = {line.clock for line in about_servers}
    with_times = {line.clock for line in about_servers if line.source.time_us is not None}
    if len(clocks) > 1 and clocks != with_times:
        files = _files_of(line for line in about_servers if line.clock not in with_times)
        assumptions.append(f"We found no times in {files}, so the order between the servers is a guess.")
    return assumptions
