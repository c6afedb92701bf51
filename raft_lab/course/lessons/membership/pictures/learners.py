"""Lesson 04: three empty servers join, and Ada asks for their votes while they are still copying the log."""

import copy

from raft_lab import Cluster, Server, Shop, with_rules, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.log_rows.scene import SEAT, Rail, Shot, rows_picture, ticket_holders
from raft_lab.sim.scenarios.director import Director, committed
from raft_lab.view.widget import Picture

_OLD = ("S1", "S2", "S3")
_NEW = ("S4", "S5", "S6")
_SALES = 28
_COPIED = range(0, _SALES + 3, 6)  # the log also has S1's no-op, and the entry that adds the learners
_USUAL_WAIT_MS = 60  # the old servers have stored an order by then


def learners_picture() -> Picture:
    """Return the scene in which the reader chooses how much the newcomers have copied when Ada asks."""
    starts = _while_copying()
    return rows_picture(
        "Learners first",
        Rail("Ada asks after", [f"{count} entries" for count in _COPIED], start=1),
        Side(
            "Vote at once",
            "S4 to S6 copy the log. *Drag: when should Ada ask to let them vote?*",
            [_shot(start, without(Shop, "Learners first")) for start in starts],
        ),
        Side(
            "Raft’s rule",
            "Now they must catch up before they vote. *Can you still make Ben wait?*",
            [_shot(start, Shop) for start in starts],
        ),
        goal="stuck",
    )


def _while_copying() -> list[Cluster]:
    """Return the cluster at each moment at which Ada can ask. A message has one entry, which stands for megabytes."""
    sales = [(1, f"buy B{seat} Mia") for seat in range(_SALES)]
    cluster = Cluster(3, server=with_rules(Shop, "one entry a message"), logs=dict.fromkeys(_OLD, sales))
    cluster.elect("S1")
    committed(cluster).reconfigure(learners=set(_NEW))
    Director(cluster).ask("S1", "S2").ask("S1", "S3")
    starts = []
    for count in _COPIED:
        while min(cluster[name].log.last_index for name in _NEW) < count:
            cluster.step()
        if count == _COPIED[-1]:
            cluster.deliver_all()  # so that S1 knows that they have caught up
        starts.append(copy.copy(cluster))
    return starts


def _shot(start: Cluster, server: type[Server]) -> Shot:
    cluster = copy.copy(start)
    cluster.swap(with_rules(server, "one entry a message"))
    Director(cluster).attempt("reconfigure", add=set(_NEW))
    cluster.order("Ben", seat=SEAT)
    orders_index = cluster["S1"].log.last_index

    def has_ticket() -> bool:
        return bool(ticket_holders(cluster.world))

    cluster.run_until(has_ticket, at_most_ms=_USUAL_WAIT_MS)
    world, is_waiting = cluster.world, not has_ticket()
    if is_waiting:
        cluster.run_until(has_ticket)
    voters = world.server("S1").configuration.voters
    rows = [
        {"name": name, "is_voter": name in voters, "terms": [entry.term for _, entry in state.log][:orders_index]}
        for name, state in world.servers.items()
    ]
    wait_ms = round(cluster.time_ms - start.time_ms)
    parts = {"copying": {"rows": rows, "orders_index": orders_index, "wait_ms": wait_ms, "is_waiting": is_waiting}}
    if is_waiting:
        headline = "Nothing has failed, but the shop is closed."
        reason = (
            "The fourth copy must come from a newcomer, which can store Ben’s order only after all earlier entries."
        )
    elif voters.isdisjoint(_NEW):
        headline = "S1 refuses for now, so Ben hardly waits."
        reason = "The newcomers stay learners. They go on copying the log, but no majority needs them."
    else:
        headline = "The newcomers have caught up, so Ben hardly waits."
        reason = "They vote now, and a majority is four. But Ben’s order has no queue of older entries before it."
    return Shot(headline, reason, parts, world, cluster, "stuck" if is_waiting else "saved")
