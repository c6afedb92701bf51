"""After old steps were deleted, each table and summary is right, or refuses."""

import copy

import pytest

from raft_lab import ActionRefused, Cluster
from raft_lab.view.tables import Tables

TABLES = [name for name, member in vars(Tables).items() if isinstance(member, property) and name[0] != "_"]


@pytest.fixture(scope="module")
def whole_and_shortened():
    whole = Cluster(3, without=["one vote per term"])
    whole.timeout("S1"), whole.timeout("S2"), whole.deliver_all()
    whole.switch("one vote per term", on=True)
    whole.elect("S3")
    whole.run_until(whole.propose("set x 1"))
    whole.crash("S3")
    whole.step(300)
    whole.run_until("AppendEntries")
    shortened = copy.copy(whole)
    assert shortened.let_go(10)
    return whole, shortened


@pytest.mark.slow
@pytest.mark.parametrize("name", TABLES)
def test_a_table_is_as_it_was_or_names_the_way_to_the_remaining_steps(name, whole_and_shortened):
    whole, shortened = whole_and_shortened
    if name in ("all_messages", "branches", "commits", "events", "leaders", "operations"):
        with pytest.raises(ActionRefused, match=rf"of_remaining_steps\(\)\.{name}$"):
            getattr(shortened.tables, name)
        assert list(getattr(shortened.tables.of_remaining_steps(), name)) == list(getattr(whole.tables, name))
    elif name == "violations":
        assert set(shortened.tables.violations.invariant) == set(whole.tables.violations.invariant) != set()
    else:
        assert getattr(shortened.tables, name).equals(getattr(whole.tables, name))


def test_a_rule_that_was_off_is_not_forgotten(whole_and_shortened, tmp_path):
    whole, shortened = whole_and_shortened
    assert shortened.modified == shortened.now.modified == whole.modified != ""
    shortened.save(tmp_path / "run.json")
    Cluster.load(tmp_path / "run.json").save(tmp_path / "run.json")
    assert Cluster.load(tmp_path / "run.json").modified.startswith("without one vote per term until step -")


def test_a_read_gets_a_free_name_in_a_run_that_begins_in_the_middle():
    cluster = Cluster(1)
    cluster.timeout("S1")
    cluster.read(name="r1")
    assert Cluster.at(cluster.world).read().status == "done"
