"""Find out where a line comes from, as far as its file and its prefix say."""

import re
from functools import lru_cache
from typing import NamedTuple

from raft_lab.tools.replay.account.levels import level_of_word
from raft_lab.tools.replay.readers.wrappers import Part

_MAX_NAME_CHARS = 100
_PROGRAM_FIELDS = ("CONTAINER_NAME", "SYSLOG_IDENTIFIER", "_COMM")  # of journald
_SYSLOG = re.compile(
    r"(?:[A-Z][a-z]{2} +\d+ |\d{4}-\d\d-\d\dT(?=\S+ \S+ (?:\S+\]|kernel): ))\d\d:\S+ "
    r"(?![A-Z]+ )(?P<host>[\w.-]+) (?P<program>[\w.@/-]+)(?:\[\d+\])?: "
)
_POD_AND_CONTAINER = r"[a-z]\w*-[\w-]+ [a-z][\w-]*"  # as stern writes them
_NOT_A_DATE = r"(?!\d+[/-]\d\d[/-]\d+(?![\w./@-]))"
_NAME_IN_PREFIX = re.compile(rf"\[?{_NOT_A_DATE}(\w[\w./@-]+|{_POD_AND_CONTAINER})\]?:? *(?:\|.*)?" r"|\"\{(.+)\}\",")


class Origin(NamedTuple):
    """Where a line comes from.

    Attributes:
        file: the name of its file.
        label: the host, the container or the section of the file. Empty if the line names none.
        program: the program, if syslog or journald names it.
    """

    file: str
    label: str = ""
    program: str = ""


def origin_of(line: Part, file: str, prefix: str) -> Origin:
    """Return the origin of a line. `prefix` is what the name of its stream adds to that of the file."""
    if syslog := _SYSLOG.match(line.text):
        label, program = syslog["host"], syslog["program"]
    else:
        label = line.writer or label_in(prefix)
        program = next((str(line.data[name]) for name in _PROGRAM_FIELDS if name in line.data), "")
    return Origin(file, label[:_MAX_NAME_CHARS], program[:_MAX_NAME_CHARS])


@lru_cache(maxsize=256)
def label_in(prefix: str) -> str:
    """Return the name of the host or the container in what a stream adds to the name of its file."""
    if not prefix.startswith(" "):  # a heading has replaced the name of the file
        return prefix
    match = _NAME_IN_PREFIX.fullmatch(prefix.strip())
    name = (match[1] or match[2]) if match else ""
    return name if level_of_word(name) is None else ""
