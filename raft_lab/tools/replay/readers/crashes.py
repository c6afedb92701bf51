"""Decide whether a crash is that of a Raft server. A panic looks the same in every program, and bundles mix many."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from raft_lab.tools.replay.account.complaints import CLOCK
from raft_lab.tools.replay.account.origins import Origin, origin_of
from raft_lab.tools.replay.observation import LogLine, Source
from raft_lab.tools.replay.readers.etcd_lines import EtcdLine, LineKind
from raft_lab.tools.replay.readers.hashicorp_lines import PROGRAM_EVENTS, HashicorpLine
from raft_lab.tools.replay.readers.wrappers import Part
from raft_lab.tools.replay.symptoms import IN_ANY_PROGRAM, SymptomKind

_MAX_TRACE_LINES = 60  # lines; the goroutine that has crashed comes first
_FRAME = re.compile(r"(?:^|[\s\"])([a-z][\w.-]{0,60}\.[a-z]{2,6}/[\w./%-]{1,200})\.[\w(]\S{0,200}\(")
"""A call in a stack trace of Go, with its package. The standard library and `main` do not match."""
_SERVER_PACKAGE = re.compile(r"(?:etcd\.io|coreos)/etcd/(?!client|api|pkg)|(?:etcd\.io|hashicorp)/raft")
_RELATED_PACKAGE = re.compile("etcd|raft|bolt|hashicorp|k3s|k0s")


@dataclass
class _Crash:
    """A crash, with the packages in its stack trace. `follows_json` is about the last line with a time before it."""

    line: LogLine
    origin: Origin
    follows_json: bool
    packages: str = ""


class Crashes:
    """Follows all lines, to find the crashes that nothing links to a Raft server."""

    def __init__(self) -> None:
        self._crashes: list[_Crash] = []
        self._servers: set[tuple[Origin, bool]] = set()  # the origins of lines about Raft, and whether they are JSON
        self._follows_json = False

    def add(self, parts: Sequence[Part], source: Source, accepted: Sequence[LogLine]) -> None:
        """Take the next line, and what the readers have accepted of it."""
        inner = parts[0].innermost
        for line in accepted:
            origin = origin_of(parts[0], file=line.stream, prefix="")
            if _is_only_a_crash(line):
                self._crashes.append(_Crash(line, origin, self._follows_json))
            elif _is_from_server(line):
                self._servers.add((origin, bool(inner.data)))
        if inner.data or CLOCK.search(inner.text):
            self._follows_json = bool(inner.data)
        if self._crashes:
            latest = self._crashes[-1]
            begin = latest.line.source
            if source.file == begin.file and 0 < source.line - begin.line <= _MAX_TRACE_LINES:
                latest.packages += "".join(f"{package}\n" for package in _FRAME.findall(inner.text[:1000]))

    def without_foreign(self, lines: Sequence[LogLine]) -> list[LogLine]:
        """Leave out the crashes that may be those of other programs. The report then quotes them as unexplained."""
        foreign = {id(crash.line) for crash in self._crashes if not self._is_of_server(crash)}
        return [line for line in lines if id(line) not in foreign]

    def _is_of_server(self, crash: _Crash) -> bool:
        if _SERVER_PACKAGE.search(crash.packages):
            return True
        if crash.packages and not _RELATED_PACKAGE.search(crash.packages):
            # `kubectl logs --all-containers` joins logs without any heading. Only a change of format shows that.
            return (crash.origin, crash.follows_json) in self._servers
        return any((crash.origin, is_json) in self._servers for is_json in (True, False))


def _is_only_a_crash(line: LogLine) -> bool:
    """Return whether a line reports a crash in words that any program could use."""
    return isinstance(line, EtcdLine) and not line.member and line.symptoms.keys() == {SymptomKind.ERROR}


def _is_from_server(line: LogLine) -> bool:
    if isinstance(line, EtcdLine):
        return line.kind is not LineKind.TROUBLE or bool(line.symptoms.keys() - IN_ANY_PROGRAM)
    return not isinstance(line, HashicorpLine) or line.event not in PROGRAM_EVENTS
