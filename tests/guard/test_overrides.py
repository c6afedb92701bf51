"""A method that was meant to replace one of Raft's, but does not, is pointed out. Helpers never are."""

import contextlib
import functools

import pytest

from raft_lab import Cluster, HandlerError, Server, explore, fuzz, without
from raft_lab.guard.overrides import misspellings, mistakes_in_overrides


def defined(source):
    """Run a cell in a notebook of its own, and return its class Mine."""
    notebook = {"Server": Server, "Cluster": Cluster, "contextlib": contextlib, "functools": functools}
    exec(source, notebook)
    return notebook["Mine"]


def with_method(name):
    return defined(f"class Mine(Server):\n def {name}(self, *arguments): return False")


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("may_vote", "may_vote_for"),
        ("log_is_uptodate", "log_is_up_to_date"),
        ("onRequestVote", "on_request_vote"),
        ("request_vote", "on_request_vote"),
        ("handle_append_entries", "on_append_entries"),
        ("on_append_entry", "on_append_entries"),
        ("on_request_vote_response", "on_request_vote_reply"),
        ("on_timeout", "on_election_timeout"),
        ("advance_commit", "advance_commit_index"),
        ("taly", "tally"),
    ],
)
def test_a_misspelled_method_is_named_with_the_right_spelling(written, meant):
    with pytest.warns(UserWarning, match=rf"Mine\.{written} has no effect: .* Did you mean {meant}\?") as caught:
        Cluster(3, server=with_method(written))
    assert caught[0].filename == __file__


def test_a_misspelled_setting_is_named_too():
    with pytest.warns(UserWarning, match="Did you mean max_entries_per_message"):
        Cluster(3, server=defined("class Mine(Server):\n max_entries = 1"))


@pytest.mark.parametrize(
    "use",
    [
        lambda server: Cluster(3).swap(server),
        lambda server: Cluster(3, server=without(server, "durable vote")),
        lambda server: explore(Cluster(3, server=server), states=5, single_steps=False),
        lambda server: fuzz(server, [1], actions=5, progress=False),
    ],
    ids=["swap", "without", "explore", "fuzz"],
)
def test_every_way_to_run_a_class_warns(use):
    with pytest.warns(UserWarning, match="Did you mean may_vote_for"):
        use(with_method("may_vote"))


def test_the_cell_that_defines_the_class_may_also_run_it():
    with pytest.warns(UserWarning, match="Did you mean may_vote_for"):
        defined("class Mine(Server):\n def may_vote(self, candidate): return False\nCluster(3, server=Mine)")


HELPER = "class Mine(Server):\n def may_vote(self): return True\n"
HELPERS = {
    "called by a handler": HELPER + " def ignores(self, m): return not self.may_vote()",
    "called in a lambda": HELPER + " def ignores(self, m): return (lambda: not self.may_vote())()",
    "called by a function": HELPER + "def ask(server): return server.may_vote()",
    "called by a subclass": HELPER + "class Child(Mine):\n def ignores(self, m): return not self.may_vote()",
    "called by the cell": HELPER + "cluster = Cluster(3, server=Mine)\nMine(cluster['S1']).may_vote()\ndel Mine\n"
    "Mine = Server",
    "called by a computed name": HELPER + " def ignores(self, m): return not getattr(self, 'may_' + 'vote')()",
    "called behind a decorator": HELPER + " @contextlib.contextmanager\n def guard(self): yield self.may_vote()",
    "kept in a table": HELPER + " checks = {'vote': may_vote}",
    "given the right name too": HELPER + " may_vote_for = may_vote",
    "left over beside the right one": HELPER + " def may_vote_for(self, candidate): return True",
    "private": "class Mine(Server):\n def _may_vote_for(self): return True",
    "unused, with a name of its own": "class Mine(Server):\n def has_majority(self): return True",
    "a generator": "class Mine(Server):\n def others(self): yield from self.peers",
}


@pytest.mark.parametrize("source", HELPERS.values(), ids=HELPERS)
def test_a_helper_is_never_accused(source):
    server = defined(source)
    assert misspellings(server) == []
    Cluster(3, server=server)  # any warning would fail this test


@pytest.mark.parametrize(
    ("method", "word"),
    [
        ("async def may_vote_for(self, candidate): return False", "async"),
        ("async def on_election_timeout(self): pass", "async"),
        ("async def on_request_vote(self, m): yield m", "async"),
        ("@classmethod\n async def crashed(cls, state): return state", "async"),
        ("def may_commit(self, index): yield False", "yield"),
        ("def on_heartbeat_timeout(self): yield", "yield"),
    ],
)
def test_a_method_whose_body_would_never_run_is_refused_at_once(method, word):
    with pytest.raises(HandlerError, match=rf"Mine\.\w+ is written with {word}, so its body would never run"):
        defined(f"class Mine(Server):\n {method}")


def test_one_in_a_mixin_is_refused_too():
    with pytest.raises(HandlerError, match="may_vote_for is written with async"):
        defined("class Late:\n async def may_vote_for(self, c): return False\nclass Mine(Late, Server): pass")


def test_one_that_is_added_later_is_refused_when_the_class_runs():
    server = defined("class Mine(Server): pass\nasync def never(self, c): return False\nMine.may_vote_for = never")
    with pytest.raises(HandlerError, match="may_vote_for is written with async"):
        Cluster(3, server=server)


def test_a_class_that_only_declares_fields_has_changed_a_setting():
    class Counting(Server):
        durable = {"elections": 0}

    assert mistakes_in_overrides(Counting) == []


def test_a_misspelled_method_is_not_excused_by_its_own_call_of_super():
    server = defined("class Mine(Server):\n def may_comit(self, index): return index > 0 or super().may_comit(index)")

    [warning] = misspellings(server)

    assert warning.endswith("Did you mean may_commit?")


def test_a_rule_is_not_switched_by_listing_it():
    class Listed(Server):
        rules_off = ("durable vote",)

    class Switched(without(Server, "durable vote")):
        max_entries_per_message = 1

    assert mistakes_in_overrides(Listed) == [
        "Listed.rules_off is only a record. Delete that line, and call without() instead."
    ]
    assert mistakes_in_overrides(Switched) == []
