"""The pictures of lesson 08 that need no search by the reader. They work without a kernel."""

from raft_lab import AppendEntries, AppendEntriesReply, Cluster, RequestVote, Shop, without
from raft_lab.course.lessons.breaking.pictures.film import as_tape, as_text, film_until, steps_with_captions
from raft_lab.course.lessons.breaking.pictures.labs import run_of_suspect
from raft_lab.sim import Step
from raft_lab.sim.switches.names import switch_named, title_of
from raft_lab.view.lab.encoding.clients import encode_layer
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture

_SEATS = 40
_PATCHES = {
    "one vote per term": "Vote for every candidate",
    "durable vote": "Keep the vote in memory",
    "current-term commit": "Commit whatever a majority stores",
    "election restriction": "Vote without comparing logs",
}
"""The titles of Ravi's patches, by the switch that each turns off."""


def ravis_test(*rules: str) -> Picture:
    """Sell seats with each of Ravi's patches on a day without faults, and show the tickets.

    Args:
        *rules: the rule that each patch removes.
    """
    patches = [_sell_seats_without(rule) for rule in rules]
    lines = ("{title}: {sold} seats sold, {problems} problems".format(**patch) for patch in patches)
    return Picture("course/lessons/breaking/static/searches/patches.js", {"patches": patches}, "\n".join(lines))


def _sell_seats_without(rule: str) -> Json:
    cluster = Cluster(3, seed=1, server=without(Shop, rule))
    cluster.run_until(leader=True)
    for seat in range(1, _SEATS + 1):
        cluster.order(f"Guest{seat}", seat=seat)
        cluster.run(20)
    sold = len(cluster.world.customers.tickets())
    switch = switch_named(rule).name
    return {
        "title": _PATCHES.get(switch, "Your own patch"),
        "rule": title_of(switch),
        "sold": sold,
        "problems": len(cluster.violations),
    }


def ravis_bugs() -> Picture:
    """Show two runs in which servers with a secret mistake sell seat 14 twice, and let you blame a step of each."""
    runs = [run_of_suspect(number) for number in (1, 2)]
    films = [_film_without_clues(run) for run in runs]
    tapes = [_tape_without_clues(run, film) for run, film in zip(runs, films, strict=True)]
    text = f"In which step does a server break a rule of Raft?\n{as_text(films[0])}"
    return Picture("course/lessons/breaking/static/searches/blame.js", {"films": films, "tapes": tapes}, text)


def _film_without_clues(cluster: Cluster) -> list[Json]:
    """Return the film of a run. Its captions say what a message carries, and not who is right."""
    film = film_until(cluster.now)
    for step, shot in zip(cluster.now.path(), film, strict=True):
        message = getattr(step.action, "message", None)
        if isinstance(message, AppendEntries) and message.entries:
            first, last = message.prev_log_index + 1, message.prev_log_index + len(message.entries)
            entries = f"entry {first}" if first == last else f"entries {first} to {last}"
            shot["reason"] = f"{message.dst} has received a message from {message.src} with {entries}."
        elif isinstance(message, AppendEntriesReply) and message.success:
            shot["reason"] = f"{message.src} has confirmed the log up to entry {message.match_index}."
        shot["headline"] = _headline_of_card(step)
    return film


def _headline_of_card(step: Step) -> str:
    """Return the headline of a step. The reader judges by it, so it leaves out no vote and no ticket."""
    if step.parent is None:
        return step.sentence.headline
    before, after = step.parent.world, step.world
    message = getattr(step.action, "message", None)
    is_asked_leader = isinstance(message, RequestVote) and before.role(message.dst) == "leader"
    if message and is_asked_leader and after.servers[message.dst].voted_for == message.src:
        return f"{message.dst} steps down and votes for {message.src}."
    earlier = before.customers.tickets()
    served = [ticket.customer for ticket in after.customers.tickets() if ticket not in earlier]
    if len(served) > 1:
        return f"{' and '.join(served)} get their tickets."
    return step.sentence.headline


def _tape_without_clues(cluster: Cluster, film: list[Json]) -> Json:
    """Return the tape of a run, without its badge and its rules. An early alarm would point to the guilty step."""
    steps = steps_with_captions(cluster, film)
    for step in steps:
        step.update(sentence=step["reason"], rule="", section="")
        step["marks"] = [mark for mark in step["marks"] if mark != "violation"]
    first, *later = steps
    first["frame"].update(modified="", rules={})
    for step in later:
        step["patch"].pop("invariants", None)
        step["patch"].pop("disaster", None)
    later[-1]["patch"]["disaster"] = encode_layer(cluster.now)["disaster"]
    return as_tape(steps)
