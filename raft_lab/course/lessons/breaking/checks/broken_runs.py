"""Six runs in which servers that lack one rule commit different commands at one index.

Each story can also be played by Raft itself, which then comes close to the same harm and avoids it.
"""

import functools
from collections.abc import Callable
from typing import NamedTuple

from raft_lab import Cluster, RequestVote, Server, with_rules, without
from raft_lab.course.exercises.exercise import Opening
from raft_lab.course.lessons.replication.tasks import figure_8
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director


class BrokenRun(NamedTuple):
    """A rule, a starting point, and what must happen from there so that Raft without this rule does harm."""

    rule: str
    begin: Opening
    go_on: Callable[[Director], None]

    def played_by(self, server: type[Server]) -> Cluster:
        """Return a cluster of these servers at the end of the story. Its history begins at the starting point."""
        cluster = Cluster.at(self.begin(server).world)
        self.go_on(Director(cluster))
        return cluster


def two_candidates(server: type[Server]) -> Cluster:
    """S1 and S3 are candidates of one term, S2 has answered both, and a client sends a command to each."""
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.timeout("S3")
    for candidate in ("S1", "S3"):
        Director(cluster).ask(candidate, "S2", "RequestVote").attempt("propose", f"set x {candidate}", candidate)
    return Director(cluster).lose_all(lambda message: isinstance(message, RequestVote)).cluster


def _committed_without_s2(server: type[Server]) -> Cluster:
    """S1 and S3 have committed three entries, S2 stores different ones. S1's next heartbeat is on its way to S2."""
    cluster = scenarios.log_conflict_start()
    Director(cluster).ask("S1", "S3", "AppendEntries", times=3).lose_all()
    cluster.heartbeat("S1")
    Director(cluster).lose_to("S3")
    cluster.swap(with_rules(server, "one entry a message"))
    return cluster


led_by_three = functools.partial(scenarios.led, 3)


def _overwrite_an_old_entry(director: Director) -> None:
    director.ask("S1", "S2").lose_all().attempt("timeout", "S3").lose_all().elect("S3", "S2", tries=1)
    director.ask("S3", "S2", "AppendEntries", times=2)


def _elect_a_server_that_is_behind(director: Director) -> None:
    director.elect("S3", "S1", tries=1).ask("S3", "S2", "AppendEntries")


def _append_after_a_conflict(director: Director) -> None:
    director.ask("S1", "S2").attempt("heartbeat", "S1").deliver("S1", "S2")


def _deliver_the_heartbeat(director: Director) -> None:
    director.deliver("S1", "S2")


def _let_the_old_leader_go_on(director: Director) -> None:
    director.elect("S2", "S1", tries=1).attempt("propose", "set x 1", "S1")
    director.ask("S1", "S3", "AppendEntries").ask("S2", "S3", "AppendEntries")


def _let_both_replicate(director: Director) -> None:
    director.ask("S1", "S2", times=2).ask("S3", "S2", times=2)


STORIES = (
    BrokenRun("current-term commit", figure_8, _overwrite_an_old_entry),
    BrokenRun("election restriction", scenarios.committed_without_s3, _elect_a_server_that_is_behind),
    BrokenRun("log consistency check", scenarios.log_conflict_start, _append_after_a_conflict),
    BrokenRun("log consistency check", _committed_without_s2, _deliver_the_heartbeat),
    BrokenRun("step down on a higher term", led_by_three, _let_the_old_leader_go_on),
    BrokenRun("one vote per term", two_candidates, _let_both_replicate),
)


@functools.cache
def broken_run(story: BrokenRun) -> Cluster:
    """Return the cluster after servers without the rule have played a story. It is shared, so do not change it."""
    return story.played_by(without(Server, story.rule))
