"""The scenes of lesson 03: what may a server forget?"""

from collections.abc import Hashable
from dataclasses import replace
from typing import TYPE_CHECKING, ClassVar

from raft_lab import Cluster, Shop
from raft_lab.base.values import FrozenMap
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.compaction.pictures import disk_stories
from raft_lab.course.lessons.compaction.pictures.disk import disk_picture
from raft_lab.course.progress import answers
from raft_lab.course.questions import question
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios.director import from_now_on
from raft_lab.view.lab import Lab
from raft_lab.view.widget import Picture

if TYPE_CHECKING:
    import pandas as pd


class MosShop(Shop):
    """Leaves the sold seats out of its snapshots.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()

    def on_compact(self) -> None:
        """Delete the applied entries, and record only where the log was cut."""
        super().on_compact()
        snapshot = self.log.snapshot
        without_seats = replace(snapshot.machine, data=FrozenMap())
        self.log = self.log.compact(replace(snapshot, machine=without_seats))


class ShopWithoutADisk(Shop):
    """Makes only the shop's promises, because Raft's own do not apply once a disk is lost."""

    promises: ClassVar[frozenset[str]] = frozenset()


def a_server_restarts() -> Picture:
    """Ask which seats S2 knows right after a restart."""
    return disk_picture(disk_stories.with_the_whole_log(), question("03-restart"), shows_vote=False)


def mo_cuts_the_log() -> Picture:
    """Ask what becomes of Ben's ticket if the snapshots contain no seats."""
    return disk_picture(disk_stories.with_an_empty_snapshot(MosShop), question("03-mo"))


def ada_cuts_the_log() -> Picture:
    """Let you choose where S2's snapshot ends, crash S2, and restart it."""
    return disk_picture(disk_stories.with_a_cut())


def the_snapshot_of_the_talk() -> Picture:
    """Let you take a snapshot, and send the entry that follows it. The figure is from github.com/mboye/raft-talk."""
    return disk_picture(disk_stories.of_the_talk())


def an_old_leader_returns() -> Lab:
    """Ask what a snapshot of three entries does to S3's five entries, which were never committed."""
    return scenarios.stray_tail_start(Shop).lab(show="large-logs", ask=question("03-tail"))


def mo_has_a_spare_disk() -> Lab:
    """Ask what Cleo gets if S2 starts with an empty disk while S1 is down."""
    return _only_s3_is_back().lab(show="ring", ask=question("03-spare"))


def _after_the_power_cut() -> Cluster:
    """Ben has his ticket. S1 and S2 have his order on disk, and all three servers are down."""
    cluster = scenarios.led(3, Shop)
    cluster.crash("S3")
    disk_stories.serve(cluster, "Ben", seat=14)
    cluster.crash("S1")
    cluster.crash("S2")
    return from_now_on(cluster)


def _only_s3_is_back(server: type[Shop] = ShopWithoutADisk) -> Cluster:
    """S3 is running, and S1 is still down. S2 has a new, empty disk, and is switched off."""
    cluster = _after_the_power_cut()
    cluster.swap(server)
    cluster.wipe("S2")
    cluster.crash("S2")
    cluster.restart("S3")
    return from_now_on(cluster)


def check_analysis(
    results: "pd.DataFrame", max_replay: float, summary: object, figure: object, best_limit: object
) -> Verdict:
    """Show your table and your chart, and check your advice against your own rows. The right limit earns a tick.

    Args:
        results: one row for each crash, with the columns `limit`, `written` and `replayed`.
        max_replay: how many entries a restart may replay at most.
        summary: your table, or None if you have none yet.
        figure: your chart from plotly, or None.
        best_limit: the limit that meets the bound and writes the least on average, or None.
    """
    from IPython.display import display
    from plotly.graph_objects import Figure

    from raft_lab import styled

    if not {"limit", "written", "replayed"} <= set(getattr(results, "columns", ())):
        return Verdict(False, "`results` no longer has Ada's rows. Run the cell above again, and leave them unchanged.")
    if summary is None:
        return Verdict(False, "Begin with `summary`, a table with one row for each limit.", is_reminder=True)
    display(summary)  # type: ignore[no-untyped-call]
    if not isinstance(figure, Figure) or not figure.data:
        return Verdict(
            False,
            "Now draw your table with plotly, and call the chart `figure`. Leave out `.show()`.",
            is_reminder=True,
        )
    display(styled(figure))  # type: ignore[no-untyped-call]
    if mistake := _mistake_in_advice(results, max_replay, best_limit):
        return Verdict(False, mistake, is_reminder=best_limit is None)
    answers.tick(3, "analysis")
    return Verdict(True, f"Ada takes your advice: of the limits that meet her bound, {best_limit} writes the least.")


def _mistake_in_advice(results: "pd.DataFrame", max_replay: float, limit: object) -> str:
    """Return what to do next, or '' if this limit is the best. No sentence names a better one."""
    by_limit = results.groupby("limit")
    worst, usual = by_limit.replayed.max().to_dict(), by_limit.replayed.mean().to_dict()
    written = by_limit.written.mean().to_dict()
    allowed = [one for one in worst if worst[one] <= max_replay]
    if not allowed:
        return f"With each of your limits, some restart replays more than {max_replay} entries. Try smaller limits."
    if not isinstance(limit, Hashable) or limit not in worst:
        return f"Set `best_limit` to one number. Choose from the limits in your rows: {', '.join(map(str, worst))}."
    if limit not in allowed and usual[limit] <= max_replay:
        return f"A limit of {limit} meets the bound on average, but every restart must meet it. Look at the worst one."
    if limit not in allowed:
        return f"With a limit of {limit}, a restart replays up to {worst[limit]} entries. Ada allows {max_replay}."
    if written[limit] > min(written[one] for one in allowed):
        return f"A limit of {limit} meets the bound, but so does one that writes less. Compare their average writes."
    return ""
