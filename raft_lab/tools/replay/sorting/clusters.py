"""Tell clusters apart whose logs are replayed together, such as those before and after a restore."""

from collections import defaultdict
from collections.abc import Callable
from itertools import chain, pairwise

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.observation import LoggedRole, Observation

Logs = list[list[Observation]]


def clusters_in(logs: Logs) -> list[Logs]:
    """Return the logs of each cluster, the latest cluster first.

    Members of etcd and Consul mention each other. Missing lines can hide that, so logs are only kept apart if they name
    different leaders of the same term, if terms go backwards, or if they name different Raft groups. All logs of other
    programs belong together.
    """
    if any(log[0].group for log in logs if log):
        return _split(logs, lambda line: line.group)
    groups = _Groups()
    for line in chain.from_iterable(logs):
        for member in _members_in(line):
            groups.join(member, line.writer)
    about_leaders = [line for line in chain.from_iterable(logs) if line.reported.role is LoggedRole.LEADER]
    if _have_rival_leaders(about_leaders, groups) or _do_terms_go_backwards(about_leaders, groups):
        return _split(logs, lambda line: groups.representative(line.writer))
    return [logs]


def _split(logs: Logs, group_of: Callable[[Observation], str]) -> list[Logs]:
    """Return the logs of each group, the latest first. Logs that show no server's state are added to the latest."""
    by_group = grouped(filter(None, logs), lambda log: group_of(log[0]))
    clusters = []
    without_states: Logs = []
    for group in by_group.values():
        if any(line.reported for line in chain.from_iterable(group)):
            clusters.append(group)
        else:
            without_states += group
    if not clusters:
        return [logs]
    latest, *earlier = sorted(clusters, key=_begin_us, reverse=True)
    return [latest + without_states, *earlier]


class _Groups:
    """Groups of members that mention each other, directly or through others (a union-find structure)."""

    def __init__(self) -> None:
        self._parent: dict[str, str] = {}

    def representative(self, member: str) -> str:
        """Return the same member for all members of a group."""
        while member in self._parent:
            member = self._parent[member]
        return member

    def join(self, first: str, second: str) -> None:
        """Merge the groups of two members."""
        first, second = self.representative(first), self.representative(second)
        if first != second:
            self._parent[first] = second


def _members_in(line: Observation) -> list[str]:
    members = [line.server, line.reported.vote]
    for message in (*line.sent, *line.received):
        members += [message.sender, message.receiver]
    return [member for member in members if member]


def _have_rival_leaders(about_leaders: list[Observation], groups: _Groups) -> bool:
    """Return whether two groups have a leader in the same term."""
    groups_with_leader: dict[tuple[int, int], set[str]] = defaultdict(set)  # by run and term
    for line in about_leaders:
        if line.reported.term is not None:
            groups_with_leader[line.run, line.reported.term].add(groups.representative(line.server))
    return any(len(rivals) > 1 for rivals in groups_with_leader.values())


def _do_terms_go_backwards(about_leaders: list[Observation], groups: _Groups) -> bool:
    """Return whether a file shows that one group elects a leader after another group has done so in a higher term."""
    victories = (line for line in about_leaders if line.written and line.sent and line.reported.term)
    elections = grouped(victories, lambda line: (line.source.file, line.run))
    return any(
        later.reported.term_or(0) < earlier.reported.term_or(0)
        and groups.representative(later.server) != groups.representative(earlier.server)
        for in_file in elections.values()
        for earlier, later in pairwise(sorted(in_file, key=lambda line: (line.sort_time_us, line.reported.term)))
    )


def _begin_us(logs: Logs) -> int:
    return min(log[0].sort_time_us for log in logs)
