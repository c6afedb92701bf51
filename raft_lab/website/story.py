"""The story on the first page, recorded from real clusters so that it plays without Python.

It has a round for each server as the leader. Each frame names the next one, and those to which a click leads.
"""

from typing import Any

from raft_lab.sim import Cluster, scenarios

SERVERS = ("S1", "S2", "S3")


def frames(captions: dict[str, str]) -> dict[str, Any]:
    """Return all frames by name. The first one begins the story."""
    return {name: frame for number in range(len(SERVERS)) for name, frame in _round(number, captions).items()}


def _round(number: int, captions: dict[str, str]) -> dict[str, Any]:
    leader, informed, behind = SERVERS[number:] + SERVERS[:number]
    cluster, seat, found = Cluster(SERVERS), 14 + number, {}
    director, again = scenarios.Director(cluster), f"sold {(number + 1) % len(SERVERS)}"

    def frame(name: str, then: str, crash: str = "", message: tuple[str, ...] = (), asks: bool = False) -> None:
        servers = {s: [cluster.world.role(s), f"seat{seat}" in repr(cluster[s].log)] for s in SERVERS}
        caption = captions[name].format(leader=leader, informed=informed, behind=behind, seat=seat)
        links: dict[str, Any] = {"next": f"{then} {number}" if then else again, "crash": crash and f"{crash} {number}"}
        links |= {"again": again, "picks": {behind: f"refused {number}", informed: f"granted {number}"} if asks else {}}
        found[f"{name} {number}"] = {"servers": servers, "caption": caption, "seat": seat, "message": message, **links}

    director.elect(leader, informed, behind).heartbeat(leader)
    cluster.propose(f"set seat{seat} sold")
    director.ask(leader, informed)
    frame("sold", "crashed", "crashed", (leader, behind, "Sold!"))
    cluster.crash(leader)
    director.lose_all()
    frame("crashed", "refused", asks=True)
    cluster.timeout(behind)
    director.deliver(behind, informed)
    frame("refused", "granted", message=(informed, behind, "No!"))
    cluster.timeout(informed)
    director.deliver(informed, behind).deliver(informed, behind)
    frame("granted", "safe", message=(behind, informed, "Yes"))
    cluster.deliver_all()
    frame("safe", "back", "alone")
    cluster.restart(leader)
    director.heartbeat(informed)
    frame("back", "")
    cluster.goto(next(step for step in cluster.history if step.action and step.action.verb == "restart").id - 1)
    cluster.crash(informed)
    cluster.run(1000)
    frame("alone", "")
    return found
