"""Tell apart the processes whose lines are in one file, by the prefixes and headings that tools add."""

import re

_MAX_STREAMS = 100  # if lines begin in more ways than this, their prefixes are not the names of processes

_HEADING = re.compile(
    r"==> (?P<file>.{1,200}) <==\s*$"  # `tail`, `head` and `minikube logs` write this before each file
    r"|==== START logs for (?P<container>.{1,400}) ====\s*$"  # `kubectl cluster-info dump`
)
_CLOCK = r"\d\d?:\d\d:\d\d"
_NO_LEVEL = r"(?!(?:TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL|AM|PM|[DINWEC]) )"
_DATE = r"[IWEF](?:\d{4}){1,2}|\d[\d./-]{3,9}|[A-Z][a-z]{2,8} +\d\d?(?:,? \d{4})?|\d\d?[ /-][A-Z][a-z]{2,8}[ /-]\d{4}"
_PREFIX = re.compile(
    r"(?P<prefix>\"\{[^}]*\}\",|.{0,100}?)(?:raft)?"  # Grafana's labels in quotes, or any short text
    r"(?:\{(?![A-Za-z])"  # followed by JSON (and not by a value of Go),
    r"|\d{4}[-/]\d\d[-/]\d\d"  # by a date,
    rf"|[A-Z][a-z]{{2}} +\d+ {_CLOCK}(?:\.\d+)? {_NO_LEVEL}(?P<host>\w\S*) "  # by syslog's time and host,
    rf"|(?:(?:{_DATE}),?[ T:])?{_CLOCK})"  # or by a time in any other form
)


class Streams:
    """Names the stream of each line in a file. One process writes a stream."""

    def __init__(self, file: str) -> None:
        self._begin(file)

    def _begin(self, file: str) -> None:
        self._file = file
        self._by_prefix = {"": file}

    def of(self, text: str) -> str:
        """Return the name of the stream that the next line belongs to."""
        if heading := _HEADING.match(text):
            self._begin(heading["file"] or heading["container"])
            return self._file
        match = _PREFIX.match(text)
        if match is None:  # a line without a time, such as "panic: …"
            longest_known_prefix = max(filter(text.startswith, self._by_prefix), key=len)
            return self._by_prefix[longest_known_prefix]
        prefix = (match["prefix"] + (match["host"] or "")).rstrip()
        if len(self._by_prefix) < _MAX_STREAMS:
            self._by_prefix.setdefault(prefix, f"{self._file} {prefix}")
        return self._by_prefix.get(prefix, self._file)
