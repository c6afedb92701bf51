"""Keeping the objects for a long log changes nothing that a page, or a check of it, can notice."""

import math

import pytest

from one_page.written_pages import SAFE, WRONG, on_message, page_with, stormy_run
from raft_lab import Cluster, HandlerError, as_server
from raft_lab.one_page import Raft, old_entries
from raft_lab.one_page.page import Page

AS_OBJECTS = SAFE["dataclasses"]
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
@pytest.mark.parametrize("name", SAFE | WRONG)
def test_random_runs_take_the_same_steps(name, monkeypatch):
    server = as_server(page_with(*(SAFE | WRONG)[name]))
    whole, kept = both_ways(monkeypatch, lambda: [done for _, _, done in stormy_run(server, 3).steps(200)])
    assert kept == whole


def test_a_step_translates_only_the_new_entries(monkeypatch):
    cluster = Cluster(1, server=as_server(Raft))
    cluster.elect("S1")
    for number in range(50):
        cluster.propose(f"set x {number}")
    translated, translate = [], Page.plain_entry
    monkeypatch.setattr(Page, "plain_entry", lambda *arguments: translated.append(1) or translate(*arguments))

    cluster.propose("set x last")

    assert len(translated) == 2  # the placeholder, and the entry from the previous step
