"""The runs and the words of the pictures of memory and disk, in lesson 03 and the tour."""

from dataclasses import replace
from typing import NamedTuple

from raft_lab import Cluster, Server, Shop
from raft_lab.base.words import counted
from raft_lab.course.lessons.compaction.pictures.disk import DiskStory, Moment
from raft_lab.course.lessons.compaction.runs import ben_is_turned_away
from raft_lab.sim import World, scenarios
from raft_lab.sim.scenarios import Director

_ORDERS = (("Ben", 14), ("Cleo", 14), ("Mia", 7))
_LAST_APPLIED = 1 + len(_ORDERS)  # entry 1 is the leader's no-op
_COLUMNS = {"14": 3, "7": 4, "15": 5}


class _Day(NamedTuple):
    """Four steps of a day on which S2 crashes while Dan's order is pending."""

    busy: World
    crashed: World
    restarted: World
    caught_up: World


def serve(cluster: Cluster, customer: str, seat: int) -> None:
    """Let S1 answer an order, and tell the running servers that it is committed."""
    cluster.order(customer, seat=seat, server="S1")
    cluster.deliver_all()
    Director(cluster).heartbeat("S1").lose_all()


def _day(cut: int) -> _Day:
    """Run the day. S2 takes a snapshot when it has applied entry `cut`, or none if that is 0."""
    cluster = scenarios.led(3, Shop)
    director = Director(cluster).heartbeat("S1")
    for customer, seat in _ORDERS:
        if cluster["S2"].last_applied == cut:
            cluster.compact("S2")
        serve(cluster, customer, seat)
    director.order("Dan", 15, "S1")
    cluster.deliver("S1", "S2", "AppendEntries")
    if cut == _LAST_APPLIED:
        cluster.compact("S2")
    busy = cluster.world
    cluster.crash("S2")
    crashed = cluster.world
    cluster.restart("S2")
    restarted = cluster.world
    cluster.deliver_all()
    director.heartbeat("S1")
    return _Day(busy, crashed, restarted, cluster.world)


def _opening(day: _Day) -> Moment:
    return Moment(
        day.busy, "The seats are the result of the log.", "S2 has applied four entries, and they have filled two seats."
    )


def with_the_whole_log() -> DiskStory:
    """S2 crashes, and restarts. The story ends before any message reaches it, because its question does."""
    day = _day(cut=0)
    moments = (
        _opening(day),
        Moment(
            day.crashed,
            "S2 crashes. Only the disk is left.",
            "The seats are gone, and so are the ticks: the commit index was in memory, too.",
        ),
        Moment(
            day.restarted,
            "S2 restarts with five entries, and no sold seat.",
            "The log does not say which entries are committed, so S2 must wait for the leader’s next heartbeat.",
        ),
    )
    return DiskStory("What survives a crash?", "S2", Shop, _COLUMNS, [moments])


def with_an_empty_snapshot(shop: type[Shop]) -> DiskStory:
    """All servers restart from snapshots without seats, which `shop` takes. Then Ben shows his ticket."""
    cluster = scenarios.led(3, shop)
    serve(cluster, "Ben", seat=14)
    serve(cluster, "Mia", seat=7)
    before = cluster.world
    ben_is_turned_away(cluster)
    worlds = [step.world for step in cluster.history]
    crash = next(number for number, world in enumerate(worlds) if "S2" in world.crashed)
    compacted, crashed, restarted = worlds[crash - 1 : crash + 2]
    moments = (
        Moment(before, "Ben and Mia have their tickets.", "S1 and S3 have the same log and the same seats as S2."),
        Moment(compacted, "Mo’s snapshot replaces three entries.", "All looks well: the seats are still in memory."),
        Moment(crashed, "S2 crashes. Only the disk is left.", "Nothing on it mentions Ben or Mia."),
        Moment(
            restarted,
            "S2 restarts, and both seats are free.",
            "The leader has no entries to send, because both logs end at entry 3.",
        ),
        Moment(
            cluster.world,
            "Ben has a ticket, and is turned away.",
            "S1 and S3 have restarted, too. S2 is the new leader, and no server knows his seat.",
            stamp="TURNED AWAY",
        ),
    )
    return DiskStory("Mo’s snapshot", "S2", shop, {"14": 2, "7": 3}, [moments])


def with_a_cut(*, stops_at_restart: bool = True) -> DiskStory:
    """The reader chooses where S2's snapshot ends, crashes S2, and restarts it."""
    days = [_day(cut) for cut in range(_LAST_APPLIED + 1)]
    instruction = "The disk is full. *Drag the cut along the log, as far as it goes.*"
    opening = replace(_opening(days[0]), instruction=instruction, button="Take a snapshot")
    runs = []
    for cut, day in enumerate(days):
        restart = [_after_the_restart(day, cut)] if stops_at_restart else []
        runs.append([opening, _after_the_cut(day, cut), _after_the_crash(day, cut), *restart, _at_the_end(day, cut)])
    too_far = "The cut goes no further. At the time of the snapshot, Dan’s order was pending, and had no result."
    return DiskStory("What may a server forget?", "S2", Shop, _COLUMNS, runs, too_far)


def _after_the_cut(day: _Day, cut: int) -> Moment:
    if cut == 0:
        return replace(_opening(day), instruction="S2 has no snapshot. *Drag the cut,* or crash S2.", button="Crash S2")
    if cut == _LAST_APPLIED:
        reason = "Dan’s order is not in the seats yet, so the cut stops before it."
        instruction = "Four entries are deleted. Was that safe? *Crash S2.*"
    else:
        reason = f"Here, S2 copied its seats right after it had applied entry {cut}."
        instruction = "Can S2 save more space? *Drag the cut further,* or crash S2."
    return Moment(day.busy, "A snapshot replaces entries with their result.", reason, instruction, "Crash S2", "copy")


def _after_the_crash(day: _Day, cut: int) -> Moment:
    if cut == _LAST_APPLIED:
        reason = "On S2, only the snapshot still knows where Ben and Mia sit."
    else:
        reason = "S2 has lost its seats, and its commit index."
    return Moment(
        day.crashed, "Only the disk is left.", reason, "Can S2 get the seats back? *Restart it.*", "Restart S2"
    )


def _after_the_restart(day: _Day, cut: int) -> Moment:
    if cut == 0:
        headline, reason = "S2 has no snapshot to load.", "It does not know which of its entries are committed."
    else:
        headline = "S2 loads its snapshot at once."
        reason = "It need not wait for the leader, because a snapshot covers only committed entries."
    instruction = "Is the rest of the log committed? *Let the leader tell S2.*"
    return Moment(day.restarted, headline, reason, instruction, "Send a heartbeat", "load")


def _at_the_end(day: _Day, cut: int) -> Moment:
    state = day.caught_up.servers["S2"]
    replayed = counted(state.last_applied - cut, "entry", "entries")
    news = "The leader says that Dan’s order is committed by now"
    if cut == 0:
        headline = "Without a snapshot, S2 applies the whole log again."
        reason = f"{news}, and S2 applies {replayed}."
    else:
        headline = "The snapshot and the rest of the log give the same seats as the whole log."
        reason = f"S2 loads {counted(len(state.log.snapshot.machine.data), 'seat')}. {news}, and S2 applies {replayed}."
    instruction = "What if S2 had taken its snapshot earlier? *Drag the cut to the left, and watch the seats.*"
    return Moment(day.caught_up, headline, reason, instruction, flow="load")


def of_the_talk() -> DiskStory:
    """S3 takes a snapshot, and receives the entry after it. The figure is from github.com/mboye/raft-talk."""
    cluster = scenarios.snapshot_of_the_talk_start()
    before = cluster.world
    cluster.compact("S3")
    compacted = cluster.world
    cluster.deliver("S1", "S3", "AppendEntries")
    moments = (
        Moment(
            before,
            "Three commands have set two variables.",
            "Entry 3 overwrote x = 1, so a snapshot does not need that value.",
            "S3 has applied its whole log. *Let it delete all three entries.*",
            "Take a snapshot",
        ),
        Moment(
            compacted,
            "S3 has no entry left.",
            "Now the leader sends entry 4, and S3 must run the consistency check.",
            "S3 may store entry 4 only if its entry 3 is from term 2. *Find what is left of entry 3.*",
            "Deliver entry 4",
            flow="copy",
            note="Entry 4 must follow entry 3 of term 2.",
        ),
        Moment(
            cluster.world,
            "Entry 4 fits.",
            "The leader asked for entry 3 of term 2, and the snapshot ends with that entry.",
            "*A snapshot keeps the index and the term of its last entry,* so the check still works.",
        ),
    )
    return DiskStory("Continue the log", "S3", Server, {"y": 2, "x": 3}, [moments])
