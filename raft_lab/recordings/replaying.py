"""Read logs, and turn them into a run that the lab can show."""

from collections.abc import Iterable
from dataclasses import replace
from os import PathLike
from pathlib import Path
from typing import Any, overload

from raft_lab.base.words import printable
from raft_lab.recordings.arguments import files_in
from raft_lab.recordings.clusters import clusters_in
from raft_lab.recordings.incidents import Incidents
from raft_lab.recordings.judging import Problem, problems_in
from raft_lab.recordings.order import in_order
from raft_lab.recordings.progress import pauses
from raft_lab.recordings.reading import read_logs
from raft_lab.recordings.run import run_of
from raft_lab.recordings.seen import ReplayError, Seen
from raft_lab.recordings.signs import IS_ID, while_running
from raft_lab.recordings.tests_in_one_file import TestRun, runs_in, tests_in
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.recording import Arrive, Record

MOST_SERVERS = 100

Reigns = dict[tuple[int, str], str]  # terms and their leaders, with the log line that shows it


class Replay:
    """A recorded run, as `replay` returns it. Print it for a short summary.

    There are two ways to make one yourself:

    - `Replay(about, seen, all_runs)` takes lines of logs: those that describe a server, all lines of this run, and the
      lines in which to look for incidents.
    - `Replay(cluster, incidents, heard_of)` takes a run that is built already, its `Incidents`, and the leaders that
      only other servers have mentioned.

    Attributes:
        cluster: the run.
        violations: the broken rules, in the order in which they broke.
        others: other runs in the same logs. In each of them, the servers began without the data of the others.
        test: if the logs contain several tests: which one this is, in words.
    """

    @overload
    def __init__(self, about: list[Seen], seen: list[Seen], all_runs: list[Seen]) -> None: ...

    @overload
    def __init__(self, cluster: Cluster, incidents: Incidents, heard_of: Reigns) -> None: ...

    def __init__(self, *by_place: Any, **by_name: Any) -> None:
        first = by_place[0] if by_place else by_name.get("cluster")
        if isinstance(first, Cluster):
            self._from_run(*by_place, **by_name)
        else:
            self._from_lines(*by_place, **by_name)

    def _from_run(self, cluster: Cluster, incidents: Incidents, heard_of: Reigns) -> None:
        self.cluster = cluster
        self.violations = problems_in(cluster)
        self.others: list[Replay] = []
        self.test = ""
        self._incidents = incidents
        self._heard_of = heard_of
        # Only the lines themselves show the rest.
        self._lines = ""
        self._doubts: list[str] = []
        self._pauses: list[str] = []
        self._without_term: dict[str, str] = {}

    def _from_lines(self, about: list[Seen], seen: list[Seen], all_runs: list[Seen]) -> None:
        cluster, doubts = run_of(about)
        heard_of = {
            (one.says["term"], one.server): one.source
            for one in reversed(about)
            if one.is_hearsay and one.says.get("role") == "lead"
        }
        self._from_run(cluster, Incidents(all_runs), heard_of)
        self._lines = f"{about[0].source} to {about[-1].source}."
        self._doubts = doubts
        self._pauses = list(pauses([*while_running(seen)]))
        self._without_term = {one.says["leader"]: one.source for one in reversed(seen) if one.says.get("leader")}

    @property
    def tables(self) -> Any:
        """The run as pandas DataFrames, like `Cluster.tables`."""
        return self.cluster.tables

    def lab(self, **options: Any) -> Any:
        """Show the run in the lab, at the first broken rule or at its end."""
        self.cluster.goto(self.violations[0].step if self.violations else len(self.cluster.tape) - 1)
        knows_logs = any(server.log.last_index for server in self.cluster.world.servers.values())
        show = ["logs", "timeline"] if knows_logs else ["space-time", "timeline"]
        lab = self.cluster.lab(**{"title": "A recorded run", "show": show, **options})
        lab.options = {**lab.options, "names": self._incidents.names}
        lab.account = str(self)
        return lab

    @property
    def members(self) -> frozenset[str]:
        """The members at the end, as far as the recording says who they are."""
        servers = self.cluster.tape.steps[-1].world.servers.values()
        return max(servers, key=lambda server: (server.commit_index, server.current_term)).configuration.voters

    def reigns(self) -> list[tuple[int, str, str]]:
        """Return term, leader and source for each time that a server became leader."""
        found: Reigns = {}
        for step in self.cluster.tape.steps[1:]:
            assert isinstance(step.action, Record | Arrive)
            state = step.world.servers[step.action.actor]
            if state.is_leader:
                found.setdefault((state.current_term, state.id), step.action.source)
        return sorted((term, leader, source) for (term, leader), source in (self._heard_of | found).items())

    def __str__(self) -> str:
        led = self.reigns() or [(0, leader, source) for leader, source in self._without_term.items()]
        unknown = ". No line names the term."
        lines = [f"Term {term}: {who} led ({at})." if term else f"{who} led ({at}){unknown}" for term, who, at in led]
        lines = lines or ["These logs do not show a leader."]
        if len(lines) > 20:
            lines[10:-10] = [f"… {len(lines) - 20} more terms …"]
        behaviour: Any = self.cluster.world.behaviour
        checked = len(behaviour.promises)
        is_well = f"✓ No rule of Raft was broken. These logs are enough to check {checked} rules."
        if self._pauses:
            is_well = f"No rule of Raft was broken ({checked} rules checked), but these logs show other problems:"
        known = [problem.invariant for problem in self.violations]
        doubts = [f"? {doubt}" for doubt in self._doubts if not any(rule in doubt for rule in known)][:1]
        first, *rest = [f"✗ {problem}" for problem in self.violations] or doubts or [is_well]
        after = doubts if self.violations else []
        after += [f"  {behaviour.note}"] if behaviour.note else []
        after += [f"  Problems after this one: {len(rest)}. run.violations lists them all."] if rest else []
        if unread := self._incidents.unread:
            after.append(f"  Damaged lines that were skipped: {len(unread)}. The first is {unread[0]}.")
        others = [f"These logs also contain another run, from {other._lines}\n{other}" for other in self.others]
        summary = [text for text in (self.test, self._incidents.summary) if text]
        text = "\n".join([*summary, *lines, first, *self._pauses, *after, *self._incidents.explain(), *others])
        for member in filter(IS_ID.fullmatch, self._incidents.names):  # the others are names of files
            text = text.replace(member, self._incidents.names[member])
        return "\n".join(map(printable, text.split("\n")))

    __repr__ = __str__


def replay(*files: str | PathLike[str] | Iterable[str | PathLike[str]]) -> Replay:
    """Read the logs of a cluster's servers, from one file, from several, or from all files in a folder.

    The clocks of the servers may differ. Messages and elections that appear in several files show by how much.

    Args:
        *files: the names of files or folders, or lists of such names. "-" means the standard input.

    Returns:
        The run. Print it for a summary, or call `lab()` to step through it.

    Raises:
        ReplayError: an argument is not the name of a file, a file cannot be read, or no file describes a Raft server.

    Example:
        run = replay("s1.log", "s2.log", "s3.log")
        print(run)
    """
    paths = files_in(files)
    short = _short_names(paths)
    logs, *others = clusters_in(read_logs(zip(paths, short, strict=True)))
    runs = runs_in(logs)
    tests = [test for seen in runs for test in tests_in(seen)]
    for test in tests if len(runs) > 1 else ():
        test.name += f" in {test.seen[0].file}" if test.name else ""
    run = _replayed(runs[0], short) if len(tests) < 2 else _most_telling(tests, short)
    for other in (_replayed(in_order(some), short) for some in others):
        other._lines += " Its members never mention those above. Are they another cluster?"
        run.others.append(other)
    return run


def _most_telling(tests: list[TestRun], files: list[str]) -> Replay:
    """Replay the first test that broke a rule; else the one that failed or did not end, or the last one."""
    went_well = "passed" if any(test.result for test in tests) else ""
    shown, *rest = sorted(tests, key=lambda test: (test.result == went_well, test.result != "failed"))
    run, unclear = _replayed(shown.seen, files), ""
    for test in rest:
        if run.violations:
            break
        try:
            other = _replayed(test.seen, files)
        except ReplayError as error:
            unclear = unclear or f" Not all of them were checked: {error}"
            continue
        if other.violations or shown.result == went_well:
            shown, run = test, other
    others = [str(test) for test in tests if test is not shown]
    more = f", and {len(others) - 5} more" if len(others) > 5 else ""
    run.test = f"These logs contain {len(tests)} runs. This is {shown}. The others: {', '.join(others[:5])}{more}."
    run.test += unclear
    if not any(test.name for test in tests):
        run.test += " If they are one run, your servers lose their term, vote and log when they restart."
    return run


def _replayed(seen: list[Seen], files: list[str]) -> Replay:
    """Replay lines that are in order. Messages call the files by these names."""
    about = [one for one in seen if one.says or one.sent or one.received]
    if not any(one.says.keys() & {"term", "role", "vote", "log", "last"} for one in about):
        # Some logs of etcd do not mention elections, but say what is wrong.
        about = [replace(one, server=one.writer) for one in seen if one.signs.keys() - {"unread", "error"}]
    if not about:
        read = ", ".join(files) or "an empty list of files"
        raise ReplayError(f"no line in {read} describes a Raft server; see lessons/your-own-raft.md")
    servers = {one.server for one in about}
    for one in about:
        if one.says.get("vote") == "S0" not in servers and len(servers) % 2:
            one.says["vote"] = None  # these servers are called 1, 2 and 3, and 0 means that there is no vote
    if (count := len(servers)) > MOST_SERVERS:
        raise ReplayError(f"these logs name {count:,} servers; the limit is {MOST_SERVERS}. Are they Raft logs?")
    unclear = next((one for one in about if "unclear role" in one.says), None)
    if unclear and not any("role" in one.says for one in about):
        role = unclear.says["unclear role"]
        raise ReplayError(f"{unclear.source}: the role is {role[:40]!r}; write leader, candidate or follower")
    runs = sorted({one.run for one in about}, reverse=True)
    latest, *others = [
        Replay(
            [one for one in about if one.run == number],
            [one for one in seen if one.run == number],
            seen if number == runs[0] else [],  # a member that was restored alone is only visible next to the others
        )
        for number in runs
    ]
    latest.others = others
    return latest


def _short_names(paths: list[Path]) -> list[str]:
    """Return the files' names, with their folders if several have the same name."""
    short = ["standard input" if path.name == "-" else path.name for path in paths]
    return [printable(name if short.count(name) == 1 else str(path)) for path, name in zip(paths, short, strict=True)]


__all__ = ["Problem", "Replay", "ReplayError", "replay"]
