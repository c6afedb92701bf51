"""Listings, the workbench and "Why?" begin at the handlers. The engine's layers appear only where they matter."""

import pytest

from course.own_rafts import shop_with, solutions, whole_text
from raft_lab import Cluster, Shop, with_rules
from raft_lab.course.own_raft import program
from raft_lab.guard.tracing.disclosure import IN_A_LESSON, NO_ANSWERS_VARIABLE, Disclosure
from raft_lab.sim.why.origins import why_sent
from raft_lab.sim.why.stayed import why_stayed
from raft_lab.sim.why.steps import trace_of
from raft_lab.view.lab.encoding.badge import badge_of
from raft_lab.view.workbench.functions import FunctionTable
from raft_lab.view.workbench.step_code import encode_code

pytestmark = pytest.mark.slow


@pytest.fixture(params=list(Disclosure))
def _any_disclosure(request, monkeypatch):
    monkeypatch.setattr("raft_lab.guard.tracing.disclosure.IN_A_LESSON", [lambda _: request.param, *IN_A_LESSON])


def own_shop(old="", new=""):
    assert old in whole_text()
    return program.run(whole_text().replace(old, new)).defined("MyShop")


def sale(servers):
    cluster = Cluster(3, server=servers)
    cluster.run_until(leader=True)
    cluster.run_until(cluster.propose("buy 14 Ben"))
    return cluster


def blocks_of(step):
    table = FunctionTable()
    blocks = encode_code(step, trace_of(step), table)["blocks"]
    return [table.encoded[block["function"]] | block for block in blocks]


def functions_in(step):
    return list(dict.fromkeys(line.function for line in step.lines))


@pytest.mark.usefixtures("_any_disclosure")
def test_each_step_of_a_sale_opens_at_the_students_lines_and_shows_no_layer():
    for step in list(sale(own_shop()).history)[1:]:
        blocks = blocks_of(step)
        assert blocks[0].get("is_in_own_file")
        assert not any(block.get("is_layer") for block in blocks)
        assert step.lines[0].number
        assert not any("." in function for function in functions_in(step))


def test_our_own_election_begins_with_figure_2():
    step = Cluster(3, server=Shop).timeout("S1")
    assert {block["file"] for block in blocks_of(step)} == {"figure_2.py"}
    assert "current_term" in step.lines[0].effects


@pytest.mark.usefixtures("_any_disclosure")
def test_a_layer_that_changes_a_value_is_shown_with_only_its_own_effects():
    cluster = Cluster(3, server=with_rules(own_shop(), "pre-vote"))
    cluster.timeout("S1")
    cluster.run_until(lambda: cluster["S1"].current_term == 1)
    ours = [block for block in blocks_of(cluster.now) if block["file"]]
    changed = {change["key"] for block in ours for change in block["effects"]}
    assert "role" in changed
    assert "current_term" not in changed


def test_why_stops_at_the_line_that_sent_a_field_or_at_the_layer_that_changed_it():
    class OneByOne(own_shop()):
        max_entries_per_message = 1

    cluster = Cluster(3, server=OneByOne)
    cluster.run_until(leader=True)
    cluster.propose("buy 14 Ben")
    message = cluster.now.transition.sent[0]
    assert "prev = " in why_sent(cluster.now, message, "prev_log_index").line
    assert "[:limit]" in why_sent(cluster.now, message, "entries").line


def test_the_students_condition_and_not_a_layers_keeps_a_value():
    cluster = Cluster(3, server=own_shop("if m.success:", "if m.success and m.match_index > 9:"))
    cluster.run_until(leader=True)
    cluster.step(12)
    assert why_stayed(cluster.now, cluster.leader, "commit_index").line == "if m.success and m.match_index > 9:"


def test_no_line_of_a_borrowed_answer_shows_where_answers_are_withheld(monkeypatch):
    monkeypatch.setenv(NO_ANSWERS_VARIABLE, "1")
    cluster = sale(shop_with(solutions(["tally"])))
    cluster.crash(cluster.leader)
    ours = {block["name"] for step in cluster.history for block in blocks_of(step) if block["file"] and block["rows"]}
    assert ours == set()


@pytest.mark.parametrize("tasks", [["tally"], list(solutions())[:-1]])
def test_the_badge_names_each_borrowed_method(tasks):
    servers = shop_with(solutions(tasks))
    assert servers.borrowed
    assert all(name in badge_of(Cluster(3, server=servers).now) for name in servers.borrowed)
