"""A leftover `print` shows its first lines in a search, and all of them in a cluster."""

import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from raft_lab import Cluster, Server, explore, fuzz
from raft_lab.guard import printing
from raft_lab.guard.printing import REST_OF_STEPS, SHOWN_OF_STEPS

pytestmark = pytest.mark.slow

LINE = "starts an election\n"


class Talks(Server):
    def on_election_timeout(self):
        print(LINE, end="")
        super().on_election_timeout()


@pytest.fixture(autouse=True)
def _one_cell(monkeypatch):
    """Begin a new count, and never take a busy machine for a pause."""
    monkeypatch.setattr(printing, "_this_thread", printing._ThisThread())
    monkeypatch.setattr(printing, "PAUSE_S", float("inf"))


def test_fuzz_shows_only_the_first_lines(capsys):
    fuzz(Talks, seeds=[1, 2, 3], progress=False)
    assert capsys.readouterr().out == LINE * SHOWN_OF_STEPS + REST_OF_STEPS


def test_so_does_each_worker_of_an_executor(capsys):
    with ThreadPoolExecutor(1) as executor:
        fuzz(Talks, seeds=list(range(10)), executor=executor, progress=False)
    assert capsys.readouterr().out.count(LINE) <= 2 * SHOWN_OF_STEPS


def test_after_explore_a_cluster_prints_everything_again(capsys):
    explore(Cluster(3, server=Talks), states=300)
    assert capsys.readouterr().out == LINE * SHOWN_OF_STEPS + REST_OF_STEPS

    cluster = Cluster(3, server=Talks)
    for _ in range(50):
        cluster.timeout("S1")
    assert capsys.readouterr().out == LINE * 50


@pytest.mark.nightly
def test_a_print_under_another_name_is_limited_too(capsys):
    say = partial(print, LINE, end="")

    class Says(Server):
        def on_election_timeout(self):
            say()
            super().on_election_timeout()

    explore(Cluster(3, server=Says), depth=3, states=300)
    assert capsys.readouterr().out == LINE * SHOWN_OF_STEPS + REST_OF_STEPS


@pytest.mark.nightly
def test_a_debugger_in_a_search_keeps_its_output(capsys, monkeypatch):
    monkeypatch.setattr(sys, "breakpointhook", partial(print, "(Pdb)"))

    class Stops(Talks):
        def on_election_timeout(self):
            breakpoint()
            super().on_election_timeout()

    explore(Cluster(3, server=Stops), depth=3, states=300)
    assert capsys.readouterr().out.count("(Pdb)") > SHOWN_OF_STEPS
