"""Keeping the objects for a long log changes nothing that a page, or a check of it, can notice."""

import math

import pytest

from one_page.written_pages import SAFE, WRONG, before_class, on_message, page_with, stormy_run
from raft_lab import Cluster, HandlerError, as_server
from raft_lab.one_page import old_entries
from raft_lab.one_page.freezing import Freezer

AS_OBJECTS = SAFE["dataclasses"]
OWN_CLASS = "from dataclasses import make_dataclass\nLogEntry = make_dataclass('LogEntry', ['term', 'command'])"
PAGES = SAFE | WRONG | {"entries of another class": (*before_class(OWN_CLASS), "append(Entry(", "append(LogEntry(")}
ONCE = "if len(self.log) > 3 and self.id == 'S2':"
MEDDLING = {
    "a plain tuple": on_message(f"{ONCE} self.log[1] = tuple(self.log[1])"),
    "True as a term": on_message(f"{ONCE} self.log[1] = self.log[1]._replace(term=True)"),
    "swapped entries": on_message(f"{ONCE} self.log[1:3] = self.log[2:0:-1]"),
    "no placeholder": on_message(f"{ONCE} del self.log[0]"),
    "no log": on_message(f"{ONCE} self.log = tuple(self.log)"),
    "a copied log": on_message("self.log = self.log[:]"),
    "a second name": on_message("self.all = self.log"),
    "a changed object": (*AS_OBJECTS, *on_message(f"{ONCE} self.log[1].term = 0")),
    "True in an object": (*AS_OBJECTS, *on_message(f"{ONCE} self.log[1].term = True")),
    "a marked object": (*AS_OBJECTS, *on_message(f"{ONCE} self.log[1].is_old = True")),
    "a kept object": (*AS_OBJECTS, *on_message(f"{ONCE} self.first, self.newest = self.log[1], self.log[-1]")),
    "a kept no-op": (*AS_OBJECTS, *SAFE["entries with an index"], *on_message(f"{ONCE} self.first = self.log[1]")),
    "one object twice": (*AS_OBJECTS, *on_message(f"{ONCE} self.log.append(self.log[1])")),
    "a list in an entry": (
        '"term command"',
        '"term command seen_by", defaults=[None]',
        "current_term, command)",
        "current_term, command, [])",
        *on_message(f"{ONCE} self.log[1].seen_by.append(self.id)"),
    ),
    "a change and an error": (*AS_OBJECTS, *on_message(f"{ONCE} self.log[1].term += 1; 1 / 0")),
}


def both_ways(monkeypatch, play):
    """Return what `play` returns if no log is kept, and if every log is."""
    results = []
    for shortest in (math.inf, 1):
        monkeypatch.setattr(old_entries, "SHORTEST_KEPT_LOG", shortest)
        results.append(play())
    return results


@pytest.mark.parametrize("name", MEDDLING)
def test_a_change_to_an_old_entry_is_noticed(name, monkeypatch):
    server = as_server(page_with(*MEDDLING[name]))

    def play():
        cluster, errors = Cluster(3, server=server), []
        cluster.elect("S1")
        for number in range(5):
            cluster.propose(f"set x {number}", "S1")
            try:
                cluster.deliver_all()
            except HandlerError as error:
                errors.append(str(error))
        return errors, [(step.world.servers, step.violations) for step in cluster.history]

    whole, kept = both_ways(monkeypatch, play)
    assert kept == whole


@pytest.mark.slow
@pytest.mark.sample(3)
@pytest.mark.parametrize("name", PAGES)
def test_random_runs_take_the_same_steps(name, monkeypatch):
    server = as_server(page_with(*PAGES[name]))
    whole, kept = both_ways(monkeypatch, lambda: [done for _, _, done in stormy_run(server, 3).steps(200)])
    assert kept == whole


@pytest.mark.parametrize("name", ["ours", "dataclasses", "a no-op in words", "entries of another class"])
def test_a_step_translates_only_the_new_entries(name, monkeypatch):
    cluster = Cluster(1, server=as_server(page_with(*PAGES[name])))
    cluster.elect("S1")
    for number in range(50):
        cluster.propose(f"set x {number}")
    frozen, freeze = [], Freezer._freeze
    monkeypatch.setattr(Freezer, "_freeze", lambda *arguments: frozen.append(1) or freeze(*arguments))

    cluster.propose("set x last")

    assert 0 < len(frozen) < 50
