"""Play every split of some stages, and describe the results for `course/lessons/membership/static/splits/`."""

from itertools import combinations

from raft_lab import Cluster, Configuration, State
from raft_lab.course.lessons.membership.pictures.stages import FIVE, Change, Stage
from raft_lab.course.lessons.membership.pictures.trials import Side, can_win
from raft_lab.raft import Candidate
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


def splits_picture(*stages: Stage, are_phases: bool = False) -> Picture:
    """Return the picture of some stages of the same change.

    Args:
        *stages: the stages, in the order in which the reader meets them.
        are_phases: whether each stage has a button of its own, which says who can win an election then.
    """
    change = stages[0].change
    described = [_stage_data(stage, is_phase=are_phases) for stage in stages]
    data = {"movable": _movable(change), "tour": list(change.tour), "stages": described}
    text = f"{stages[0].situation} Move servers across a partition. Can both sides sell seat 14?"
    if are_phases:
        for number, (stage, phase) in enumerate(zip(stages, described, strict=True), start=1):
            text += f"\nPhase {number}: {stage.name}. Winner uses: {phase['winners']}. {stage.point}"
    return Picture("course/lessons/membership/static/splits/splits.js", data, text)


def _movable(change: Change) -> list[str]:
    return sorted(FIVE - {change.leader, change.rival})


def _groups_with_cleo(change: Change) -> list[frozenset[str]]:
    movable = _movable(change)
    staying = [change.rival] if change.rival else []
    return [frozenset([*staying, *moved]) for size in range(len(movable) + 1) for moved in combinations(movable, size)]


def _stage_data(stage: Stage, *, is_phase: bool) -> Json:
    start = stage.start()
    splits = {
        " ".join(sorted(group)): _split_data(stage.change, *stage.play(start, group))
        for group in _groups_with_cleo(stage.change)
    }
    double_sales = [split["is_sold_twice"] for with_cleo, split in splits.items() if with_cleo]
    if any(double_sales):
        total = f"Seat 14 is sold twice in {sum(double_sales)} of the {len(double_sales)} splits."
    else:
        total = f"None of the {len(double_sales)} splits sells twice."
    for with_cleo, split in splits.items():
        split["makes_the_point"] = with_cleo in stage.change.critical
        if split["makes_the_point"]:
            split["reason"] = f"{stage.point} {total}"
    data = {"name": stage.name, "situation": stage.situation, "button": stage.button, "splits": splits}
    return {**data, "winners": _winning_lists(stage.change, start)} if is_phase else data


def _winning_lists(change: Change, start: Cluster) -> str:
    """Name the lists with which a server could win an election now, from the oldest to the newest."""
    winners = sorted((start[name] for name in FIVE if can_win(start, name)), key=lambda one: one.log.last_index)
    return " or ".join(dict.fromkeys(_name_of(change, winner.configuration) for winner in winners))


def _split_data(change: Change, ben: Side, cleo: Side) -> Json:
    sides = (ben, cleo)
    # The picture has two rows: the shorter list that matters here, and the list of all five.
    shorter_lists = [voters for voters in change.lists if voters != FIVE]
    shorter = next(filter(ben.needs, shorter_lists), shorter_lists[0])
    return {
        "sides": [_side_data(change, side) for side in sides],
        "lists": [_list_data(change, voters, sides) for voters in (shorter, FIVE)],
        "is_sold_twice": ben.has_ticket and cleo.has_ticket,
        "headline": _headline(change, ben, cleo),
        "reason": " ".join(_result_in_words(change, side) for side in sides),
    }


def _side_data(change: Change, side: Side) -> Json:
    candidate = side.seller if side.seller and isinstance(side.seller.role, Candidate) else None
    servers = [
        {
            "name": server.id,
            "uses": _name_of(change, server.configuration),
            "role": _role_of(server),
            "is_behind": candidate is not None and server.log.last_index < candidate.log.last_index,
        }
        for server in side.servers
    ]
    return {"customer": side.customer, "has_ticket": side.has_ticket, "servers": servers}


def _name_of(change: Change, configuration: Configuration) -> str:
    return "both lists" if configuration.is_joint else change.lists[configuration.voters]


def _role_of(server: State) -> str:
    if server.is_leader:
        return "leader"
    if isinstance(server.role, Candidate):
        return "candidate"
    return "follower" if server.configuration.is_voter(server.id) else "learner"


def _list_data(change: Change, voters: frozenset[str], sides: tuple[Side, Side]) -> Json:
    counts = [
        {"reached": len(side.names & voters), "is_enough": _has_majority(side, voters)} if side.needs(voters) else None
        for side in sides
    ]
    return {"name": change.lists[voters], "voters": sorted(voters), "majority": _majority(voters), "counts": counts}


def _majority(voters: frozenset[str]) -> int:
    return len(voters) // 2 + 1


def _has_majority(side: Side, voters: frozenset[str]) -> bool:
    return Configuration(voters).has_quorum(side.names)


def _headline(change: Change, ben: Side, cleo: Side) -> str:
    if ben.has_ticket and cleo.has_ticket:
        return "Each side asks a different list, and both find a majority."
    buyer = next((side.customer for side in (ben, cleo) if side.has_ticket), None)
    if buyer is None:
        return "Neither side can sell."
    for voters, name in change.lists.items():
        if ben.needs(voters) and cleo.needs(voters):
            return f"Both sides need the {name}. Only {buyer} gets a ticket."
    return f"Only {buyer} gets a ticket."


def _result_in_words(change: Change, side: Side) -> str:
    if side.seller is None:
        return f"{side.customer} reaches no server."
    if side.has_ticket:
        return f"{side.seller.id} sells the seat to {side.customer}."
    shortfalls = [
        f"{len(side.names & voters)} of {len(voters)} ({name})"
        for voters, name in change.lists.items()
        if side.needs(voters) and not _has_majority(side, voters)
    ]
    return f"{side.customer}’s side has too few voters: {' and '.join(shortfalls)}."
