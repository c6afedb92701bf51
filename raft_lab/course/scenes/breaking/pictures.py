"""The pictures of lesson 08 that need no search by the reader. They work without a kernel."""

import traitlets

from raft_lab import AppendEntries, AppendEntriesReply, Cluster, RequestVote, Shop, without
from raft_lab.course.scenes.breaking.film import STYLES, as_text, film_until
from raft_lab.course.scenes.breaking.labs import run_of_suspect
from raft_lab.sim import Step
from raft_lab.view.assets import Script
from raft_lab.view.payload import Json
from raft_lab.view.widget import Widget

_SEATS = 40
_PATCHES = {
    "one vote per term": "Vote for every candidate",
    "durable vote": "Keep the vote in memory",
    "current-term commit": "Commit whatever a majority stores",
}
"""The titles of Ravi's patches, by the rule that each removes."""


class _Patches(Widget):
    _esm = Script("searches/patches.js")
    _css = STYLES
    patches = traitlets.List(traitlets.Dict()).tag(sync=True)

    def _draw(self) -> dict[str, str]:
        lines = ("{title}: {sold} seats sold, {problems} problems".format(**patch) for patch in self.patches)
        return {"text/plain": "\n".join(lines)}


def ravis_test() -> Widget:
    """Sell seats with each of Ravi's patches on a day without faults, and show the tickets."""
    return _Patches(patches=[_sell_seats_without(rule) for rule in _PATCHES])


def _sell_seats_without(rule: str) -> Json:
    cluster = Cluster(3, seed=1, server=without(Shop, rule))
    cluster.run_until(leader=True)
    for seat in range(1, _SEATS + 1):
        cluster.order(f"Guest{seat}", seat=seat)
        cluster.run(20)
    sold = len(cluster.world.customers.tickets())
    return {"title": _PATCHES[rule], "rule": rule, "sold": sold, "problems": len(cluster.violations)}


class _Blame(Widget):
    _esm = Script("searches/blame.js")
    _css = STYLES
    films = traitlets.List(traitlets.List(traitlets.Dict())).tag(sync=True)

    def _draw(self) -> dict[str, str]:
        return {"text/plain": f"In which step does a server break a rule of Raft?\n{as_text(self.films[0])}"}


def ravis_bugs() -> Widget:
    """Show two runs in which servers with a secret mistake sell seat 14 twice, and let you blame a step of each."""
    return _Blame(films=[_film_without_clues(run_of_suspect(number)) for number in (1, 2)])


def _film_without_clues(cluster: Cluster) -> list[Json]:
    """Return the film of a run. Its captions say what a message carries, and not who is right."""
    film = film_until(cluster.now)
    for step, frame in zip(cluster.now.path(), film, strict=True):
        message = getattr(step.action, "message", None)
        if isinstance(message, AppendEntries) and message.entries:
            first, last = message.prev_log_index + 1, message.prev_log_index + len(message.entries)
            entries = f"entry {first}" if first == last else f"entries {first} to {last}"
            frame["reason"] = f"{message.dst} has received a message from {message.src} with {entries}."
        elif isinstance(message, AppendEntriesReply) and message.success:
            frame["reason"] = f"{message.src} has confirmed the log up to entry {message.match_index}."
        frame["headline"] = _headline_of_card(step)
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


class _HidingPlaces(Widget):
    _esm = Script("searches/hiding_places.js")
    _css = STYLES

    def _draw(self) -> dict[str, str]:
        return {"text/plain": "A bug can hide in may_vote_for, log_is_up_to_date, log_matches or conflicts."}


def hiding_places() -> Widget:
    """Show four methods with which a server makes a decision, each with an example."""
    return _HidingPlaces()
