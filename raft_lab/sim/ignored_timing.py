"""Refuse the settings of a `Timing` that would have no effect on the cluster to which they are given."""

from collections.abc import Iterator, Mapping

from raft_lab.raft import Server
from raft_lab.raft.rules import rule
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

_USUAL = Timing()


def refuse_ignored_timing(timing: Timing, world: World) -> None:
    """Raise a `ValueError` if a setting would do nothing in this world."""
    if why := why_ignored(timing, world):
        raise ValueError(why)


def why_ignored(timing: Timing, world: World) -> str:
    """Return which setting would do nothing in this world, and why; or ''."""
    checks = (_unknown_servers, _unused_disks, _unused_latencies)
    return next((text for check in checks for text in check(timing, world)), "")


def _unknown_servers(timing: Timing, world: World) -> Iterator[str]:
    for setting, value in (("speeds", timing.speeds), ("regions", timing.regions), ("disk_ms", timing.disk_us)):
        if isinstance(value, Mapping) and (unknown := [name for name in value if name not in world.servers]):
            yield (
                f"Timing({setting}=…) names {unknown[0]!r}, but the servers are {', '.join(world.servers)}. "
                f"For a server that joins later, call cluster.boot({unknown[0]!r}), and go on with "
                "Cluster.at(cluster.world, timing=…)"
            )


def _unused_disks(timing: Timing, world: World) -> Iterator[str]:
    server = ServerTraits(world.behaviour).server
    if timing.disk_us == _USUAL.disk_us or getattr(server, "writes_at_once", None) is not Server.writes_at_once:
        return
    if rule("slow disk").why_not_for(server) or ServerTraits(server).program or has_backup(server):
        yield f"Timing(disk_ms=…) has no effect, because {behaviour_name(server)} cannot have a slow disk."
    else:
        yield (
            "Timing(disk_ms=…) has no effect while the rule 'slow disk' is off, because a write then takes no time. "
            f"Turn it on: Cluster(…, timing={timing!r}, rules={[*server.rules_on, 'slow disk']!r})"
        )


def _unused_latencies(timing: Timing, world: World) -> Iterator[str]:
    without_region = [name for name in world.servers if name not in timing.regions]
    if len(timing.regions) == 1 and 0 < len(without_region) < len(world.servers):
        yield (
            "Timing(regions=…) changes only the links between two servers that both have a region, so it changes none. "
            f"Give a region to {', '.join(without_region)}, too."
        )
    if without_region:
        return
    for setting in ("latency", "answer"):
        if f"{setting}_us" in timing.changes():
            yield (
                f"Timing({setting}_ms=…) has no effect on messages, because all servers have regions. "
                "To change one link, use cluster.set_latency."
            )
