"""`fuzz`, `explore` and `raft-lab fuzz` test a student's file, whose handlers lie below the engine's layers."""

import functools

import pytest

from course.answer_cells import handed_in
from raft_lab import Cluster, explore, fuzz
from raft_lab.check.directed_runs import directed, troubles
from raft_lab.check.fuzz.answer import NOT_SAFE, is_all_clear
from raft_lab.check.fuzz.generation.performances import performances
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.own_raft import keeping, program
from raft_lab.course.own_raft.sections import OF_THE_RAFT, SECTIONS
from raft_lab.course.own_raft.text import layout
from raft_lab.course.progress.answers import module_for
from raft_lab.guard.overrides import mistakes_in_overrides
from raft_lab.sim.own_quorums import OwnQuorums, quorums_in

pytestmark = pytest.mark.slow

HALF, WHOLE = 6, len(SECTIONS)
STORIES = (directed.rivals, troubles.only_voter)


@functools.cache
def text_after(tasks: int) -> str:
    """Return the file of a student who has written our solutions to the first tasks."""
    if not tasks:
        return layout.blank()
    section = SECTIONS[tasks - 1]
    task = GRADED[section.task]
    module = module_for(keeping.item_of(section), handed_in(task, task.solution))
    return keeping.checked_join(text_after(tasks - 1), section, module).file


def shop_after(tasks: int, old: str = "", new: str = ""):
    assert old in text_after(tasks)
    return program.run(text_after(tasks).replace(old, new, 1)).defined("MyShop")


def with_body(method: str, body: str):
    """Return the whole file's shop, in which a method does something else."""
    heading = next(line for line in text_after(WHOLE).splitlines() if f"def {method}(" in line)
    section = next(section for section in SECTIONS if method in section.names)
    return program.run(layout.with_section(text_after(WHOLE), section, f"{heading}\n        {body}")).defined("MyShop")


@pytest.mark.parametrize("tasks", [0, HALF, WHOLE])
def test_our_solutions_are_not_accused_and_the_reports_name_what_is_borrowed(only_directed_runs, tasks):
    only_directed_runs(*STORIES)
    shop = shop_after(tasks)
    report = fuzz(shop, 2, 100, progress=False)
    assert is_all_clear(report), report
    assert not report.is_wrong
    assert not mistakes_in_overrides(shop)
    search = explore(Cluster(3, server=shop), term=1, states=1000)
    assert search.is_clear, search
    for section in OF_THE_RAFT:
        for text in (str(report), str(search)):
            words = text.replace(",", " ").replace(".", " ").split()
            assert (section.names[0] in words) == (section in SECTIONS[tasks:])


@pytest.mark.nightly
@pytest.mark.parametrize("tasks", [HALF, WHOLE])
def test_the_whole_search_does_not_accuse_them(tasks):
    assert is_all_clear(fuzz(shop_after(tasks), progress=False))


def test_no_run_has_a_switch_that_the_file_refuses():
    shop = shop_after(WHOLE)
    rules = {rule for run in performances(shop, None) for rule in (*run.server.rules_on, *run.server.rules_off)}
    assert "slow disk" in rules
    assert rules.isdisjoint(shop.leaves_out)


def test_a_mistake_in_the_file_is_found(only_directed_runs):
    only_directed_runs(directed.second_campaign)
    assert fuzz(with_body("has_quorum", "return bool(servers)"), 1, 0, progress=False).answer == NOT_SAFE


def test_a_missing_return_and_an_unused_method_are_noted():
    [note] = mistakes_in_overrides(with_body("has_quorum", "len(servers) > 1"))
    assert "has_quorum" in note
    [note] = mistakes_in_overrides(shop_after(HALF, "    def follow(", "    def unused(self): ...\n    def follow("))
    assert "unused" in note


def test_the_lab_counts_by_the_files_own_quorums():
    assert isinstance(
        quorums_in(Cluster(3, server=with_body("has_quorum", "return 'S1' in servers")).world), OwnQuorums
    )
    assert quorums_in(Cluster(3, server=shop_after(WHOLE)).world).are_majorities


def test_the_command_takes_the_file(only_directed_runs, tmp_path, monkeypatch, capsys):
    only_directed_runs(*STORIES)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "my_raft").mkdir()
    (tmp_path / "my_raft/my_raft.py").write_text(text_after(HALF), encoding="utf-8")
    assert main(["fuzz", "--server", "my_raft/my_raft.py:MyShop", "--seeds", "1", "--actions", "100"]) == 0
    assert "on_append_entries" in capsys.readouterr().out
    assert main(["fuzz", "--server", "my_raft/my_raft.py:MyShop", "--without", "election restriction"]) == 1
