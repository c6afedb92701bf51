"""What users of earlier commits could import and call still works. New names and optional arguments may come."""

from __future__ import annotations

import pytest

from compatibility.public_names import added, lost, read, refused
from compatibility.reachable import reachable
from compatibility.releases import release, releases_with

pytestmark = pytest.mark.slow

INTERNAL = (
    # Behind the exercises of lesson 08, which are still there
    *("raft_lab.course.breaking.FindTheStep", "raft_lab.course.breaking.HideABug", "raft_lab.course.breaking.Suspect"),
    *("raft_lab.course.breaking.HIDE_A_BUG.", "raft_lab.course.breaking.departure"),
    # How `fuzz` plays its runs
    *("raft_lab.check.fuzz.Outcome", "raft_lab.check.fuzz.Plan.walk", "raft_lab.check.fuzz.RunResult takes no viol"),
    # How an answer is compared with Raft
    *("raft_lab.check.differences.Watched", "raft_lab.check.differences.lived", "raft_lab.course.exercises.Looked"),
    *("raft_lab.check.differences.difference takes no right", "raft_lab.check.differences.differences takes no larger"),
    # How the grader talks to the process that runs an answer
    *(f"raft_lab.course.sandbox.Sandbox.{name} " for name in ("begun", "calls", "foresee", "own", "says", "told")),
    # How the two demo pages tell their server what to serve
    *("raft_lab.view.demo.PAGE", "raft_lab.view.site.PAGE"),
    # Its first argument has had two names. Both work, by position and as keywords; see course/test_grade.py
    "raft_lab.course.grading.grade takes folder at another place",
    # They passed all options on to their widgets, whose arguments are listed, and now name these arguments
    *(f"raft_lab.{name}.lab takes no **options" for name in ("Cluster", "kube.Electors")),
    # How parts of the package found each other, and a helper of `State`
    *("raft_lab.Cluster.faces", "raft_lab.History.faces", "raft_lab.raft.state.stored_up_to"),
)
"""Beginnings of sentences about names that may go: no page has ever told users of them."""


@pytest.mark.parametrize("version", releases_with("names.txt"))
def test_no_public_name_or_argument_has_gone(version: str) -> None:
    sentences = lost((release(version) / "names.txt").read_text(encoding="utf-8"))
    assert [sentence for sentence in sentences if not sentence.startswith(INTERNAL)] == []


def test_reports_on_logs_keep_their_attributes() -> None:
    lists = [release(version) / "reachable.txt" for version in releases_with("reachable.txt")]
    promised = {path for file in lists for path in file.read_text(encoding="utf-8").split()}
    assert promised
    assert promised - reachable() == set()


@pytest.mark.parametrize(
    ("listing", "sentence"),
    [
        ("raft_lab\n    Cluster.fly(self)", "raft_lab.Cluster.fly is gone."),
        ("raft_lab\n    Cluster.leader(self)", "raft_lab.Cluster.leader cannot be called any more."),
        ("raft_lab\n    Cluster.crash", "raft_lab.Cluster.crash has become a method."),
        ("Commands\n    raft-lab fuzz --mix gentle", "raft-lab fuzz --mix gentle is gone."),
        ("Strings\n    rule be kind", "rule be kind is gone."),
    ],
)
def test_each_kind_of_loss_is_noticed(listing: str, sentence: str) -> None:
    assert list(lost(listing)) == [sentence]


def test_a_later_list_has_only_what_is_new() -> None:
    earlier = ["raft_lab", "    fuzz(server)", "raft_lab.kv", "    KV"]
    later = ["raft_lab", "    KV", "    fuzz(server)", "raft_lab.kv", "    KV"]
    assert list(added(later, earlier)) == ["raft_lab", "    KV"]


@pytest.mark.parametrize(
    ("old", "new", "why"),
    [
        ("(a, b=1)", "(a, b=1, c=2, *, d=3)", []),
        ("(a)", "(a=None)", []),
        ("(a, *, b=1)", "(a, **options)", []),
        ("(a, b=1)", "(a)", [" takes no b any more"]),
        ("(a, b=1)", "(b=1, a=2)", [" takes a at another place", " takes b at another place"]),
        ("(a)", "(a, b)", [" cannot be called without b any more"]),
        ("(a=1)", "(a=2)", [" has another default for a: 1 became 2"]),
    ],
)
def test_a_changed_argument_is_told_and_a_new_one_is_not(old: str, new: str, why: list[str]) -> None:
    assert list(refused(read(old), read(new))) == why
