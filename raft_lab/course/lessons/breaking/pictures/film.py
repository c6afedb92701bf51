"""The words for each step of a short run, which we call its film, and the tape with which a lab plays that run."""

from raft_lab.course.lessons.breaking.checks.hidden_bugs import mistake_in
from raft_lab.sim import Cluster, Step
from raft_lab.sim.shop.harms import two_tickets
from raft_lab.view.lab.encoding.frames import Recording, compress
from raft_lab.view.payload import Json


def film_and_tape(cluster: Cluster) -> Json:
    """Return the `film` and the `tape` of a run, for `static/searches/found_run.js`."""
    film = film_until(cluster.now)
    return {"film": film, "tape": as_tape(steps_with_captions(cluster, film))}


def film_until(last: Step) -> list[Json]:
    """Return a shot for each step from the start of a run to `last`. The first departure from Raft has its `rule`."""
    steps = last.path()
    film = [_shot(step) for step in steps]
    for step, shot in zip(steps[1:], film[1:], strict=True):
        if mistake := mistake_in(step):
            shot["rule"] = mistake.rule
            break
    return film


def as_text(film: list[Json]) -> str:
    """Return the headlines of a film's steps, one in each line."""
    return "\n".join(f"{number}. {shot['headline']}" for number, shot in enumerate(film[1:], start=1))


def steps_with_captions(cluster: Cluster, film: list[Json]) -> list[Json]:
    """Encode a run without branches for a lab, with the captions of its film."""
    return [
        step | {"headline": shot["headline"], "reason": shot["reason"]}
        for step, shot in zip(Recording(cluster).steps(), film, strict=True)
    ]


def as_tape(steps: list[Json]) -> Json:
    """Return encoded steps as a tape that opens at its end."""
    return {"packed": [compress(steps)], "cursor": steps[-1]["id"]}


def _shot(step: Step) -> Json:
    harm = next(two_tickets(step.world.customers), None) if step.world.is_shop else None
    return {"headline": step.sentence.headline, "reason": _reason(step), "harm": harm.reason if harm else ""}


def _reason(step: Step) -> str:
    """Return why a step happened. The usual captions assume that a term has one leader."""
    facts = {fact.kind: fact for fact in step.sentence.facts}
    confirms = facts.get("has_already") or facts.get("mistakes_entry")
    if step.parent and confirms and "steps_down" in facts:
        name, rival = confirms.server, confirms.data["src"]
        if step.parent.world.servers[name].current_term == step.world.servers[name].current_term:
            return (
                f"It hears from {rival}, which leads the same term. "
                f"It has entries with the same indexes and terms as {rival}’s, so it confirms them and stores nothing."
            )
    return step.sentence.reason
