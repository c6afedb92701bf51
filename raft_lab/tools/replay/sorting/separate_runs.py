"""Separate the runs in one set of logs: runs that have a file each, and the tests in `go test > out.log`."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from itertools import pairwise
from typing import NamedTuple

from raft_lab.tools.replay.observation import LoggedRole, Observation, ReportedState, Source
from raft_lab.tools.replay.sorting.order import in_order

_MARKER = re.compile(
    r"\s*(?:=== RUN +(?P<started>\S+)"  # Go, at the start of a test
    r"|Test (?P<title>\(\w+\): .*?)[ .]*$"  # MIT's tests, at the start
    r"|--- (?P<result>PASS|FAIL): (?P<ended>\S+)"  # Go, at the end
    r"|\.\.\. (?P<passed>Passed))"  # MIT's tests, at the end
)
_ENDS_GO_PROGRAM = ("panic:", "fatal error:")


def marker_in(text: str) -> str:
    """Return the line if it reports the start or the result of a test, or else ''."""
    return text.strip() if _MARKER.match(text) else ""


def begins_go_test(line: Observation) -> bool:
    """Return whether Go reports the start of a test in this line."""
    return line.test_marker.startswith("=== RUN")


# --- Runs that have a file each ---


def runs_in(logs: list[list[Observation]]) -> list[list[Observation]]:
    """Return the lines of each run, in order. Usually, all logs together are one run."""
    own_logs = [log for log in logs if any(line.reported.is_from_own_program for line in log)]
    for log in logs:
        _put_errors_in_place(log, own_logs)
    if _is_each_a_whole_run(own_logs):
        return [in_order([log]) for log in own_logs]
    return [in_order(logs)]


def _put_errors_in_place(log: list[Observation], own_logs: list[list[Observation]]) -> None:
    """Move each error without a time, such as a panic, to its place among the lines of the program that wrote it.

    An error is plain text, so it was read apart from the program's lines of JSON. Only its line number shows its place.
    """
    errors = [line for line in log if line.error and line.time_us is None]
    for error in errors:
        log.remove(error)
        destination, index = _place_of(error.source, own_logs) or _place_of(error.source, [log]) or (log, 0)
        destination.insert(index, error)


def _place_of(error: Source, logs: list[list[Observation]]) -> tuple[list[Observation], int] | None:
    """Return the log and the index after the line that comes before an error in its file, or else before the next."""
    in_file = [
        (line.source.line, log, index)
        for log in logs
        for index, line in enumerate(log)
        if line.source.file == error.file
    ]
    if earlier := [place for place in in_file if place[0] < error.line]:
        _, log, index = max(earlier, key=lambda place: place[0])
        return log, index + 1
    return in_file[0][1:] if in_file else None


def _is_each_a_whole_run(logs: list[list[Observation]]) -> bool:
    """Return whether each log begins in the first term and has several servers, and the logs share a server."""
    if len(logs) < 2 or not all(map(_begins_in_first_term, logs)):
        return False
    servers_of_logs = [{line.server for line in log if line.reported} for log in logs]
    in_all_logs = set.intersection(*servers_of_logs)
    return bool(in_all_logs) and all(len(servers) > 1 for servers in servers_of_logs)


def _begins_in_first_term(log: list[Observation]) -> bool:
    for line in log:
        if line.reported.term is not None:
            return line.reported.term <= 1
    return False


# --- Tests in one file ---


class EndOfTest(StrEnum):
    """How a test ended."""

    PASSED = "passed"
    FAILED = "failed"
    UNKNOWN = "unknown"


@dataclass(slots=True)
class TestRun:
    """What the servers of one test have written.

    Attributes:
        name: the name of the test. Empty if the logs do not name it.
        outcome: how it ended.
        lines: its lines, in order.
        late_start: the line in which its first server reports term 0, if the test has had an election before.
    """

    name: str = ""
    outcome: EndOfTest = EndOfTest.UNKNOWN
    lines: list[Observation] = field(default_factory=list)
    late_start: Source | None = None

    def __str__(self) -> str:
        name = self.name or f"the run that begins in {self.lines[0].source}"
        return name if self.outcome is EndOfTest.UNKNOWN else f"{name} ({self.outcome})"


def tests_in(lines: Sequence[Observation]) -> list[TestRun]:
    """Return what each test has written. The lines are in order.

    If no line reports the start or the result of a test, a new test begins where all servers begin again with nothing.
    """
    has_markers = any(line.test_marker for line in lines)
    tests = _split_at_markers(lines) if has_markers else _split_at_new_beginnings(lines)
    for previous, test in pairwise(tests):
        test.late_start = _start_after_election(test.lines)
        test.lines = list(_without_late_lines(test.lines, previous.lines))
    return [test for test in tests if any(line.reported for line in test.lines)]


def unexplained_start(tests: Sequence[TestRun]) -> Source | None:
    """Return a line in which servers begin again, although no test begins there. They may have lost their state."""
    for test in tests[1:]:
        if not test.name and test.outcome is EndOfTest.UNKNOWN:
            return test.lines[0].source
        if test.late_start:
            return test.late_start
    return None


def _start_after_election(lines: Sequence[Observation]) -> Source | None:
    """Return the first line with term 0 if a server became leader before it. Servers of an ended test rarely do."""
    not_leading = set()
    has_election = False
    for line in lines:
        if line.reported.term == 0:
            return line.source if has_election else None
        if line.reported.role is LoggedRole.LEADER:
            has_election = has_election or line.server in not_leading
        elif line.reported.role:
            not_leading.add(line.server)
    return None


def _split_at_markers(lines: Sequence[Observation]) -> list[TestRun]:
    tests = [TestRun()]
    for line in lines:
        marker = _MARKER.match(line.test_marker)
        if marker is None:
            _add_line(tests[-1], line)
        elif marker["started"] or marker["title"]:
            if tests[-1].lines:  # without lines, Go and MIT's tests have announced the same test
                tests.append(TestRun())
            _record_start(tests[-1], marker)
        else:
            _record_result(tests[-1], marker, line)
    return tests


def _split_at_new_beginnings(lines: Sequence[Observation]) -> list[TestRun]:
    beginnings = set(_new_beginnings(lines))
    tests = [TestRun()]
    for index, line in enumerate(lines):
        if index in beginnings:
            tests.append(TestRun())
        _add_line(tests[-1], line)
    return tests


def _add_line(test: TestRun, line: Observation) -> None:
    """Add a line to a test. If it shows that the program has crashed, the test has failed."""
    if line.error.startswith(_ENDS_GO_PROGRAM):
        test.outcome = EndOfTest.FAILED
    test.lines.append(line)


def _record_start(test: TestRun, marker: re.Match[str]) -> None:
    """Give a test the name that Go reports. MIT's title serves only if the test has no name yet."""
    if marker["started"]:
        test.name = marker["started"]
    elif not test.name:
        test.name = marker["title"]


def _record_result(test: TestRun, marker: re.Match[str], line: Observation) -> None:
    """Record how a test ended, and keep the line that says so."""
    if marker["ended"]:  # Go repeats the name here, but MIT's tests do not
        test.name = marker["ended"]
    test.outcome = EndOfTest.FAILED if marker["result"] == "FAIL" else EndOfTest.PASSED
    test.lines.append(line)


def _without_late_lines(lines: Sequence[Observation], previous_test: Sequence[Observation]) -> Iterator[Observation]:
    """Leave out the lines that servers of the previous test wrote after this test had begun.

    Such a line comes before the new server of the same name reports term 0, and is in the old server's term or later.
    """
    old_terms = {line.server: line.reported.term for line in previous_test if line.reported.term is not None}
    not_yet_started = {line.server for line in lines if line.reported.term == 0} & old_terms.keys()
    for line in lines:
        if line.reported.term == 0:
            not_yet_started.discard(line.server)
        is_late = line.server in not_yet_started and line.reported.term_or(0) >= old_terms[line.server]
        if not is_late:
            yield line


class _Reached(NamedTuple):
    """How far a server has come."""

    term: int
    commit_index: int


_AT_START = _Reached(0, 0)


def _new_beginnings(lines: Sequence[Observation]) -> Iterator[int]:
    """Yield the indexes of the lines at which all servers go back to an empty log, or to term 0."""
    reached: dict[str, _Reached] = {}
    for index, line in enumerate(lines):
        if line.writer:
            continue  # only the readers of etcd and Consul name writers, and they find new runs themselves
        if not line.reported:
            continue
        before = reached.get(line.server, _AT_START)
        has_gone_back = before != _AT_START and _begins_again(line.reported, before)
        if has_gone_back and _all_begin_again(lines[index:], reached):
            yield index
            reached.clear()
            before = _AT_START
        reached[line.server] = _Reached(
            line.reported.term_or(before.term), line.reported.commit_index_or(before.commit_index)
        )


def _begins_again(reported: ReportedState, before: _Reached) -> bool:
    """Return whether a server is back in term 0, or shows no entries although it had come further."""
    term = reported.term_or(before.term)
    if term == 0:
        return True
    if reported.restarts and reported.term is not None and term >= before.term:
        return False  # it has kept its term, so it is the same server, even if it has lost its log
    is_back_in_first_term = term == 1 and before.term > 1
    has_lost_commits = reported.commit_index_or(before.commit_index) < before.commit_index
    if reported.log is None:
        return is_back_in_first_term
    has_empty_log = reported.log.is_empty_log
    return has_empty_log and (is_back_in_first_term or has_lost_commits)


def _all_begin_again(coming: Sequence[Observation], reached: dict[str, _Reached]) -> bool:
    """Return whether each known server begins again in its next line. If only one of several does, it lost its data."""
    next_reported: dict[str, ReportedState] = {}
    for line in coming:
        shows_progress = line.reported.term is not None or line.reported.log is not None
        if line.server in reached and shows_progress:
            next_reported.setdefault(line.server, line.reported)
    if not all(_begins_again(reported, reached[server]) for server, reported in next_reported.items()):
        return False
    if len(reached) == 1:
        return coming[0].reported.term == 0  # with a single server, only term 0 is clear enough
    return len(next_reported) > 1
