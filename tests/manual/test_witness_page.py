"""The witness in the guide to projects is not accused, but the mistakes that the guide names are still caught."""

from dataclasses import replace
from pathlib import Path

import pytest

from manual.examples import examples_of
from raft_lab import AppendEntries, Cluster, Command, Entry, Server, explore, fuzz, without
from raft_lab.raft import Rejected

pytestmark = pytest.mark.slow

PAGE = Path(__file__).parents[2] / "lessons" / "manual" / "your-own-project.md"


@pytest.fixture(scope="module")
def witnessed():
    examples = examples_of(PAGE.read_text(encoding="utf-8"))
    [code] = [example.code for example in examples if "class Witnessed" in example.code]
    names = {"Cluster": Cluster, "Server": Server, "__name__": "__main__"}
    exec(code, names)
    return names["Witnessed"]


def verdict(server, **limits):
    return str(fuzz(server, progress=False, **limits)).partition(":")[0]


@pytest.mark.nightly
def test_the_sound_witness_only_gets_stuck(witnessed):
    assert verdict(witnessed, seeds=4) == "Gets stuck"


@pytest.mark.parametrize("method", ["may_campaign", pytest.param("on_read_request", marks=pytest.mark.nightly)])
def test_a_witness_that_leads_or_answers_reads_is_caught(witnessed, method):
    assert verdict(type("Broken", (witnessed,), {method: getattr(Server, method)})) == "Not safe"


def test_a_lost_entry_is_caught(witnessed):
    assert verdict(without(witnessed, "election restriction")) == "Not safe"


@pytest.fixture(scope="module")
def undeclared(witnessed):
    return type("Undeclared", (witnessed,), {"promises": None})


def with_commands(m, change):
    """Return the message with each command's text changed."""
    entries = [
        Entry(entry.term, replace(entry.value, op=change(entry.value.op)))
        if isinstance(entry.value, Command)
        else entry
        for entry in m.entries
    ]
    return replace(m, entries=tuple(entries))


class Padded(Server):
    """Sends the same commands in another spelling."""

    def send(self, m):
        super().send(with_commands(m, lambda op: f" {op.strip()}") if isinstance(m, AppendEntries) else m)


class Garbled(Server):
    """Sends S3 other commands, although S3 serves clients."""

    def send(self, m):
        is_for_s3 = isinstance(m, AppendEntries) and m.dst == "S3"
        super().send(with_commands(m, lambda op: "set x garbled") if is_for_s3 else m)


@pytest.mark.nightly
def test_a_witness_without_promises_is_undecided(undeclared):
    answer = str(fuzz(undeclared, seeds=4, progress=False))
    assert answer.startswith("Undecided: no run has shown harm to a client; the class rewrites the entries")


def test_nor_do_chosen_invariants_accuse_it(undeclared):
    report = fuzz(undeclared, seeds=10, invariants=["State Machine Safety"], progress=False)
    assert report.findings
    assert str(report).startswith("Undecided")


def test_a_search_says_why_it_stops_at_a_witness(undeclared):
    report = explore(Cluster(3, server=undeclared), term=1, commands=1, single_steps=False)
    assert str(report).startswith("Undecided: the class rewrites the entries")


@pytest.mark.nightly
def test_a_witness_that_blanks_what_it_receives_is_undecided(undeclared):
    class Receiving(undeclared):
        send = Server.send

        def on_append_entries(self, m):
            super().on_append_entries(with_commands(m, lambda op: "get _") if self.id == "S3" else m)

    assert verdict(Receiving, seeds=1) == "Undecided"


@pytest.mark.nightly
def test_another_spelling_of_the_commands_is_undecided():
    assert verdict(Padded, seeds=1) == "Undecided"


def test_rewritten_entries_that_reach_clients_are_not_safe():
    assert verdict(Garbled) == "Not safe"


def test_without_promises_a_witness_that_answers_reads_is_caught(undeclared):
    assert verdict(type("Broken", (undeclared,), {"on_read_request": Server.on_read_request})) == "Not safe"


@pytest.mark.parametrize("rule", ["one vote per term", "election restriction"])
def test_without_promises_two_leaders_and_a_lost_entry_are_caught(undeclared, rule):
    assert verdict(without(undeclared, rule)) == "Not safe"


class WithoutData(Server):
    """S3 stores the entries as they are, but applies none, and shows its data to nobody."""

    def may_campaign(self):
        return self.id != "S3" and super().may_campaign()

    def on_read_request(self, read):
        if self.id == "S3":
            self.answer(Rejected(self.leader_id, "a witness has no data"))
        else:
            super().on_read_request(read)

    def apply(self, data, op):
        return (data, None) if self.id == "S3" else super().apply(data, op)


@pytest.mark.nightly
def test_a_witness_that_lacks_the_data_only_gets_stuck():
    assert fuzz(WithoutData, seeds=1, progress=False).answer == "Gets stuck"


class SkipsAnEntry(Server):
    def send(self, m):
        if isinstance(m, AppendEntries) and len(m.entries) > 1:
            m = replace(m, entries=m.entries[1:])
        super().send(m)


def test_entries_at_the_wrong_index_are_not_excused_as_those_of_a_witness():
    assert fuzz(SkipsAnEntry, seeds=10, invariants=["State Machine Safety"], progress=False).answer == "Not safe"


def test_a_caption_counts_the_copy_of_the_witness(witnessed):
    cluster = Cluster(3, server=witnessed)
    cluster.elect("S1")
    cluster.crash("S2")
    cluster.run_until(cluster.propose("set x 1"))
    commits = [str(step) for step in cluster.history if "S1 commits" in str(step)]
    assert commits
    assert not any("without a majority" in sentence for sentence in commits)
