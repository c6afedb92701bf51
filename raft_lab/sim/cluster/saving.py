"""Saving runs: as files, and as lines of text that people can paste."""

from collections.abc import Sequence
from os import PathLike
from typing import Any, Self

from raft_lab.base.errors import HandlerError, RaftLabError, TraceError
from raft_lab.base.file_kinds import SHARE_LINE, kind_of
from raft_lab.base.files import Unreadable, file_named, read_whole
from raft_lab.base.slips import warn, warns_on_instances
from raft_lab.raft import Server, base
from raft_lab.sim.arguments import servers_by_name
from raft_lab.sim.cluster.clock import Clock
from raft_lab.sim.cluster.history import History
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.saved import share, trace
from raft_lab.sim.saved.our_classes import attach_clients
from raft_lab.sim.saved.recorded import Reader, perform
from raft_lab.sim.saved.values import decode
from raft_lab.sim.tape import Step


class Saving(Clock, History):
    """Methods that save runs and open them again."""

    def save(self, path: str | PathLike[str], *, with_clients: bool = False) -> None:
        """Write the whole tape with all its branches to a JSON file, or raise a `TraceError` that says why not.

        `with_clients` also writes what users asked of clients and pods, so that these continue after `load`.
        """
        if with_clients and self.tape.first:
            raise TraceError("the beginning of this run was deleted, so clients cannot repeat it: save it without them")
        with self.lock:
            trace.save(path, self.tape, self.now, self.origin, with_clients)
        if file_named(path).suffix.lower() in (".html", ".htm", ".svg", ".png"):
            warn(f"{path} now contains JSON for Cluster.load. For a web page, use cluster.lab().save_html('run.html').")

    @warns_on_instances
    @classmethod
    def load(cls, path: str | PathLike[str], *servers: type[Server]) -> Self:
        """Return a new cluster with the run in a file: `cluster = Cluster.load("run.json")`.

        The file contains what `save` wrote, or a share line. If the run needs handlers of your own, add their classes
        after the path.

        If a handler has changed since the run was saved, the run still opens, and `differs` says what is different.
        A `TraceError` means that the file is damaged, was edited, has a newer version, or needs another class.
        """
        known = servers_by_name(servers)
        path = file_named(path)
        with trace.explained(path):
            text = read_whole(path)
        if kind_of(text)[0] == SHARE_LINE:
            return cls.from_share(text, *servers)
        with trace.explained(path):
            content = trace.content_of(text)
            cluster = cls.resume(*trace.start_of(content, known))
            read = Reader(content.get("values", []))
            try:
                for step in content["steps"]:
                    cluster._repeat(trace.step_of(step, len(cluster.tape), known), read)
            except (ActionRefused, HandlerError) as error:
                cluster.differs = f"Step {len(cluster.tape)} can no longer be repeated: {error}"
            for number, name in decode(content.get("names", []), tuple[tuple[int, str], ...]):
                if number < len(cluster.tape) or not cluster.differs:
                    cluster.name(name, number)
            cursor = decode(content["cursor"], int)
            cluster.goto(min(cursor, len(cluster.tape) - 1) if cluster.differs else cursor)
            cluster.differs = cluster.differs or trace.difference(cluster.world, decode(content["outcome"], str))
            if content["version"] == trace.WITH_CLIENTS:
                cluster.was_live = True  # nobody knows
                attach_clients(cluster)
        return cluster

    def _repeat(self, recorded: trace.Recorded, read: Reader) -> None:
        """Add a step of a file: as it was recorded, or with today's handlers if the file has only its action."""
        number, parent = len(self.tape), self.tape[recorded.parent]
        action = recorded.action(parent)
        if recorded.now_us < parent.schedule.now_us:
            raise UnknownName(f"time goes back at step {number}")
        if recorded.outcome is None:
            self.now = parent
            if self._do(action, timed=recorded.timed, now_us=recorded.now_us).id != number:
                raise UnknownName(f"step {number} repeats another one")
            return
        now = parent.schedule.timing.local(action.actor, recorded.now_us)
        done = perform(parent, action, recorded.outcome, read, now)
        schedule = parent.schedule.follow(parent.world, action, done, recorded.now_us)
        self.tape.add(Step(number, parent, action, recorded.timed, done, schedule, recorded.violations))

    def share(self, *, with_clients: bool = False) -> str:
        """Return the steps up to the present one as a short line of text for `from_share`.

        `with_clients` is as in `save`. If the run began in a situation that was set up by hand, or clients would not
        repeat it, this raises a `TraceError`: use `save` for those.
        """
        with self.lock:
            now, text = self.now, share.write(self.now, with_clients)
        if with_clients and self.was_live:
            try:
                differs = type(self).from_share(text, *{base(step.world.behaviour) for step in now.path()}).differs
            except TraceError as error:
                differs = str(error)
            if differs:
                why = "perhaps because other programs have used the cluster while it was live"
                raise TraceError(f"clients would not do the same again, {why}: save this run as a file instead")
        return text

    @warns_on_instances
    @classmethod
    def from_share(cls, text: str, *servers: type[Server]) -> Self:
        """Return the cluster whose `share()` returned `text`, after repeating all its actions.

        The line may be wrapped, in quotes or backticks, or quoted with `>` as in an e-mail. If the run needs handlers
        of your own, add their classes after the text. A `TraceError` means that the text was cut short, is damaged, has
        a newer version, or needs another class.
        """
        start, parts, end = share.read(text, servers)
        with share.explained(text):
            cluster = cls(**start)
            cluster._do_again(parts)
        cluster.differs = share.difference(cluster.now, end)
        return cluster

    def share_way(self) -> str:
        """Return the steps up to the present one as a line of text for `follow_way`. The start is not in it."""
        with self.lock:
            return share.write_way(self.now)

    def follow_way(self, text: str) -> None:
        """Repeat the steps of another cluster that started in the present situation. `text` is its `share_way()`.

        A `TraceError` means that the text is damaged, has a newer version, or leads to another situation from here.
        """
        parts, end = share.read_way(text)
        with share.explained(text):
            self._do_again(parts)
            if difference := share.difference(self.now, end):
                raise TraceError(difference)

    def _do_again(self, parts: Sequence[Any]) -> None:
        for number, (text, act) in enumerate(parts, start=1):
            try:
                self.step(act) if isinstance(act, int) else self.perform(act(self.now))
            except (RaftLabError, Unreadable) as error:
                shown = text if text.startswith("step:") else repr(text[:60])
                raise Unreadable(f"its action {number}, {shown}: {error}") from None
