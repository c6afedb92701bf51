"""Saving runs: as files, and as lines of text that people can paste."""

import contextlib
from collections.abc import Callable, Iterator, Sequence
from os import PathLike
from pathlib import Path
from typing import Any, Self

from raft_lab.base.errors import RaftLabError, TraceError
from raft_lab.base.file_kinds import OWN_RUN, SHARE_LINE, kind_of
from raft_lab.base.files import Unreadable, file_named, refuse_to_replace
from raft_lab.base.usage_warnings import only_on_the_class
from raft_lab.raft import base
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.cluster.clock import Clock
from raft_lab.sim.cluster.history import TimeTravel
from raft_lab.sim.cluster.long_runs import with_progress
from raft_lab.sim.earlier_rules import NEEDS_1_7, TODAY, edition_of
from raft_lab.sim.ignored_timing import why_ignored
from raft_lab.sim.saved import links, own_values, share
from raft_lab.sim.saved.class_table import SERVERS
from raft_lab.sim.saved.limits import OF_LINES, Limits
from raft_lab.sim.saved.prepared_start import PreparedStart
from raft_lab.sim.saved.server_classes import name_without_quorums, saved_name, server_classes_in, servers_by_name
from raft_lab.sim.saved.share import Part
from raft_lab.sim.tape import Step


class Saving(Clock, TimeTravel):
    """Methods that save runs and open them again."""

    _fuller_file: Path | None = None  # the file from which this run was loaded, if today's class cannot rebuild it all

    def save(self, path: str | PathLike[str], *, with_clients: bool = True) -> None:
        """Write the whole run with all its branches, clients and pods to a JSON file, for `Cluster.load`.

        A file cannot contain code. So a client program or an elector of your own is saved as the steps that it took.

        Args:
            path: the file to write. It may replace only an earlier run, which stays as it was if writing fails.
            with_clients: with False, keep only the requests of clients and pods, so that these end with the file.

        Raises:
            TraceError: another kind of file is there, the name is that of a web page or a picture, the file cannot be
                written, or the run contains something that cannot be saved.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> cluster.save("run.json")
            >>> Cluster.load("run.json")
            <Cluster of 3 at step 6: S3 leads term 1>
        """
        from raft_lab.sim.cluster import run_files  # most runs are never saved

        refuse_to_replace(path, OWN_RUN)  # encoding a long run takes a while
        if file_named(path).resolve() == self._fuller_file:
            raise TraceError(
                f"today's class cannot rebuild all of {path}, so saving would lose a part: choose another name"
            )
        with self.lock:
            run_files.save(self, path, with_clients)

    @only_on_the_class
    @classmethod
    def load(cls, path: str | PathLike[str], *servers: type, without_programs: bool = False) -> Self:
        """Return a new cluster with the run in a file. Its clients and pods go on.

        The run is shown as it was saved. Today's class takes each step, too, and `differs` names the first one in which
        it does something else. New steps always use today's class, also after going back.

        Args:
            path: a file that `save` wrote, or one that contains a share line.
            *servers: your own classes of servers, if the run needs them. The classes of your commands, messages and
                other values are found through these. If one is not found, pass it here too.
            without_programs: let time pass even if a program of your own was still running. The file has only its
                steps, so it does nothing more. By default, the clock then refuses to go on.

        Raises:
            TraceError: the file is missing or damaged, was edited, has a newer version, or needs another class.

        Example:
            >>> from raft_lab import Cluster
            >>> Cluster(3).save("run.json")
            >>> cluster = Cluster.load("run.json")
        """
        from raft_lab.sim.cluster import run_files

        known = servers_by_name(servers)
        path = file_named(path)
        text = run_files.read(path)
        if kind_of(text).description == SHARE_LINE:
            return cls.from_share(text, *servers)
        with run_files.opening(path, servers):
            file = run_files.RunFile(text, known)
            if file.has_only_actions:  # like a share line
                cluster = cls._repeated(lambda: cls.resume(*file.start), file.restore)
            else:
                cluster = cls.resume(*file.start)
                cluster._keep_earlier_rules_in_code()
                file.restore(cluster)
        if file.has_more_than(cluster):
            cluster._fuller_file = path.resolve()
        cluster._goes_on_without_programs = without_programs
        if program := cluster._program_that_cannot_go_on():
            cluster.differs = f"{cluster.differs} {program}".lstrip()
        return cluster

    @classmethod
    def _repeated(cls, begin: Callable[[], Self], repeat: Callable[[Self], None]) -> Self:
        """Return a new cluster that has repeated a saved run: with today's methods, unless only those of 1.7 fit."""
        cluster = begin()
        cluster._keep_earlier_rules_in_code()
        try:
            repeat(cluster)
        except Unreadable:
            if earlier := cluster._repeated_as_in_1_7(cluster.tape[0], repeat):
                return earlier
            raise
        if cluster.differs:
            return cluster._repeated_as_in_1_7(cluster.tape[0], repeat) or cluster
        return cluster

    def _repeated_as_in_1_7(self, start: Step, repeat: Callable[[Self], None]) -> Self | None:
        """Return a new cluster that has repeated a run with the methods of version 1.7, or None if they do not fit."""
        cluster = type(self).resume(start.world, start.schedule, self.origin + NEEDS_1_7)
        try:
            with cluster._as_in_1_7():
                repeat(cluster)
        except (RaftLabError, Unreadable):
            return None
        return None if cluster.differs else cluster

    @contextlib.contextmanager
    def _as_in_1_7(self) -> Iterator[None]:
        """Let the steps within this block use the methods of version 1.7; see sim/saved/engine_of_1_7.py."""
        self._acts_as_in_1_7 = True
        try:
            yield
        finally:
            self._acts_as_in_1_7 = False

    def share(self, *, with_clients: bool = False, site: str | None = None) -> str:
        """Return the steps up to the present one as a short line of text or as a link, for `Cluster.from_share`.

        Args:
            with_clients: also write what users asked of clients and pods, so that these continue afterwards.
            site: the address of a site that `raft-lab site` has built. With it, the result is a link that opens the run
                in that site's playground. Unlike a line, a link can also begin with a scenario.

        Raises:
            TraceError: clients would not repeat the run, or a line would begin in a state that was set up by hand.
                Or a link would need your own class, more than 10,000 steps or more than 16,000 characters. Or old
                steps were deleted. Use `save` for those.
            ValueError: `site` is not an address.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.crash("S1")
            >>> cluster.share()
            'raft-lab:4;3;seed=0;crash:S1;end=d17bd1'
            >>> cluster.share(site="https://ada.github.io/course")
            'https://ada.github.io/course/play.html#raft-lab:4;3;seed=0;crash:S1;end=2b8e7a-7765'
        """
        with self.lock:
            last = self.now
            if site is None:
                text = share.write(last, with_clients)
            else:
                text = links.address(site, links.write(last, with_clients))
        if with_clients and self.was_live and not self._repeats(text, last):
            raise TraceError(
                "clients would not do the same again, perhaps because other programs have used the cluster while it "
                "was live, or a program was not saved: save this run as a file instead"
            )
        return text

    def _repeats(self, text: str, last: Step) -> bool:
        """Return whether a share line leads to the same state again."""
        classes = {base(step.world.behaviour) for step in last.path()}
        try:
            return not type(self).from_share(text, *classes).differs
        except TraceError:
            return False

    @only_on_the_class
    @classmethod
    def from_share(cls, text: str, *servers: type, limits: Limits = OF_LINES) -> Self:
        """Return the cluster whose `share()` returned a line or a link, after repeating all its actions.

        Args:
            text: the line or the link. It may be wrapped, in quotes or backticks, or quoted with `>` as in an e-mail.
            *servers: your own classes of servers, if the run needs them. The classes of your commands, messages and
                other values are found through these. If one is not found, pass it here too.
            limits: how large the run may be; see `raft_lab.sim.saved.limits`. With other limits than the default, the
                text is always read as a link.

        Raises:
            TraceError: the text was cut short, is damaged, is too large, has a newer version, or needs another class.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> Cluster.from_share(cluster.share())
            <Cluster of 3 at step 6: S3 leads term 1>
        """
        known = servers_by_name(servers)
        is_link = limits is not OF_LINES or links.is_link(text)
        with share.explained(text, is_link), own_values.reading(servers):
            line = links.read(text, limits).line if is_link else text
            start, parts, end = share.read(line, known, limits)
            length = sum(move if isinstance(move, int) else 1 for _, move in parts)

            def begin() -> Any:
                return cls._prepared(start) if isinstance(start, PreparedStart) else cls(**start)

            def repeat(cluster: Self) -> None:
                cluster.step_limit = max(cluster.step_limit, length)  # `limits` has allowed this length
                cluster._do_again(parts, limits)
                cluster.differs = share.difference(cluster.now, end)

            return cls._repeated(begin, repeat)

    @classmethod
    def _prepared(cls, start: PreparedStart) -> Self:
        """Return a cluster that begins in the state of a share line, with code that does the same."""
        cluster = cls.resume(*start)
        cluster.origin = _code_from_line(cluster.now)
        return cluster

    def _keep_earlier_rules_in_code(self) -> None:
        """Begin the code of an old run with a line, if `Cluster(…)` would follow other rules or refuse its timing."""
        is_old = edition_of(self.world.behaviour) < TODAY or why_ignored(self.schedule.timing, self.world)
        if is_old and self.origin.startswith("cluster = Cluster("):
            self.origin = _code_from_line(self.now)

    def share_way(self) -> str:
        """Return the steps up to the present one as a line of text for `follow_way`. The start is not in it."""
        with self.lock:
            return share.write_way(self.now)

    def follow_way(self, text: str) -> None:
        """Repeat the steps of another cluster that started in the present state.

        Args:
            text: what its `share_way()` returned.

        Raises:
            TraceError: the text is damaged, has a newer version, or leads to another state from here.
        """
        parts, end = share.read_way(text)
        start = self.now

        def follow(cluster: Self) -> None:
            cluster._do_again(parts, share.OF_WAYS)
            if difference := share.difference(cluster.now, end):
                raise TraceError(difference)

        with share.explained(text), own_values.reading(server_classes_in([start])):
            try:
                follow(self)
            except (TraceError, Unreadable):
                if not self._repeated_as_in_1_7(start, follow):
                    raise
                self.goto(start)
                with self._as_in_1_7():
                    follow(self)

    def _do_again(self, parts: Sequence[Part], limits: Limits) -> None:
        """Perform the parts of a share line. Each is a number of timed steps, or a function that gives an action."""
        for number, (text, move) in enumerate(parts, start=1):
            try:
                if isinstance(move, int):
                    with self.as_one_change(), self._following_a_line():
                        for _ in with_progress(range(move), move):
                            _check(self.step(), limits)
                else:
                    _check(self.perform(move(self.now)), limits)
            except (RaftLabError, Unreadable) as error:
                shown = text if text.startswith("step:") else repr(text[:60])
                raise Unreadable(f"its action {number}, {shown}: {error}") from None

    @contextlib.contextmanager
    def _following_a_line(self) -> Iterator[None]:
        """Let no flood stop the clock within this block. A line must open, and its limits already bound the work."""
        self._is_following_a_line = True
        try:
            yield
        finally:
            self._is_following_a_line = False


def _code_from_line(start: Step) -> str:
    """Return the code that creates a cluster at this first step from a share line."""
    arguments = [f'"{share.beginning(start)};{share.ending(start)}"']
    behaviour = start.world.behaviour
    if name_without_quorums(saved_name(behaviour)) not in ("Server", *SERVERS):
        arguments.append(behaviour_name(behaviour))
    return f"cluster = Cluster.from_share({', '.join(arguments)})"


def _check(step: Step, limits: Limits) -> None:
    if excess := limits.excess(step):
        raise Unreadable(excess)
