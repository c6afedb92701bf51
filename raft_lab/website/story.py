"""The story on the first page, recorded from real clusters so that it plays without Python.

It has a round for each server as the leader. Each frame names the next one, and those to which a click leads.
"""

from collections.abc import Mapping

from raft_lab.sim import Cluster, scenarios
from raft_lab.view.payload import Json

SERVERS = ("S1", "S2", "S3")
FIRST_SEAT = 14


def frames(captions: Mapping[str, str]) -> dict[str, Json]:
    """Return all frames by name, such as "sold 0". The first one begins the story.

    Args:
        captions: the caption for each frame of a round; see `texts.toml`.
    """
    all_frames = {}
    for number in range(len(SERVERS)):
        all_frames.update(_Round(number, captions).record())
    return all_frames


class _Round:
    """One round: the leader sells a seat and crashes. One follower has heard of the sale, and the other is behind."""

    def __init__(self, number: int, captions: Mapping[str, str]) -> None:
        self.number = number
        self.captions = captions
        self.seat = FIRST_SEAT + number
        self.leader, self.informed, self.behind = SERVERS[number:] + SERVERS[:number]
        self.cluster = Cluster(SERVERS)
        self.frames: dict[str, Json] = {}

    def record(self) -> dict[str, Json]:
        """Play the round on a real cluster, and return its frames."""
        leader, informed, behind = self.leader, self.informed, self.behind
        cluster = self.cluster
        director = scenarios.Director(cluster)

        director.elect(leader, informed, behind).heartbeat(leader)
        cluster.propose(f"set seat{self.seat} sold")
        director.ask(leader, informed)
        self._add_frame("sold", then="crashed", on_crash="crashed", message=(leader, behind, "Sold!"))

        cluster.crash(leader)
        director.lose_all()
        self._add_frame("crashed", then="refused", on_pick={behind: "refused", informed: "granted"})

        cluster.timeout(behind)
        director.deliver(behind, informed)
        self._add_frame("refused", then="granted", message=(informed, behind, "No!"))

        cluster.timeout(informed)
        director.deliver(informed, behind).deliver(informed, behind)  # the earlier refusal, then the request for a vote
        self._add_frame("granted", then="safe", message=(behind, informed, "Yes"))

        cluster.deliver_all()
        self._add_frame("safe", then="back", on_crash="alone")
        safe = cluster.now

        cluster.restart(leader)
        director.heartbeat(informed)
        self._add_frame("back")

        cluster.goto(safe)  # the other ending: the reader crashes the new leader, too
        cluster.crash(informed)
        cluster.run(1000)
        self._add_frame("alone")
        return self.frames

    def _add_frame(
        self,
        name: str,
        *,
        then: str = "",
        on_crash: str = "",
        on_pick: Mapping[str, str] | None = None,
        message: tuple[str, ...] = (),
    ) -> None:
        """Add a frame that shows the cluster as it is now.

        Args:
            name: the frame's name within the round.
            then: the frame that follows by itself; by default, the first one of the next round.
            on_crash: the frame that follows if the reader crashes the leader, if that is possible.
            on_pick: for each server that the reader can pick as the next leader, the frame that follows.
            message: the sender, the receiver and the text of a message to draw.
        """
        next_round = f"sold {(self.number + 1) % len(SERVERS)}"
        words = {"leader": self.leader, "informed": self.informed, "behind": self.behind, "seat": self.seat}
        self.frames[self._full_name(name)] = {
            "servers": {server: [self.cluster.world.role(server), self._knows_sale(server)] for server in SERVERS},
            "terms": {server: self.cluster[server].current_term for server in SERVERS},
            "caption": self.captions[name].format(**words),
            "seat": self.seat,
            "message": message,
            "next": self._full_name(then) if then else next_round,
            "crash": self._full_name(on_crash) if on_crash else "",
            "again": next_round,
            "picks": {server: self._full_name(frame) for server, frame in (on_pick or {}).items()},
        }

    def _full_name(self, name: str) -> str:
        return f"{name} {self.number}"

    def _knows_sale(self, server: str) -> bool:
        return f"seat{self.seat}" in repr(self.cluster[server].log)
