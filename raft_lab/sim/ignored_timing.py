"""Warnings about settings of a `Timing` that have no effect on the cluster to which they are given."""

from collections.abc import Iterator, Mapping

from raft_lab.base.usage_warnings import warn
from raft_lab.raft import Server
from raft_lab.raft.rules import rule
from raft_lab.sim.behaviour import behaviour_name
from raft_lab.sim.shop.backup import has_backup
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import World

_USUAL = Timing()


def warn_about_ignored_timing(timing: Timing, world: World) -> None:
    """Warn about each setting that does nothing in this world. It is no error, because the cluster can still change."""
    for check in (_unknown_servers, _unused_disks, _unused_latencies):
        for text in check(timing, world):
            warn(text)


def _unknown_servers(timing: Timing, world: World) -> Iterator[str]:
    for setting, value in (("speeds", timing.speeds), ("regions", timing.regions), ("disk_ms", timing.disk_us)):
        if isinstance(value, Mapping) and (unknown := [name for name in value if name not in world.servers]):
            yield (
                f"Timing({setting}=…) names {unknown[0]!r}, but the servers are {', '.join(world.servers)}. "
                "This has no effect unless you add a server of that name later."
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
