"""Find the logs that the arguments of `replay` name, and account for everything else."""

import os
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from pathlib import Path

from raft_lab.tools.replay.files.arguments import paths_in
from raft_lab.tools.replay.files.copies import originals_of_copies
from raft_lab.tools.replay.files.cut_off_lines import without_cut_off_numbers
from raft_lab.tools.replay.files.folders import files_under
from raft_lab.tools.replay.files.indented_json import with_json_joined
from raft_lab.tools.replay.files.logs import Log, RawLine, Unread, plain_lines
from raft_lab.tools.replay.files.names import numbered, short_names
from raft_lab.tools.replay.files.obstacles import Gap
from raft_lab.tools.replay.files.rotation import series_in
from raft_lab.tools.replay.files.texts import Text
from raft_lab.tools.replay.files.unpacking import STANDARD_INPUT, Unpacker
from raft_lab.tools.replay.observation import ReplayError

_MAX_FILES_LISTED = 10  # in an error message


def logs_in(arguments: Iterable[object], encoding: str = "utf-8") -> tuple[list[Log], list[Unread]]:
    """Return the logs that the arguments name, and everything that gave no text.

    Raises:
        ReplayError: an argument is not the name of a file, the encoding is unknown, or nothing could be read.
    """
    try:
        "a".encode(encoding)
    except (LookupError, ValueError):
        raise ReplayError(f"there is no encoding {encoding!r}; common ones are utf-8, utf-16 and cp1252") from None
    found = _read_all(paths_in(arguments), encoding)
    texts = [text for text in found if isinstance(text, Text)]
    gaps = [gap for gap in found if isinstance(gap, Gap)]
    copies = originals_of_copies(texts)
    names = short_names(item.place for item in found)

    logs = []
    uses: Counter[str] = Counter()
    for series in series_in([text for text in texts if text not in copies]):
        log_names = [numbered(names[text.place], uses) for text in series]
        logs += [log_of(name, log_names[-1], text.lines) for name, text in zip(log_names, series, strict=True)]

    unread = [Unread(names[gap.place], gap.reason, gap.advice, gap.is_harmless) for gap in gaps]
    for copy, original in copies.items():
        unread.append(Unread(names[copy.place], f"it is a copy of {names[original.place]}", is_harmless=True))
    if not logs:
        raise ReplayError(_why_nothing_was_read(unread))
    return logs, unread


def _read_all(paths: list[Path], encoding: str) -> list[Text | Gap]:
    """Read each file once, even if several names or links lead to it."""
    unpacker = Unpacker(encoding)
    real_paths = set()
    for path in paths:
        is_folder = path != STANDARD_INPUT and os.path.isdir(path)  # noqa: PTH112  unlike Path's, it raises no errors
        for file in files_under(path) if is_folder else [path]:
            if isinstance(file, Gap):
                unpacker.found.append(file)
            elif (real_path := os.path.realpath(file)) not in real_paths:
                real_paths.add(real_path)
                unpacker.read(file)
    return list(dict.fromkeys(unpacker.found))


def log_of(name: str, series: str, lines: Callable[[], Iterator[RawLine]]) -> Log:
    """Return the log with these raw lines. A text means the same wherever it comes from, so all texts pass here."""
    return Log(name, series, partial(_prepared, lines), partial(plain_lines, lines))


def _prepared(lines: Callable[[], Iterator[RawLine]]) -> Iterator[RawLine]:
    return without_cut_off_numbers(with_json_joined(plain_lines(lines)))


def _why_nothing_was_read(unread: list[Unread]) -> str:
    files = [file for file in unread if not file.is_harmless] or unread
    if not files:
        return 'the list of files is empty. Name at least one, as in replay("s1.log")'
    sentences = [f"{file.name} cannot be read: {file.reason}. {file.advice}".rstrip() for file in files]
    if len(sentences) > _MAX_FILES_LISTED:
        sentences[_MAX_FILES_LISTED:] = [f"{len(sentences) - _MAX_FILES_LISTED:,} more cannot be read either."]
    return "\n".join(sentences)
