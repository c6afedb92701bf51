"""`examine`, and its result: the answers about some logs, each with a run that shows it."""

import copy
from collections.abc import Iterable, Mapping
from typing import Any

from raft_lab.base.errors import RaftLabError, unclear_truth
from raft_lab.course.examining.answers import LIMITS, as_text
from raft_lab.course.examining.findings import Findings
from raft_lab.course.examining.picture import picture_of
from raft_lab.course.examining.premises import findings_with_remarks
from raft_lab.course.examining.runs import Runs
from raft_lab.sim import Cluster, UnknownName
from raft_lab.sim.arguments import server_set
from raft_lab.sim.given_logs.notation import WrittenLogs, read_logs
from raft_lab.sim.given_logs.past import MAX_TERM, is_too_large
from raft_lab.sim.given_logs.terms import indexes
from raft_lab.view.widget import Picture


class Examination:
    """What follows from some logs. Print it, or show it in a notebook. An answer that is not known is None.

    In an `if`, it means `can_occur`. If that is not known, the `if` raises `TypeError`.

    Attributes:
        can_occur: whether a run of Raft ends with these logs. True comes with such a run, and False with a proof.
        can_occur_with_no_ops: the same, if every new leader appends a no-op, as the lab's servers do.
        votes: for each running server, the servers that may vote for it in the next election, including itself.
        winners: the servers that can win that election.
        safe: for each server, the indexes of its entries that every future leader has.
        can_be_lost: for each server, the indexes of its entries that a later leader can erase. None of them is
            committed.
    """

    def __init__(self, findings: Findings) -> None:
        self._findings = findings
        self._runs = Runs(findings)
        self._cluster: Cluster | None = None
        logs, future = findings.logs, findings.future
        self.can_occur = findings.can_occur
        self.can_occur_with_no_ops = findings.can_occur_with_no_ops
        self.votes = findings.votes
        self.winners = findings.winners
        self.safe = future and {name: list(indexes(1, future.safe[name])) for name in logs}
        self.can_be_lost = future and {name: list(indexes(future.kept[name] + 1, len(logs[name]))) for name in logs}

    @property
    def cluster(self) -> Cluster:
        """A cluster that has played a history of these logs. Go on from there, or press Back in its `lab()`.

        All servers are in the last leader's term, that server still leads, and no messages are in flight.

        Raises:
            RaftLabError: no history is known.
        """
        if not self.can_occur:
            raise RaftLabError("no known run ends with these logs. To start from them anyway, use Cluster(logs=…)")
        if self._cluster is None:
            self._cluster = copy.copy(self._runs.start())
        return self._cluster

    def election(self, server: str) -> Cluster:
        """Return a new cluster in which a server has just asked all others for their votes.

        Args:
            server: the name of the candidate.

        Raises:
            UnknownName: there is no such server.
            RaftLabError: it is down, a log is unknown, or the logs contradict each other.

        Example:
            >>> from raft_lab import examine
            >>> examine("5 6 7 / 5 8 / 5 8").election("S3").leader
            'S3'
        """
        self._check_name(server)
        if server in self._findings.down:
            raise RaftLabError(f"{server} is down, so it cannot start an election")
        return self._runs.election(server)[0]

    def loss(self, server: str, index: int | None = None) -> Cluster:
        """Return a new cluster in which later leaders have erased an entry from all logs.

        Args:
            server: a server that has the entry.
            index: the index of the entry. By default, this is the first one that the server can lose.

        Raises:
            UnknownName: there is no such server.
            RaftLabError: no run is known that erases this entry.

        Example:
            >>> from raft_lab import examine
            >>> cluster = examine("5 6 7 / 5 8 / 5 8").loss("S1", 2)
            >>> [entry.term for _, entry in cluster["S1"].log]
            [5, 8, 9]
        """
        self._check_name(server)
        future, losable = self._findings.future, (self.can_be_lost or {}).get(server, [])
        if future is None or not losable or index not in (None, *losable):
            entry = "an entry" if index is None else f"entry {index!r}"
            raise RaftLabError(f"no known run erases {entry} of {server}; can_be_lost lists the entries that one does")
        return self._runs.takeover(future.takeover_of(self._findings.logs[server], index or losable[0]))

    def _check_name(self, server: str) -> None:
        if server not in self._findings.names:
            raise UnknownName(f"there is no server {server!r}; the servers are {', '.join(self._findings.names)}")

    def __bool__(self) -> bool:
        if self.can_occur is None:
            raise unclear_truth("an undecided answer of examine", "Test answer.can_occur, which is True, False or None")
        return self.can_occur

    def __repr__(self) -> str:
        return as_text(self._findings)

    def _repr_mimebundle_(self, **options: Any) -> Any:
        if is_too_large(self._findings.given):
            return {"text/plain": repr(self)}
        return picture_for(self)._repr_mimebundle_(**options)


def picture_for(examination: Examination, address: str = "") -> Picture:
    """Return the widget with the answers. In the playground, the links to their runs begin with `address`.

    Raises:
        ValueError: the logs are too large for a picture.
    """
    if is_too_large(examination._findings.given):
        raise ValueError(LIMITS)
    return picture_of(examination._findings, examination._runs, address)


def examine(logs: WrittenLogs, *, down: Iterable[str] = (), leaders: Mapping[int, str] | None = None) -> Examination:
    """Say whether some logs can occur, who can win the next election, and which entries are safe or can be lost.

    There are as many servers as logs, and their members never change. The search for a history takes up to 9 logs of
    up to 40 entries, with terms up to 200. Beyond that, or after a few seconds of work, the answer is "unknown".

    You can paste a table with one row for each server: its name, and then its terms. Spaces, tabs, commas,
    semicolons, `|` or `&` separate the cells. Borders, the quotes of CSV, dashes after the last entry, and a row of
    indexes from 1 on are fine. So are blank rows, if each log has a name. Headings, gaps and other indexes are
    refused. So is a row whose name is unlike the others.

    A log may have remarks in brackets. `(down)` or `(crashed)` is the same as `down`, and `(leader of term 3)` is the
    same as `leaders`. `(leader)` means that the server has won the highest term in the logs, or else the next one.
    `(follower)`, `(candidate)` and `(up)` change no answer. Unknown remarks are refused.

    Args:
        logs: the term of each entry, with "/" or a line break between the logs: `"5 6 7 / 5 8 / 5 8"`. A log may have
            a name, as in `"a: 1 1 2"`. Write `-` for an empty log, and `?` for one that you do not know. Lists of
            terms, or a dict of them, work too.
        down: the servers that take no part in the next election. You can also write `"S1 (down): 1 1 2"`.
        leaders: who has won which term, if the question says so: `{3: "S2"}`. The history must agree with that.

    Returns:
        The answers with their reasons. Its `cluster`, `election` and `loss` give the runs that show them.

    Raises:
        ValueError: the logs cannot be read. The message quotes the line, and says what to write instead.
        UnknownName: `down` or `leaders` names a server that does not exist.

    Example:
        >>> from raft_lab import examine
        >>> answer = examine("5 6 7 / 5 8 / 5 8")
        >>> answer.can_occur, answer.winners, answer.can_be_lost
        (True, ['S2', 'S3'], {'S1': [2, 3], 'S2': [], 'S3': []})
        >>> examine('''
        ...     | index        | 1 | 2 | 3 |
        ...     | S1           | 5 | 6 | 7 |
        ...     | S2 (crashed) | 5 | 8 |   |
        ...     | S3           | 5 | 8 |   |
        ... ''').winners
        ['S3']
    """
    given = read_logs(logs)
    absent = frozenset(server_set(down, tuple(given.rows)))
    leaders = {} if leaders is None else leaders
    if not (isinstance(leaders, Mapping) and all(type(term) is int and 1 <= term <= MAX_TERM for term in leaders)):
        raise ValueError(f'leaders maps terms up to {MAX_TERM} to servers, as in {{3: "S2"}}, not {leaders!r:.100}')
    if unknown := [name for name in (*sorted(absent), *leaders.values()) if name not in list(given.rows)]:
        raise UnknownName(f"there is no server {unknown[0]!r}; the servers are {', '.join(given.rows)}")
    return Examination(findings_with_remarks(given, absent, leaders))
